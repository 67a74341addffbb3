package rule

import (
	"reflect"
	"strings"
	"testing"

	"xinqiao/policy"
)

func TestPortalSection(t *testing.T) {
	read := func(issuers ...string) (policy.Portal, error) {
		text := "centre: renshe\nissuers:\n"
		for _, url := range issuers {
			text += "  - {code: city, zh: 市, en: City, issuer: '" + url + "', client_id: portal, claim: id_number}\n"
		}
		root, err := parse("baseline.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		p := portal(root)
		return p, root.doc.err()
	}
	for _, url := range []string{"https://id.example/realms/city", "http://127.0.0.1:8080", "http://[::1]:8080"} {
		want := policy.Portal{Centre: "renshe", Issuers: []policy.Issuer{{Term: policy.Term{Code: "city", ZH: "市",
			EN: "City"},
			URL: url, ClientID: "portal", Claim: "id_number"}}}
		if p, err := read(url); err != nil || !reflect.DeepEqual(p, want) {
			t.Errorf("%s: %+v, %v", url, p, err)
		}
	}
	for _, url := range []string{"http://id.example", "id.example", "https://id.example?a=b", "https://me@id.example",
		"http://127.0.0.1.example"} {
		if _, err := read(url); err == nil || !strings.Contains(err.Error(), "https URL") {
			t.Errorf("%s: %v", url, err)
		}
	}
	if _, err := read("https://id.example", "https://id.example"); err == nil ||
		!strings.Contains(err.Error(), "twice") {
		t.Errorf("one issuer twice: %v", err)
	}
}
