package watch

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/agreed"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// sweepEvery bounds how long a watch outlives an expiry. A withdrawal starts a sweep within a second.
const sweepEvery = 30 * time.Second

// Entry notes a verified ledger entry. It does not block.
func (s *Service) Entry(t ledger.VerifiedLeaf) {
	if f := t.Entry.Fact; f != nil && f.Action == ledger.Withdraw {
		s.sweepDue.Store(true)
	}
}

// Run sends the waiting messages and ends the watches whose basis has ended, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	var senders sync.WaitGroup
	defer senders.Wait()
	senders.Go(func() {
		jobs.Every(ctx, s.member.Log, checkAllEvery, "failed to have watches checked after a restore", s.requestChecks)
	})
	tick := jobs.Tick(time.Second)
	for {
		for peer, keys := range s.takeDue() {
			senders.Go(func() { s.sendAll(ctx, peer, keys) })
		}
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
			continue
		case <-tick:
			tick = jobs.Tick(time.Second)
		}
		if agreed.Clock(ctx) && s.sweepDue.Swap(false) {
			if err := s.sweep(ctx); err != nil && ctx.Err() == nil {
				s.member.Log.Warn("failed to end watches", "err", err)
			}
		}
	}
}

// takeDue returns the records with waiting messages by department, and marks those departments as busy. Each has its
// own sender, so that one that is down delays no other.
func (s *Service) takeDue() map[exchange.Dept][]string {
	now, due := s.member.Clock(), map[exchange.Dept][]string{}
	s.mu.Lock()
	defer s.mu.Unlock()
	for key := range s.pending {
		if w := s.index[key]; !s.busy[w.peer] && !w.notBefore.After(now) {
			due[w.peer] = append(due[w.peer], key)
		}
	}
	for peer := range due {
		s.busy[peer] = true
	}
	return due
}

func (s *Service) sendAll(ctx context.Context, peer exchange.Dept, keys []string) {
	reachable := true
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if delete(s.busy, peer); reachable {
			s.signal() // more may have become due meanwhile
		}
	}()
	for _, key := range keys {
		send := s.sendChange
		if strings.HasPrefix(key, ownPrefix) {
			send = s.sendCancellation
		}
		err := s.check(ctx, peer, key)
		if err == nil {
			err = send(ctx, key)
		}
		if err == nil {
			continue
		}
		s.retryLater(key)
		switch {
		case ctx.Err() != nil, local.IsTransient(err):
			reachable = false
			return
		case exchange.Is(err, exchange.Denied):
			s.member.Log.Info("a watch's change is withheld", "requester", string(peer),
				"code", string(exchange.AsError(err).Code))
		default:
			s.member.Log.Warn("failed to send a watch message; it will be retried", "to", string(peer), "err", err)
		}
	}
}

// sweep ends and deletes the watches that are over.
func (s *Service) sweep(ctx context.Context) error {
	s.mu.Lock()
	all := make(map[string]summary, len(s.index))
	for key, w := range s.index {
		all[key] = *w
	}
	s.mu.Unlock()
	if len(all) == 0 {
		return nil
	}
	over := map[string]exchange.WatchState{}
	var self decision.Party
	if err := s.member.Ledger.Read(ctx, func(v *ledger.View) (err error) {
		for key, w := range all {
			over[key] = w.basis.state(v)
		}
		self, err = decision.ReadParty(v, s.member.Self)
		return err
	}); err != nil {
		return err
	}
	now, systems, certs := s.member.Clock(), map[string]bool{}, map[gm.Digest]bool{}
	usable := func(w summary) bool {
		cert := w.basis.Cert
		if _, known := certs[cert]; !known {
			certs[cert] = s.member.AcceptsCert(self, cert, now)
		}
		if _, known := systems[w.system]; !known {
			systems[w.system] = s.cfg.MayAsk(w.system)
		}
		return certs[cert] && systems[w.system]
	}
	var errs []error
	for key, w := range all {
		late := !w.deadline.IsZero() && now.After(w.deadline)
		switch {
		case w.system == "":
			if over[key] != "" {
				errs = append(errs, s.close(ctx, key))
			}
		case w.ended:
			if late {
				errs = append(errs, s.drop(key))
			}
		case over[key] != "":
			errs = append(errs, s.end(key, over[key]))
		case late || !usable(w):
			errs = append(errs, s.end(key, exchange.WatchExpired))
		}
	}
	return errors.Join(errs...)
}

// state returns the final state that the ledger gives a watch, or "" while it can go on.
func (b basis) state(v *ledger.View) exchange.WatchState {
	record, opened := v.Fact(ledger.FactAuthority, b.Authority), v.Fact(ledger.FactCase, b.Case)
	switch {
	case record == nil || opened == nil:
		return "" // the holder denies such a watch
	case !record.Active || !opened.Active:
		return exchange.WatchWithdrawn
	case record.Left() == 0:
		return exchange.WatchExhausted
	case v.Now().Unix() >= record.NotAfter || !opened.In(v.Now()):
		return exchange.WatchExpired
	}
	return ""
}

// drop deletes a watch.
func (s *Service) drop(key string) error {
	defer s.lock(key)()
	return s.delete(key)
}

func (s *Service) delete(key string, with ...records.Change) error {
	if err := s.cfg.DB.Commit(append(with, s.own.Unset([]byte(key)))...); err != nil {
		return err
	}
	s.setSummary(key, nil)
	return nil
}
