//go:build long && linux

package failover

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/matches"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// The crash points of a match of two chunks, in order. The second pass is for the second chunk, or for the result.
const (
	holderMatchPoints = `holder-after-outbox holder-after-append holder-before-chunk holder-after-chunk
		holder-before-chunk:2 holder-after-chunk:2 holder-during-match holder-after-outbox:2 holder-after-append:2`
	requesterMatchPoints = `requester-before-send requester-after-reply requester-after-store match-before-chunk
		match-after-chunk match-before-chunk:2 match-after-chunk:2 requester-before-send:2 requester-after-reply:2
		requester-after-store:2 match-before-download match-before-done`
)

// A matchSuite has no load, whose exchanges would reach the crash points first.
type matchSuite struct {
	*suite
	keys    map[exchange.Operator]httpsig.Key
	started int // matches
}

func killedMatches(t *testing.T) {
	s := &matchSuite{keys: map[exchange.Operator]httpsig.Key{}}
	s.suite = newSuite(t, startCluster(t, build(t), func(c *cluster) { c.configure = s.writeFiles }))
	s.share(t)
	if !t.Run("restart at every point", s.restartThroughMatch) {
		return
	}
	for _, p := range s.pairs() {
		for _, point := range s.points()[p] {
			s.trial("takeover at "+point, p, func(t *testing.T, p *pair) { s.takeOverMatch(t, p, point) })
		}
		p.target.Load().other.start(t)
	}
	s.checkEvidence(t)
	s.checkForks(t)
	s.checkLogs(t)
}

func (s *matchSuite) points() map[*pair][]string {
	return map[*pair][]string{s.holder: strings.Fields(holderMatchPoints),
		s.requester: strings.Fields(requesterMatchPoints)}
}

// restartThroughMatch stops the standbys, and takes one match through a restart at each point of both departments.
func (s *matchSuite) restartThroughMatch(t *testing.T) {
	pending := s.points()
	var hosts []*host
	for _, p := range s.pairs() {
		active := s.awaitPaired(t, p)
		hosts = append(hosts, active)
		active.other.kill(t)
		check(t, s.exchangeOnce()) // the active host continues alone
	}
	restart := func(p *pair, h *host) {
		if len(pending[p]) > 0 {
			h.crashAt = pending[p][0]
		}
		// A process counts passes from its start. Only the unacknowledged first chunk passes its point again.
		if h.crashAt != "match-before-chunk:2" {
			h.crashAt = strings.TrimSuffix(h.crashAt, ":2")
		}
		h.start(t)
	}
	for i, p := range s.pairs() {
		hosts[i].kill(t)
		restart(p, hosts[i])
		p.awaitReady(t, hosts[i])
	}
	s.matchThrough(t, func() {
		for len(pending[s.holder])+len(pending[s.requester]) > 0 {
			i := -1
			wait.Until(t, fmt.Sprint("a crash at one of ", pending[s.holder], pending[s.requester]), func() bool {
				i = slices.IndexFunc(hosts, func(h *host) bool { return !h.running() })
				return i >= 0
			})
			p := s.pairs()[i]
			t.Log("killed at", pending[p][0])
			pending[p] = pending[p][1:]
			restart(p, hosts[i])
		}
	})
}

// takeOverMatch makes a pair's stopped host the active one, and loses it at a point of a new match.
func (s *matchSuite) takeOverMatch(t *testing.T, p *pair, point string) {
	doomed := p.target.Load().other
	doomed.crashAt = point
	doomed.start(t)
	must(admin.SwitchHosts().Call(t.Context(), s.awaitPaired(t, p).socket, admin.None{}))(t)
	p.awaitReady(t, doomed)
	s.awaitPaired(t, p)
	s.matchThrough(t, func() {
		doomed.awaitExit(t)
		p.awaitReady(t, doomed.other)
	})
}

// matchThrough starts a match and lets hosts die. The match must then finish, although its caller only reads.
func (s *matchSuite) matchThrough(t *testing.T, kills func()) {
	before := len(s.readLedger(t))
	n := s.started
	s.started++
	m := s.startMatch(t, n)
	kills()
	m = must(call(s.load, s.requester, func(ctx context.Context, h *host) (matches.Match, error) {
		return h.api.WaitMatch(ctx, m.ID, nil)
	}))(t)
	if m.State != matches.Done || m.Chunks != 2 {
		t.Fatalf("got %+v with %+v", m, m.Problem)
	}
	found, absent, stranger := castOf(n)
	check(t, expect("counts", *m.Counts, matches.Counts{Found: 2, Absent: fillers, AsOf: m.Counts.AsOf}, nil))
	var hits []string
	err := s.requester.target.Load().api.MatchReport(t.Context(), m.ID, matches.Hits, func(row []string) error {
		hits = append(hits, row[0]+" "+row[2])
		return nil
	})
	check(t, expect("hits", hits, []string{"id result", found.id() + " found", lastFiller.id() + " found"}, err))

	both := []uint64{m.Admission.Index, m.Result.Index}
	var accesses []uint64
	for _, r := range s.readLedger(t)[before:] {
		if r.Entry.Access != nil && r.Leaf.Result == ledger.Committed {
			check(t, expect("outcome", r.Entry.Access.Outcome, exchange.Allowed, nil))
			accesses = append(accesses, r.Index)
		}
	}
	check(t, expect("accesses", accesses, both, nil))
	s.checkAccesses(t, found, both)
	s.checkAccesses(t, absent, both[:1])
	s.checkAccesses(t, stranger, nil)
}

func (s *matchSuite) startMatch(t *testing.T, n int) matches.Match {
	form := matches.Form{Holder: holder, Item: matchItems()[n/exchange.MaxMatches], Purpose: demodata.StoryPurpose,
		Matter: demo.StoryMatter, Case: exchange.Case(fmt.Sprint("MATCH-", n)), Operator: matchOperator,
		Supervisor: matchSupervisor, NotAfter: time.Now().AddDate(0, 0, 10),
		Statutes: []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十条", Duty: "核验领取资格"}}}
	key := client.NewKey()
	m := must(call(s.load, s.requester, func(ctx context.Context, h *host) (matches.Match, error) {
		return h.api.PrepareMatch(ctx, key, form, strings.NewReader(rollOf(n)))
	}))(t)
	var signatures []exchange.Signature
	for who, key := range s.keys {
		signatures = append(signatures, must(client.MatchSignature(m, who, key, time.Now()))(t))
	}
	// The host may die before it replies. A second call would wake the match, which has to resume by itself.
	if _, err := s.requester.target.Load().api.SignMatch(t.Context(), m.ID, signatures...); !retryable(err) {
		check(t, err)
	}
	return m
}

// checkAccesses compares both parties' searches for a person, and that person's proven list, with the wanted entries.
func (s *matchSuite) checkAccesses(t *testing.T, who pensioner, want []uint64) {
	for _, p := range s.pairs() {
		rows, _, err := p.target.Load().api.Search(t.Context(), exchange.LedgerQuery{Subject: who.id()})
		var got []uint64
		for _, r := range rows {
			got = append(got, r.Index)
		}
		slices.Sort(got)
		check(t, expect(fmt.Sprint("the search of ", p.dept, " for pensioner ", who), got, want, err))
	}
	check(t, expect(fmt.Sprint("the list of pensioner ", who), s.provenList(t, who.id()), want, nil))
}
