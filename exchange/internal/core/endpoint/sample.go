package endpoint

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/template"
)

// Sample writes a call as a caller would. values has each value by the name of its placeholder. Those that the body has
// no place for become headers.
func (e *Endpoint) Sample(values map[string]string) (Headers, []byte, error) {
	headers := Headers{"Content-Type": {"application/json"}}
	if e.request == nil {
		body, err := json.Marshal(plainOf(values))
		return headers, body, err
	}
	headers["Content-Type"] = []string{e.request.ContentType()}
	for _, name := range headerValues() {
		if values[name] != "" && !e.request.has(name) {
			headers[headerOf(name)] = []string{values[name]}
		}
	}
	body, err := e.request.Bytes(sampleData(values))
	if errors.As(err, new(template.ValueError)) && e.request.Charset != "" {
		err = fmt.Errorf("%w: it has a character that %s lacks", err, e.request.Charset)
	}
	return headers, body, err
}

func plainOf(values map[string]string) exchange.EndpointCall {
	p := exchange.EndpointCall{Subject: values[subject], SubjectName: values[subjectName],
		Operator: exchange.Operator(values[operator]), Case: exchange.Case(values[caseNumber]),
		Authority: values[authority], Supervisor: exchange.Operator(values[supervisor]),
		Params: map[string]string{}, Expect: map[string]string{}}
	for key, value := range values {
		if name, ok := strings.CutPrefix(key, paramPrefix); ok {
			p.Params[name] = value
		} else if name, ok := strings.CutPrefix(key, expectPrefix); ok {
			p.Expect[name] = value
		}
	}
	return p
}

// sampleData fills the template request.
type sampleData map[string]string

func (sampleData) Rows() int { return 1 }

func (d sampleData) Value(s template.Slot, _ int) (string, error) {
	if m := paramName.FindStringSubmatch(s.Name); m != nil && m[2] != "" {
		if period, _, ok := exchange.ParsePeriod(d[paramPrefix+m[1]]); ok {
			month := map[string]exchange.Month{".first": period.First, ".last": period.Last}[m[2]]
			return formatValue(template.Slot{Placeholder: template.Placeholder{Format: cmp.Or(s.Format, "yyyy-MM")}},
				month.String()+"-01")
		}
	}
	switch {
	case d[s.Name] != "":
		return d[s.Name], nil
	case echoName.MatchString(s.Name):
		return "1", nil
	case s.Name == supervisor:
		return "", nil
	}
	return "", fmt.Errorf("the template request has {%s}, and there is no value for it", s.Name)
}
