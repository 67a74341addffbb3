package server

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
)

// exampleExpiry is the notAfter of the examples in openapi.yaml.
const exampleExpiry = "2027-01-15T00:00:00Z"

// withCurrentExpiry keeps a page's examples usable: a consent at a service counter lasts at most 30 days.
func withCurrentExpiry(page []byte) []byte {
	expiry := time.Now().UTC().AddDate(0, 0, 14).Truncate(24 * time.Hour)
	return bytes.ReplaceAll(page, []byte(exampleExpiry), []byte(expiry.Format(time.RFC3339)))
}

// worked returns the operations with examples, in the order in which to send them.
func (c contract) worked(sections []section) (list []operation) {
	for _, e := range c.Examples {
		for _, s := range sections {
			if i := slices.IndexFunc(s.Operations, func(op operation) bool { return op.ID == e.Operation }); i >= 0 {
				list = append(list, s.Operations[i])
			}
		}
	}
	return list
}

// exampleJSON returns the example of a body as indented JSON, or "" if it has none.
func exampleJSON(c content) (string, error) {
	for _, m := range c {
		if m.Example == nil {
			continue
		}
		raw, err := yaml.MarshalWithOptions(m.Example, yaml.JSON())
		if err != nil {
			return "", err
		}
		var indented bytes.Buffer
		err = json.Indent(&indented, bytes.TrimSpace(raw), "", "  ")
		return indented.String(), err
	}
	return "", nil
}

// sample is the call with curl. TOKEN, NODE and what stands in braces are the reader's to fill in.
func sample(op operation) (string, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "curl 'https://NODE%s'", cmp.Or(op.ExampleURL, op.Path))
	if op.Method != http.MethodGet && (op.Method != http.MethodPost || op.Body.Content == nil) {
		fmt.Fprintf(&b, " -X %s", op.Method)
	}
	b.WriteString(" \\\n  --cacert web-ca.pem -H 'Authorization: Bearer TOKEN'")
	for _, p := range op.Parameters {
		if p.In == "header" && p.Required {
			fmt.Fprintf(&b, " \\\n  -H '%s: %s-0001'", p.Name, op.ID)
		}
	}
	if op.Body.Content == nil {
		return b.String(), nil
	}
	body, err := exampleJSON(op.Body.Content)
	fmt.Fprintf(&b, " \\\n  -H 'Content-Type: application/json' -d '%s'", cmp.Or(body, "@"+op.ID+".json"))
	return b.String(), err
}
