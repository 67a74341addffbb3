package broker

import (
	"cmp"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/ledger"
)

// recount charges an access whose detail this holder has recovered, so that a restore gives no free reads, guesses or
// matches, and no officer's signature can be used twice. The limits are those in force now.
func recount(b *Broker, id ledger.ID) error {
	leaf, entry, err := b.member.Access(b.member.Self, id)
	if err != nil || leaf.Result != ledger.Committed {
		return err
	}
	body, _, err := b.member.BodyOf(entry)
	if err != nil {
		return err
	}
	q, err := sentRequest(b.member, entry)
	if err != nil || q.ID.IsZero() || q.Admission != nil { // a match was counted at its admission
		return err
	}
	refused := entry.Access.Outcome == exchange.Refused
	if refused && !slices.ContainsFunc(body.Reasons, isWrongGuess) {
		return nil
	}
	var in inputs
	if err := b.member.Ledger.Read(context.Background(), func(v *ledger.View) error {
		in.Reading, _ = b.member.Reader.Read(v, q) // a rule that cannot be read limits nothing, because it denies
		return nil
	}); err != nil {
		return err
	}
	in.Facts.At = leaf.At()
	charged, err := chargedFor(b, q, in, refused)
	for _, a := range charged {
		err = cmp.Or(err, addUses(b, a, id))
	}
	return err
}

func isWrongGuess(r exchange.Reason) bool {
	return r.Code == exchange.DenyIdentity || r.Code == exchange.DenyIncomparable || r.Code == exchange.DenyRelationship
}

// chargedFor returns the accounts that a request has drawn on. A refused one has used only its guesses.
func chargedFor(b *Broker, q decision.Request, in inputs, refused bool) (charged []*account, err error) {
	var all accounts
	if in.Facts.Own.Present {
		all, err = OwnRequestsOf(b).accounts(q, in)
	} else {
		all, err = b.accountsOf(q, in.Facts)
	}
	if err != nil || !refused {
		return all.all(), err
	}
	for _, a := range (accounts{probes: all.probes, names: all.names, birthDates: all.birthDates}).all() {
		if len(a.tries) > 0 {
			a = a.forWrongName()
		}
		charged = append(charged, a)
	}
	return charged, nil
}

func addUses(b *Broker, a *account, entry ledger.ID) error {
	if len(a.draws) == 0 || !a.until.After(b.member.Clock()) {
		return nil
	}
	defer b.db.Lock(string(a.key[:]))()
	if err := b.readUses(a); err != nil {
		return err
	}
	for _, what := range a.draws {
		a.uses = append(a.uses, use{What: what, Until: a.until.UnixMilli(), Entry: entry})
	}
	change, err := a.stored(b.tables)
	if err != nil {
		return err
	}
	return b.db.Commit(change)
}
