package policydraft

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/rulefile"
	"xinqiao/policy/matter"
)

const emptyMatter = `# See xinqiao manual govern/matters.
matter: ""
lead: ""
title: {}
purpose: ""
parties: []
needs: []
`

// rewriteMatter makes the text of the definition was say d instead, and touches only the settings that differ. It
// leaves alone the steps and what refers to them. Without a text, it writes a new file.
func rewriteMatter(text []byte, was, d matter.Definition) ([]byte, error) {
	if text == nil {
		text = []byte(emptyMatter)
	}
	text, err := setDiffering(text, nil, matterSettings(was), matterSettings(d))
	if err == nil {
		text, err = rewriteList(text, "parties", was.Parties, d.Parties, partySettings)
	}
	if err == nil {
		text, err = rewriteList(text, "needs", was.Needs, d.Needs, needSettings)
	}
	if err == nil {
		text, err = rewriteList(text, "form", was.Form, d.Form, fieldSettings)
	}
	return text, err
}

// setDiffering edits the mapping at a path. before and after have the same keys; a nil value stands for an absent one.
func setDiffering(text []byte, path []string, before, after fileedit.Mapping) (_ []byte, err error) {
	for i, p := range after {
		if err == nil && !reflect.DeepEqual(before[i], p) {
			text, err = fileedit.Set(text, append(path, p.Key), p.Value)
		}
	}
	return text, err
}

// rewriteList edits, removes and appends entries. An entry's first setting identifies it.
func rewriteList[T any](text []byte, key string, was, now []T, settings func(T) fileedit.Mapping) (_ []byte,
	err error) {
	if len(now) == 0 && len(was) > 0 {
		return fileedit.Remove(text, []string{key})
	}
	kept := map[int]bool{}
	for _, entry := range now {
		after := settings(entry)
		if i := slices.IndexFunc(was, func(old T) bool { return settings(old)[0] == after[0] }); i >= 0 {
			kept[i] = true
			text, err = setDiffering(text, []string{key, strconv.Itoa(i)}, settings(was[i]), after)
		} else {
			present := slices.DeleteFunc(after, func(p fileedit.Pair) bool { return p.Value == nil })
			text, err = fileedit.AppendBlock(text, key, present)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(kept) == len(was) {
		return text, nil
	}
	return fileedit.EditList(text, key, func(e fileedit.Entry) bool { return e.Index < len(was) && !kept[e.Index] })
}

// setting returns a key with its value on one line, or with nil for a zero value.
func setting(key string, value any) fileedit.Pair {
	if reflect.ValueOf(value).IsZero() {
		value = nil
	} else if m, ok := value.(fileedit.Mapping); ok {
		value = fileedit.Encoded(m.Flow())
	}
	return fileedit.Pair{Key: key, Value: value}
}

func titleSetting(t matter.Text) fileedit.Pair {
	return setting("title", fileedit.Mapping{}.With("zh", t.ZH).With("en", t.EN))
}

func matterSettings(d matter.Definition) fileedit.Mapping {
	return fileedit.Mapping{setting("matter", string(d.Matter)), setting("lead", string(d.Lead)), titleSetting(d.Title),
		setting("purpose", string(d.Purpose))}
}

// A maximum is written again whenever the minimum changes, because that is its default.
type maximum struct{ min, max int }

func (m maximum) String() string { return fmt.Sprint(m.max) }

func partySettings(p matter.Party) fileedit.Mapping {
	return fileedit.Mapping{setting("role", p.Role), titleSetting(p.Title), {Key: "min", Value: p.Min},
		setting("max", maximum{p.Min, p.Max})}
}

func fieldSettings(f matter.Field) fileedit.Mapping {
	return fileedit.Mapping{setting("id", f.ID), titleSetting(f.Title), setting("party", f.Party),
		setting("required", f.Required), setting("from", strings.TrimSuffix(f.Need+"."+string(f.From), "."))}
}

func needSettings(n matter.Need) fileedit.Mapping {
	holders := setting("holders", fileedit.Sorted(n.Holders))
	if n.Origin == matter.Exchange {
		holders = setting("holder", string(n.Holders[0]))
	}
	var params, exception fileedit.Mapping
	for _, name := range slices.Sorted(maps.Keys(n.Params)) {
		params = params.With(name, n.Params[name])
	}
	if e := n.Exception; e != nil {
		exception = fileedit.Mapping{setting("reason", e.Reason), setting("until", fileedit.Encoded(e.Until))}
	}
	return fileedit.Mapping{setting("id", n.ID), titleSetting(n.Title), setting("parties", n.Parties),
		setting("type", n.Type), setting("origin", string(n.Origin)), setting("optional", n.Optional), holders,
		setting("item", string(n.Item)), setting("views", viewsByField(n.Views)), setting("params", params),
		setting("must_exist", n.MustExist), setting("provenance", fileedit.Sorted(n.Provenance)),
		setting("basis", string(n.Basis)), setting("statute", statuteList(n.Statute)), setting("exception", exception)}
}

// viewsByField keeps the order of the fields, in which the counter shows them.
func viewsByField(views []exchange.View) (m fileedit.Mapping) {
	byField := map[exchange.Field][]exchange.View{}
	for _, v := range views {
		byField[v.Field] = append(byField[v.Field], v)
	}
	for _, v := range views {
		if all := byField[v.Field]; v == all[0] {
			m = append(m, setting(string(v.Field), rulefile.Modes(all)))
		}
	}
	return m
}

func statuteList(statutes []exchange.Statute) fileedit.Encoded {
	if len(statutes) == 0 {
		return ""
	}
	var list []string
	for _, s := range statutes {
		list = append(list, fileedit.Mapping{}.With("act", s.Act).With("article", s.Article).With("duty", s.Duty).Flow())
	}
	return fileedit.Encoded("[" + strings.Join(list, ", ") + "]")
}
