package matterfile

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"xinqiao/policy/matter"
)

// Exists is the value that Provisions gives the matter and each of its parts. No setting has it.
const Exists = "\x00"

// Provisions returns the values of each setting of a definition, including the settings that are not set. A list has a
// value for each element, so a shorter list has nothing new.
//
// The key "" stands for the matter itself. A party, need, form field or step has a key such as "needs.income", and its
// settings have keys such as "needs.income views". The key "needs" has one value, which names all needs.
func Provisions(d matter.Definition) map[string][]string {
	all := map[string][]string{"": {Exists}, "lead": {string(d.Lead)}, "purpose": {string(d.Purpose)}}
	addParts(all, "parties", d.Parties, func(p matter.Party) string { return p.Role })
	addParts(all, "needs", d.Needs, func(n matter.Need) string { return n.ID })
	addParts(all, "form", d.Form, func(f matter.Field) string { return f.ID })
	addParts(all, "steps", d.Steps, func(s matter.Step) string { return s.ID })
	return all
}

func addParts[T any](all map[string][]string, list string, parts []T, id func(T) string) {
	var ids []string
	for _, part := range parts {
		ids = append(ids, id(part))
		name := list + "." + id(part)
		all[name] = []string{Exists}
		for field, value := range reflect.ValueOf(part).Fields() {
			setting, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			all[name+" "+setting] = valuesOf(value)
		}
	}
	slices.Sort(ids)
	all[list] = []string{strings.Join(ids, " ")}
}

func valuesOf(v reflect.Value) (values []string) {
	if v.Kind() != reflect.Slice || v.Len() == 0 {
		text, _ := json.Marshal(v.Interface()) // the API shows every definition as JSON
		return []string{string(text)}
	}
	for _, element := range v.Seq2() {
		values = append(values, valuesOf(element)...)
	}
	return values
}
