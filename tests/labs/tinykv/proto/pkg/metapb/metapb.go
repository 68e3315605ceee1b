// Package metapb has the types of TinyKV's generated package, without protobuf.
package metapb

type Peer struct{ Id, StoreId uint64 }

type RegionEpoch struct{ ConfVer, Version uint64 }

// A Region is replaced, and never changed.
type Region struct {
	Id               uint64
	StartKey, EndKey []byte
	RegionEpoch      RegionEpoch
	Peers            []*Peer
}

func (r *Region) Contains(key []byte) bool {
	return string(key) >= string(r.StartKey) && (len(r.EndKey) == 0 || string(key) < string(r.EndKey))
}

// PeerOn returns nil if the store has no peer of the region.
func (r *Region) PeerOn(store uint64) *Peer {
	for _, peer := range r.Peers {
		if peer.StoreId == store {
			return peer
		}
	}
	return nil
}
