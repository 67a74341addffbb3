package viewlog

import (
	"context"
	"maps"
	"strings"

	"xinqiao/exchange"
)

// An Act is an occasion on which one person acted for another. It is recorded as a viewing of each.
type Act struct {
	Kind  string        // "portal", or the legal basis that they gave
	At    exchange.Dept // where they acted
	Login string        // identifies one in the portal, which every member records
	By    string        // on the subject's list: the actor, masked
	For   string        // on the actor's list: the subject, masked
}

// The keys of an act in exchange.Viewing.For.
const (
	actKind  = "representation"
	actAt    = "department"
	actLogin = "login"
	actBy    = "represented-by"
	actFor   = "acted-for"
)

// Masked returns as much of an identifier as a list shows.
func Masked(s exchange.Subject) string {
	hidden := max(0, len(s.ID)-4)
	return strings.Repeat("*", hidden) + s.ID[hidden:]
}

// RecordAct records an act for both people. record is Recorder.Record.
func RecordAct(ctx context.Context, record func(context.Context, exchange.Viewing, string) error, system string, a Act,
	subject, actor exchange.Subject) error {
	note := func(about exchange.Subject, key string, other exchange.Subject) error {
		terms := map[string]string{actKind: a.Kind, actAt: string(a.At), actLogin: a.Login, key: Masked(other)}
		maps.DeleteFunc(terms, func(_, value string) bool { return value == "" })
		return record(ctx, exchange.Viewing{Action: "search", Sight: exchange.BySystem, By: system, For: terms},
			about.Key())
	}
	if err := note(subject, actBy, actor); err != nil {
		return err
	}
	return note(actor, actFor, subject)
}

// ActOf returns the act that a viewing records, if any.
func ActOf(v *exchange.Viewing) (Act, bool) {
	if v == nil || v.For[actKind] == "" {
		return Act{}, false
	}
	return Act{Kind: v.For[actKind], At: exchange.Dept(v.For[actAt]), Login: v.For[actLogin], By: v.For[actBy],
		For: v.For[actFor]}, true
}
