package search

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/ledger"
)

// Limits of the reason for a reveal, in characters.
const (
	minReason = 4
	maxReason = 200
)

// Loads reads the ledger's entries about items' data.
type Loads interface {
	Load(index uint64) (exchange.LoadEntry, error)
}

type entryView struct {
	Load      exchange.LoadEntry // that the entry is, or was answered from
	LoadTitle string             // of its item

	Row     view.Row
	Grounds *audit.DecisionInputs
	Reasons []reasonView
	Proof   proofView
	// Unchecked says that the proof could not be had or checked; the entry may
	// be too young for a checkpoint.
	Unchecked bool

	Revealed   string // the subject's identifier
	Reviewable bool
	Decisions  []review.Decision
}

type reasonView struct {
	Code                          exchange.Code
	Text, Article, Detail, Remedy string
}

func indexOf(r *web.Request) (uint64, error) {
	s := r.PathValue("index")
	n, err := strconv.ParseUint(s, 10, 53)
	if err != nil || strconv.FormatUint(n, 10) != s {
		return 0, web.NotFound()
	}
	return n, nil
}

func (c *pages) entry(r *web.Request) error {
	v, err := c.readEntry(r)
	return r.Render("entry", v, err)
}

func (c *pages) readEntry(r *web.Request) (v entryView, err error) {
	index, err := indexOf(r)
	if err != nil {
		return v, err
	}
	ctx := r.Context()
	row, err := c.Ledger.Row(ctx, r.Officer, index)
	if err != nil {
		return v, err
	}
	rows, err := c.Describe(r, []exchange.LedgerRow{row})
	if err != nil {
		return v, err
	}
	if v.Row = rows[0]; v.Row.Reviewed != (review.Outcome{}) {
		if v.Decisions, err = c.Decided(review.Scope{Entries: []uint64{index}}); err != nil {
			return v, err
		}
	}
	v.Reviewable = c.HasReviews &&
		(row.Open || row.Viewing != nil && row.Viewing.Sight == exchange.ByOfficer && row.Viewing.By != r.Officer)
	for _, reason := range v.Row.Reasons {
		text, article, remedy := r.Explain(reason.Code, string(r.Lang))
		v.Reasons = append(v.Reasons,
			reasonView{reason.Code, text, cmp.Or(article, reason.Article), reason.Detail, remedy})
	}
	if row.Open && c.Audit != nil {
		grounds, err := c.Audit.DecisionInputs(ctx, index, r.Lang)
		if err != nil {
			return v, err
		}
		if grounds.Decided != nil {
			grounds.Rule = r.WithoutCodes(grounds.Rule, *grounds.Decided)
		}
		v.Grounds = &grounds
		if reason, ok := r.Session.Revealed(index, r.Clock()); ok {
			if v.Revealed, err = c.Audit.Reveal(ctx, r.Officer, index, reason); err != nil {
				return v, err
			}
		}
	}
	if err := c.addLoad(r, row, &v); err != nil {
		return v, err
	}
	proof, err := c.Ledger.Proof(ctx, index)
	if err == nil {
		v.Proof, err = c.check(r, row, proof)
	}
	if err != nil {
		// The entry is shown all the same; the page says that it is not proven.
		r.Fault = err
		v.Unchecked = true
	}
	return v, nil
}

func (c *pages) addLoad(r *web.Request, row exchange.LedgerRow, v *entryView) (err error) {
	index := row.Load
	if row.Kind == ledger.FactLoad.String() {
		index = row.Index
	}
	if index == 0 || index > row.Index || c.Loads == nil {
		return nil
	}
	v.Load, err = c.Loads.Load(index)
	if errors.Is(err, ledger.ErrArchived) { // facts stay, so the holder has named something else
		return nil
	}
	names, _ := c.Directory(r) // without it, the code is shown
	v.LoadTitle = names.Names(r, "item", string(v.Load.Item))
	return err
}

// revealReason reads the reason in a field.
func revealReason(r *web.Request, field string) (string, error) {
	reason, fault := audit.CleanText(r.Form.As("reason", field), maxReason)
	if fault != "" || utf8.RuneCountInString(reason) < minReason {
		return "", web.Invalid(field, "reveal.bad", minReason, maxReason)
	}
	return reason, nil
}

// reveal records why an officer needs a subject's identifier. The entry's page then shows it for a few minutes.
func (c *pages) reveal(r *web.Request) error {
	index, err := indexOf(r)
	if err != nil {
		return err
	}
	reason, err := revealReason(r, "reason")
	if err != nil {
		return err
	}
	if _, err := c.Audit.Reveal(r.Context(), r.Officer, index, reason); err != nil {
		return err
	}
	r.Form.Uses("reason")
	r.Session.Reveal(index, reason, r.Clock())
	return r.Redirect(fmt.Sprintf("/console/entries/%d", index))
}
