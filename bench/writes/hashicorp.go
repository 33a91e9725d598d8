// One of three servers of hashicorp/raft on BoltDB: hashicorp INDEX FIRST_PORT DIRECTORY.
// It takes the requests of embedded-server.ts, and has the same machine and commands.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"sort"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb"
)

type counter uint64

func (c *counter) Apply(*raft.Log) interface{} { *c++; return *c }
func (c *counter) Restore(from io.ReadCloser) error {
	return binary.Read(from, binary.BigEndian, (*uint64)(c))
}
func (c *counter) Snapshot() (raft.FSMSnapshot, error) { copied := *c; return &copied, nil }
func (c *counter) Release()                            {}
func (c *counter) Persist(to raft.SnapshotSink) error {
	check(binary.Write(to, binary.BigEndian, uint64(*c)))
	return to.Close()
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// The library at its best: the largest messages, a cache of the log, and batches if it has them.
func configOf(index int) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(strconv.Itoa(index))
	config.LogOutput = io.Discard
	config.MaxAppendEntries = 1024
	config.LeaderLeaseTimeout = config.HeartbeatTimeout
	if batches := reflect.ValueOf(config).Elem().FieldByName("BatchApplyCh"); batches.IsValid() {
		batches.SetBool(true)
	}
	return config
}

func start(index, firstPort int, directory string) *raft.Raft {
	check(os.MkdirAll(directory, 0o700))
	var members raft.Configuration
	for at := 0; at < 3; at++ {
		address := raft.ServerAddress(fmt.Sprintf("127.0.0.1:%d", firstPort+at))
		id := raft.ServerID(strconv.Itoa(at))
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: address})
	}
	store := must(bolt.NewBoltStore(filepath.Join(directory, "log.db")))
	log := must(raft.NewLogCache(4096, store))
	snapshots := must(raft.NewFileSnapshotStore(directory, 1, io.Discard))
	own := string(members.Servers[index].Address)
	network := must(raft.NewTCPTransport(own, nil, 3, 10*time.Second, io.Discard))
	config := configOf(index)
	check(raft.BootstrapCluster(config, log, store, snapshots, network, members))
	return must(raft.NewRaft(config, new(counter), log, store, snapshots, network))
}

type run struct {
	InFlight int
	Seconds  float64
}

func measure(server *raft.Raft, asked run) map[string]float64 {
	begin := time.Now()
	latencies, errors := make([][]float64, asked.InFlight), make([]float64, asked.InFlight)
	var clients sync.WaitGroup
	for client := range latencies {
		clients.Add(1)
		go func(client int) {
			defer clients.Done()
			for since := begin; since.Sub(begin).Seconds() < asked.Seconds; since = time.Now() {
				if server.Apply(make([]byte, 256), 0).Error() != nil {
					errors[client]++
					return
				}
				latencies[client] = append(latencies[client], float64(time.Since(since).Microseconds()))
			}
		}(client)
	}
	clients.Wait()
	elapsed := time.Since(begin).Seconds()
	var all []float64
	point := map[string]float64{"p50": 0, "p99": 0}
	for client, own := range latencies {
		all = append(all, own...)
		point["errors"] += errors[client]
	}
	sort.Float64s(all)
	point["done"], point["perSecond"] = float64(len(all)), float64(len(all))/elapsed
	if len(all) > 0 {
		point["p50"], point["p99"] = all[len(all)/2], all[len(all)*99/100]
	}
	return point
}

func main() {
	server := start(must(strconv.Atoi(os.Args[1])), must(strconv.Atoi(os.Args[2])), os.Args[3])
	answers := json.NewEncoder(os.Stdout)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var asked *run
		check(json.Unmarshal(lines.Bytes(), &asked))
		if asked == nil {
			check(answers.Encode(server.State() == raft.Leader))
		} else {
			check(answers.Encode(measure(server, *asked)))
		}
	}
}
