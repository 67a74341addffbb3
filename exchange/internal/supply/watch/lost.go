package watch

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// A restored node does not know the watches that are newer than its backup. It therefore asks every member to check
// the watches that it has with this node, and repeats that until the member is done. A lost watch is not sent again,
// because the changes in between would go unreported.
//
// The node has also lost the changes that its systems reported after the backup, and cannot tell which watches they
// concerned. So the member announces a gap for every watch that goes on, which says nothing about any record.
const (
	// checkAll, followed by the round, is the message's Check. Its ID is that of the last watch that was checked.
	// Release 0.5.0 responds with NotFound, so it is asked again until it has been upgraded.
	checkAll      = "all"
	checkAllEvery = 2 * time.Second
	checkAllPage  = 256 // watches for each message
	checkAllLimit = time.Minute

	// createdTopic marks an active watch at its requester. The value is the tag of its system.
	createdTopic = "watch"
)

func uncheckedKey(dept exchange.Dept) []byte { return []byte("unchecked watches\x00" + dept) }

// queueChecks notes that every other member has to check its watches.
func (s *Service) queueChecks() error {
	for _, dept := range s.member.Ledger.Members() {
		if dept == s.member.Self {
			continue
		}
		if err := s.unchecked.Put(uncheckedKey(dept), ledger.NewID()); err != nil {
			return err
		}
	}
	return nil
}

// requestChecks asks the members that have not checked their watches since this node's restore.
func (s *Service) requestChecks(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	for _, dept := range s.member.Ledger.Members() {
		round, due, err := s.unchecked.Get(uncheckedKey(dept))
		if err != nil {
			return err
		}
		if !due {
			continue
		}
		asking.Go(func() {
			if err := s.requestCheck(ctx, dept, round); err != nil {
				s.member.Log.Debug("a member has not checked its watches yet", "member", string(dept), "err", err)
			}
		})
	}
	return nil
}

func (s *Service) requestCheck(ctx context.Context, dept exchange.Dept, round ledger.ID) error {
	for m := (message{Check: checkAll + round.String()}); ; {
		page, cancel := context.WithTimeout(ctx, checkAllLimit)
		last, err := s.send(page, dept, m)
		cancel()
		if err != nil {
			return err
		}
		if len(last) != len(m.ID) || bytes.Compare(last, m.ID[:]) <= 0 {
			break
		}
		m.ID = ledger.ID(last)
	}
	if now, _, err := s.unchecked.Get(uncheckedKey(dept)); err != nil || now != round {
		return err // the record was from the backup, and the reconciliation has begun another round
	}
	return s.unchecked.Delete(uncheckedKey(dept))
}

// serveCheckAll checks the next page of the watches with a restored department. It ends those that are lost, and
// announces the gap in the others. It returns the last id of the page, or nothing if there are no more.
func (s *Service) serveCheckAll(ctx context.Context, from exchange.Dept, m message) (last []byte, _ error) {
	var keys []string
	s.mu.Lock()
	for key, w := range s.index {
		if id := idOf(key); w.peer == from && !w.ended && !w.pending && bytes.Compare(id[:], m.ID[:]) > 0 {
			keys = append(keys, key)
		}
	}
	s.mu.Unlock()
	slices.SortFunc(keys, func(a, b string) int { return bytes.Compare([]byte(a[1:]), []byte(b[1:])) })
	for _, key := range keys[:min(len(keys), checkAllPage)] {
		if err := s.endIfUnknown(ctx, from, key, exchange.WatchLost); err != nil {
			return nil, err
		}
		if err := s.announceGap(key, m.Check); err != nil {
			return nil, err
		}
		id := idOf(key)
		last = id[:]
	}
	return last, nil
}

// announceGap tells the system of a running watch that it may have missed changes, once for each round of checks.
func (s *Service) announceGap(key, round string) error {
	if !strings.HasPrefix(key, ownPrefix) {
		return nil
	}
	defer s.lock(key)()
	w, known, err := s.own.Get([]byte(key))
	if err != nil || !known || w.Ended != 0 {
		return err
	}
	w.Gap = s.member.Clock().UnixMilli()
	events := w.event(exchange.EventWatchGap)
	events[0].Key = round
	return s.putOwn(w, events)
}

func (s *Service) systemTag(system string) int64 {
	sum := s.member.Engine.Sum([]byte(system))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

func (s *Service) markCreated(ctx context.Context, w own) error {
	return s.member.Mark(ctx, lifecycle.Mark{Topic: createdTopic, ID: w.ID, Value: s.systemTag(w.System)})
}

// announceLost tells a system that its watch has ended, if this node has lost it.
func (s *Service) announceLost(mark lifecycle.Mark) error {
	if _, known, err := s.own.Get([]byte(ownKey(mark.ID))); err != nil || known {
		return err
	}
	for _, system := range s.cfg.Systems() {
		if s.systemTag(system) == mark.Value {
			return s.member.Journal.Commit([]event.Draft{{Type: exchange.EventWatchEnded, Ref: mark.ID.String(),
				Audience: event.Asker(system), Key: string(exchange.WatchLost)}})
		}
	}
	return nil
}
