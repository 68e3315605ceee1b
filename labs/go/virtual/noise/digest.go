//go:build go1.25

package noise

// A run without a recording gets its digest from the times at which the network takes requests.
// The file is written each time, because a test may end with a panic or an exit.

import (
	"encoding/binary"
	"os"
)

var (
	digestFile *os.File
	digest     uint64
)

func openDigest() {
	if path := os.Getenv("RAFT_SIM_DIGEST"); path != "" {
		var err error
		if digestFile, err = os.Create(path); err != nil {
			panic("RAFT_SIM_DIGEST: " + err.Error())
		}
	}
}

//go:norace
func addToDigest() {
	if digestFile != nil {
		const fnvPrime = 0x100000001b3
		digest = (digest ^ uint64(now())) * fnvPrime
		digestFile.WriteAt(binary.BigEndian.AppendUint64(nil, digest), 0)
	}
}
