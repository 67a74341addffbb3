package console

import (
	"strings"
	"time"

	"xinqiao/exchange"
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

func explainFlag(page frame, f exchange.Flag) flagView {
	view := flagView{Flag: f}
	switch dept := strings.TrimSpace(page.Name(f.Department) + " " + string(f.Unit)); {
	case f.Officer != "":
		view.Who = page.T("flag.who.officer", dept, f.Officer)
	case f.Operator != "":
		view.Who = page.T("flag.who.operator", dept, page.OperatorName(f.Department, f.Operator))
	case f.Group != nil:
		view.Who = page.T("flag.who."+f.Group.Scope, dept, f.Group.Name, len(f.Group.Operators))
	default:
		view.Who = page.T("flag.who.erased", dept)
	}
	for _, r := range f.Reasons {
		view.Reasons = append(view.Reasons, explainFlagReason(page, r))
	}
	return view
}

// explainFlagReason fills the texts of a rule or of its variant. They pick their arguments by index.
func explainFlagReason(page frame, r exchange.FlagReason) flagReasonView {
	name := strings.TrimSuffix(r.Rule+"."+r.Variant, ".")
	args := []any{r.Observed, r.Threshold, flagWindow(page, time.Duration(r.WindowSeconds)*time.Second), r.Base}
	text := func(key string) string {
		if plain := page.T(key); !strings.Contains(plain, "%") {
			return plain
		}
		return page.T(key, args...)
	}
	view := flagReasonView{Rule: r.Rule, Text: text("flag.why." + name), Threshold: text("flag.limit." + name)}
	if once := "flag.once." + name; r.Observed == 1 && page.T(once) != once {
		view.Text = page.T(once)
	}
	return view
}

func flagWindow(page frame, d time.Duration) string {
	switch {
	case d == time.Minute:
		return page.T("flag.window.minute")
	case d < time.Hour:
		return page.T("flag.window.minutes", int(d.Minutes()))
	case d == time.Hour:
		return page.T("flag.window.hour")
	case d <= 24*time.Hour:
		return page.T("flag.window.hours", int(d.Hours()))
	}
	return page.T("flag.window.days", int(d.Hours()/24))
}
