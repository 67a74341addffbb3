package policydraft

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
)

// TrialEndpoint adds an endpoint to a requester's system "trial", with the scope duty if it needs that. It returns the
// YAML of the endpoint, and signs nothing.
func TrialEndpoint(cfg host.Config, e exchange.Endpoint) (string, error) {
	i := slices.IndexFunc(cfg.Systems, func(s host.System) bool { return s.Name == "trial" })
	if i < 0 {
		return "", errors.New("the requester has no system named trial")
	}
	system := cfg.Systems[i]
	entry := endpointEntry(e)
	config, err := fileedit.Edit(host.ConfigFile(cfg), func(text []byte) (_ []byte, err error) {
		if len(e.Statutes) > 0 && !slices.Contains(system.Scopes, server.ScopeDuty) {
			scopes := fileedit.Sorted(append(system.Scopes, server.ScopeDuty))
			if text, err = fileedit.Set(text, []string{"systems", strconv.Itoa(i), "scopes"}, scopes); err != nil {
				return nil, err
			}
		}
		if text, err = fileedit.AppendNested(text, "systems", i, "endpoints", entry); err != nil {
			return nil, err
		}
		var edited struct{ Systems []host.System }
		if yaml.Unmarshal(exchange.Typed(text), &edited) != nil || len(edited.Systems) != len(cfg.Systems) ||
			!reflect.DeepEqual(edited.Systems[i].Endpoints, append(system.Endpoints, e)) {
			return nil, errors.New("cannot add the endpoint: write systems in block style, without anchors")
		}
		return text, nil
	})
	if err != nil {
		return "", err
	}
	return entry, fileedit.WriteAll([]fileedit.File{config}, host.ConfigFile(cfg))
}

// endpointEntry writes an endpoint as a person would, because users copy it into their own configuration.
func endpointEntry(e exchange.Endpoint) string {
	var text strings.Builder
	add := func(key, value string) {
		if value != "" {
			text.WriteString("  " + key + ": " + blockScalar(value) + "\n")
		}
	}
	text.WriteString("- name: " + fileedit.Scalar(e.Name) + "\n")
	add("holder", string(e.Holder))
	add("item", string(e.Item))
	add("about", string(e.About))
	text.WriteString("  fields:\n")
	for _, f := range e.Fields {
		field := fileedit.Mapping{}.With("field", string(f.Field)).With("mode", f.Mode.String())
		text.WriteString("    - " + field.With("predicate", f.Predicate).With("as", string(f.As)).Flow() + "\n")
	}
	var params fileedit.Mapping
	for _, name := range slices.Sorted(maps.Keys(e.Params)) {
		params = params.With(name, e.Params[name])
	}
	if len(params) > 0 {
		text.WriteString("  params: " + params.Flow() + "\n")
	}
	add("purpose", string(e.Purpose))
	add("matter", string(e.Matter))
	add("basis", e.Basis)
	var statutes []string
	for _, s := range e.Statutes {
		statutes = append(statutes, fileedit.Mapping{}.With("act", s.Act).With("article", s.Article).
			With("duty", s.Duty).Flow())
	}
	if len(statutes) > 0 {
		text.WriteString("  statutes: [" + strings.Join(statutes, ", ") + "]\n")
	}
	add("encoding", e.Encoding)
	add("request", e.Request)
	add("allowed", e.Allowed)
	add("no_record", e.NoRecord)
	add("error", e.Error)
	add("error_at", e.ErrorAt)
	return text.String()
}

// blockScalar writes a template as a literal block, in which its quotes need no escapes.
func blockScalar(value string) string {
	unsafe := func(r rune) bool { return r != '\n' && !strconv.IsPrint(r) }
	if !strings.ContainsAny(value, "{<\n") || strings.ContainsFunc(value, unsafe) {
		return fileedit.Scalar(value)
	}
	return "|-\n" + fileedit.Indent(value, "    ")
}
