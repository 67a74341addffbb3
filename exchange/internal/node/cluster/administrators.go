package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// replacedWithin is the period in which a new owner and a new security administrator count as one replacement, and for
// which it is reported.
const replacedWithin = 30 * 24 * time.Hour

// MemberSnapshot is Snapshot with what a change of administrators needs.
func (c *Cluster) MemberSnapshot(ctx context.Context) (governance.Snapshot, error) {
	s, err := c.Snapshot(ctx)
	if err != nil {
		return s, err
	}
	return s, c.DescribeMembers(ctx, s.Members)
}

// DescribeMembers adds to each member what a renewal or a change of its administrators needs.
func (c *Cluster) DescribeMembers(ctx context.Context, members []governance.SnapshotMember) error {
	replaced, err := c.replacedSigners(ctx)
	if err != nil {
		return err
	}
	for i := range members {
		m := &members[i]
		m.SignersReplaced = replaced[m.Department]
		if err := c.describeAdministrators(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) describeAdministrators(ctx context.Context, m *governance.SnapshotMember) error {
	var member *ledger.Fact
	if err := c.host.Ledger.Read(ctx, func(v *ledger.View) error {
		member = v.Fact(ledger.FactMember, string(m.Department))
		if f := v.Fact(ledger.FactCert, member.Key); f != nil {
			certs, _ := ledger.DecodeCerts(f.Content) // the ledger has checked the content
			m.SignCert = certs.Sign
		}
		m.RetireBefore = oldestBundle(v, member.Key).Unix()
		return nil
	}); err != nil || m.RetiredHash == "" {
		return err
	}
	all, err := c.host.Ledger.Administrators(member)
	m.Retired = slices.DeleteFunc(all, func(a exchange.Administrator) bool {
		return slices.ContainsFunc(m.Administrators,
			func(listed exchange.Administrator) bool { return listed.Key == a.Key })
	})
	return err
}

// oldestBundle returns when the oldest of a department's unexpired bundles was published, or now.
func oldestBundle(v *ledger.View, dept string) time.Time {
	oldest := v.Now()
	for _, t := range []ledger.FactType{
		ledger.FactRules, ledger.FactRestrictions, ledger.FactRoster, ledger.FactMatters, ledger.FactSignedSystems,
	} {
		f := v.Fact(t, dept)
		if f != nil && f.Active && v.Now().Unix() < f.NotAfter && f.Time.Before(oldest) {
			oldest = f.Time
		}
	}
	return oldest
}

// replacedSigners returns the members whose bundles can be signed by two keys that are both new, with the time since
// which they can. It compares versions of the membership, so it does not depend on how the authority describes a
// change, and also finds a readmission and a replacement in two steps.
func (c *Cluster) replacedSigners(ctx context.Context) (map[exchange.Dept]time.Time, error) {
	var members []*ledger.Fact
	var since time.Time
	if err := c.host.Ledger.Read(ctx, func(v *ledger.View) error {
		members = v.All(ledger.FactMember)
		since = v.Now().Add(-replacedWithin)
		return nil
	}); err != nil {
		return nil, err
	}
	replaced := map[exchange.Dept]time.Time{}
	for _, f := range members {
		if !f.Active || f.Time.Before(since) {
			continue
		}
		history, err := c.host.Ledger.Memberships(f, since)
		if err != nil {
			return nil, err
		}
		if at := replacedAt(history); !at.IsZero() {
			replaced[exchange.Dept(f.Key)] = at
		}
	}
	return replaced, nil
}

// replacedAt returns the time of the last version that enrolled a signer, if the versions after the oldest have
// enrolled both an owner and a security administrator.
func replacedAt(history []ledger.Membership) (at time.Time) {
	enrolled := map[exchange.AdminRole]bool{}
	for i := len(history) - 2; i >= 0; i-- {
		for _, a := range history[i].Administrators {
			known := slices.ContainsFunc(history[i+1].Administrators,
				func(b exchange.Administrator) bool { return b.Key == a.Key && b.Role == a.Role })
			if known || a.Role != exchange.OwnerAdmin && a.Role != exchange.SecurityAdmin {
				continue
			}
			enrolled[a.Role] = true
			if len(enrolled) == 2 {
				at = history[i].Time
			}
		}
	}
	return at
}

// watchSigners logs each replacement of signers once, and keeps them for the metrics.
func (c *Cluster) watchSigners(ctx context.Context) {
	replaced, err := c.replacedSigners(ctx)
	if err != nil {
		if !errors.Is(err, ctx.Err()) {
			c.host.Log.Warn("failed to check the members' administrators", "err", err)
		}
		return
	}
	before := c.ReplacedSigners()
	for dept, at := range replaced {
		if !before[dept].Equal(at) {
			c.host.Log.Warn("both signers of a member were replaced", "member", string(dept), "at", at)
		}
	}
	c.replaced.Store(&replaced)
}

// ReplacedSigners returns the members that have got a new owner and a new security administrator lately, with the time.
// It does not block. The caller must not change the result.
func (c *Cluster) ReplacedSigners() map[exchange.Dept]time.Time {
	if replaced := c.replaced.Load(); replaced != nil {
		return *replaced
	}
	return nil
}
