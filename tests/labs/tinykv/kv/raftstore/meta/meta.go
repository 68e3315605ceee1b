// Package meta has the keys of a peer's states.
package meta

import (
	"fmt"

	"github.com/Connor1996/badger"
	"github.com/pingcap-incubator/tinykv/kv/util/engine_util"
	"github.com/pingcap-incubator/tinykv/proto/pkg/metapb"
	rspb "github.com/pingcap-incubator/tinykv/proto/pkg/raft_serverpb"
)

const RegionStateFormat = "region %d"

func RaftLogKey(region, index uint64) []byte { return fmt.Appendf(nil, "log %d %d", region, index) }
func RaftStateKey(region uint64) []byte      { return fmt.Appendf(nil, "raft %d", region) }
func ApplyStateKey(region uint64) []byte     { return fmt.Appendf(nil, "apply %d", region) }
func RegionStateKey(region uint64) []byte    { return fmt.Appendf(nil, RegionStateFormat, region) }

func GetRegionLocalState(db *badger.DB, region uint64) (*rspb.RegionLocalState, error) {
	state := new(rspb.RegionLocalState)
	return state, engine_util.GetMeta(db, RegionStateKey(region), state)
}

func WriteRegionState(batch *engine_util.WriteBatch, region *metapb.Region, state rspb.PeerState) {
	batch.SetMeta(RegionStateKey(region.Id), rspb.RegionLocalState{State: state, Region: region})
}
