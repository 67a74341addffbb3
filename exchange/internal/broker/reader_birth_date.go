package broker

import (
	"context"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/policy"
)

// birthDateReader compares the birth date that a request states beside a passport or a permit with the register's. The
// decision has relied on that date to say whether a guardian and a supervisor are needed.
//
// Its denials have no detail and are the holder's own, so auditors re-evaluate the request as a permitted one.
type birthDateReader struct {
	*sourceQuery
	next reader
}

func (r birthDateReader) read(ctx context.Context) (result, error) {
	d := r.decision
	mismatch := exchange.Reason{Code: exchange.DenyIdentity}
	if d.hasNoBirthDateGuess(d.inputs.accounts) { // whatever the date, or the right one could still be found
		return denial(mismatch), nil
	}
	out, err := r.next.read(ctx)
	if err != nil || out.outcome == exchange.Refused {
		return out, err
	}
	stored := slices.DeleteFunc(r.origin.BirthDates, func(date string) bool { return date == "" })
	if views, _ := material.SplitViews(r.req.Views); out.outcome == exchange.NoRecord || len(views) == 0 {
		stored = slices.DeleteFunc(stored, r.isAdult) // the response shows no row, and a denial would reveal one
	}
	switch {
	case len(stored) == 0, slices.Contains(stored, r.req.Subject.BirthDate):
		return out, nil
	case slices.Contains(stored, lookup.UnreadableDate):
		out = dataDenial(exchange.Reason{Code: exchange.DenyBadValue, Detail: "birth_date"})
	default:
		out = dataDenial(mismatch)
	}
	out.usesQuota.birthDates = d.inputs.accounts.birthDates.forWrongName()
	return out, nil
}

func (r birthDateReader) isAdult(birthDate string) bool {
	subject := r.req.Subject
	subject.BirthDate = birthDate
	return policy.AgeOf(r.decision.inputs.Facts.Baseline.Law, subject, r.decision.at) == policy.Adult
}

// noteBirthDate adds a row's birth date, if that is one of the item's fields, to those that the source has found.
func (q *sourceQuery) noteBirthDate(row material.Row) {
	if q.req.Subject.Document == "" {
		return
	}
	at := slices.IndexFunc(q.item.Fields, func(f exchange.CatalogueField) bool { return reading.IsBirthDate(f.Title) })
	if at < 0 {
		return
	}
	value, present := row.Value(q.item.Fields[at].Name) // a source omits a damaged cell
	date, err := normalize.Format{}.Date(value)
	if err != nil || !present {
		date = lookup.UnreadableDate
	}
	q.origin.BirthDates = append(q.origin.BirthDates, date)
}

// birthDateAccount counts the wrong birth dates that a department has stated for a subject. It is nil for a citizen
// number, which contains the date.
func birthDateAccount(b *Broker, q decision.Request, f policy.Facts) (*account, error) {
	if q.Subject.Document == "" || f.Baseline == nil {
		return nil, nil
	}
	a, err := b.account(f.Baseline.Law.GuessesCount.From(f.At), nil, "birth dates", string(q.Requester),
		local.SubjectKey(q.Subject), string(q.Item))
	a.tries = []gm.Digest{b.member.Engine.Sum(q.ID[:])}
	return a, err
}

// hasNoBirthDateGuess reports whether one more wrong birth date would exceed the rule's limit on guesses.
func (d *evaluation) hasNoBirthDateGuess(quotas accounts) bool {
	if quotas.birthDates == nil {
		return false
	}
	f := d.inputs.Facts
	var limits policy.Limits
	if at := slices.IndexFunc(f.Rules, func(r policy.Rule) bool { return r.ID == d.Rule }); at >= 0 {
		limits = f.Rules[at].Limits
	}
	return quotas.birthDates.withDraws() > limits.MostProbes(f.Baseline.Law)
}
