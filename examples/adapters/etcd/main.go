// An adapter for the RawNode of etcd 3.4. With Debian's golang-go and golang-etcd-server-dev:
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o etcd-adapter .
//	quorate check --adapter ./etcd-adapter
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/version"
)

var sendFirst = flag.Bool("send-first", false, "a faulty host, which sends before it writes")
var quiet = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}

type object = map[string]any

type event struct {
	Kind, From, Command, Read, Peer, At string
	Message                             struct{ Bytes []byte }
}

type request struct {
	ID     int
	Server string
	Start  *struct {
		Voters  []string
		PreVote bool
	}
	Events []event
	Digest bool
}

// The outputs of one event.
type outputs struct {
	sent      []pb.Message
	reads     []string
	restarted bool
}

// A host. The digest covers all of its fields.
type server struct {
	id           uint64
	preVote      bool
	members      pb.ConfState
	disk         *raft.MemoryStorage
	node         *raft.RawNode
	applied      []string
	appliedIndex uint64
	reads        []raft.ReadState
	crashPoint   string
}

func idOf(name string) uint64 { return uint64(name[1] - '0') }
func nameOf(id uint64) string { return fmt.Sprint("n", id) }

// The adapter's own failures end the process, so that they do not count against the library.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Index 1 is a snapshot that holds the members. Views count from the entry after it.
func newServer(r request) *server {
	s := &server{id: idOf(r.Server), preVote: r.Start.PreVote, disk: raft.NewMemoryStorage()}
	for _, voter := range r.Start.Voters {
		s.members.Voters = append(s.members.Voters, idOf(voter))
	}
	first := pb.SnapshotMetadata{Index: 1, ConfState: s.members}
	must(s.disk.ApplySnapshot(pb.Snapshot{Metadata: first}))
	s.start()
	return s
}

func (s *server) start() {
	snapshot, err := s.disk.Snapshot()
	must(err)
	s.restore(snapshot)
	s.reads, s.crashPoint = nil, ""
	// With MaxSizePerMsg 0, each append has one entry.
	s.node, err = raft.NewRawNode(&raft.Config{ID: s.id, ElectionTick: 1 << 30, HeartbeatTick: 1,
		Storage: s.disk, MaxInflightMsgs: 4, PreVote: s.preVote, Logger: quiet})
	must(err)
}

func (s *server) restore(snapshot pb.Snapshot) {
	s.applied, s.appliedIndex = strings.Fields(string(snapshot.Data)), snapshot.Metadata.Index
}

// The library refuses some events with an error, such as a proposal without a leader.
func (s *server) take(e event) (out outputs) {
	switch e.Kind {
	case "timeout":
		_ = s.node.Campaign()
	case "heartbeat":
		s.node.Tick()
	case "propose":
		_ = s.node.Propose([]byte(e.Command))
	case "read":
		s.node.ReadIndex([]byte(e.Read))
	case "disconnect":
		s.node.ReportUnreachable(idOf(e.Peer))
	case "snapshot":
		_, err := s.disk.CreateSnapshot(s.appliedIndex, &s.members, []byte(strings.Join(s.applied, " ")))
		must(err)
		must(s.disk.Compact(s.appliedIndex))
	case "crash":
		s.crashPoint = e.At
		if e.At == "now" {
			s.start()
		}
	case "message":
		var m pb.Message
		must(m.Unmarshal(e.Message.Bytes))
		m.From, m.To = idOf(e.From), s.id
		_ = s.node.Step(m)
	default:
		log.Fatal("unknown event ", e.Kind)
	}
	for s.node.HasReady() {
		s.handle(s.node.Ready(), &out)
	}
	for len(s.reads) > 0 && s.reads[0].Index <= s.appliedIndex {
		out.reads, s.reads = append(out.reads, string(s.reads[0].RequestCtx)), s.reads[1:]
	}
	return out
}

// The duties of a host, in the order of the library's README.
func (s *server) handle(ready raft.Ready, out *outputs) {
	if *sendFirst {
		out.sent, ready.Messages = append(out.sent, ready.Messages...), nil
	}
	hasSnapshot := !raft.IsEmptySnap(ready.Snapshot)
	crashes := s.crashPoint != "" && (ready.MustSync || hasSnapshot)
	if !crashes || s.crashPoint == "after-write" {
		if hasSnapshot {
			must(s.disk.ApplySnapshot(ready.Snapshot))
			s.restore(ready.Snapshot)
		}
		must(s.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(s.disk.SetHardState(ready.HardState))
		}
	}
	if crashes {
		out.restarted = true
		s.start()
		return
	}
	out.sent = append(out.sent, ready.Messages...)
	s.reads = append(s.reads, ready.ReadStates...)
	for _, entry := range ready.CommittedEntries {
		s.appliedIndex = entry.Index
		if len(entry.Data) > 0 {
			s.applied = append(s.applied, string(entry.Data))
		}
	}
	s.node.Advance(ready)
	for _, m := range ready.Messages {
		if m.Type == pb.MsgSnap {
			s.node.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
	raft.StateCandidate: "candidate", raft.StatePreCandidate: "pre-candidate"}

func (s *server) view() object {
	status := s.node.BasicStatus()
	snapshot, _ := s.disk.Snapshot()
	base := snapshot.Metadata
	last, _ := s.disk.LastIndex()
	stored, _ := s.disk.Entries(base.Index+1, last+1, math.MaxUint64)
	entries := []object{}
	for _, entry := range stored {
		shown := object{"term": entry.Term, "command": nil}
		if len(entry.Data) > 0 {
			shown["command"] = string(entry.Data)
		}
		entries = append(entries, shown)
	}
	view := object{"term": status.Term, "vote": nil, "role": roles[status.RaftState],
		"snapshot": object{"index": base.Index - 1, "term": base.Term}, "log": entries,
		"commit": status.Commit - 1, "applied": append([]string{}, s.applied...)}
	if status.Vote != 0 {
		view["vote"] = nameOf(status.Vote)
	}
	return view
}

func (s *server) takeAll(events []event) (out outputs, failure any) {
	defer func() { failure = recover() }()
	for _, e := range events {
		out = s.take(e)
	}
	return out, nil
}

func (s *server) answer(r request) object {
	out, failure := s.takeAll(r.Events)
	if failure != nil {
		return object{"id": r.ID, "panic": fmt.Sprint(failure)}
	}
	sent := []object{}
	for _, m := range out.sent {
		// For symmetry, the bytes must not depend on who sends them to whom.
		to := nameOf(m.To)
		m.From, m.To = 0, 0
		bytes, err := m.Marshal()
		must(err)
		sent = append(sent, object{"to": to, "message": object{"kind": m.Type.String(), "bytes": bytes}})
	}
	reply := object{"id": r.ID, "view": s.view(), "sent": sent,
		"reads": append([]string{}, out.reads...), "restarted": out.restarted}
	if r.Digest {
		reply["digest"] = digestOf(s)
	}
	return reply
}

func main() {
	flag.Parse()
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	must(out.Encode(object{"protocol": 1, "name": "etcd raft " + version.Version, "network": "unordered",
		"supports": []string{"digest", "symmetry", "heartbeat", "crash", "crash-before-write",
			"crash-after-write", "disconnect", "pre-vote", "snapshot", "read"}}))
	servers := map[string]*server{}
	for {
		var r request
		if in.Decode(&r) != nil {
			return
		}
		if r.Start != nil {
			servers[r.Server] = newServer(r)
		}
		must(out.Encode(servers[r.Server].answer(r)))
	}
}
