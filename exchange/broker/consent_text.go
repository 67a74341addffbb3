package broker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// consentWording is one language of what people are given to read about a consent. What
// stands in braces is filled in; the names of things are those of the newest notice.
type consentWording struct {
	Inquiry  string                           `json:"inquiry"`
	CallBack string                           `json:"callBack"` // the same after data were given
	Receipt  string                           `json:"receipt"`
	Deputies map[policy.Assurance]string      `json:"deputies"` // who has agreed, by the level
	States   map[policy.AuthorityState]string `json:"states"`
}

// aboutConsent fills in a text about a record in Chinese and in English. pick chooses the
// form, and more has what it needs besides the record: names and values in turn.
func aboutConsent(r authority.Record, s names, pick func(lang string, w consentWording) string, more func(speaker, consentWording) []string) (zh, en string) {
	t, texts := s.texts.newest(), s.texts.consents
	write := func(p speaker, lang string) string {
		w := texts[lang]
		purposes := make([]string, len(r.Purposes))
		for i, code := range r.Purposes {
			purposes[i] = p.term(s.words.Purposes, string(code))
		}
		return fill(pick(lang, w), append(more(p, w), "requester", p.term(s.words.Depts, string(r.Grantee)), "holder", p.term(s.words.Depts, string(r.Provider)),
			"items", p.items(r), "purposes", strings.Join(purposes, p.Comma), "matter", p.term(s.words.Matters, string(r.Matter)),
			"from", p.clock(time.Unix(r.NotBefore, 0)), "until", p.clock(time.Unix(r.NotAfter, 0)))...)
	}
	return write(t.chinese(s), policy.LangZH), write(t.english(s), policy.LangEN)
}

// items lists what the record opens, a line an item.
func (s speaker) items(r authority.Record) string {
	var order []exchange.Item
	views := map[exchange.Item][]exchange.View{}
	for _, v := range r.Views {
		if views[v.Item] == nil {
			order = append(order, v.Item)
		}
		views[v.Item] = append(views[v.Item], v.View)
	}
	lines := make([]string, len(order))
	for i, item := range order {
		title, fields := s.shown(r.Provider, item, views[item])
		lines[i] = fmt.Sprintf("- %s: %s", title, fields)
	}
	return strings.Join(lines, "\n")
}

// PrintedReceipt returns what a person takes home who has given or withdrawn a consent at a
// window of this department, in Chinese and in English: who gets what, why and until when,
// how to withdraw, and the ledger's receipt. It names nobody.
func (b *Broker) PrintedReceipt(ctx context.Context, id string) (string, error) {
	info, err := b.Authority(ctx, id)
	if err != nil {
		return "", err
	}
	r, known, err := b.ownRecord(ctx, id)
	if err != nil {
		return "", err
	}
	if !known || r.Basis != policy.Consent {
		return "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.PrintedReceipt",
			Msg: "this department has registered no such consent", Hint: "the department that registered a consent prints its receipt; other bases have none"}
	}
	unit, err := b.unitOf(id)
	if err != nil {
		return "", err
	}
	s, err := b.names(ctx)
	if err != nil {
		return "", err
	}
	retain, err := b.keptFor(ctx, r)
	if err != nil {
		return "", err
	}
	told, known := s.texts.told(r.Notice)
	if !known { // registered by an earlier build, or the department's text is gone
		told = &s.texts.before[0]
	}
	zh, en := aboutConsent(r, s, func(_ string, w consentWording) string { return w.Receipt }, func(p speaker, w consentWording) []string {
		holder := p.term(s.words.Depts, string(r.Provider))
		var view exchange.MinorsView
		if d := r.Collection.Deputy; d != nil {
			view = d.MinorsView
		}
		return []string{"requester", p.asking(unit), "id", id, "minor", p.minor(view), "state", fill(w.States[policy.AuthorityState(info.State)], "holder", holder), "case", string(r.Case),
			"reads", fmt.Sprint(info.MaxReads), "used", fmt.Sprint(info.Reads), "retain", p.span(retain), "withdraw", p.howToWithdraw(told, unit),
			"origin", info.Receipt.Origin, "index", fmt.Sprint(info.Receipt.Index), "entry", info.Receipt.Entry,
			"author", p.term(s.words.Depts, string(info.Receipt.Author)), "time", p.clock(info.Receipt.Time), "hash", info.Receipt.LeafHash}
	})
	return zh + "\n\n" + en + "\n", nil
}

// keptFor returns the longest time for which the provider's rules let the grantee keep what it
// gets under the record, as an ISO 8601 duration; "" where no rule opens anything.
func (b *Broker) keptFor(ctx context.Context, r authority.Record) (retain string, err error) {
	err = b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		words, err := b.party.Reader.Words(v)
		if err != nil {
			return nil // a person gets a receipt all the same
		}
		now := b.cfg.Clock()
		for _, rule := range b.rulesUnder(v, words, r) {
			if slices.ContainsFunc(rule.Purposes, func(p exchange.Purpose) bool { return slices.Contains(r.Purposes, p) }) &&
				party.AddPeriod(now, rule.Retain).After(party.AddPeriod(now, retain)) {
				retain = rule.Retain
			}
		}
		return nil
	})
	return retain, err
}
