package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"xinqiao/exchange"
)

// errCommand: a committed log entry is not one of this program's commands, or
// its bytes are not those that the leader proposed.
var errCommand = errors.New("log entry is not a command of this ledger")

// mark goes with every command as the log entry's Extensions: a checksum over
// the data, because raft-wal does not check what it reads, and who proposed it.
func mark(self exchange.Dept, data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli))), self...)
}

// proposer returns who proposed the entry, or "" when its mark does not fit its data.
func proposer(l *raft.Log) exchange.Dept {
	if len(l.Extensions) < 5 {
		return ""
	}
	dept := exchange.Dept(l.Extensions[4:])
	if string(mark(dept, l.Data)) != string(l.Extensions) {
		return ""
	}
	return dept
}

// fsm hands committed commands to the ledger. Raft calls it from one goroutine.
type fsm struct {
	applier Applier
	fault   *fault
	// delivered is the highest position known to be committed, durable or not:
	// below it nothing may be taken back.
	delivered atomic.Uint64
	finished  atomic.Uint64 // the position last applied since the start
	reached   atomic.Uint64 // like finished, but it also counts configurations and this node's barriers
	applying  atomic.Bool
	done      <-chan struct{} // closed when the replica ends
}

func newFSM(a Applier, f *fault, done <-chan struct{}) *fsm {
	m := &fsm{applier: a, fault: f, done: done}
	m.delivered.Store(a.AppliedIndex())
	return m
}

// ApplyBatch implements raft.BatchingFSM. A response is nil or the error after
// which this node stops.
func (m *fsm) ApplyBatch(logs []*raft.Log) []any {
	m.applying.Store(true)
	defer m.applying.Store(false)
	if last := logs[len(logs)-1].Index; last > m.delivered.Load() {
		m.delivered.Store(last)
	}
	responses := make([]any, len(logs))
	applied := m.applier.AppliedIndex()
	for i, l := range logs {
		if l.Type != raft.LogCommand || l.Index <= applied {
			continue
		}
		if err := m.apply(l); err != nil {
			responses[i] = err
		}
		m.finished.Store(l.Index)
	}
	m.reached.Store(logs[len(logs)-1].Index)
	return responses
}

func (m *fsm) apply(l *raft.Log) error {
	if err := m.fault.get(); err != nil {
		return err
	}
	if proposer(l) == "" {
		return m.fault.set(fmt.Errorf("position %d: %w: checksum or proposer is wrong", l.Index, errCommand))
	}
	if err := m.applier.ApplyBatch(l.Index, l.Data); err != nil {
		return m.fault.set(fmt.Errorf("apply position %d: %w", l.Index, err))
	}
	return nil
}

// Apply implements raft.FSM for completeness; raft calls ApplyBatch.
func (m *fsm) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }
