package service

import (
	"cmp"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/document"
)

// checkSuccess refuses a response that meets none only because it is empty, as failures are too, and that lacks a
// success code under found, or has a status of which the configuration says nothing.
func (e *endpoint) checkSuccess(r response) error {
	pinned := noStatus
	for at, value := range e.none {
		success, isCode := e.found[at]
		switch {
		case isCode && value != success:
			return nil // the service has a code of its own for "no record"
		case isEmptyValue(value):
		case isCode || value == "0" || strings.EqualFold(value, "true") || e.rankField(at) == noStatus:
			pinned = max(pinned, e.rankField(at))
		default:
			return nil // or a message
		}
	}
	for at, success := range e.found {
		_, present, _ := r.body.Get(at)
		ofRecord := strings.HasPrefix(at+"/", e.Record+"/") && (e.Record != "" || !present)
		if ofRecord || e.Paging != nil && at == e.Paging.Total {
			continue
		}
		if r.status == http.StatusOK && !(document.Condition{at: success}).Matches(r.body, e.Record) {
			return badResponse(r.status, "it is empty, but "+at+" is not as under found: "+
				`if that value means "no record", add it to none`)
		}
		if e.rankField(at) != noStatus {
			pinned = namedStatus
		}
	}
	return e.checkUnpinned(r, pinned)
}

// checkUnpinned refuses an empty result with a field that is more likely to be the status than any that none and found
// pin down.
func (e *endpoint) checkUnpinned(r response, pinned statusLikelihood) error {
	values := map[string]string{}
	r.body.Leaves("", values)
	unpinned := ""
	for _, at := range slices.Sorted(maps.Keys(values)) {
		if e.rankField(at) > pinned && !isEmptyValue(strings.TrimSpace(values[at])) {
			pinned = e.rankField(at)
			unpinned = path.Base(at) // the rest of the path could have an identifier
		}
	}
	if unpinned == "" {
		return nil
	}
	return badResponse(r.status, `it is empty, but gives no "no record" because /`+unpinned+" may report a failure: "+
		"put the service's success code under found or, if that field is no status, its path under ignore, after a $")
}

func isEmptyValue(literal string) bool {
	return slices.Contains([]string{"", "[]", "{}", "null", document.Absent}, literal)
}

// statusLikelihood ranks the fields of a response by whether their names suggest that they can report a failure.
type statusLikelihood int

const (
	noStatus statusLikelihood = iota
	possibleStatus
	namedStatus
)

var (
	statusField = regexp.MustCompile(`(?i)(?:code|status|state|success|/ok|/ret|/errno|/errors?)$`)
	// neutralField matches what services repeat of a request, or say about the response itself.
	neutralField = regexp.MustCompile(`(?i)(?:/@?(?:(?:request|req|trace|msg|log)?[_-]?id|id_?(?:card|no)|sfzh|` +
		`page\w*|current|limit|offset|version|sign|signature|nonce)|time|timestamp|date|count|total|size)$`)
)

func (e *endpoint) rankField(field string) statusLikelihood {
	paging := cmp.Or(e.Paging, &Paging{})
	_, marksLast := paging.Last[field]
	mapped := []string{paging.Total, paging.Cursor, strings.TrimPrefix(e.AsOf, "$"), strings.TrimPrefix(e.Subject, "$")}
	switch {
	case marksLast, slices.Contains(mapped, field), e.explains("$" + field):
		return noStatus
	case statusField.MatchString(field):
		return namedStatus
	case neutralField.MatchString(field), pagingField.MatchString(field):
		return noStatus
	}
	return possibleStatus
}
