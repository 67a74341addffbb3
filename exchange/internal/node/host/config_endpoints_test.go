package host

import (
	"fmt"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/strictyaml"
)

func TestEndpointCodesKeepTheirDigits(t *testing.T) {
	t.Parallel()
	for endpoints, want := range map[string]string{
		`{matter: "000725001000", statutes: [{article: "7"}]}`:                        "000725001000 7",
		`{matter: 000725001000, statutes: [{article: 07}]}`:                           "000725001000 07",
		`{matter: 000898001000, statutes: [{article: 3.10}]}`:                         "000898001000 3.10",
		`{matter: 123456789012345678901234, statutes: [{article: 第七条}]}`:              "123456789012345678901234 第七条",
		`{matter: &m 0017, statutes: &s [{article: 07}]}, {matter: *m, statutes: *s}`: "0017 07",
		`&e {matter: 0017, statutes: [{article: 07}]}, {<<: *e, name: other}`:         "0017 07",
	} {
		raw := []byte("systems:\r\n- name: counter\r\n  endpoints: [" + endpoints + "]\r\n")
		var c Config
		if err := strictyaml.Decode(raw, &c); err != nil {
			t.Fatal(err)
		}
		readTypedEndpoints(raw).keepDigits(c.Systems)
		for _, e := range c.Systems[0].Endpoints {
			if got := fmt.Sprintf("%s %s", e.Matter, e.Statutes[0].Article); got != want {
				t.Errorf("%s: got %s", endpoints, got)
			}
		}
	}
}

func TestEndpointCannotSupplyWhatACallMust(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"subject", "operator", "case", "authority"} {
		_, err := ParseConfig("node.yaml", []byte("systems: [{name: counter, endpoints: [{name: old, "+key+": x}]}]"))
		if want := `system counter: endpoint "old": remove ` + key; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestUnknownModeNamesItsEndpoint(t *testing.T) {
	t.Parallel()
	_, err := ParseConfig("node.yaml",
		[]byte("systems: [{name: counter, endpoints: [{name: old, fields: [{mode: values}]}]}]"))
	if want := `endpoint "old": "values" is not a mode`; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
