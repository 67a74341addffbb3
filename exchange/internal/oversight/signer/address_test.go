package signer

import (
	"net/url"
	"testing"
)

// addresses maps inputs to hosts. An empty host means that the input is refused.
var addresses = map[string]string{
	"10.1.0.5":                  "10.1.0.5:8443",
	" １０。１．0.5：9443\u3000":      "10.1.0.5:9443",
	"Node.Example.cn:08443":     "node.example.cn:8443",
	"“https://node.example”":    "node.example",
	"node.example:443":          "node.example",
	"http://10.1.0.5:8443/":     "10.1.0.5:8443",
	"https://n:1/console/?x=%z": "n:1",
	"FD00:0::1":                 "[fd00::1]:8443",
	"https://[fd00::1]/":        "[fd00::1]",

	"":                           "",
	"民政局":                        "",
	"10.1.0":                     "",
	"010.1.0.5":                  "", // a browser would connect to 8.1.0.5
	"node.example:65536":         "",
	"node example":               "",
	"file:///C:/signer.html":     "",
	"https://node.example@other": "",
}

func TestParseAddress(t *testing.T) {
	t.Parallel()
	for text, want := range addresses {
		if got, err := parseAddress(text); got != want || (err == nil) != (want != "") {
			t.Errorf("ParseAddress(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
}

// FuzzParseAddress checks that a result is only a host, and that the page can read back the address that it remembers.
func FuzzParseAddress(f *testing.F) {
	for text := range addresses {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		host, err := parseAddress(text)
		if err != nil {
			return
		}
		if u, err := url.Parse("https://" + host); err != nil || u.Host != host {
			t.Fatalf("%q is not a host: %v", host, err)
		}
		if again, err := parseAddress("https://" + host); again != host {
			t.Fatalf("%q is read back as %q: %v", host, again, err)
		}
	})
}
