package host

import (
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/strictyaml"
)

func TestWebSettings(t *testing.T) {
	const trusted = "trusted_proxies: [10.1.0.2, 'fd00::/64']\n"
	for text, want := range map[string]string{
		"web: {min_tls: 1.2}":                           "<nil>",
		"web: {min_tls: 1.1}":                           "web.min_tls",
		"web: {proxy_cert_header: X-Cert}":              "trusted_proxies is missing",
		"trusted_proxies: [gw.example]":                 "want an IP address",
		trusted + "web: {proxy_host: gw.example}":       "<nil>",
		trusted + "web: {proxy_host: 'gw.example:443'}": "without scheme and port",
		trusted + "web: {proxy_host: 'https://gw'}":     "without scheme and port",
	} {
		var c Config
		if err := strictyaml.Decode([]byte(text), &c); err != nil {
			t.Errorf("%s: %v", text, err)
		} else if err := checkWeb(c); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
