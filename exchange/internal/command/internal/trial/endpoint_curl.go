package trial

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/lang"
)

// Curl returns a curl command up to its own options, which connects to the requester's API. It writes the token's
// header to a file, so that no process list shows it.
func (t Trial) Curl() (string, error) {
	token, tokenErr := os.ReadFile(t.tokenFile())
	ca, caErr := filepath.Abs(t.webCA())
	header, headerErr := filepath.Abs(t.Path(string(Requester), "trial.header"))
	if err := errors.Join(tokenErr, caErr, headerErr); err != nil {
		return "", err
	}
	err := os.WriteFile(header, fmt.Appendf(nil, "Authorization: Bearer %s\n", bytes.TrimSpace(token)), 0o600)
	return "curl -sS --fail-with-body --noproxy '*' --cacert " + shellQuote(ca) + " -H " + shellQuote("@"+header), err
}

// EndpointCurl returns the shell command that calls an endpoint with the values.
func (t Trial) EndpointCurl(e exchange.Endpoint, values map[string]string, language lang.Language) (string, error) {
	path, headers, body, callErr := server.EndpointCall(System, e, values)
	url, urlErr := t.URL(Requester)
	curl, curlErr := t.Curl()
	if err := errors.Join(callErr, urlErr, curlErr); err != nil {
		return "", err
	}
	if language == lang.EN { // the API's default is Chinese
		headers.Set("Accept-Language", string(language))
	}
	parts := []string{curl}
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		parts = append(parts, "-H "+shellQuote(name+": "+headers.Get(name)))
	}
	data := shellQuote(string(body))
	if strings.Contains(strings.ToLower(headers.Get("Content-Type")), "charset=gb") {
		data = shellBytes(body)
	}
	parts = append(parts, "--data-raw "+data, shellQuote(url+path))
	return strings.Join(parts, " \\\n  ") + "\n", nil
}

// shellBytes returns a shell word in ASCII, because a terminal would damage bytes that are not UTF-8.
func shellBytes(raw []byte) string {
	if !slices.ContainsFunc(raw, func(b byte) bool { return b > '~' }) {
		return shellQuote(string(raw))
	}
	var format strings.Builder
	for _, b := range raw {
		if b > '~' || strings.IndexByte(`\%'!`, b) >= 0 {
			fmt.Fprintf(&format, `\%03o`, b)
		} else {
			format.WriteByte(b)
		}
	}
	return `"$(printf '` + format.String() + `')"`
}
