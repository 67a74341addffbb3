package oversight

import (
	"cmp"
	"net/url"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/console/internal/view"
	"xinqiao/exchange/console/internal/web"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/internal/oversight/detect"
)

// flagPageRows is how many of a flag's rows one page shows.
const flagPageRows = 50

type flagPageView struct {
	flagView
	decisions
	Rows             view.Rows
	Pager            struct{ First, Next string }
	Own              bool   // the flag is about the officer
	Reviews          bool   // the console has review cases
	Earliest, Latest string // last days of a mute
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
	end := len(f.Entries)
	if before, err := strconv.Atoi(r.Query("before")); err == nil && before > 0 && before < end {
		end, v.Pager.First = before, "/console/flags/"+f.ID
	}
	start := max(0, end-flagPageRows)
	if start > 0 {
		v.Pager.Next = "/console/flags/" + f.ID + "?before=" + strconv.Itoa(start)
	}
	v.Rows, err = c.RowsAt(r, f.Entries[start:end], "flag", f.ID)
	v.Rows.Caption = r.T("ledger.caption", len(v.Rows.Rows), len(f.Entries))
	return r.Render("flags_detail", v, err)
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
