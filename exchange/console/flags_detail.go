package console

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/oversight/detect"
)

// flagPageRows is how many of a flag's rows one page shows.
const flagPageRows = 50

type flagPageView struct {
	flagView
	Rows     rowsView
	Pager    struct{ First, Next string }
	Own      bool // the flag is about the officer
	Reviews  bool // the console has review cases
	MuteForm muteForm
}

type muteForm struct {
	Reason, Until    string // as typed; Until is the last day of the mute
	Earliest, Latest string
	Refused          string
}

func (c *console) flagPage(w http.ResponseWriter, r *http.Request) error {
	return c.showFlag(w, r, http.StatusOK, muteForm{Until: when(c.cfg.Clock().Add(7 * audit.Day)).Date()})
}

func (c *console) showFlag(w http.ResponseWriter, r *http.Request, status int, mute muteForm) error {
	f, err := c.cfg.Flags.Flag(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	now := c.cfg.Clock()
	mute.Earliest, mute.Latest = when(now).Date(), when(now.Add(detect.MaxMute-audit.Day)).Date()
	view := flagPageView{flagView: explainFlag(c.frame(r), f), Reviews: c.cfg.Reviews != nil, MuteForm: mute,
		Own: c.aboutOfficer(r, f)}
	end := len(f.Entries)
	if before, err := strconv.Atoi(r.URL.Query().Get("before")); err == nil && before > 0 && before < end {
		end, view.Pager.First = before, "/console/flags/"+f.ID
	}
	start := max(0, end-flagPageRows)
	if start > 0 {
		view.Pager.Next = "/console/flags/" + f.ID + "?before=" + strconv.Itoa(start)
	}
	if view.Rows, err = c.rowsAt(r, f.Entries[start:end], "flag", f.ID); err != nil {
		return err
	}
	view.Rows.Caption = c.text(r, "ledger.caption", len(view.Rows.Rows), len(f.Entries))
	return c.page(w, r, status, "flags_detail", view)
}

func (c *console) muteFlag(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	mute := muteForm{Reason: r.PostForm.Get("reason"), Until: r.PostForm.Get("until")}
	lastDay, _ := time.ParseInLocation(time.DateOnly, mute.Until, exchange.Zone()) // Mute refuses the zero time
	err := c.cfg.Flags.Mute(r.Context(), visitOf(r).officer, r.PathValue("id"), mute.Reason, lastDay.Add(audit.Day))
	return c.afterMute(w, r, mute, err)
}

func (c *console) unmuteFlag(w http.ResponseWriter, r *http.Request) error {
	return c.afterMute(w, r, muteForm{}, c.cfg.Flags.Unmute(r.Context(), visitOf(r).officer, r.PathValue("id")))
}

// afterMute goes back to the flag, or shows it with the reason why the form was refused.
func (c *console) afterMute(w http.ResponseWriter, r *http.Request, mute muteForm, err error) error {
	status := http.StatusBadRequest
	switch {
	case err == nil:
		http.Redirect(w, r, "/console/flags/"+r.PathValue("id"), http.StatusSeeOther)
		return nil
	case exchange.Is(err, exchange.Denied):
		status, mute.Refused = http.StatusForbidden, c.text(r, "flag.mute.own")
	case exchange.Is(err, exchange.Conflict):
		status, mute.Refused = http.StatusConflict, c.text(r, "flag.mute.changed")
	case refusedField(err) == "reason":
		mute.Refused = c.text(r, "flag.mute.bad_reason", detect.MaxText)
	case refusedField(err) == "until":
		mute.Refused = c.text(r, "flag.mute.bad_until", int(detect.MaxMute/audit.Day))
	default:
		return err
	}
	return c.showFlag(w, r, status, mute)
}

// refusedField returns the name of the field that an error of kind Invalid points to, or "".
func refusedField(err error) string {
	if e, ok := errors.AsType[*exchange.Error](err); ok && e.Kind == exchange.Invalid {
		return strings.TrimPrefix(e.Pointer, "/")
	}
	return ""
}
