package oversight

import (
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
)

// flagView is a flag in the officer's language.
type flagView struct {
	exchange.Flag
	Who     string
	Reasons []flagReasonView
}

type flagReasonView struct {
	Rule      string
	Text      string // what was observed
	Threshold string
}

// Tone returns the class of the state's badge.
func (f flagView) Tone() string {
	switch f.State {
	case exchange.FlagOpen:
		return "result"
	case exchange.FlagInReview:
		return "pending"
	}
	return ""
}

func explainFlag(r *web.Request, f exchange.Flag) flagView {
	v := flagView{Flag: f}
	switch dept := strings.TrimSpace(r.Name(f.Department) + " " + string(f.Unit)); {
	case f.Officer != "":
		v.Who = r.T("flag.who.officer", dept, f.Officer)
	case f.Operator != "":
		v.Who = r.T("flag.who.operator", dept, r.OperatorName(f.Department, f.Operator))
	case f.Group != nil:
		v.Who = r.T("flag.who."+f.Group.Scope, dept, f.Group.Name, len(f.Group.Operators))
	default:
		v.Who = r.T("flag.who.erased", dept)
	}
	for _, reason := range f.Reasons {
		v.Reasons = append(v.Reasons, explainFlagReason(r, reason))
	}
	return v
}

// explainFlagReason fills the texts of a rule or of its variant. They pick their arguments by index.
func explainFlagReason(r *web.Request, reason exchange.FlagReason) flagReasonView {
	name := strings.TrimSuffix(reason.Rule+"."+reason.Variant, ".")
	args := []any{reason.Observed, reason.Threshold, flagWindow(r, time.Duration(reason.WindowSeconds)*time.Second),
		reason.Base}
	v := flagReasonView{Rule: reason.Rule, Text: r.T("flag.why."+name, args...),
		Threshold: r.T("flag.limit."+name, args...)}
	if once := "flag.once." + name; reason.Observed == 1 && r.T(once) != once {
		v.Text = r.T(once)
	}
	return v
}

func flagWindow(r *web.Request, d time.Duration) string {
	switch {
	case d == time.Minute:
		return r.T("flag.window.minute")
	case d < time.Hour:
		return r.T("flag.window.minutes", int(d.Minutes()))
	case d == time.Hour:
		return r.T("flag.window.hour")
	case d <= 24*time.Hour:
		return r.T("flag.window.hours", int(d.Hours()))
	}
	return r.T("flag.window.days", int(d.Hours()/24))
}
