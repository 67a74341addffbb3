package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// DomainSuspension separates signatures of suspensions from all others.
const DomainSuspension = "xinqiao/suspension/v1"

const suspendPath = "/suspensions"

// SuspendBy is Suspend at a running node by one of its department's administrators, in whatever role,
// from wherever they reach its HTTPS listener, https://host:port.
func SuspendBy(ctx context.Context, c *http.Client, node string, by rule.Signer, who admin.Suspension) (gone []exchange.Operator, err error) {
	about, err := json.Marshal(who)
	if err != nil {
		return nil, err
	}
	_, err = say(ctx, c, node, suspendPath, DomainSuspension, about, by, &gone)
	return gone, err
}

func (n *Node) serveSuspension(w http.ResponseWriter, r *http.Request) {
	by, about, ok := n.heard(w, r, DomainSuspension)
	if !ok {
		return
	}
	n.host.Log.Warn("an administrator suspends people", "administrator", by)
	r = r.WithContext(admin.WithPrincipal(r.Context(), admin.Principal{Via: admin.Administrator, Name: by}))
	r.Body = io.NopCloser(bytes.NewReader(about))
	n.admin.ServeHTTP(w, r)
}

// ErrNobody: a suspension concerns nobody.
var ErrNobody = errors.New("nobody on the roster is meant, or they are suspended already")

// Suspend takes people off the roster. It needs no signature, since it only narrows, and
// once it returns no node answers a question of theirs. They come back by a roster that two
// administrators sign after it; one that was signed before does not bring them back.
func (n *Node) Suspend(ctx context.Context, who admin.Suspension) ([]exchange.Operator, error) {
	return n.strike(ctx, func(t authority.Ticket) bool {
		return slices.Contains(who.Operators, t.Operator) || len(who.Key) > 0 && slices.Equal(who.Key, t.Key[:]) || who.Unit != "" && who.Unit == t.Unit
	})
}

// suspendAgain sees to it that a roster which waits for its publication brings nobody back who was
// suspended since it was signed: with another role or key they stand there under another digest.
func (n *Node) suspendAgain(ctx context.Context) error {
	if change, _, err := n.signedChange(ctx, rule.KindRoster); change == nil || err != nil {
		return err
	}
	_, m, err := governance.ReadSigned(n.host.Config.Rules, rule.KindRoster)
	if err != nil {
		return err
	}
	all, err := governance.ReadTickets(n.host.Config.Rules)
	if err != nil {
		return err
	}
	struck := map[gm.Digest]uint64{}
	if err := n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		if f := v.Fact(ledger.FactRoster, string(n.host.Config.Department)); f != nil {
			for _, s := range f.Struck {
				struck[s.Digest] = s.Version
			}
		}
		return nil
	}); err != nil {
		return err
	}
	var since []authority.Ticket
	for _, t := range all {
		version := struck[t.Digest(n.host.ID.Engine)]
		if version == 0 {
			continue
		}
		raw, err := n.host.Ledger.Leaf(version - 1)
		if errors.Is(err, ledger.ErrArchived) {
			continue // longer ago than anything signed can wait
		}
		if err != nil {
			return err
		}
		leaf, _, err := ledger.DecodeLeaf(raw)
		if err != nil {
			return err
		}
		if leaf.At().Add(-governance.ClockSkewAllowance).Unix() > m.NotBefore {
			since = append(since, t)
		}
	}
	_, err = n.strike(ctx, func(t authority.Ticket) bool { return slices.ContainsFunc(since, t.SamePerson) })
	if errors.Is(err, ErrNobody) {
		return nil
	}
	return err
}

// strike takes the digests of whoever is meant off the roster, and returns who that was.
func (n *Node) strike(ctx context.Context, meant func(authority.Ticket) bool) ([]exchange.Operator, error) {
	all, err := governance.ReadTickets(n.host.Config.Rules)
	if err != nil {
		return nil, err
	}
	all = append(all, n.tickets()...) // the file loses those in force when a roster is signed twice before its publication
	var ids []exchange.Operator
	c := &ledger.FactChange{Type: ledger.FactRoster, Key: string(n.host.Config.Department), Action: ledger.Strike}
	err = n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		ids, c.Content = nil, nil
		f := v.Fact(c.Type, c.Key)
		c.Replaces = f.Ref().Version
		if f == nil {
			return nil
		}
		struck := governance.HeldBundle{Struck: digestsOf(f)}.Suspended()
		for _, t := range all { // of what waits for its publication as well
			if digest := t.Digest(n.host.ID.Engine); meant(t) && !struck[digest] {
				struck[digest] = true
				ids, c.Content = append(ids, t.Operator), append(c.Content, digest[:]...)
			}
		}
		return nil
	})
	if err == nil && len(ids) == 0 {
		err = ErrNobody
	}
	if err == nil {
		err = n.host.AppendFact(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	n.host.Log.Warn("suspended", "operators", len(ids))
	return ids, nil
}
