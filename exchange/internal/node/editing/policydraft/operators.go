package policydraft

import (
	"slices"

	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
)

// EditOperators prepares a change to the operators in a configuration file. The entries that edit returns unchanged
// keep their text and their place.
func EditOperators(path string, edit func([]host.Operator) ([]host.Operator, error)) (write func() error, err error) {
	var written host.Config // with its paths as they were typed
	file, err := fileedit.Edit(path, func(text []byte) ([]byte, error) {
		return text, strictyaml.Decode(text, &written)
	})
	if err != nil {
		return nil, err
	}
	next, err := edit(slices.Clone(written.Operators))
	if err != nil {
		return nil, err
	}
	gone := map[host.Operator]bool{}
	for _, o := range written.Operators {
		gone[o] = true
	}
	var added []fileedit.Mapping
	for _, o := range next {
		if _, known := gone[o]; !known {
			added = append(added, operatorEntry(o))
		}
		gone[o] = false
	}
	if len(added) == 0 && !slices.ContainsFunc(written.Operators, func(o host.Operator) bool { return gone[o] }) {
		return func() error { return nil }, nil
	}
	file.Content, err = fileedit.EditList(file.Old, "operators",
		func(e fileedit.Entry) bool { return gone[written.Operators[e.Index]] }, added...)
	if err != nil {
		return nil, err
	}
	if _, err := host.ParseConfig(path, file.Content); err != nil {
		return nil, err
	}
	return func() error { return fileedit.WriteAll([]fileedit.File{file}, path) }, nil
}

func operatorEntry(o host.Operator) fileedit.Mapping {
	entry := fileedit.Mapping{}.With("id", string(o.ID)).With("name", o.Name).With("role", string(o.Role)).
		With("unit", string(o.Unit)).With("key", o.Key).With("administrator", o.Administrator).With("self", o.Self)
	if o.Relatives != nil && len(*o.Relatives) > 0 {
		entry = append(entry, fileedit.Pair{Key: "relatives", Value: *o.Relatives})
	}
	return entry
}
