package verify

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
)

// A ListName is the published name of a code. It is empty if the code has none.
type ListName struct {
	ZH string `json:"zh" cbor:"1,keyasint"`
	EN string `json:"en" cbor:"2,keyasint"`
}

// ListNames has the names of a list's codes at the list's time. The keys are "department DEPT", "item HOLDER ITEM",
// "field HOLDER ITEM FIELD", "purpose PURPOSE" and "matter MATTER".
type ListNames map[string]ListName

// A namedList writes a list in names, in one language. Its output is part of the format: verifiers compare it byte
// for byte. Another wording or layout needs a new field in listHead, and this one stays.
type namedList struct {
	AccessList
	lang  string
	texts map[string]phrase
}

func (l AccessList) named(lang string) namedList {
	texts := listTexts()
	maps.Copy(texts, matchTexts())
	maps.Copy(texts, actTexts())
	texts["order"] = phrase{"文书号", "Order number"}
	return namedList{l, lang, texts}
}

// text returns a text with its arguments, or the key if it is an unknown value of an enumeration.
func (n namedList) text(key string, args ...any) string {
	if p, ok := n.texts[key]; ok {
		return fmt.Sprintf(p.in(n.lang), args...)
	}
	return key
}

func (n namedList) line(label string, values ...string) line {
	return line{n.text(label), visible(strings.Join(values, n.text("separator")))}
}

func (n namedList) name(key ...string) string {
	name := n.Names[strings.Join(key, " ")]
	return cmp.Or(phrase{name.ZH, name.EN}.in(n.lang), name.ZH, n.text("unnamed", key[len(key)-1]))
}

func (n namedList) departments(list ...exchange.Dept) string {
	var names []string
	for _, d := range list {
		names = append(names, n.name("department", string(d)))
	}
	return strings.Join(names, n.text("separator"))
}

func beijingTime(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateTime) }

func (n namedList) sections() []section {
	out := []section{n.summary()}
	for i, group := range groupAccesses(n.Accesses, func(a ListedAccess) string {
		d := cmp.Or(a.Detail, &StatedDetail{})
		return fmt.Sprintf("%q %q %q", a.Requester, d.Matter, d.Case)
	}) {
		title := fmt.Sprintf("%d. %s", i+1, n.sentence(group))
		for _, alike := range groupAccesses(group, func(a ListedAccess) string { return fmt.Sprint(n.access(a)) }) {
			lines := n.access(alike[0])
			for _, a := range alike {
				lines = append(lines, line{n.text("entry", a.Index), beijingTime(a.Time)})
			}
			out, title = append(out, section{visible(title), lines}), ""
		}
	}
	logins := section{title: n.text("logins")}
	for _, q := range n.Inquiries {
		logins.lines = append(logins.lines, line{beijingTime(time.UnixMilli(q.At)), visible(n.text("by " + q.Method))})
	}
	return slices.Concat(out, n.actSections(), []section{logins})
}

// groupAccesses groups accesses by key, in the order of each group's first.
func groupAccesses(list []ListedAccess, key func(ListedAccess) string) (groups [][]ListedAccess) {
	at := map[string]int{}
	for _, a := range list {
		k := key(a)
		if _, ok := at[k]; !ok {
			at[k], groups = len(groups), append(groups, nil)
		}
		groups[at[k]] = append(groups[at[k]], a)
	}
	return groups
}

func (n namedList) summary() section {
	lines := []line{n.line("subject", n.Subject), n.line("period", beijingTime(n.Since)+" – "+beijingTime(n.Until)),
		n.line("count", fmt.Sprint(len(n.Accesses)))}
	misused := slices.DeleteFunc(slices.Clone(n.Accesses), func(a ListedAccess) bool { return a.MisuseBy == "" })
	if len(misused) > 0 {
		lines = append(lines, n.line("misuse", fmt.Sprint(len(misused))))
	}
	lines = append(lines, n.line("stated", n.departments(n.Stated...)))
	if len(n.Silent) > 0 {
		lines = append(lines, n.line("silent", n.departments(n.Silent...)))
	}
	for _, o := range n.Omissions {
		lines = append(lines, n.line("omitted", n.departments(o.Dept), n.text("entry", o.Index)))
	}
	lines = append(lines, n.formerLines(n.lang, n.departments)...)
	return section{n.text("summary"), append(lines, n.line("note", n.text("deferred")))}
}

func (n namedList) sentence(group []ListedAccess) string {
	who, times := n.departments(group[0].Requester), n.text("times", len(group))
	if len(group) == 1 {
		times = n.text("once")
	}
	if d := group[0].Detail; d != nil {
		return n.text("case", who, times, n.name("matter", string(d.Matter)), d.Case)
	}
	return n.text("no case", who, times)
}

// access describes an access, except for its time and its case.
func (n namedList) access(a ListedAccess) (lines []line) {
	if a.MisuseBy != "" {
		lines = append(lines, n.line("misuse", n.text("verdict", n.departments(a.MisuseBy))))
	}
	switch d := a.Detail; {
	case a.Erased:
		lines = append(lines, n.line("item", n.text("erased")))
	case d == nil:
		lines = append(lines, n.line("item", n.text("no detail")))
	default:
		var fields []string
		for _, v := range d.Views {
			fields = append(fields,
				n.name("field", string(a.Holder), string(d.Item), string(v.Field))+n.text("mode "+v.Mode.String()))
		}
		if d.Roll > 0 {
			fields = []string{n.match(d)}
		} else if d.Check {
			fields = []string{n.text("check", d.Actor)}
		}
		lines = append(lines, n.line("item", n.name("item", string(a.Holder), string(d.Item))),
			n.line("fields", fields...), n.line("purpose", n.name("purpose", string(d.Purpose))),
			n.line("area", d.Area), n.line("actor", d.Actor))
		if d.Basis != "" && d.Actor != "" {
			lines = append(lines, n.line("basis", n.text("represented "+d.Basis)))
		} else if d.Basis != "" {
			cited := "laws"
			if d.Basis == "legal_claim" {
				cited = "order"
			}
			lines = append(lines, n.line("basis", n.text("basis "+d.Basis)), n.line(cited, d.Laws...))
		}
	}
	outcome := a.Outcome.String()
	if d := a.Detail; d != nil && d.Roll > 0 && !d.Hit {
		outcome = "admitted"
	} else if d != nil && d.Check {
		outcome = "check " + outcome
	}
	lines = append(lines, n.line("holder", n.departments(a.Holder)), n.line("outcome", n.text(outcome)))
	return slices.DeleteFunc(lines, func(l line) bool { return l.value == "" })
}

// match describes a person's part in a match.
func (n namedList) match(d *StatedDetail) string {
	if d.Hit {
		return n.text("hit")
	}
	return n.text("roll", d.Roll-1)
}

// proof names who vouches for the list.
func (n namedList) proof(d Evidence) section {
	return section{n.text("proof"), []line{n.line("exporter", n.departments(d.Exporter), beijingTime(d.Created)),
		n.line("cosigners", n.departments(d.Cosigners...)),
		n.line("checkpoint", d.Origin, fmt.Sprint(d.Size), "SM3 "+d.Root)}}
}
