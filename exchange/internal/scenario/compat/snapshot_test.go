//go:build compat

package compat

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
)

// A snapshot keeps the release's JSON responses to queries, to compare them with those of the current version.
type snapshot struct {
	demoCluster
	citizen *citizen
	queries []query
}

type query struct {
	name     string
	read     func() (string, error)
	want     []string // texts that the response must contain, so that no empty result is compared
	released map[string]bool
}

// provisional matches a response that lacks the latest checkpoint or a member's contribution.
var provisional = regexp.MustCompile(`"cosigned": ?false|"silent": ?\[\s*"`)

// await returns a query's response once it is complete. Nodes index, cosign and recover in the background.
func (s *snapshot) await(q query) (response string) {
	s.t.Helper()
	wait.For(s.t, q.name+" is complete", func() (err error) {
		response, err = q.read()
		missing := func(text string) bool { return !strings.Contains(response, text) }
		if err == nil && (slices.ContainsFunc(q.want, missing) || provisional.MatchString(response)) {
			err = fmt.Errorf("want a final response with %q, got %s", q.want, response)
		}
		return err
	})
	return response
}

func (s *snapshot) record(name string, read func() (string, error), want ...string) string {
	s.t.Helper()
	q := query{name: name, read: read, want: want}
	response := s.await(q)
	q.released = jsonValues(s.t, s.reworded(response))
	s.queries = append(s.queries, q)
	return response
}

// reworded replaces the release's denial explanations with their current wording, which is then compared exactly.
func (s *snapshot) reworded(response string) string {
	for released, current := range decode[map[string]string](s.t, readFile(s.t, "testdata/reworded.json")) {
		response = strings.ReplaceAll(response, released, current)
	}
	return response
}

// temporary reports whether a client should repeat the call that has failed.
func temporary(err error) bool {
	return exchange.Is(err, exchange.Unavailable) || exchange.Is(err, exchange.Undetermined)
}

// recordAPI records a query of dept's API: a POST if it has a body, and otherwise a GET.
func (s *snapshot) recordAPI(dept, path, body string, want ...string) string {
	s.t.Helper()
	name, method := dept+"'s "+path, http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	return s.record(name, func() (string, error) {
		response, _, err := s.client(dept).Send(s.t.Context(), method, "/api/v1"+path, "", []byte(body))
		if err != nil && !temporary(err) {
			s.t.Fatalf("read %s: %v", name, err)
		}
		return string(response), err
	}, want...)
}

// recordCommand records the JSON output of a command.
func (s *snapshot) recordCommand(command string, want ...string) string {
	s.t.Helper()
	run := func() (string, error) { return s.shell(s.installed).try("%s -o json", command) }
	return s.record(command, run, want...)
}

// recordPortal records a query of the portal.
func (s *snapshot) recordPortal(path string, want ...string) string {
	s.t.Helper()
	return s.record("the portal's "+path, func() (string, error) { return s.citizen.send(http.MethodGet, path, "") },
		want...)
}

// ignore leaves the values whose paths contain any of the given ones out of the last query.
func (s *snapshot) ignore(paths ...string) {
	for _, path := range paths {
		maps.DeleteFunc(s.queries[len(s.queries)-1].released,
			func(value string, _ bool) bool { return strings.Contains(value, path) })
	}
}

// requireSame repeats every query.
func (s *snapshot) requireSame(after string) {
	s.t.Helper()
	s.citizen.logIn()
	announced := announcedBreaks(s.t)
	for _, q := range s.queries {
		current := jsonValues(s.t, s.await(q))
		released := announced.in(q.name).drop(q.released, jsonField)
		requireKept(s.t, "after "+after+", value of "+q.name, released, current)
	}
}
