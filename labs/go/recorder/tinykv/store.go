// `raft-sim record` adds this file to kv/test_raftstore, and calls to it in cluster.go.
// In a recording, a peer has the number of its store.

package test_raftstore

import (
	"fmt"
	"strings"

	"github.com/pingcap-incubator/tinykv/proto/pkg/raft_cmdpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

func init() { raft.RecDescribe = recDescribe }

func recDescribe(data []byte) string {
	var command raft_cmdpb.RaftCmdRequest
	if command.Unmarshal(data) != nil {
		return string(data)
	}
	var parts []string
	for _, request := range command.Requests {
		switch {
		case request.Put != nil:
			parts = append(parts, fmt.Sprintf("put %s=%s", request.Put.Key, request.Put.Value))
		case request.Delete != nil:
			parts = append(parts, fmt.Sprintf("delete %s", request.Delete.Key))
		case request.Get != nil:
			parts = append(parts, fmt.Sprintf("get %s", request.Get.Key))
		default:
			parts = append(parts, request.CmdType.String())
		}
	}
	if command.AdminRequest != nil {
		parts = append(parts, command.AdminRequest.CmdType.String())
	}
	if parts == nil {
		return string(data)
	}
	return strings.Join(parts, ", ")
}

func recAddFilter(filter Filter) {
	if partition, ok := filter.(*PartitionFilter); ok {
		// JSON has null for a nil slice.
		raft.RecPartition(append([]uint64{}, partition.s1...), append([]uint64{}, partition.s2...))
	} else {
		raft.RecTester(`"do":"note","text":"The test drops messages (%T)."`, filter)
	}
}

func recClearFilters() { raft.RecTester(`"do":"heal"`) }
