package broker

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

const appNotice = `{"name": "app", "version": 3, "zh-CN": {"text": "{requester}向{holder}查询：{items}。{withdraw}", "withdraw": "在应用中撤回。"},
 "en": {"text": "{requester} asks {holder} for {items}. {withdraw}", "withdraw": "Withdraw it in the app."}}`

// TestConsentNotice: a consent names the text that its subject was shown, and one that this node
// does not have is no consent. How to withdraw is said alike before it and on its receipt.
func TestConsentNotice(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b, f := w.sites[asker].broker, w.form(2)
		own := must[notice.ConsentNotice](t)(notice.ReadConsentNotice(w.engine, []byte(appNotice)))
		for name, change := range map[string]func(*exchange.Notice){
			"a text that nobody has":  func(n *exchange.Notice) { n.Hash = strings.Repeat("5a", 32) },
			"another version":         func(n *exchange.Notice) { n.Version++ },
			"another name":            func(n *exchange.Notice) { n.Template = "housing" },
			"another language":        func(n *exchange.Notice) { n.Lang = "fr" },
			"one not in the settings": func(n *exchange.Notice) { *n = own.Named(policy.LangEN) },
			"nothing":                 func(n *exchange.Notice) { *n = exchange.Notice{} },
			"what is told of an access": func(n *exchange.Notice) {
				*n = exchange.Notice{Template: "access", Version: 1, Hash: fmt.Sprintf("%x", w.engine.Sum(w.shipped("access"))), Lang: policy.LangZH}
			},
		} {
			g, size := f, w.sites[asker].ledger.Size()
			change(&g.Notice)
			_, err := b.consents.Register(t.Context(), "counter", name, g)
			_, signErr := b.consents.ToSign(t.Context(), "counter", g)
			for _, err := range []error{err, signErr} {
				if e := exchange.AsError(err); e == nil || e.Kind != exchange.Invalid || e.Pointer != "/notice" {
					t.Errorf("%s: %v", name, err)
				}
			}
			if w.sites[asker].ledger.Size() != size {
				t.Errorf("%s: it came onto the ledger", name)
			}
		}

		b = w.sites[asker].reconfigure(func(c *siteConfig) { c.Notices = []notice.ConsentNotice{own} })
		for lang, says := range map[string]string{policy.LangZH: "在应用中撤回。", policy.LangEN: "Withdraw it in the app."} {
			n, text, err := b.consents.Notice(t.Context(), "counter", f.Covered, "app", lang)
			if err != nil || n != own.Named(lang) || !strings.HasSuffix(text, says) || !strings.Contains(text, "spouse_name") {
				t.Errorf("%+v, %v:\n%s", n, err, text)
			}
			f.Notice = n
			id := must[exchange.AuthorityInfo](t)(b.consents.Register(t.Context(), "counter", lang, f)).ID
			if r, _, err := b.consents.Record(t.Context(), id); err != nil || len(r.Withdraw) != 1 || r.Withdraw[0] != says {
				t.Errorf("the record says %q, %v", r.Withdraw, err)
			}
			if receipt := must[string](t)(b.consents.PrintedReceipt(t.Context(), id)); !strings.Contains(receipt, "在应用中撤回。") || !strings.Contains(receipt, "Withdraw it in the app.") {
				t.Errorf("the receipt says\n%s", receipt)
			}
		}
		if _, _, err := b.consents.Notice(t.Context(), "counter", f.Covered, "nothing", policy.LangZH); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("a text that there is not: %v", err)
		}
		must[time.Time](t)(b.consents.Refuse(t.Context(), "counter", exchange.Refusal{Provider: holder, Subject: f.Subject, Purposes: f.Purposes}))
		if _, _, err := b.consents.Notice(t.Context(), "counter", f.Covered, "app", policy.LangZH); exchange.AsError(err).Code != exchange.CodeRefused {
			t.Errorf("who has refused is asked again: %v", err)
		}
	})
}

// TestShippedConsentNotices: nothing in braces is left in what people are told, and a shipped version
// stays what it was.
func TestShippedConsentNotices(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		f := w.form(2)
		for lang, says := range map[string][]string{policy.LangZH: {"个人信息保护法第十六条", "保存期限：30天", "最多2次"}, policy.LangEN: {"Art. 16", "Kept for: 30 days", "at most 2 times"}} {
			n, text, err := w.sites[asker].broker.consents.Notice(t.Context(), "counter", f.Covered, "consent", lang)
			if err != nil || n.Lang != lang || regexp.MustCompile(`[{}]`).MatchString(text) {
				t.Errorf("%+v, %v:\n%s", n, err, text)
			}
			for _, part := range append(says, "marital_status", "spouse_name", string(testCase)) {
				if !strings.Contains(text, part) {
					t.Errorf("%q is not in:\n%s", part, text)
				}
			}
		}
	})
	newCast(t).play(t, func(t *testing.T, w *world) {
		f := w.form(11) // one more than the holder's rule allows in a case
		if _, _, err := w.sites[asker].broker.consents.Notice(t.Context(), "counter", f.Covered, "consent", policy.LangEN); exchange.AsError(err).Pointer != "/maxReads" {
			t.Errorf("a person is asked for a consent that is of no use: %v", err)
		}
		f = w.form(2)
		f.Views[1].View.Field = "spouse"
		if _, _, err := w.sites[asker].broker.consents.Notice(t.Context(), "counter", f.Covered, "consent", policy.LangEN); exchange.AsError(err).Pointer != "/views/1" {
			t.Errorf("a person is asked about a field that there is not: %v", err)
		}
	})
	files := must[[][]byte](t)(profile.Notices("cn", "consent"))
	if got := fmt.Sprintf("%x", gm.Emmansun().Sum(files[0])); got != "9fa34c077b2b64e55abd91a7932011d2365d5f9ec0550cb4932b771ad1a8d0c8" {
		t.Errorf("version 1 has another text, with hash %s: once released, a change is a new version", got)
	}
	for name, change := range map[string][2]string{
		"no name": {`"app"`, `""`}, "no version": {"3", "0"}, "one language": {`"en"`, `"fr"`}, "no way to withdraw": {`"在应用中撤回。"`, `""`},
		"what nobody fills in": {"{items}", "{name}"}, "a member made up": {`"version"`, `"final": true, "version"`}, "no JSON": {"{", ""},
	} {
		if _, err := notice.ReadConsentNotice(gm.Emmansun(), []byte(strings.Replace(appNotice, change[0], change[1], 1))); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}
