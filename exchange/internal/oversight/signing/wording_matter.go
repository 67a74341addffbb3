package signing

import (
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/matter"
)

// matterWording words one definition, whose parts refer to each other by their signed titles.
type matterWording struct {
	wording
	matter.Definition
	titles map[string]int
}

func (w wording) matter(d matter.Definition) []string {
	m := matterWording{w, d, countTitles(d, w.language)}
	lines := []string{w.text("matter.title", quote(d.Title.ZH), quote(d.Title.EN), d.Matter),
		w.text("matter.other-title", quote(d.Title.ZH), quote(d.Title.EN)),
		w.text("matter.lead", named(w, "dept", d.Lead), named(w, "matter", d.Matter), named(w, "purpose", d.Purpose))}
	for _, p := range d.Parties {
		lines = append(lines, w.text("matter.party", m.heading(p.Title, p.Role), p.Min, p.Max))
	}
	for _, n := range d.Needs {
		lines = append(lines, m.need(n)+m.request(n))
	}
	for _, f := range d.Form {
		lines = append(lines, m.field(f))
	}
	for _, s := range d.Steps {
		lines = append(lines, w.text("step", m.heading(s.Title, s.ID), named(w, "dept", s.Department), s.WorkingDays)+
			w.clause(true, "step.purpose", named(w, "purpose", s.Purpose))+
			w.clause(len(s.After) > 0, "step.after", list(w, s.After, m.step))+
			w.clause(s.Optional, "step.optional"))
	}
	return lines
}

// heading has the title in both languages, because citizens read either.
func (m matterWording) heading(title matter.Text, id string) string {
	if title.ZH == title.EN {
		return m.text("matter.heading.same", quote(title.ZH), id)
	}
	return m.text("matter.heading", quote(title.ZH), quote(title.EN), id)
}

// reference names a part by its title. It adds the ID if the title alone could mean another part.
func (m matterWording) reference(title matter.Text, id string) string {
	text := lang.Text(title).In(m.language)
	if text != "" && m.titles[text] == 1 {
		return quote(text)
	}
	return quote(text) + " (" + id + ")"
}

// countTitles counts the parts that have each title, of those that others can refer to.
func countTitles(d matter.Definition, l lang.Language) map[string]int {
	titles := map[string]int{}
	for _, p := range d.Parties {
		titles[lang.Text(p.Title).In(l)]++
	}
	for _, n := range d.Needs {
		titles[lang.Text(n.Title).In(l)]++
	}
	for _, s := range d.Steps {
		titles[lang.Text(s.Title).In(l)]++
	}
	return titles
}

func (m matterWording) party(role string) string {
	return m.reference(find(m.Parties, func(p matter.Party) bool { return p.Role == role }).Title, role)
}

func (m matterWording) step(id string) string {
	return m.reference(find(m.Steps, func(s matter.Step) bool { return s.ID == id }).Title, id)
}

func find[T any](parts []T, match func(T) bool) (part T) {
	if i := slices.IndexFunc(parts, match); i >= 0 {
		return parts[i]
	}
	return part
}

func (m matterWording) need(n matter.Need) string {
	text := m.text("need", m.heading(n.Title, n.ID), list(m.wording, n.Parties, m.party)) +
		m.clause(true, "need.type", named(m.wording, "material", n.Type)) +
		m.clause(n.Optional, "need.optional") +
		m.clause(n.Step != "", "need.step", m.step(n.Step)) +
		m.clause(true, "need.origin."+string(n.Origin))
	if e := n.Exception; e != nil {
		text += m.clause(true, "need.exception", e.Until, quote(e.Reason))
	}
	return text
}

// request words what a need asks of its holders, if it has any.
func (w wording) request(n matter.Need) string {
	text := w.clause(n.Item != "", "need.item", named(w, "dept", n.Holders...), named(w, "item", n.Item))
	for _, v := range n.Views {
		text += w.view(n.Item, v)
	}
	for _, name := range slices.Sorted(maps.Keys(n.Params)) {
		text += w.clause(true, "need.param", named(w, paramOf(n.Item), name), w.period(n.Params[name]))
	}
	text += w.clause(n.Basis != "", "need.basis."+string(n.Basis))
	for _, s := range n.Statute {
		text += w.clause(true, "need.statute", quote(s.Act), quote(s.Article), quote(s.Duty))
	}
	for _, p := range n.Provenance {
		text += w.clause(true, "need.provenance."+string(p))
	}
	return text + w.clause(n.MaxAgeDays > 0, "need.age", n.MaxAgeDays) + w.clause(n.MustExist, "need.must-exist")
}

func (w wording) view(item exchange.Item, v exchange.View) string {
	if zh, en, ok := w.item(item, v.Field).DescribeTotal(v); ok {
		return w.clause(true, "need.total", lang.Text{ZH: zh, EN: en}.In(w.language))
	}
	field := named(w, fieldOf(item), v.Field)
	if v.Mode == exchange.Predicate {
		field += " " + w.predicate(v)
	}
	return "\n" + w.text("batch."+v.Mode.String(), field)
}

func (w wording) period(value string) string {
	if text := messages.Lookup("period=" + value); text.EN != "" {
		return text.In(w.language)
	}
	if count, relative := strings.CutPrefix(value, "last-"); relative {
		return w.text("period.months", strings.TrimSuffix(count, "-months"))
	}
	return plain(value)
}

func (m matterWording) field(f matter.Field) string {
	n := find(m.Needs, func(n matter.Need) bool { return n.ID == f.Need })
	return m.text("form", m.heading(f.Title, f.ID), m.party(f.Party)) +
		m.clause(f.Required, "form.required") +
		m.clause(f.Need != "", "form.from", m.reference(n.Title, f.Need), named(m.wording, fieldOf(n.Item), f.From)) +
		m.clause(len(f.Steps) > 0, "form.steps", list(m.wording, f.Steps, m.step))
}
