package oversight

import (
	"context"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/policy/misuse"
)

// maxDetails is how many flags or reviews a finding names.
const maxDetails = 10

// flagCoverage is the optional part of Flags.
type flagCoverage interface {
	Coverage(ctx context.Context, from time.Time) (detect.Coverage, error)
}

func flagPeriod(from, to time.Time) flagFilter {
	return flagFilter{"from": web.Date(from), "to": web.Date(to.Add(-time.Second))}
}

// flagFindings reports the flags of a period that nobody has settled, and those of earlier ones that are still open.
func (c *pages) flagFindings(r *web.Request, from, to time.Time) ([]web.Finding, error) {
	raised := exchange.FlagQuery{From: from, To: to}
	counts, err := c.Flags.Count(r.Context(), raised)
	if err != nil {
		return nil, err
	}
	earlier, err := c.Flags.Count(r.Context(), exchange.FlagQuery{To: from})
	if err != nil {
		return nil, err
	}
	finding := web.Finding{Check: "flags", Status: web.Clear, Sentence: web.Sentencef(r.T("finding.flags.none")),
		FromDetails: true}
	for _, state := range detect.States() {
		if n := counts.ByState[state]; n > 0 {
			finding.Text = r.T("finding.flags.settled")
			finding.Links = append(finding.Links, web.Figure{Count: n, Label: r.T("finding.flags."+string(state), n),
				Address: flagPeriod(from, to).address("state", string(state))})
		}
	}
	if n := counts.ByState[exchange.FlagOpen] + counts.ByState[exchange.FlagInReview]; n > 0 {
		finding.Status = web.Found
		finding.Text = r.T("finding.flags.found", n)
		if finding.Details, err = c.openFlags(r, raised); err != nil {
			return nil, err
		}
	}
	if err := c.addCoverage(r, from, &finding); err != nil {
		return nil, err
	}
	findings := []web.Finding{finding}
	if n := earlier.ByState[exchange.FlagOpen]; n > 0 {
		list := flagFilter{"to": web.Date(from.Add(-time.Second))}.address("state", string(exchange.FlagOpen))
		findings = append(findings, web.Finding{Check: "earlier-flags", Status: web.Found,
			Sentence: web.Sentencef(r.T("finding.flags.earlier"),
				web.Figure{Count: n, Label: r.T("finding.flags.open", n), Address: list})})
	}
	return findings, nil
}

// openFlags describes the gravest flags that are open or in review.
func (c *pages) openFlags(r *web.Request, q exchange.FlagQuery) (list []web.Sentence, _ error) {
	q.Page.Limit = maxDetails
	for severity := range misuse.Routine + 1 {
		for _, state := range []exchange.FlagState{exchange.FlagOpen, exchange.FlagInReview} {
			q.Severity = severity.String()
			q.State = state
			flags, _, err := c.Flags.Flags(r.Context(), q)
			if err != nil {
				return nil, err
			}
			for _, f := range flags {
				v := explainFlag(r, f)
				text := r.T("finding.flag", web.Date(f.Raised), v.Who, v.gravest().Text)
				label := r.T("finding.flag.link", r.T("flag.severity."+q.Severity), r.T("flag.state."+string(state)))
				list = append(list, web.Sentencef(text, web.Figure{Label: label, Address: "/console/flags/" + f.ID}))
			}
		}
	}
	return list[:min(len(list), maxDetails)], nil
}

// addCoverage says which rules were applied. It withholds "nothing found" if flags may have expired.
func (c *pages) addCoverage(r *web.Request, from time.Time, finding *web.Finding) error {
	source, ok := c.Flags.(flagCoverage)
	if !ok {
		return nil
	}
	coverage, err := source.Coverage(r.Context(), from)
	if err != nil {
		return err
	}
	var applied, disabled []string
	for _, rule := range misuse.Rules() {
		if name := r.T("flag.rule." + string(rule)); slices.Contains(coverage.Disabled, rule) {
			disabled = append(disabled, name)
		} else {
			applied = append(applied, name)
		}
	}
	var hints []string
	if coverage.Expired {
		hints = append(hints, r.T("finding.flags.expired"))
	}
	if finding.Status == web.Clear && (coverage.Expired || len(applied) == 0) {
		finding.Status = web.Unchecked
		finding.Text = r.T("finding.flags.unchecked")
	}
	if finding.Status == web.Clear {
		hints = append(hints, r.T("finding.flags.rules", strings.Join(applied, r.Either("；", "; "))))
	}
	if len(disabled) > 0 {
		hints = append(hints, r.T("finding.flags.disabled", strings.Join(disabled, r.Either("；", "; "))))
	}
	finding.Hint = strings.Join(hints, " ")
	return nil
}

// verdictFindings reports the verdicts against an operator that were given in a period, or later about its entries.
func (c *pages) verdictFindings(r *web.Request, from, to time.Time) ([]web.Finding, error) {
	decisions, err := c.Decided(review.Scope{From: from})
	if err != nil {
		return nil, err
	}
	decisions = slices.DeleteFunc(decisions, func(d review.Decision) bool {
		return !adverse(d.Verdict) && !adverse(d.UnverifiedVerdict)
	})
	var first, end uint64
	if slices.ContainsFunc(decisions, func(d review.Decision) bool { return !d.At.Before(to) }) {
		if first, err = c.entriesBefore(r, from); err != nil {
			return nil, err
		}
		if end, err = c.entriesBefore(r, to); err != nil {
			return nil, err
		}
	}
	var details []web.Sentence
	for _, d := range decisions {
		if d.At.Before(to) || slices.ContainsFunc(d.Entries, func(i uint64) bool { return first <= i && i < end }) {
			details = append(details, verdictSentence(r, d))
		}
	}
	return []web.Finding{listed(r, "verdicts", details)}, nil
}

func adverse(v exchange.Verdict) bool {
	return v == exchange.VerdictMisuse || v == exchange.VerdictProceduralLapse
}

// entriesBefore returns how many entries the ledger had at a time.
func (c *pages) entriesBefore(r *web.Request, t time.Time) (uint64, error) {
	rows, _, err := c.Ledger.Search(r.Context(), r.Officer, exchange.LedgerQuery{To: t, Page: exchange.Page{Limit: 1}})
	if len(rows) == 0 {
		return 0, err
	}
	return rows[0].Index + 1, err
}

func verdictSentence(r *web.Request, d review.Decision) web.Sentence {
	key, verdict := "finding.verdict", d.Verdict
	if verdict == "" {
		key = "finding.verdict.unverified"
		verdict = d.UnverifiedVerdict
	}
	who := caseTitle(r, exchange.Review{Operators: d.Operators, Viewers: d.Viewers})
	s := web.Sentencef(r.T(key, web.Date(d.At), r.Name(d.By), who, r.T("review.verdict."+string(verdict))))
	switch {
	case d.Review != "":
		s.Links = []web.Figure{{Label: r.T("flag.review.show"), Address: reviewsAddress + "/" + d.Review}}
	case len(d.Operators) > 0: // the review itself stays with the other department
		first := d.Operators[0]
		theirs := view.Filter{"department": string(first.Department), "operator": string(first.Operator)}
		s.Links = []web.Figure{{Label: r.T("flag.compare"), Address: theirs.At("/console/operators")}}
	}
	return s
}

// overdueFindings reports the reviews that were begun before the end of a period and are overdue now.
func (c *pages) overdueFindings(r *web.Request, _, to time.Time) ([]web.Finding, error) {
	cases, err := c.Reviews.Summaries(reviewer(r))
	if err != nil {
		return nil, err
	}
	var details []web.Sentence
	for _, s := range cases {
		if s.State != exchange.ReviewClosed && overdue(r, s.Review) && c.concernsTimeBefore(r, s.Review, to) {
			text := r.T("finding.overdue.review", caseTitle(r, s.Review), web.Page{}.Deadline(s.Due))
			details = append(details,
				web.Sentencef(text, web.Figure{Label: r.T("flag.review.show"), Address: reviewsAddress + "/" + s.ID}))
		}
	}
	return []web.Finding{listed(r, "overdue", details)}, nil
}

// concernsTimeBefore reports whether a review, or one of its entries, is from before a time. In doubt, it is.
func (c *pages) concernsTimeBefore(r *web.Request, v exchange.Review, t time.Time) bool {
	if v.Opened.Before(t) || len(v.Entries) == 0 {
		return true
	}
	end, err := c.entriesBefore(r, t)
	return err != nil || v.Entries[0] < end
}

// emergencyFindings reports a period's emergencies that were not found justified, and older overdue reviews of them.
func (c *pages) emergencyFindings(r *web.Request, from, to time.Time) ([]web.Finding, error) {
	list, err := c.Emergencies.List(r.Context())
	if err != nil {
		return nil, err
	}
	var details []web.Sentence
	for _, s := range list {
		state := s.State(r.Clock())
		if !partyTo(r, s) || !s.At.Before(to) || state == "justified" || s.At.Before(from) && state != "overdue" {
			continue
		}
		text := r.T("finding.emergency", web.Date(s.At), r.Name(s.Grantee), r.Name(s.Provider),
			r.T("emergency.state."+state))
		details = append(details,
			web.Sentencef(text, web.Figure{Label: r.T("entry.emergency"), Address: emergenciesAddress + "/" + s.ID}))
	}
	return []web.Finding{listed(r, "emergencies", details)}, nil
}

// listed returns the finding of a check that has found the details.
func listed(r *web.Request, check string, details []web.Sentence) web.Finding {
	if len(details) == 0 {
		return web.Finding{Check: check, Status: web.Clear, Sentence: web.Sentencef(r.T("finding." + check + ".none"))}
	}
	finding := web.Finding{Check: check, Status: web.Found, Details: details[:min(len(details), maxDetails)],
		Sentence: web.Sentencef(r.T("finding."+check+".found", len(details)))}
	if more := len(details) - maxDetails; more > 0 {
		finding.Hint = r.T("finding.more", more)
	}
	return finding
}
