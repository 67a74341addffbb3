package host

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckPortal(t *testing.T) {
	on := Listen{Portal: "10.1.0.5:9443"}
	for want, c := range map[string]Config{
		"<nil>":                          {Listen: on},
		"listen.portal is missing":       {Portal: &Portal{}},
		"listen.portal is not host:port": {Listen: Listen{Portal: "9443"}},
		"advertise.portal is missing":    {Listen: Listen{Portal: "0.0.0.0:9443"}},
		"advertise.portal: ":             {Listen: on, Advertise: Listen{Portal: "https://portal.example"}},
		"both or neither":                {Listen: on, Portal: &Portal{Cert: "portal.pem"}},
		"secret_file":                    {Listen: on, Portal: &Portal{Clients: []PortalClient{{Issuer: "city"}}}},
	} {
		if got := fmt.Sprint(checkPortal(c)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	advertised := Config{Listen: on, Advertise: Listen{Portal: "portal.example:443"}}
	if got := PortalURL(advertised); got != "https://portal.example" {
		t.Errorf("the URL is %s", got)
	}
}
