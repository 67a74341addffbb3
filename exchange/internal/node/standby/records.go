package standby

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/store"
)

// Limits of a group of writes and of a key range. The last write or record may exceed them.
const (
	maxRecords = 2048
	maxBytes   = 1 << 20
)

type write struct {
	records []store.Record
	done    bool // session.turn protects this and err
	err     error
}

// update commits records on the standby and then here, in one transaction with the writes that wait.
func (s *session) update(records []store.Record) error {
	if err := store.CheckRecords(records); err != nil { // it would fail the whole group
		return err
	}
	w := &write{records: records}
	s.queueMu.Lock()
	s.queue = append(s.queue, w)
	s.queueMu.Unlock()
	s.turn.Lock()
	defer s.turn.Unlock()
	for !w.done {
		group, all := s.takeGroup()
		err := s.commit(all)
		for _, w := range group {
			w.done, w.err = true, err
		}
	}
	return w.err
}

func (s *session) takeGroup() (group []*write, all []store.Record) {
	s.queueMu.Lock()
	defer s.queueMu.Unlock()
	for size := 0; len(s.queue) > 0 && size < maxBytes && len(all) < maxRecords; s.queue = s.queue[1:] {
		group = append(group, s.queue[0])
		for _, r := range s.queue[0].records {
			all, size = append(all, r), size+len(r.Value)
		}
	}
	return group, all
}

func (s *session) commit(records []store.Record) error {
	if s.complete.Load() {
		s.position = s.position.next(s.host)
		records = append(records, s.position.record())
	}
	s.host.Crash("standby-before-send")
	if err := s.settle(errors.Join(s.sendNewKeys(), s.send(request{Write: records}))); err != nil {
		return err
	}
	s.host.Crash("standby-after-send")
	s.committing.Store(new(time.Now()))
	defer s.committing.Store(nil)
	return s.host.Store.Update(records)
}

// A keyRange is the records of one kind with keys in [From, To). An empty To is unbounded. With a Sum, it asks whether
// the standby's differ. Without one, Records replace them.
type keyRange struct {
	Kind     string
	From, To []byte
	Sum      *gm.Digest
	Records  []store.Record
}

var errFull = errors.New("the range is full")

// read returns the start of the range, as far as the limits allow, with this host's records.
func (r keyRange) read(h *host.Host) (keyRange, error) {
	part, size := keyRange{Kind: r.Kind, From: r.From, To: r.To}, 0
	err := h.Store.EachFrom(r.Kind, r.From, func(key, value []byte) error {
		if len(r.To) > 0 && bytes.Compare(key, r.To) >= 0 {
			return errFull
		}
		if size >= maxBytes || len(part.Records) == maxRecords {
			part.To = key
			return errFull
		}
		part.Records, size = append(part.Records, store.Record{Kind: r.Kind, Key: key, Value: value}), size+len(value)
		return nil
	})
	if errors.Is(err, errFull) {
		err = nil
	}
	return part, err
}

func (r keyRange) sum(e gm.Engine) gm.Digest {
	var all []byte
	add := func(field []byte) { all = append(binary.AppendUvarint(all, uint64(len(field))), field...) }
	add(r.To)
	for _, record := range r.Records {
		add(record.Key)
		add(record.Value)
	}
	return e.Sum(all)
}

func (s *session) copyRecords() error {
	for _, kind := range store.Kinds() {
		shared := kind != store.KindStandby && kind != store.KindAdminSpool
		for from, more := []byte(nil), shared; more; more = len(from) > 0 {
			var err error
			if from, err = s.copyRange(keyRange{Kind: kind, From: from}); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyRange makes the start of a range equal on both hosts, and returns where the rest begins. The comparison needs no
// lock: a key that changes meanwhile changes on both.
func (s *session) copyRange(rest keyRange) (next []byte, err error) {
	part, err := rest.read(s.host)
	if err != nil {
		return nil, err
	}
	resp, err := s.call(readWithin,
		request{Range: &keyRange{Kind: part.Kind, From: part.From, To: part.To, Sum: new(part.sum(s.host.ID.Engine))}})
	for err == nil && resp.Differs {
		s.turn.Lock()
		if part, err = part.read(s.host); err == nil {
			resp, err = s.call(respondWithin, request{Range: &part})
		}
		s.turn.Unlock()
		s.host.Crash("standby-during-copy")
	}
	return part.To, err
}

// receive compares or replaces the standby's records, and reports whether they still differ. One call deletes a
// bounded number.
func (r keyRange) receive(h *host.Host) (differs bool, err error) {
	if r.Sum != nil {
		own, err := r.read(h)
		return own.sum(h.ID.Engine) != *r.Sum, err
	}
	missing := make(map[string][]byte, len(r.Records))
	for _, record := range r.Records {
		missing[string(record.Key)] = record.Value
	}
	var changes []store.Record
	for differs = true; differs && len(changes) == 0; {
		own, err := r.read(h)
		if err != nil {
			return true, err
		}
		for _, record := range own.Records {
			if value, kept := missing[string(record.Key)]; !kept {
				changes = append(changes, store.Record{Kind: r.Kind, Key: record.Key, Delete: true})
			} else if bytes.Equal(value, record.Value) {
				delete(missing, string(record.Key))
			}
		}
		r.From, differs = own.To, !bytes.Equal(own.To, r.To)
	}
	return differs, h.Store.Update(append(changes, slices.DeleteFunc(r.Records, func(record store.Record) bool {
		_, needed := missing[string(record.Key)]
		return !needed
	})...))
}
