// The same work as cluster.ts, for etcd's Raft library. Arguments: commands a proposal, seconds.
// Prints the entries that the leader commits in a second of CPU time.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"syscall"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const compactEvery = 10000

type server struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	applied uint64
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func newServer(id uint64) *server {
	storage := raft.NewMemoryStorage()
	members := raftpb.ConfState{Voters: []uint64{1, 2, 3}}
	must(storage.ApplySnapshot(raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: members}}))
	node, err := raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, Applied: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 16, PreVote: true, CheckQuorum: true,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	must(err)
	return &server{node: node, storage: storage, applied: 1}
}

// Stores, sends and applies until no server has anything left to do.
func stabilize(servers []*server) {
	for isBusy := true; isBusy; {
		isBusy = false
		for _, s := range servers {
			if !s.node.HasReady() {
				continue
			}
			isBusy = true
			ready := s.node.Ready()
			must(s.storage.Append(ready.Entries))
			s.applied += uint64(len(ready.CommittedEntries))
			for _, message := range ready.Messages {
				must(servers[message.To-1].node.Step(message))
			}
			s.node.Advance(ready)
		}
	}
}

func rate(servers []*server, size int, seconds float64) float64 {
	leader, command := servers[0], []byte("0123456789abcdef")
	start, before := cpuSeconds(), leader.applied
	for cpuSeconds()-start < seconds {
		for proposed := 0; proposed < compactEvery; proposed += size {
			entries := make([]raftpb.Entry, size)
			for i := range entries {
				entries[i].Data = command
			}
			must(leader.node.Step(raftpb.Message{Type: raftpb.MsgProp, From: 1, Entries: entries}))
			stabilize(servers)
		}
		for _, s := range servers {
			must(s.storage.Compact(s.applied))
		}
	}
	return float64(leader.applied-before) / (cpuSeconds() - start)
}

func main() {
	size, err := strconv.Atoi(os.Args[1])
	must(err)
	seconds, err := strconv.ParseFloat(os.Args[2], 64)
	must(err)
	servers := []*server{newServer(1), newServer(2), newServer(3)}
	must(servers[0].node.Campaign())
	stabilize(servers)
	rate(servers, size, seconds/4)
	fmt.Println(rate(servers, size, seconds))
}
