package broker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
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
		return n, errors.New("it has no name of 1 to 64 letters, digits and ._-, or no version from 1 on")
	}
	for lang, t := range map[string]consentTelling{policy.LangZH: n.ZH, policy.LangEN: n.EN} {
		if t.Text == "" || t.Withdraw == "" {
			return n, fmt.Errorf("%s: text or withdraw is missing: nobody can be told without them", lang)
		}
		for _, name := range regexp.MustCompile(`\{.*?\}`).FindAllString(t.Text+t.Withdraw, -1) {
			if !slices.Contains([]string{"{requester}", "{holder}", "{matter}", "{case}", "{items}", "{purposes}", "{until}", "{reads}", "{retain}", "{contact}", "{withdraw}"}, name) {
				return n, fmt.Errorf("%s: nothing fills in %s", lang, name)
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

// told returns the notice that a consent names, as it was shown.
func (t texts) told(n exchange.Notice) (*ConsentNotice, bool) {
	i := slices.IndexFunc(t.before, func(c ConsentNotice) bool {
		return (n.Lang == policy.LangZH || n.Lang == policy.LangEN) && c.Named(n.Lang) == n
	})
	if i < 0 {
		return nil, false
	}
	return &t.before[i], true
}

// wasTold refuses a consent to a text that this node does not have: nobody could say later what
// the person had agreed to. It returns how they were told to withdraw.
func (b *Broker) wasTold(law profile.Profile, n exchange.Notice) (withdraw string, err error) {
	t, known := b.texts[law.Name].told(n)
	if !known {
		return "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Register", Pointer: "/notice",
			Msg:  fmt.Sprintf("this node has no notice %s, version %d, with this hash in %s", n.Template, n.Version, n.Lang),
			Hint: "show the person what POST /api/v1/authorities/notice returns, and name the notice that comes with it; texts of the department's own stand in node.yaml under notices"}
	}
	return t.in(n.Lang).Withdraw, nil
}

// Notice returns what to show a person who is to consent, in one of the two languages, and how
// their consent refers to it. It is the newest version of that name. Who has refused lately is
// not asked again.
func (b *Broker) Notice(ctx context.Context, system string, c exchange.Covered, name, lang string) (n exchange.Notice, text string, err error) {
	if err := b.mayAsk(ctx, system, c); err != nil {
		return n, "", err
	}
	s, err := b.names(ctx)
	if err != nil {
		return n, "", err
	}
	var newest *ConsentNotice
	for i, t := range s.texts.before {
		if t.Name == name && (newest == nil || t.Version >= newest.Version) {
			newest = &s.texts.before[i]
		}
	}
	if newest == nil {
		return n, "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/template",
			Msg: "this node has no notice of that name", Hint: "leave the name out for the one that comes with the program, or see notices in node.yaml"}
	}
	r := authority.Record{Provider: c.Provider, Grantee: b.cfg.Self, Matter: c.Matter, Purposes: c.Purposes, Views: c.Views,
		NotBefore: b.cfg.Clock().Unix(), NotAfter: c.NotAfter.Unix()}
	if err := errors.Join(b.catalogued(ctx, r), b.notTooMany(ctx, r, c.MaxReads)); err != nil {
		return n, "", err
	}
	retain, err := b.keptFor(ctx, r)
	if err != nil {
		return n, "", err
	}
	zh, en := aboutConsent(r, s, func(lang string, _ consentWording) string { return newest.in(lang).Text }, func(p speaker, _ consentWording) []string {
		return []string{"requester", p.asking(c.Unit), "case", string(c.Case), "reads", fmt.Sprint(c.MaxReads), "retain", p.span(retain), "contact", p.reach(),
			"withdraw", p.howToWithdraw(newest, c.Unit)}
	})
	if lang == policy.LangEN {
		return newest.Named(lang), en, nil
	}
	return newest.Named(policy.LangZH), zh, nil
}

// catalogued refuses to ask a person about what the provider's catalogue does not have: it is misspelt,
// and a consent to it opens nothing.
func (b *Broker) catalogued(ctx context.Context, r authority.Record) error {
	return b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		held := b.party.Reader.Holdings(v, r.Provider)
		for i, view := range r.Views {
			item, known := held.Item(view.Item)
			if !known || !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == view.View.Field }) {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: fmt.Sprintf("/views/%d", i),
					Msg: fmt.Sprintf("the catalogue of %s has no field %s of %s", r.Provider, view.View.Field, view.Item), Hint: "see GET /api/v1/catalogue for items and their fields"}
			}
		}
		return nil
	})
}

// notTooMany refuses to ask a person for more reads than the provider's rules allow in a case: each
// question on their consent would be denied, and they would have to come again.
func (b *Broker) notTooMany(ctx context.Context, r authority.Record, reads uint32) error {
	return b.cfg.Ledger.Read(ctx, func(v *ledger.View) error {
		words, err := b.party.Reader.Words(v)
		if err != nil {
			return nil // nothing is known of any rule, and the provider decides
		}
		most := map[exchange.Item]uint32{}
		for _, rule := range b.rulesUnder(v, words, r) {
			allowed := rule.Limits.PerCase
			if allowed == 0 {
				allowed = math.MaxUint32
			}
			most[rule.Item] = max(most[rule.Item], allowed)
		}
		for item, allowed := range most {
			if reads > allowed {
				return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Notice", Pointer: "/maxReads",
					Msg: fmt.Sprintf("%s allows %d reads of %s in a case, and a consent for more is of no use", r.Provider, allowed, item), Hint: "ask the person for no more than that"}
			}
		}
		return nil
	})
}

// howToWithdraw is the sentence of a notice about that.
func (s speaker) howToWithdraw(n *ConsentNotice, u exchange.Unit) string {
	return fill(s.pick(n.ZH.Withdraw, n.EN.Withdraw), "requester", s.asking(u), "contact", s.reach())
}
