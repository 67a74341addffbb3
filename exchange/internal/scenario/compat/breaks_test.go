//go:build compat

package compat

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// breaks holds the names that this tree may remove or change, although the last release has them. They are written as:
//
//	a command or flag      `xinqiao ledger export`, `--key`
//	a route                `GET /api/v1/events`
//	a JSON field           `enabled`, together with its command, `system history -o json`, or its route
//	a metric or an alert   `xinqiao_ready`, `XinqiaoNotReady`
//	a Go or Java name      `client.Client.Ask`, `Client.ask`
type breaks map[string]bool

func announcedBreaks(t *testing.T) breaks {
	t.Helper()
	_, current := trees(t)
	return parseBreaks(readFile(t, current.path("deploy/CHANGELOG.md")))
}

var backticked = regexp.MustCompile("`([^`]+)`")

// parseBreaks returns the names that an upgrade step of "Unreleased" has in backticks. "Changes that affect programs"
// must have them too, because a step also names the replacement, which has to stay.
func parseBreaks(changelog string) breaks {
	unreleased := section(changelog, "## Unreleased")
	steps := ""
	for _, when := range []string{"Before", "During", "After"} {
		steps += section(unreleased, "### "+when+" the upgrade")
	}
	changed := submatches(backticked, section(unreleased, "### Changes that affect programs"))
	names := submatches(backticked, steps)
	maps.DeleteFunc(names, func(name string, _ bool) bool { return !changed[name] })
	return names
}

// section returns the text between a Markdown heading and the next one of its level.
func section(text, heading string) string {
	level, _, _ := strings.Cut(heading, " ")
	_, text, _ = strings.Cut("\n"+text, "\n"+heading+"\n")
	text, _, _ = strings.Cut(text, "\n"+level+" ")
	return text
}

// submatches returns the values of a pattern's first group.
func submatches(pattern *regexp.Regexp, text string) map[string]bool {
	values := map[string]bool{}
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		values[m[1]] = true
	}
	return values
}

// drop returns the entries whose break is not announced. name says what the changelog calls an entry.
func (b breaks) drop(entries map[string]bool, name func(entry string) string) map[string]bool {
	rest := maps.Clone(entries)
	maps.DeleteFunc(rest, func(entry string, _ bool) bool { return b[name(entry)] })
	return rest
}

// jsonSource matches the name of a command or route that returns JSON. It captures the part that names a query.
var jsonSource = regexp.MustCompile(`^(?:[A-Z]+ (?:/api/v1)?(/\S+)|(.+) -o json)$`)

// in returns the breaks that apply to the JSON of a query: none, unless its command or route is announced too.
func (b breaks) in(query string) breaks {
	for name := range b {
		if m := jsonSource.FindStringSubmatch(name); m != nil && strings.Contains(query, m[1]+m[2]) {
			return b
		}
	}
	return nil
}

func wholeName(entry string) string { return entry }

func TestOnlyAnnouncedBreaksPass(t *testing.T) {
	t.Parallel()
	announced := parseBreaks(strings.ReplaceAll(`# Changelog
## Unreleased
### Changes that affect programs
- '--key', '--no-step' and '--old-step' are gone.
### Before the upgrade
#### Integrators
1. Replace '--key' with '--private-key', and remove --no-step.
### Changed
- '--no-step' is gone.
## Steps for older releases
### After the upgrade
1. Remove '--old-step'.
`, "'", "`"))
	for entry, passes := range map[string]bool{
		"xinqiao restore --key VALUE (no default)": true,
		"xinqiao restore --keyring VALUE":          false,
		"xinqiao restore --private-key VALUE":      false,
		"xinqiao restore --no-step":                false,
		"xinqiao restore --old-step":               false,
		"xinqiao restore":                          false,
	} {
		err := kept(announced.drop(map[string]bool{entry: true}, flagName), nil)
		if (err == nil) != passes {
			t.Errorf("removing %q: got the error %v, want passing to be %t", entry, err, passes)
		}
	}
}

func TestJSONBreakNeedsItsSource(t *testing.T) {
	t.Parallel()
	announced := breaks{"enabled": true, "--config": true, "system history -o json": true, "GET /api/v1/events": true}
	for query, passes := range map[string]bool{
		"xinqiao system history --config node.yaml": true,
		"xinqiao feature list --config node.yaml":   false,
		"gongan's /events":                          true,
		"gongan's /catalogue":                       false,
	} {
		if got := announced.in(query)["enabled"]; got != passes {
			t.Errorf("removing the field from %q: got passing to be %t", query, got)
		}
	}
}

func TestNamesOfBreaks(t *testing.T) {
	t.Parallel()
	got := []string{
		jsonField(".changes[0].enabled = 1.5"),
		metricName("xinqiao_ready{check}"),
		goName("(*Xinqiao/exchange/client.Client).Ask: removed"),
		javaName("public final class xinqiao.client.Client: public xinqiao.client.Answer ask(java.lang.String);"),
	}
	if want := []string{"enabled", "xinqiao_ready", "client.Client.Ask", "Client.ask"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
