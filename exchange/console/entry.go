package console

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/review"
)

// Limits of the reason for a reveal, in characters.
const (
	minReason = 4
	maxReason = 200
)

type entryView struct {
	Row     rowView
	Grounds *audit.Grounds
	Reasons []reasonView
	Proof   proofView
	// Unchecked says that the proof could not be had or checked; the entry may
	// be too young for a checkpoint.
	Unchecked bool

	Revealed   string // the subject's identifier
	Reason     string // for a reveal, if it was refused
	Refused    refusal
	Reviewable bool
	Decisions  []review.Decision
}

type reasonView struct {
	Code                          exchange.Code
	Text, Article, Detail, Remedy string
}

func indexOf(r *http.Request) (uint64, error) {
	s := r.PathValue("index")
	n, err := strconv.ParseUint(s, 10, 53)
	if err != nil || strconv.FormatUint(n, 10) != s {
		return 0, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "not the index of an entry"}
	}
	return n, nil
}

func (c *console) entry(w http.ResponseWriter, r *http.Request) error {
	view, err := c.readEntry(r)
	if err != nil {
		return err
	}
	return c.page(w, r, http.StatusOK, "entry", view)
}

func (c *console) readEntry(r *http.Request) (view entryView, err error) {
	index, err := indexOf(r)
	if err != nil {
		return view, err
	}
	ctx, v := r.Context(), visitOf(r)
	row, err := c.cfg.Ledger.Row(ctx, v.officer, index)
	if err != nil {
		return view, err
	}
	rows, err := c.describe(r, []exchange.LedgerRow{row})
	if err != nil {
		return view, err
	}
	if view.Row = rows[0]; view.Row.Reviewed != (review.Outcome{}) {
		if view.Decisions, err = c.decisions(review.Scope{Entries: []uint64{index}}); err != nil {
			return view, err
		}
	}
	view.Reviewable = c.cfg.Reviews != nil &&
		(row.Open || row.Viewing != nil && row.Viewing.Sight == exchange.ByOfficer && row.Viewing.By != v.officer)
	for _, reason := range view.Row.Reasons {
		text, article, remedy := c.cfg.Explain(reason.Code, string(v.lang))
		view.Reasons = append(view.Reasons,
			reasonView{reason.Code, text, cmp.Or(article, reason.Article), reason.Detail, remedy})
	}
	if row.Open && c.cfg.Audit != nil {
		grounds, err := c.cfg.Audit.Grounds(ctx, index, v.lang)
		if err != nil {
			return view, err
		}
		view.Grounds = &grounds
		if reason, ok := v.session.revealed(index, c.cfg.Clock()); ok {
			if view.Revealed, err = c.cfg.Audit.Reveal(ctx, v.officer, index, reason); err != nil {
				return view, err
			}
		}
	}
	proof, err := c.cfg.Ledger.Proof(ctx, index)
	if err == nil {
		view.Proof, err = c.check(ctx, row, proof)
	}
	if err != nil {
		// The entry is shown all the same; the page says that it is not proven.
		v.err, view.Unchecked = err, true
	}
	return view, nil
}

// revealReason reads the reason in a parsed form.
func (c *console) revealReason(r *http.Request) (string, refusal) {
	reason, fault := audit.CleanText(r.PostForm.Get("reason"), maxReason)
	if fault != "" || utf8.RuneCountInString(reason) < minReason {
		return "", refusal(c.text(r, "reveal.bad", minReason, maxReason))
	}
	return reason, ""
}

// refuseReveal shows an entry again, with the reason as it was typed.
func (c *console) refuseReveal(w http.ResponseWriter, r *http.Request, why refusal) error {
	view, err := c.readEntry(r)
	if err != nil {
		return err
	}
	view.Reason, view.Refused = r.PostForm.Get("reason"), why
	return c.page(w, r, http.StatusBadRequest, "entry", view)
}

// reveal records why an officer needs a subject's identifier. The entry's page then shows it for a few minutes.
func (c *console) reveal(w http.ResponseWriter, r *http.Request) error {
	index, err := indexOf(r)
	if err = cmp.Or(err, form(w, r)); err != nil {
		return err
	}
	reason, why := c.revealReason(r)
	if why != "" {
		return c.refuseReveal(w, r, why)
	}
	if _, err := c.cfg.Audit.Reveal(r.Context(), visitOf(r).officer, index, reason); err != nil {
		return err
	}
	visitOf(r).session.reveal(index, reason, c.cfg.Clock())
	redirect(w, r, fmt.Sprintf("/console/entries/%d", index))
	return nil
}
