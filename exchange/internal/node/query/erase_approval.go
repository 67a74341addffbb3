package query

import (
	"context"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/ledger"
)

// A permit is the reason of an erasure, and the administrators who have approved it. Without them, only details whose
// retention period has ended may be erased.
type permit struct {
	reason  ledger.EraseReason
	signers []string
}

// permit verifies the approval that comes with a request to erase the access at an index, if there is one.
func (l *Ledger) permit(ctx context.Context, index uint64, r admin.EraseRequest) (permit, error) {
	if len(r.Approval) == 0 {
		return permit{reason: r.Reason}, nil
	}
	approval, err := governance.ReadErasure(l.host.ID.Engine, r.Approval)
	if err != nil {
		return permit{}, unapproved(err.Error())
	}
	if approval.Form != (governance.ErasureForm{Entry: index, Reason: r.Reason}) {
		return permit{}, unapproved(fmt.Sprintf("the approval is for entry %d and the reason %s",
			approval.Form.Entry, approval.Form.Reason))
	}
	if err := l.services.Member.Sync(ctx); err != nil { // a signer may just have left
		return permit{}, err
	}
	self := l.host.Config.Department
	f, err := l.services.Member.Fact(ctx, ledger.FactMember, string(self))
	if err != nil {
		return permit{}, err
	}
	var member ledger.Member // without one, nobody's signature counts
	if f != nil {
		member, _ = ledger.DecodeMember(f.Content) // the ledger has checked it
	}
	signers, err := approval.Verify(l.host.ID.Engine, l.host.Ledger.Origin(), self, member, l.host.Clock())
	if err != nil {
		return permit{}, unapproved("the approval is incomplete or no longer valid: " + err.Error())
	}
	return permit{reason: r.Reason, signers: signers}, nil
}

// checkRetention refuses an erasure while the department has to be able to say how it used what it was given, unless
// two administrators have approved it for another reason than the end of that period.
func (l *Ledger) checkRetention(ctx context.Context, index uint64, leaf ledger.Leaf, p permit) error {
	law, err := l.services.Member.Law(ctx)
	if err != nil {
		return err
	}
	until := l.host.Config.Retention.RecordsUntil(law, leaf.At())
	switch {
	case !l.host.Clock().Before(until) && l.services.Member.ClockAgreed(ctx):
		return nil
	case p.reason == ledger.EraseRetention:
		return fmt.Errorf("the detail of entry %d must be retained until %s", index, until.Format(time.DateOnly))
	case len(p.signers) == 0:
		return unapproved(fmt.Sprintf("until %s, erasing entry %d takes two administrators",
			until.Format(time.DateOnly), index))
	}
	return nil
}

func unapproved(msg string) error {
	return &exchange.Error{Kind: exchange.Denied, Msg: msg,
		Hint: "have an owner and a security administrator run xinqiao ledger sign-erasure, and add --approval FILE"}
}
