package oversight

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/detect"
)

const (
	flagPageRows = 50 // on one page
	unfoldedRows = 5  // a longer list of rows starts folded
	maxCompared  = 10 // operators of a group
)

type flagPageView struct {
	flagView
	decisions
	Comparisons      []view.Comparison
	Days             view.Filter // that they cover
	Uncompared       bool        // they could not be read
	Groups           []*rowGroup
	MoreGroups       int
	Unread           int // entries that the search index lacks
	Rows             view.Rows
	RowsOpen         bool
	Narrowed         bool // Rows has one group
	Pager            struct{ First, Next string }
	Own              bool   // the flag is about the officer
	Reviews          bool   // the console has review cases
	Earliest, Latest string // last days of a mute
}

// OperatorPage returns the address of the audit administrator's page about an operator, for the flag's days.
func (v flagPageView) OperatorPage(id exchange.Operator) string {
	return v.Days.With("department", string(v.Department), "operator", string(id)).At("/console/operators")
}

func (c *pages) flagPage(r *web.Request) error {
	f, err := c.Flags.Flag(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	now := r.Clock()
	r.Form.Default(url.Values{"until": {web.Date(now.Add(7 * audit.Day))}})
	v := flagPageView{flagView: explainFlag(r, f), Reviews: c.Reviews != nil, decisions: decisions{c},
		Own: c.aboutOfficer(r, f), Earliest: web.Date(now), Latest: web.Date(now.Add(detect.MaxMute - audit.Day))}
	if err := c.addRows(r, &v); err != nil {
		return err
	}
	if err := c.addComparisons(r, &v); err != nil { // the flag can be handled without them
		r.Fault = err
		v.Uncompared = true
	}
	return r.Render("flags_detail", v, nil)
}

// addRows groups all rows of a flag, and lists a page of them. The parameter "like" narrows that list to the group of
// an entry.
func (c *pages) addRows(r *web.Request, v *flagPageView) error {
	read, err := c.Audit.Rows(r.Context(), r.Officer, v.Entries, map[string]string{"flag": v.ID})
	if err != nil {
		return err
	}
	rows, err := c.Describe(r, read)
	if err != nil {
		return err
	}
	groups := groupRows(rows)
	v.Groups = groups[:min(len(groups), maxGroups)]
	v.MoreGroups = len(groups) - len(v.Groups)
	v.Unread = len(v.Entries) - len(rows)
	v.RowsOpen = len(rows) <= unfoldedRows || r.URL.RawQuery != ""
	list := view.Filter{}
	for _, g := range v.Groups {
		if err := c.addLegalBasis(r, g); err != nil {
			return err
		}
		if r.Query("like") == strconv.FormatUint(g.Index, 10) {
			rows = g.Rows
			list["like"] = r.Query("like")
			v.Narrowed = true
		}
	}
	end := len(rows)
	if before, err := strconv.Atoi(r.Query("before")); err == nil && before > 0 && before < end {
		end = before
		v.Pager.First = list.With("before", strconv.Itoa(len(rows))).At("/console/flags/"+v.ID) + "#rows"
	}
	start := max(0, end-flagPageRows)
	if start > 0 {
		v.Pager.Next = list.With("before", strconv.Itoa(start)).At("/console/flags/"+v.ID) + "#rows"
	}
	v.Rows = view.Rows{Caption: r.T("ledger.caption", end-start, len(rows)), Empty: r.T("rows.none"),
		Rows: slices.Clone(rows[start:end])}
	slices.Reverse(v.Rows.Rows)
	return nil
}

// addComparisons compares the days of a flag with its operators' own past and with their colleagues.
func (c *pages) addComparisons(r *web.Request, v *flagPageView) (err error) {
	operators := []exchange.Operator{v.Operator}
	if v.Group != nil {
		operators = v.Group.Operators[:min(len(v.Group.Operators), maxCompared)]
	}
	if len(v.Entries) == 0 || v.Operator == "" && v.Group == nil {
		return nil
	}
	days := view.DaysAround(v.First, v.Last)
	v.Days = view.Filter{}.During(days.From, days.To)
	v.Comparisons, err = c.Compare(r, v.Department, operators, days, map[string]string{"flag": v.ID})
	return err
}

func (c *pages) muteFlag(r *web.Request) error {
	err := c.Flags.Mute(r.Context(), r.Officer, r.PathValue("id"), r.Form.Get("reason"), r.Form.EndOfDay("until"))
	return r.Done("/console/flags/"+r.PathValue("id"), flagRefusal(err))
}

func (c *pages) unmuteFlag(r *web.Request) error {
	err := c.Flags.Unmute(r.Context(), r.Officer, r.PathValue("id"))
	return r.Done("/console/flags/"+r.PathValue("id"), flagRefusal(err))
}

// flagRefusal gives texts to the errors of Flags, which are those of the API.
func flagRefusal(err error) error {
	switch {
	case exchange.Is(err, exchange.Denied):
		return webui.Refuse(exchange.Denied, "", "flag.mute.own")
	case exchange.Is(err, exchange.Conflict):
		return web.Conflict("flag.mute.changed")
	case !exchange.Is(err, exchange.Invalid):
		return err
	}
	byPointer := map[string]error{
		"/reason":  web.Invalid("reason", "flag.mute.bad_reason", detect.MaxText),
		"/until":   web.Invalid("until", "flag.mute.bad_until", int(detect.MaxMute/audit.Day)),
		"/subject": web.Invalid("subject", "watch.bad_subject"),
		"/note":    web.Invalid("note", "watch.bad_note", detect.MaxText),
		"/list":    web.Invalid("", "watch.full", detect.MaxWatched),
	}
	return cmp.Or(byPointer[exchange.AsError(err).Pointer], err)
}
