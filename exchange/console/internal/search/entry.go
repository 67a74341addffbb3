package search

import (
	"cmp"
	"fmt"
	"strconv"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

// Limits of the reason for a reveal, in characters.
const (
	minReason = 4
	maxReason = 200
)

type entryView struct {
	Row     view.Row
	Grounds *audit.Grounds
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
		grounds, err := c.Audit.Grounds(ctx, index, r.Lang)
		if err != nil {
			return v, err
		}
		v.Grounds = &grounds
		if reason, ok := r.Session.Revealed(index, r.Clock()); ok {
			if v.Revealed, err = c.Audit.Reveal(ctx, r.Officer, index, reason); err != nil {
				return v, err
			}
		}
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
