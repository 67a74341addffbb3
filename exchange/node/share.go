package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// readShares returns the standing of share requests as this node has verified it. What
// the facts hold is taken apart outside the view, which others wait for.
func (n *Node) readShares(ctx context.Context) (s governance.ShareStanding, err error) {
	items, err := n.broker.Catalogue(ctx)
	if err != nil {
		return s, err
	}
	base, err := n.broker.Baseline(ctx)
	if err != nil {
		return s, err
	}
	if base != nil {
		s.Profile, s.Calendar = base.Law.Ref, base.Calendar
	}
	s.Codes = map[exchange.Dept]string{}
	for dept, m := range n.host.Members() {
		s.Codes[dept] = m.USCC
	}
	var grants, steps []*ledger.Fact
	var now time.Time
	err = n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		grants, steps, now = v.All(ledger.FactGrant), v.All(ledger.FactStep), v.Now()
		return nil
	})
	if err != nil {
		return s, err
	}
	for _, f := range grants {
		if _, ok := grounds.GrantOf(f); ok {
			s.Grants = append(s.Grants, governance.StandingGrant{Content: f.Content, By: f.Author, Active: f.Active && (f.NotAfter == 0 || now.Unix() < f.NotAfter)})
		}
	}
	slices.SortFunc(steps, func(a, b *ledger.Fact) int { return cmp.Compare(a.Version, b.Version) })
	for _, f := range steps {
		d, err := authority.DecodeStep(f.Content)
		if err != nil {
			continue
		}
		s.Steps = append(s.Steps, governance.StandingStep{Content: f.Content, By: f.Author, At: f.Time,
			Unconditional: d.Kind == authority.StepRequest && unconditional(*d.Wanted, items)})
	}
	return s, nil
}

// lateSteps counts what is late: this department's, and the others'.
type lateSteps struct{ own, others atomic.Int64 }

// count takes whose steps are late, one for each.
func (l *lateSteps) count(self exchange.Dept, whose []exchange.Dept) {
	others := slices.DeleteFunc(slices.Clone(whose), func(d exchange.Dept) bool { return d == self })
	l.own.Store(int64(len(whose) - len(others)))
	l.others.Store(int64(len(others)))
}

// countEvery is how old the counts of what is late, and of emergencies, may be.
const countEvery = time.Minute

// watchDeadlines keeps those counts, and withdraws grants whose request is over.
func (n *Node) watchDeadlines(ctx context.Context) {
	for ctx.Err() == nil {
		if err := errors.Join(n.lookAfterShares(ctx), n.countEmergencies(ctx), n.countCorrections(ctx), n.countReviews(ctx)); err != nil && ctx.Err() == nil {
			n.host.Log.Debug("share requests, emergencies, corrections and catalogues are not looked after", "err", err)
		}
		host.Sleep(ctx, countEvery)
	}
}

func (n *Node) lookAfterShares(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout) // so that nobody waits for longer who takes a step
	defer cancel()
	n.sharing.Lock()
	defer n.sharing.Unlock()
	s, err := n.readShares(ctx)
	if err != nil {
		return err
	}
	return errors.Join(n.countLate(s), n.tidy(ctx, s))
}

func (n *Node) countLate(s governance.ShareStanding) error {
	list, err := s.Shares(n.host.Clock())
	if err != nil {
		return err
	}
	var late []exchange.Dept
	for _, share := range list {
		if share.Late > 0 {
			late = append(late, share.Turn)
		}
	}
	n.late.count(n.host.Config.Department, late)
	return nil
}

// tidy withdraws the grants of this department whose request has been suspended or ended.
// The step that said so may have come while the grant was being made.
func (n *Node) tidy(ctx context.Context, s governance.ShareStanding) error {
	changes, err := s.DueWithdrawals(n.host.Config.Department)
	for _, c := range changes {
		if err := n.host.AppendFact(ctx, &c); err != nil {
			return err
		}
		n.host.Log.Info("share grant withdrawn: its request is over", "grant", c.Key, "requester", c.Grantee)
	}
	return err
}

func unconditional(g authority.Grant, items []exchange.CatalogueItem) bool {
	return !slices.ContainsFunc(g.Items, func(wanted policy.GrantItem) bool {
		return !slices.ContainsFunc(items, func(i exchange.CatalogueItem) bool {
			return i.Item == wanted.Item && i.Holder == g.Provider && i.Sharing == exchange.Unconditional
		})
	})
}

// Share takes a step of a share request in this department's name and returns how the
// request stands then.
func (n *Node) Share(ctx context.Context, a governance.ShareAct) (governance.ShareInfo, error) {
	n.sharing.Lock()
	defer n.sharing.Unlock()
	s, err := n.readShares(ctx)
	if err != nil {
		return governance.ShareInfo{}, err
	}
	if err := n.listed(ctx, a.Wanted); err != nil {
		return governance.ShareInfo{}, err
	}
	id, changes, err := s.Act(a, n.host.Config.Department, n.host.Clock())
	if err != nil {
		return governance.ShareInfo{}, err
	}
	for i := range changes {
		if err := n.host.AppendFact(ctx, &changes[i]); err != nil {
			return governance.ShareInfo{}, err
		}
	}
	if s, err = n.readShares(ctx); err != nil {
		return governance.ShareInfo{}, err
	}
	if err := n.tidy(ctx, s); err != nil {
		return governance.ShareInfo{}, err
	}
	list, err := s.Shares(n.host.Clock())
	if err != nil {
		return governance.ShareInfo{}, err
	}
	i := slices.IndexFunc(list, func(have governance.ShareInfo) bool { return have.ID == id })
	if i < 0 || !slices.ContainsFunc(list[i].Steps, func(t governance.ShareStepInfo) bool {
		return string(t.Kind) == a.Kind && t.By == n.host.Config.Department
	}) {
		return governance.ShareInfo{}, fmt.Errorf("%w: somebody else's step came first: see how the request stands now", authority.ErrStep)
	}
	n.host.Log.Info("share request", "step", a.Kind, "request", id)
	return list[i], nil
}
