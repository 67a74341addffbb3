package client_test

import (
	"cmp"
	"context"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

func (b *broker) SearchConsents(_ context.Context, _ string, q exchange.GivenSearch) ([]exchange.Given, error) {
	b.note(func() { b.looked = q })
	return given(), b.next()
}

func (b *broker) Withdraw(_ context.Context, _, _ string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error) {
	b.note(func() { b.heard, b.reason = from, reason; b.keys = append(b.keys, "withdraw") })
	return authority, b.next()
}

func (b *broker) Notice(_ context.Context, _ string, c exchange.Covered, template, lang string) (exchange.Notice, string, error) {
	b.note(func() { b.form.Covered = c })
	return exchange.Notice{Template: template, Version: 1, Hash: leaf, Lang: lang}, "Notice", b.next()
}

func given() []exchange.Given {
	return []exchange.Given{{AuthorityInfo: authority, Matter: covered.Matter, Case: covered.Case, Purposes: covered.Purposes, Views: covered.Views}}
}

// TestNotice: what a person is shown comes in the client's language, with what a consent calls it.
func TestNotice(t *testing.T) {
	t.Parallel()
	b := &broker{}
	for _, name := range []string{"housing", ""} {
		n, text, err := dial(t, b).In("en").Notice(t.Context(), covered, name)
		want := exchange.Notice{Template: cmp.Or(name, "consent"), Version: 1, Hash: leaf, Lang: "en"}
		if diff := gocmp.Diff(want, n) + gocmp.Diff(covered, b.form.Covered); err != nil || text != "Notice" || diff != "" {
			t.Error(err, text, diff)
		}
	}
}

// TestGiven: the consents of a person survive the wire.
func TestGiven(t *testing.T) {
	t.Parallel()
	b := &broker{}
	for _, look := range []exchange.GivenSearch{{Subject: question.Subject, Channel: "window", Officer: "zj-1"}, {Subject: question.Subject, Channel: "authenticated", Evidence: []string{leaf}}} {
		found, err := dial(t, b).Given(t.Context(), look)
		if diff := gocmp.Diff(given(), found) + gocmp.Diff(look, b.looked); err != nil || diff != "" {
			t.Error(err, diff)
		}
	}
}
