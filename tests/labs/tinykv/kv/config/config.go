// Package config has the settings of a store.
package config

import "time"

type Config struct {
	RaftBaseTickInterval time.Duration
	RaftLogGcCountLimit  uint64
}

func NewTestConfig() *Config {
	return &Config{RaftBaseTickInterval: 50 * time.Millisecond, RaftLogGcCountLimit: 10}
}
