package notice

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// ConsentNotice is one version of what people are told before they consent (PIPL Arts. 14, 17, 23,
// 30), in both languages. As with a template, a file that somebody was told is never changed: the
// consent names its hash.
type ConsentNotice struct {
	Name    string         `json:"name"`
	Version uint32         `json:"version"`
	ZH      consentTelling `json:"zh-CN"`
	EN      consentTelling `json:"en"`
	hash    gm.Digest
}

// consentTelling is one language of it. What stands in braces is filled in.
type consentTelling struct {
	Text     string `json:"text"`
	Withdraw string `json:"withdraw"` // how to; it stands in the text and on the receipt
}

func (n *ConsentNotice) in(lang string) consentTelling {
	if lang == policy.LangEN {
		return n.EN
	}
	return n.ZH
}

// ReadConsentNotice reads the file of one, the program's or the department's own.
func ReadConsentNotice(e gm.Engine, raw []byte) (n ConsentNotice, err error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(&n); err != nil {
		return n, err
	}
	if !exchange.ValidTemplate(n.Name) || n.Version == 0 {
		return n, errors.New("want a name of 1 to 64 letters, digits and ._-, and a version of at least 1")
	}
	for lang, t := range map[string]consentTelling{policy.LangZH: n.ZH, policy.LangEN: n.EN} {
		if t.Text == "" || t.Withdraw == "" {
			return n, fmt.Errorf("%s: text and withdraw are required", lang)
		}
		for _, name := range regexp.MustCompile(`\{.*?\}`).FindAllString(t.Text+t.Withdraw, -1) {
			if !slices.Contains([]string{"{requester}", "{holder}", "{matter}", "{case}", "{items}", "{purposes}", "{until}", "{reads}", "{retain}", "{contact}", "{withdraw}"}, name) {
				return n, fmt.Errorf("%s: unknown placeholder %s", lang, name)
			}
		}
	}
	n.hash = e.Sum(raw)
	return n, nil
}

// Named is how a consent refers to the notice.
func (n *ConsentNotice) Named(lang string) exchange.Notice {
	return exchange.Notice{Template: n.Name, Version: n.Version, Hash: fmt.Sprintf("%x", n.hash), Lang: lang}
}

// shown returns the notice that a consent names, as it was shown.
func (t texts) shown(n exchange.Notice) (*ConsentNotice, bool) {
	i := slices.IndexFunc(t.before, func(c ConsentNotice) bool {
		return (n.Lang == policy.LangZH || n.Lang == policy.LangEN) && c.Named(n.Lang) == n
	})
	if i < 0 {
		return nil, false
	}
	return &t.before[i], true
}

// CheckShown refuses a consent to a text that this node does not have: nobody could say later what
// the person had agreed to. It returns how they were told to withdraw.
func (tr *Tracker) CheckShown(law profile.Profile, n exchange.Notice) (withdraw string, err error) {
	t, known := tr.texts[law.Name].shown(n)
	if !known {
		return "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Register", Pointer: "/notice",
			Msg: fmt.Sprintf("this node has no notice %s, version %d, with this hash in %s", n.Template, n.Version, n.Lang),
			Hint: "show the text from POST /api/v1/authorities/notice and send its notice field; " +
				"custom texts go under notices in node.yaml"}
	}
	return t.in(n.Lang).Withdraw, nil
}

// howToWithdraw is the sentence of a notice about that.
func (s speaker) howToWithdraw(n *ConsentNotice, u exchange.Unit) string {
	return fill(s.pick(n.ZH.Withdraw, n.EN.Withdraw), "requester", s.asking(u), "contact", s.reach())
}

// consentWording is one language of what people are given to read about a consent. What
// stands in braces is filled in; the names of things are those of the newest notice.
type consentWording struct {
	Inquiry  string                           `json:"inquiry"`
	CallBack string                           `json:"callBack"` // the same after data were given
	Receipt  string                           `json:"receipt"`
	Deputies map[policy.Assurance]string      `json:"deputies"` // who has agreed, by the level
	States   map[policy.AuthorityState]string `json:"states"`
	Periodic string                           `json:"periodic"` // follows the items of a periodic record
	Changed  string                           `json:"changed"`  // the outcome in the notice of a watch's access
}

// aboutConsent fills in a text about a record in Chinese and in English. pick chooses the
// form, and more has what it needs besides the record: names and values in turn.
func aboutConsent(r authority.Record, s Renderer, pick func(lang string, w consentWording) string, more func(speaker, consentWording) []string) (zh, en string) {
	t, texts := s.texts.newest(), s.texts.consents
	write := func(p speaker, lang string) string {
		w := texts[lang]
		purposes := make([]string, len(r.Purposes))
		for i, code := range r.Purposes {
			purposes[i] = p.term(s.vocabulary.Purposes, string(code))
		}
		requester, holder := p.term(s.vocabulary.Depts, string(r.Grantee)), p.term(s.vocabulary.Depts,
			string(r.Provider))
		items := p.items(r)
		if r.Use.Fetch == "periodic" { // part of the items, so that a department's own template says it too
			items += "\n" + fill(w.Periodic, "requester", requester, "holder", holder)
		}
		return fill(pick(lang, w), append(more(p, w), "requester", requester, "holder", holder,
			"items", items, "purposes", strings.Join(purposes, p.Comma), "matter", p.term(s.vocabulary.Matters,
				string(r.Matter)),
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
		lines[i] = fmt.Sprintf("- %s%s: %s", title, s.period(r.Provider, item, r.Params[item]), fields)
	}
	return strings.Join(lines, "\n")
}

// period words an item's parameters, to follow its title. It is empty if there are none.
func (s speaker) period(holder exchange.Dept, item exchange.Item, p exchange.Params) string {
	if len(p) == 0 {
		return ""
	}
	zh, en := s.item(holder, item).DescribeParams(p)
	return " (" + s.named(zh, en, s.pick(exchange.CatalogueItem{}.DescribeParams(p))) + ")"
}

// Newest returns the latest version of the named consent notice, or nil.
func (s Renderer) Newest(name string) (newest *ConsentNotice) {
	for i, t := range s.texts.before {
		if t.Name == name && (newest == nil || t.Version >= newest.Version) {
			newest = &s.texts.before[i]
		}
	}
	return newest
}

// Consent returns the reference and text of the notice that a person reads before giving the consent r.
func (s Renderer) Consent(n *ConsentNotice, r authority.Record, c exchange.Covered, retain, lang string) (
	exchange.Notice, string) {
	zh, en := aboutConsent(r, s, func(lang string, _ consentWording) string { return n.in(lang).Text }, func(p speaker, _ consentWording) []string {
		return []string{"requester", p.asking(c.Unit), "case", string(c.Case), "reads", fmt.Sprint(c.MaxReads), "retain", p.span(retain), "contact", p.reach(),
			"withdraw", p.howToWithdraw(n, c.Unit)}
	})
	if lang == policy.LangEN {
		return n.Named(lang), en
	}
	return n.Named(policy.LangZH), zh
}

// Receipt returns the printed receipt for a consent, in both languages.
func (s Renderer) Receipt(r authority.Record, info exchange.AuthorityInfo, unit exchange.Unit, retain string) string {
	told, known := s.texts.shown(r.Notice)
	if !known { // registered by an earlier build, or the department's text is gone
		told = &s.texts.before[0]
	}
	zh, en := aboutConsent(r, s, func(_ string, w consentWording) string { return w.Receipt }, func(p speaker, w consentWording) []string {
		holder := p.term(s.vocabulary.Depts, string(r.Provider))
		var view exchange.MinorsView
		if d := r.Collection.Deputy; d != nil {
			view = d.MinorsView
		}
		return []string{"requester", p.asking(unit), "id", info.ID, "minor", p.minor(view), "state", fill(w.States[policy.AuthorityState(info.State)], "holder", holder), "case", string(r.Case),
			"reads", fmt.Sprint(info.MaxReads), "used", fmt.Sprint(info.Reads), "retain", p.span(retain), "withdraw", p.howToWithdraw(told, unit),
			"origin", info.Receipt.Origin, "index", fmt.Sprint(info.Receipt.Index), "entry", info.Receipt.Entry,
			"author", p.term(s.vocabulary.Depts, string(info.Receipt.Author)), "time", p.clock(info.Receipt.Time), "hash", info.Receipt.LeafHash}
	})
	return zh + "\n\n" + en + "\n"
}

// Confirmation returns the text that asks a person to confirm a consent, before or after data was released on it.
func (s Renderer) Confirmation(r authority.Record, released bool) (zh, en string) {
	return aboutConsent(r, s, func(_ string, w consentWording) string {
		if released {
			return w.CallBack
		}
		return w.Inquiry
	},
		func(_ speaker, w consentWording) []string {
			return []string{"deputy", w.Deputies[r.Collection.Assurance]}
		})
}
