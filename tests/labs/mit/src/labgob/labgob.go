// Package labgob encodes messages and saved state. It has the names of the course's package.
package labgob

import (
	"encoding/gob"
	"io"
)

type LabEncoder struct{ *gob.Encoder }
type LabDecoder struct{ *gob.Decoder }

func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{gob.NewEncoder(w)} }
func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(r)} }
func Register(value interface{})         { gob.Register(value) }
