// The half of an adapter that knows the RawNode of etcd 3.4. protocol.go is the other half.
// With Debian's golang-go and golang-etcd-server-dev:
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o etcd-adapter .
//	quorate check --adapter ./etcd-adapter
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/version"
)

var sendFirst = flag.Bool("send-first", false, "a faulty host, which sends before it writes")
var quiet = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}

// The adapter fires timers by name, so the election timer is no state. The others hold none, or
// point to the disk again.
var omitted = []string{"randomizedElectionTimeout", "electionElapsed", "logger", "Mutex", "storage"}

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

// Index 1 is a snapshot that holds the members. Views count from the entry after it.
func newServer(name string, start Start) Server {
	s := &server{id: idOf(name), preVote: start.PreVote, disk: raft.NewMemoryStorage()}
	for _, voter := range start.Voters {
		s.members.Voters = append(s.members.Voters, idOf(voter))
	}
	first := pb.SnapshotMetadata{Index: 1, ConfState: s.members}
	Must(s.disk.ApplySnapshot(pb.Snapshot{Metadata: first}))
	s.start()
	return s
}

func (s *server) start() {
	snapshot, err := s.disk.Snapshot()
	Must(err)
	s.restore(snapshot)
	s.reads, s.crashPoint = nil, ""
	// With MaxSizePerMsg 0, each append has one entry.
	s.node, err = raft.NewRawNode(&raft.Config{ID: s.id, ElectionTick: 1 << 30, HeartbeatTick: 1,
		Storage: s.disk, MaxInflightMsgs: 4, PreVote: s.preVote, Logger: quiet})
	Must(err)
}

func (s *server) restore(snapshot pb.Snapshot) {
	s.applied, s.appliedIndex = strings.Fields(string(snapshot.Data)), snapshot.Metadata.Index
}

// The library refuses some events with an error, such as a proposal without a leader.
func (s *server) Take(e Event, out *Outputs) {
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
		Must(err)
		Must(s.disk.Compact(s.appliedIndex))
	case "crash":
		s.crashPoint = e.At
		if e.At == "now" {
			s.start()
		}
	case "message":
		var m pb.Message
		Must(m.Unmarshal(e.Message.Bytes))
		m.From, m.To = idOf(e.From), s.id
		_ = s.node.Step(m)
	default:
		log.Fatal("unknown event ", e.Kind)
	}
	for s.node.HasReady() {
		s.handle(s.node.Ready(), out)
	}
	for len(s.reads) > 0 && s.reads[0].Index <= s.appliedIndex {
		out.Reads, s.reads = append(out.Reads, string(s.reads[0].RequestCtx)), s.reads[1:]
	}
}

// The duties of a host, in the order of the library's README.
func (s *server) handle(ready raft.Ready, out *Outputs) {
	if *sendFirst {
		send(ready.Messages, out)
		ready.Messages = nil
	}
	hasSnapshot := !raft.IsEmptySnap(ready.Snapshot)
	crashes := s.crashPoint != "" && (ready.MustSync || hasSnapshot)
	if !crashes || s.crashPoint == "after-write" {
		if hasSnapshot {
			Must(s.disk.ApplySnapshot(ready.Snapshot))
			s.restore(ready.Snapshot)
		}
		Must(s.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			Must(s.disk.SetHardState(ready.HardState))
		}
	}
	if crashes {
		out.Restarted = true
		s.start()
		return
	}
	send(ready.Messages, out)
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

func send(messages []pb.Message, out *Outputs) {
	for _, m := range messages {
		// For symmetry, the bytes must not depend on who sends them to whom.
		to := nameOf(m.To)
		m.From, m.To = 0, 0
		bytes, err := m.Marshal()
		Must(err)
		out.Send(to, Message{m.Type.String(), bytes})
	}
}

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
	raft.StateCandidate: "candidate", raft.StatePreCandidate: "pre-candidate"}

func (s *server) View() View {
	status := s.node.BasicStatus()
	snapshot, _ := s.disk.Snapshot()
	base := snapshot.Metadata
	last, _ := s.disk.LastIndex()
	stored, _ := s.disk.Entries(base.Index+1, last+1, math.MaxUint64)
	view := View{Term: status.Term, Role: roles[status.RaftState], Applied: s.applied,
		Snapshot: Position{base.Index - 1, base.Term}, Commit: status.Commit - 1}
	for _, entry := range stored {
		view.Log = append(view.Log, Entry{entry.Term, NullIfZero(entry.Data)})
	}
	if status.Vote != 0 {
		view.Vote = NullIfZero(nameOf(status.Vote))
	}
	return view
}

func main() {
	flag.Parse()
	supports := []string{"digest", "symmetry", "heartbeat", "crash", "crash-before-write",
		"crash-after-write", "disconnect", "pre-vote", "snapshot", "read"}
	Serve(Greeting{"etcd raft " + version.Version, "unordered", supports}, omitted, newServer)
}
