package matching

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/casework/counter"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/matches"
)

// An ownMatch is a match as its operator or its supervisor sees it.
type ownMatch struct {
	matches.Match
	Title, Address string
	IsOperator     bool
	ToSign         bool // it waits for this clerk

	by matches.Caller
}

func (r clerk) own(by matches.Caller, m matches.Match) ownMatch {
	return ownMatch{Match: m, by: by, Title: r.title(r.item(m.Form.Holder, m.Form.Item)),
		Address: listPath + "/" + m.ID, IsOperator: m.Form.Operator == r.id,
		ToSign: m.State == matches.Prepared && !slices.Contains(m.Signed, r.id)}
}

// HasSigned reports whether the node has an officer's signature.
func (m ownMatch) HasSigned(o exchange.Operator) bool { return slices.Contains(m.Signed, o) }

// Hits counts the people who were found or could not be ruled out.
func (m ownMatch) Hits() int {
	if m.Counts == nil {
		return 0
	}
	return m.Counts.Found + m.Counts.Unsure
}

type matchView struct {
	ownMatch
	Matter              []web.Option
	TooMany             bool // for every rule
	Reloads             bool
	Why, WhyUnconfirmed []explanation
	Doubts              []lang.Text // the match's warnings
	Lookups             []lookup
	ConfirmedBy         string // the item's title
}

func (r clerk) show(m ownMatch) (err error) {
	v := matchView{ownMatch: m, Matter: termsOf(r, r.vocabulary.Matters, m.Form.Matter)}
	for _, warning := range m.Warnings {
		v.Doubts = append(v.Doubts, r.backend.Translate(warning.Key))
	}
	v.Why = r.describe(m.Problem, m.State.Running())
	// A page that reloads keeps its session alive, so it does not during an outage or a confirmation of days.
	v.Reloads = m.State.Running() && m.Problem == nil && !r.URL.Query().Has("paused")
	if v.Reloads {
		r.Response.Header().Set("Refresh", "3; url="+m.Address)
	}
	if c := m.Confirmation; c != nil {
		v.ConfirmedBy = r.title(r.item(m.Form.Holder, c.Form.Item))
		v.WhyUnconfirmed = r.describe(c.Problem, c.Running)
	}
	switch {
	case m.IsOperator && m.State == matches.Prepared:
		v.TooMany, err = r.exceedsRules(m)
	case m.IsOperator && m.Hits() > 0 && (m.Confirmation == nil || !m.Confirmation.Running):
		v.Lookups, err = r.lookups(m)
	}
	return r.Render("match", v, err)
}

// exceedsRules reports whether the holder would deny the roll for its size, so that nobody signs in vain.
func (r clerk) exceedsRules(m ownMatch) (bool, error) {
	rules, err := r.desk.DutyRules(r.Context(), []exchange.CatalogueItem{r.item(m.Form.Holder, m.Form.Item)})
	fits := func(d counter.DutyRule) bool { return m.People <= int(d.Rule.Limits.Batch) }
	return len(rules) > 0 && !slices.ContainsFunc(rules, fits), err
}

// sign asks for the clerk's own signature. The second one starts the match.
func (r clerk) sign(m ownMatch) error {
	if m.State != matches.Prepared {
		return r.Redirect(m.Address)
	}
	at := r.Clock().Truncate(time.Second)
	names := signing.Glossary{Vocabulary: r.vocabulary, Operator: r.RosterName}
	return r.Await(signing.Request{Payload: names.MatchPayload(m.Match, r.id, at),
		Run: func(ctx context.Context, _ exchange.Administrator, sig gm.Signature) (string, error) {
			_, err := r.service.Sign(ctx, m.by, m.ID, exchange.Signature{By: r.id, At: at, Value: sig.ASN1()})
			return m.Address, r.explain(err)
		}})
}

func (r clerk) cancel(m ownMatch) error {
	_, err := r.service.Cancel(r.Context(), m.by, m.ID)
	return r.Done(m.Address, r.explain(err))
}
