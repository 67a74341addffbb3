package joint

import (
	"context"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
)

// A call asks another node to check or do something at once. Unlike a message it is not stored, has no personal data,
// and is authenticated by the connection alone. Its response is only an error.
type call struct {
	Kind      string    `cbor:"1,keyasint"`
	Referral  ledger.ID `cbor:"2,keyasint"`
	Authority string    `cbor:"3,keyasint,omitempty"`
	Withdrawn bool      `cbor:"4,keyasint,omitempty"` // somebody has withdrawn the referral
}

// The kinds of call.
const (
	callWithdraw  = "withdraw"  // from the lead, to a party to the legal basis
	callMaterials = "materials" // from the lead, before it approves the case
	callOpen      = "open"      // to the lead: does it still have the case, and is it open?
	callRestored  = "restored"  // the caller has lost records
)

func (j *Coordinator) call(ctx context.Context, to exchange.Dept, c call) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	body := canon.MustMarshal(c)
	if to == j.member.Self {
		return j.HandleCall(ctx, to, body)
	}
	return j.cfg.Call(ctx, to, body)
}

// isCaseConflict reports whether another node has refused something because of the state of its case.
func isCaseConflict(err error) bool {
	return err != nil && exchange.AsError(err).Code == exchange.CodeCaseState
}

// HandleCall handles another department's call.
func (j *Coordinator) HandleCall(ctx context.Context, from exchange.Dept, body []byte) error {
	var c call
	if err := canon.Unmarshal(body, &c); err != nil {
		return casefile.Invalid("", "", "the call about a joint case is malformed")
	}
	switch c.Kind {
	case callWithdraw:
		return j.withdrawForLead(ctx, from, c)
	case callMaterials:
		return j.checkOwnMaterials(ctx, from, c)
	case callOpen:
		return j.checkOpen(from, c.Referral)
	case callRestored:
		return j.cfg.DB.Commit(j.schedule(ledger.ID{}, from, resendMessages, 0))
	}
	return casefile.Invalid("", "the nodes' versions may differ", "the call about a joint case is of an unknown kind")
}

func (j *Coordinator) checkOpen(from exchange.Dept, referral ledger.ID) error {
	id, err := j.store.Referred(referral)
	if err != nil {
		return err
	}
	r, known, err := j.store.Cases.Get(id[:])
	if err == nil && (!known || r.State != cases.Open || r.Peer(from) == nil) {
		return casefile.Conflict("", "the lead has no such open case")
	}
	return err
}
