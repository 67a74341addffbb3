package notice

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/policy"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// template is one version of what people are told, in both languages. The hash is of
// its file and stands in each notice that was made under it: a file that was released
// is never changed, only followed by the next version.
type template struct {
	Name    string  `json:"name"`
	Version uint32  `json:"version"`
	ZH      wording `json:"zh-CN"`
	EN      wording `json:"en"`
	hash    gm.Digest
}

// wording is one language of a template. What stands in braces is filled in.
type wording struct {
	Text     string                         `json:"text"`
	Outcomes map[exchange.Outcome]string    `json:"outcomes"`
	Modes    map[exchange.Mode]string       `json:"modes"`
	Bases    map[exchange.BasisKind]string  `json:"bases"`
	Comma    string                         `json:"comma"`
	Time     string                         `json:"time"`  // layout, in the time of China
	Units    map[string][2]string           `json:"units"` // of how long it is kept: one, and more
	Minor    string                         `json:"minor"` // a line about what a minor thinks of their guardian's consent
	Minors   map[exchange.MinorsView]string `json:"minors"`
	Unstated string                         `json:"unstated"` // in place of a time that is none
	Contact  string                         `json:"contact"`  // where the department names none
}

// texts are what people are told under one law.
type texts struct {
	notices  []template                // the newest last
	consents map[string]consentWording // by language
	before   []ConsentNotice           // what people are told before they consent
	cases    caseTemplate
}

func (t *texts) newest() *template { return &t.notices[len(t.notices)-1] }

// shippedTexts returns them by the name of the law's profile, with the department's own notices.
func shippedTexts(own []ConsentNotice) map[string]texts {
	all := map[string]texts{}
	for name, t := range embeddedTexts() {
		t.before = slices.Concat(t.before, own)
		all[name] = t
	}
	return all
}

// embeddedTexts parses the embedded files once. The result is read-only.
var embeddedTexts = sync.OnceValue(func() map[string]texts {
	e, all := gm.Emmansun(), map[string]texts{}
	for _, name := range profile.Names() {
		files, err := profile.Notices(name, "access")
		consents, consentsErr := profile.Consents(name)
		var t texts
		err = errors.Join(err, consentsErr, json.Unmarshal(consents, &t.consents))
		for _, raw := range files {
			one := template{hash: e.Sum(raw)}
			err = errors.Join(err, json.Unmarshal(raw, &one))
			t.notices = append(t.notices, one)
		}
		before, beforeErr := profile.Notices(name, "consent")
		for _, raw := range before {
			one, oneErr := ReadConsentNotice(e, raw)
			err = errors.Join(err, oneErr)
			t.before = append(t.before, one)
		}
		sheets, sheetsErr := profile.Notices(name, "case")
		for _, raw := range sheets { // the newest is used
			t.cases = caseTemplate{hash: fmt.Sprintf("%x", e.Sum(raw))}
			err = errors.Join(err, json.Unmarshal(raw, &t.cases))
		}
		if err = errors.Join(err, beforeErr, sheetsErr); err != nil {
			panic(err) // the files are compiled in, and a test reads them
		}
		all[name] = t
	}
	return all
})

// textsUnder returns the texts under the law of the baseline in force. While none can be read
// people are told all the same.
func (tr *Tracker) textsUnder(base *policy.Baseline) texts {
	if base != nil {
		if t, shipped := tr.texts[base.Law.Name]; shipped {
			return t
		}
	}
	return tr.texts[profile.Names()[0]]
}

// template returns the one with the hash, nil if this build does not have it.
func (tr *Tracker) template(hash gm.Digest) *template {
	for _, t := range tr.texts {
		if i := slices.IndexFunc(t.notices, func(t template) bool { return t.hash == hash }); i >= 0 {
			return &t.notices[i]
		}
	}
	return nil
}

// A Renderer fills in texts. It takes display names from the ledger, and those of an item only from its holder's
// catalogue, so that no other department can influence what people read.
type Renderer struct {
	vocabulary rule.Vocabulary
	items      []exchange.CatalogueItem
	self       exchange.Dept
	contact    string
	texts      texts
}

func (s Renderer) item(holder exchange.Dept, item exchange.Item) exchange.CatalogueItem {
	i := slices.IndexFunc(s.items, func(c exchange.CatalogueItem) bool { return c.Holder == holder && c.Item == item })
	if i < 0 {
		return exchange.CatalogueItem{}
	}
	return s.items[i]
}

// speaker says things in one language of a template.
type speaker struct {
	*wording
	Renderer
	pick func(zh, en string) string // the name in the language
	form *caseWording               // nil outside the texts of cases
}

func (t *template) chinese(s Renderer) speaker {
	return speaker{wording: &t.ZH, Renderer: s, pick: func(zh, _ string) string { return zh }}
}

func (t *template) english(s Renderer) speaker {
	return speaker{wording: &t.EN, Renderer: s, pick: func(_, en string) string { return en }}
}

// texts returns the notice in Chinese and in English.
func (t *template) texts(n notice, s Renderer) (zh, en string) {
	return t.chinese(s).notice(n), t.english(s).notice(n)
}

// maxName is the longest name that a text repeats, in characters.
const maxName = 60

// named returns the name of a code. One without a name stands as it is, and so does one
// whose name is more than a name: holders write them, and this text goes out in this
// department's.
func (s speaker) named(zh, en, code string) string {
	if name := s.pick(zh, en); name != "" && utf8.RuneCountInString(name) <= maxName && policy.Printable(name) {
		return name
	}
	return code
}

func (s speaker) term(list []policy.Term, code string) string {
	i := slices.IndexFunc(list, func(t policy.Term) bool { return t.Code == code })
	if i < 0 {
		return code
	}
	return s.named(list[i].ZH, list[i].EN, code)
}

// predicateForm keeps out whatever else a department may have put in place of a predicate.
var predicateForm = regexp.MustCompile(`^[a-z0-9_<>=-]{1,64}$`)

// shown names an item of a holder's, and the fields of it with how much they show.
func (s speaker) shown(holder exchange.Dept, of exchange.Item, views []exchange.View) (title, fields string) {
	item := s.item(holder, of)
	list := make([]string, len(views))
	for i, v := range views {
		if zh, en, total := item.DescribeTotal(v); total {
			plainZH, plainEN, _ := exchange.CatalogueItem{}.DescribeTotal(v)
			list[i] = s.named(zh, en, s.pick(plainZH, plainEN))
			continue
		}
		name, predicate := string(v.Field), v.Predicate
		if at := slices.IndexFunc(item.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field }); at >= 0 {
			name = s.named(item.Fields[at].Label(), item.Fields[at].LabelEN(), name)
		}
		if !predicateForm.MatchString(predicate) {
			predicate = "…"
		}
		list[i] = fill(cmp.Or(s.form.comparison(v), s.Modes[v.Mode]), "field", name, "predicate", predicate)
	}
	return s.named(item.Title, item.TitleEN, string(of)), strings.Join(list, s.Comma)
}

// clock says a time in that of China.
func (s speaker) clock(t time.Time) string {
	return t.In(exchange.Zone()).Format(s.Time)
}

// minor is the line about a minor's view, nothing where there is none.
func (s speaker) minor(v exchange.MinorsView) string {
	if s.Minors[v] == "" {
		return ""
	}
	return fill(s.Minor, "view", s.Minors[v])
}

// asking names this department, and the part of it that asks.
func (s speaker) asking(u exchange.Unit) string {
	return strings.TrimSpace(s.term(s.vocabulary.Depts, string(s.self)) + " " + string(u))
}

// reach is where people turn to.
func (s speaker) reach() string {
	if s.contact == "" {
		return s.Contact
	}
	return s.contact
}

// notice fills in the text of a notice.
func (s speaker) notice(n notice) string { return fill(s.Text, s.noticeValues(n)...) }

// noticeValues returns the placeholders of a notice and their values, in turn.
func (s speaker) noticeValues(n notice) []string {
	var statutes []string
	for _, d := range n.Statutes {
		statutes = append(statutes, fmt.Sprintf("%s %s %s", d.Act, d.Article, d.Duty))
	}
	holder := s.term(s.vocabulary.Depts, string(n.Author))
	title, fields := s.shown(n.Author, n.Item, n.Views)
	title += s.period(n.Author, n.Item, n.Params)
	outcome := s.Outcomes[n.Outcome]
	if n.Watch {
		outcome = s.pick(s.texts.consents[policy.LangZH].Changed, s.texts.consents[policy.LangEN].Changed)
	}
	return []string{"requester", s.asking(n.Unit), "holder", holder, "time", s.clock(local.FromMillis(n.At)),
		"item", title,
		"outcome", fill(outcome, "holder", holder, "fields", fields),
		"purpose", s.term(s.vocabulary.Purposes, string(n.Purpose)), "matter", s.term(s.vocabulary.Matters, string(n.Matter)), "case", string(n.Case),
		"basis", fill(s.Bases[n.Basis],
			"statutes", strings.Join(statutes, s.Comma)), "minor", s.minor(n.MinorsView), "retain", s.span(n.Retain),
		"entry", n.Entry.String(), "contact", s.reach()}
}

// fill puts values into a form, given as names and values in turn. What is put in is
// not read again, so no value can bring in another.
func fill(form string, values ...string) string {
	pairs := slices.Clone(values)
	for i := 0; i < len(pairs); i += 2 {
		pairs[i] = "{" + pairs[i] + "}"
	}
	return strings.NewReplacer(pairs...).Replace(form)
}

// span says an ISO 8601 duration in words. It comes from the holder, who could write
// anything there.
func (w *wording) span(duration string) string {
	var parts []string
	for n, unit := range local.PeriodParts(duration) {
		form := w.Units[unit][1]
		if n == 1 {
			form = w.Units[unit][0]
		}
		parts = append(parts, fill(form, "n", strconv.Itoa(n)))
	}
	return cmp.Or(strings.Join(parts, w.Comma), w.Unstated)
}
