package console

import (
	"cmp"
	"slices"

	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
)

// A reportMonth is the accesses of a month in which this department took part.
type reportMonth struct {
	view.Period
	counts   audit.Counts
	usage    audit.Usage
	complete bool // no entries lie in unreadable archives, and no details are awaited after a restore
}

// withoutDetail counts the accesses whose operator, item and case this node does not know.
func (m reportMonth) withoutDetail() int { return m.counts.Total() - sum(m.usage.Items) }

func sum[K comparable](counts map[K]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}

func accessLink(r *web.Request, key string, n int, f view.Filter) web.Figure {
	return web.Figure{Label: r.T(key, n), Count: n, Address: f.Address()}
}

// noCaseFinding reports this department's requests under a number that no case on the node had.
func noCaseFinding(r *web.Request, m reportMonth) web.Finding {
	own := view.Filter{"requester": string(r.Self)}.During(m.From, m.To)
	requests := accessLink(r, "finding.link.all", m.usage.Requesters[r.Self], own)
	finding := web.Finding{Check: "no-case"}
	switch {
	case m.usage.NoCase > 0:
		finding.Status = web.Found
		finding.Sentence = web.Sentencef(r.T("finding.no_case.found", m.usage.NoCase, requests.Count),
			accessLink(r, "finding.link.no_case", m.usage.NoCase, own.With("cases", view.NoCase)), requests)
		finding.Details, finding.Hint = noCaseOperators(r, m)
	case !m.complete || m.counts.Total() > 0 && m.withoutDetail() == m.counts.Total():
		finding.Text = r.T("finding.no_case.unchecked")
	case requests.Count == 0:
		finding.Status = web.Clear
		finding.Text = r.T("finding.no_case.no_requests")
	default:
		finding.Status = web.Clear
		finding.Sentence = web.Sentencef(r.T("finding.no_case.none"), requests)
		if n := m.withoutDetail(); n > 0 {
			finding.Hint = r.T("finding.without_detail", n)
		}
	}
	return finding
}

// noCaseOperators names those who made such requests, the largest share first, and returns the finding's hint.
func noCaseOperators(r *web.Request, m reportMonth) (list []web.Sentence, hint string) {
	operators := slices.DeleteFunc(slices.Clone(m.usage.Operators),
		func(a audit.Activity) bool { return a.NoCase == 0 })
	slices.SortStableFunc(operators,
		func(a, b audit.Activity) int { return cmp.Compare(b.NoCasePercent(), a.NoCasePercent()) })
	for _, a := range operators[:min(len(operators), view.MaxFigures)] {
		own := view.Filter{"department": string(a.Department), "operator": string(a.Operator)}.During(m.From, m.To)
		text := r.T("finding.no_case.operator", r.OperatorName("", a.Operator), a.NoCase, a.Total())
		without := accessLink(r, "finding.link.no_case", a.NoCase, own.With("cases", view.NoCase))
		all := accessLink(r, "finding.link.all", a.Total(), own)
		list = append(list, web.Sentencef(text, without, all, compareLink(r, own)))
	}
	hint = r.T("finding.no_case.hint")
	if more := len(operators) - len(list); more > 0 {
		hint = r.T("finding.more", more) + " " + hint
	}
	return list, hint
}

func compareLink(r *web.Request, operator view.Filter) web.Figure {
	return web.Figure{Label: r.T("flag.compare"), Address: operator.At("/console/operators")}
}
