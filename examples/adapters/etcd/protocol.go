// The protocol half of an adapter in Go. It knows no library: copy it as it is, with digest.go.
// Implement Server, and call Serve. See docs/adapters.md.

package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
)

// Server is one server of the library, with its disk.
type Server interface {
	// Take handles an event to its end. A panic counts against the library.
	Take(e Event, out *Outputs)
	View() View
}

type Greeting struct {
	Name     string   `json:"name"`
	Network  string   `json:"network"`
	Supports []string `json:"supports"`
}

type Start struct {
	Voters  []string
	PreVote bool
}

// Event has the fields that belong to its Kind.
type Event struct {
	Kind, From, Command, Read, Peer, At string
	Voters, Learners                    []string
	Message                             Message
}

// Message is a message of the library, in its own encoding. Reports show the Kind.
type Message struct {
	Kind  string `json:"kind"`
	Bytes []byte `json:"bytes"`
}

type sending struct {
	To      string  `json:"to"`
	Message Message `json:"message"`
}

// Outputs are those of one event.
type Outputs struct {
	Sent      []sending `json:"sent"`
	Reads     []string  `json:"reads,omitempty"`
	Restarted bool      `json:"restarted,omitempty"`
}

func (out *Outputs) Send(to string, m Message) { out.Sent = append(out.Sent, sending{to, m}) }

type Position struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

// Entry has no Command if it is the library's own, such as a no-op.
type Entry struct {
	Term    uint64     `json:"term"`
	Command NullIfZero `json:"command"`
}

type View struct {
	Term     uint64     `json:"term"`
	Vote     NullIfZero `json:"vote"`
	Role     string     `json:"role"`
	Snapshot Position   `json:"snapshot"`
	Log      []Entry    `json:"log"`
	Commit   uint64     `json:"commit"`
	Applied  []string   `json:"applied"`
	Voters   []string   `json:"voters,omitempty"`
}

// NullIfZero is a string that is null in JSON if it is empty.
type NullIfZero string

func (s NullIfZero) MarshalJSON() ([]byte, error) {
	if s == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(s))
}

type request struct {
	ID     int
	Server string
	Start  *Start
	Events []Event
	Digest bool
}

// Must ends the process, so that the adapter's own failure does not count against the library.
func Must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func takeAll(s Server, events []Event) (out Outputs, failure any) {
	defer func() { failure = recover() }()
	for _, e := range events {
		out = Outputs{}
		s.Take(e, &out)
	}
	return out, nil
}

func answer(s Server, r request, digest *Digester) any {
	out, failure := takeAll(s, r.Events)
	if failure != nil {
		return map[string]any{"id": r.ID, "panic": fmt.Sprint(failure)}
	}
	reply := struct {
		ID int `json:"id"`
		Outputs
		View   View   `json:"view"`
		Digest string `json:"digest,omitempty"`
	}{ID: r.ID, Outputs: out, View: s.View()}
	// A nil slice would be null.
	reply.Sent = append([]sending{}, reply.Sent...)
	reply.View.Log = append([]Entry{}, reply.View.Log...)
	reply.View.Applied = append([]string{}, reply.View.Applied...)
	if r.Digest {
		reply.Digest = digest.Of(s)
	}
	return reply
}

// Serve answers requests until the input ends. The digest covers all that a Server reaches, but
// for the fields whose names are in omitted.
func Serve(greeting Greeting, omitted []string, newServer func(name string, start Start) Server) {
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	Must(out.Encode(struct {
		Protocol int `json:"protocol"`
		Greeting
	}{1, greeting}))
	servers, digest := map[string]Server{}, NewDigester(omitted)
	for {
		var r request
		err := in.Decode(&r)
		if err == io.EOF {
			return
		}
		Must(err)
		if r.Start != nil {
			servers[r.Server] = newServer(r.Server, *r.Start)
		}
		Must(out.Encode(answer(servers[r.Server], r, digest)))
	}
}
