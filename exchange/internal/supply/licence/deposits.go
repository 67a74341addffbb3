package licence

import (
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
)

// refuseDeposit keeps deposits out of the ordinary way of issuing, which would not record the person's consent.
func refuseDeposit(item exchange.Item) error {
	if item.Class() != exchange.DepositClass {
		return nil
	}
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/item",
		Op:  "broker.IssueLicence",
		Msg: "a deposit is not issued as a licence", Hint: "use POST /api/v1/deposits or xinqiao deposit add"}
}

// IssueDeposit is Issue for a deposit, whose consent the caller has recorded.
func (r *Registry) IssueDeposit(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error) {
	return r.issue(ctx, system, f, false)
}

// CheckDeposit is Check for a deposit.
func (r *Registry) CheckDeposit(ctx context.Context, f exchange.LicenceForm) error {
	_, err := r.issue(ctx, "", f, true)
	return err
}

// Purge deletes a revoked or expired licence among several from the register and the vault, with the files that no
// other licence of its subject has. Its status stays on the ledger. An unknown licence is no error.
func (r *Registry) Purge(ctx context.Context, id string) error {
	key, _, err := r.findLicence(id)
	if exchange.Is(err, exchange.NotFound) {
		return nil
	} else if err != nil {
		return err
	}
	defer r.lock(key)()
	l, err := r.settle(ctx, key)
	if err != nil {
		return err
	}
	if state, _ := l.stateAt(r.member.Clock()); !final(state) && state != exchange.LicenceExpired {
		return errors.New("purge a licence: it has not ended")
	}
	if err := r.storeRow(ctx, key, l, nil); err != nil {
		return err
	}
	changes, err := r.purgeFiles(key, l)
	if err != nil {
		return err
	}
	slots, _, err := r.serials.Get(subjectKey(key))
	if err != nil {
		return err
	}
	var rest []byte
	for slot := range slices.Chunk(slots, len(subjectKey(key))) {
		if !slices.Equal(slot, slotOf(key)) {
			rest = append(rest, slot...)
		}
	}
	index := r.serials.Set(subjectKey(key), rest)
	if len(rest) == 0 {
		index = r.serials.Unset(subjectKey(key))
	}
	return r.member.DB.Commit(append(changes, index, r.serials.Unset(slotOf(key)), r.licences.Unset(key),
		r.expiries.Unset(key), r.lastAsked.Unset(key))...)
}

// purgeFiles deletes the files that only l has, and returns the changes that forget them.
func (r *Registry) purgeFiles(key []byte, l licence) (changes []records.Change, err error) {
	others, err := r.lines(subjectKey(key), key)
	if err != nil {
		return nil, err
	}
	for _, file := range l.Files {
		p, ok := exchange.ParsePart(file)
		if !ok || slices.ContainsFunc(others, func(o licence) bool { return slices.Contains(o.Files, file) }) {
			continue
		}
		if err := r.vault.DropPart(l.Subject, l.Item, p); err != nil {
			return nil, err
		}
		forget, err := r.goes(l.Subject, l.Item, file, time.Time{})
		if err != nil {
			return nil, err
		}
		changes = append(changes, forget)
	}
	return changes, nil
}
