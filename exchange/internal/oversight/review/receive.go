package review

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
)

// maxNotices limits the equal decisions about one entry, and so what another department can store here. Different
// ones are counted apart, so that no flood keeps out a verdict of misuse.
const maxNotices = 32

// Receive stores the decisions in a requester's notice beside all earlier ones. It ignores entries that the sender has
// not requested from this department.
func (c *Cases) Receive(ctx context.Context, from exchange.Dept, message []byte) error {
	var n notice
	if err := canon.Unmarshal(message, &n); err != nil || !exchange.ValidID(n.Review) ||
		len(n.Entries) > MaxEntries || len(n.Steps) > maxSteps || n.Proof != nil && len(n.Steps) != 1 {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "receive a verdict",
			Msg: "the notice is malformed", Err: err}
	}
	verified, err := c.verify(ctx, from, n)
	if err != nil {
		return err
	}
	return c.received.locked(func() error {
		slices.Sort(n.Entries)
		byHolder, err := c.accesses(from, slices.Compact(n.Entries))
		held := byHolder[c.member.Self]
		if held == nil {
			return err
		}
		for _, s := range held.decisionsIn(n.Steps, from) {
			r := held.clone()
			r.Steps = []step{s}
			r.Verified = verified
			r.ID, err = c.receivedID(from, n, r)
			if err != nil {
				return err
			}
			if err := c.received.keep(string(from)+"/"+n.Review, r); err != nil {
				return err
			}
		}
		return nil
	})
}

// verify reports whether current administrators of the requester have signed a notice, in the roles that its step
// needs. A key that has ended does not count, because only the sender says when it was used.
func (c *Cases) verify(ctx context.Context, from exchange.Dept, n notice) (bool, error) {
	if n.Proof == nil {
		return false, nil
	}
	s := n.Steps[0]
	x := signing.Excerpt{Kind: signing.KindSuspension, Origin: c.member.Ledger.Origin(), Department: from,
		Holder: c.member.Self, Entries: n.Entries, Review: n.Review, Verdict: s.Verdict, Suspended: s.Operator}
	signers := 1
	if s.Action == exchange.StepConfirmed {
		x.Kind = signing.KindVerdict
		signers = 2
	}
	keys, err := n.Proof.Verify(c.member.Engine, x, signers)
	if err != nil {
		return false, err
	}
	if err := c.member.Sync(ctx); err != nil {
		return false, err
	}
	listed, err := administrators(ctx, c.member, from)
	if err != nil {
		return false, err
	}
	for i, key := range keys {
		maySign := func(a exchange.Administrator) bool {
			hasRole := Officer{Role: a.Role}.investigates() || i > 0 && a.Role == exchange.OwnerAdmin
			return a.Key == key && hasRole && a.SignsAt(c.member.Clock())
		}
		if !slices.ContainsFunc(listed, maySign) {
			return false, nil
		}
	}
	return true, nil
}

// receivedID returns "department/review/digest", which no other decision has. Release 0.3.0 stored a review's last
// notice under "department/review".
func (c *Cases) receivedID(from exchange.Dept, n notice, r *record) (string, error) {
	content := []any{r.Steps, r.Entries}
	if r.Verified { // without the time, which is not signed: a replay with another time is the same decision
		content = []any{n.Proof.Salt, r.Steps[0].Verdict, r.Steps[0].Operator, r.Entries}
	}
	sum, err := c.member.Keys.LocalTag("flags", canon.MustMarshal(content)) // keyed: the ID is stored in the clear
	return fmt.Sprintf("%s/%s/%x", from, n.Review, sum[:16]), err
}

// keep stores a received decision for the entries that do not have it yet. It never changes a stored one.
func (c *Cases) keep(review string, r *record) error {
	if c.byID[r.ID] != nil {
		return nil
	}
	decision := r.Steps[0]
	alike := func(s step) bool { return s.Verdict == decision.Verdict && s.Operator == decision.Operator }
	counts := map[uint64]int{}
	for _, old := range c.byID {
		if r.Verified && !old.Verified || !slices.ContainsFunc(old.Steps, alike) {
			continue
		}
		if strings.HasPrefix(old.ID, review) && slices.Contains(old.Steps, decision) {
			r.Entries = slices.DeleteFunc(r.Entries, old.has)
		}
		for _, index := range old.Entries {
			if r.has(index) {
				counts[index]++
			}
		}
	}
	r.Entries = slices.DeleteFunc(r.Entries, func(index uint64) bool { return counts[index] >= maxNotices })
	if len(r.Entries) == 0 {
		return nil
	}
	return c.save(r)
}
