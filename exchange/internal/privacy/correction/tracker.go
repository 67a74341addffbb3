package correction

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// maxAnswered is how many of each requester's answered corrections OnLedger lists.
const maxAnswered = 256

// A tracker follows the corrections on the ledger, and reads each fact once. The ledger bounds the unanswered ones.
type tracker struct {
	mu       sync.Mutex
	version  uint64                              // of the last fact read
	open     map[string]*ledger.Fact             // requests, by key
	answered map[exchange.Dept][][2]*ledger.Fact // the newest requests with their rulings, by requester
}

func (t *tracker) add(f *ledger.Fact) {
	if t.open == nil {
		t.open = map[string]*ledger.Fact{}
		t.answered = map[exchange.Dept][][2]*ledger.Fact{}
	}
	t.version = f.Version
	if len(f.Content) == 0 {
		t.open[f.Key] = f
		return
	}
	request := t.open[ruledOn(f)]
	if request == nil || request.Provider != f.Author {
		return
	}
	delete(t.open, request.Key)
	list := append(t.answered[request.Grantee], [2]*ledger.Fact{request, f})
	t.answered[request.Grantee] = list[max(0, len(list)-maxAnswered):]
}

// ruledOn returns the key of the request that a fact rules on, or "". Its author may have written anything.
func ruledOn(f *ledger.Fact) string {
	r, err := authority.DecodeRuling(f.Content)
	if err != nil {
		return ""
	}
	return r.Correction
}

// tracked brings the tracker up to date, and follows the facts that pick takes from it.
func (s *Service) tracked(ctx context.Context, pick func(*tracker) []*ledger.Fact) ([]authority.Correction, error) {
	t := &s.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	for f, err := range s.member.Ledger.After(ctx, ledger.Selection{Type: ledger.FactCorrection}, t.version) {
		if err != nil {
			return nil, local.LedgerError("broker.Corrections", err)
		}
		t.add(f)
	}
	return s.follow(ctx, pick(t))
}

// OnLedger lists all departments' unanswered corrections and their latest answered ones, oldest first.
func (s *Service) OnLedger(ctx context.Context) ([]authority.Correction, error) {
	return s.tracked(ctx, func(t *tracker) []*ledger.Fact {
		facts := slices.Collect(maps.Values(t.open))
		for _, list := range t.answered {
			for _, pair := range list {
				facts = append(facts, pair[:]...)
			}
		}
		return facts
	})
}

// unanswered lists the unanswered corrections to which this department is a party, oldest first.
func (s *Service) unanswered(ctx context.Context) ([]authority.Correction, error) {
	return s.tracked(ctx, func(t *tracker) (facts []*ledger.Fact) {
		for _, f := range t.open {
			if f.Provider == s.member.Self || f.Grantee == s.member.Self {
				facts = append(facts, f)
			}
		}
		return facts
	})
}

// correctionBetween returns one correction as the ledger has it, with neither state nor parties when it has none. It
// reads only the pair's facts between the request and its ruling.
func (s *Service) correctionBetween(ctx context.Context, name string) (stands authority.Correction, err error) {
	request, err := s.member.Fact(ctx, ledger.FactCorrection, name)
	if err != nil || request == nil || len(request.Content) > 0 {
		return stands, local.LedgerError("broker.Corrections", err)
	}
	facts := []*ledger.Fact{request}
	pair := ledger.Selection{Type: ledger.FactCorrection, Provider: request.Provider, Grantee: request.Grantee}
	for f, err := range s.member.Ledger.After(ctx, pair, request.Version) {
		if err != nil {
			return stands, local.LedgerError("broker.Corrections", err)
		}
		if ruledOn(f) == name {
			facts = append(facts, f)
			break
		}
	}
	list, err := s.follow(ctx, facts)
	if err != nil {
		return stands, err
	}
	return list[0], nil
}

// follow tells what came of the corrections among some facts.
func (s *Service) follow(ctx context.Context, facts []*ledger.Fact) ([]authority.Correction, error) {
	if len(facts) == 0 { // the scan for overdue corrections runs every second; it need not parse the calendar
		return []authority.Correction{}, nil
	}
	var base *policy.Baseline
	now := s.member.Clock()
	err := s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		now = v.Now()
		vocabulary, err := s.member.Reader.Vocabulary(v)
		base = vocabulary.Baseline
		return err
	})
	if err != nil {
		return nil, local.LedgerError("broker.Corrections", err)
	}
	if base == nil {
		base = &policy.Baseline{}
	}
	slices.SortFunc(facts, func(a, b *ledger.Fact) int { return cmp.Compare(a.Version, b.Version) })
	list, rulings := []authority.Correction{}, []authority.Ruled{}
	for _, f := range facts {
		if len(f.Content) == 0 {
			list = append(list, authority.Correction{Detail: f.Commitment,
				Correction: exchange.Correction{ID: f.Key, Holder: f.Provider, Requester: f.Grantee, Filed: f.Time}})
		} else if r, err := authority.DecodeRuling(f.Content); err == nil {
			rulings = append(rulings, authority.Ruled{Ruling: r, By: f.Author, At: f.Time, Detail: f.Commitment})
		}
	}
	return authority.FollowCorrections(list, rulings, *base, now)
}
