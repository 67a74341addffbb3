package systemlog

import (
	"testing"

	"xinqiao/exchange/internal/core/governance"
)

func TestWithin(t *testing.T) {
	t.Parallel()
	none := governance.Fingerprint{}
	other := governance.Fingerprint{9}
	both := governance.System{Name: "counter", Token: governance.Fingerprint{1}, Key: governance.Fingerprint{2},
		Certificates: []governance.Fingerprint{{3}, {4}},
		Scopes:       []string{"consent", "exchange"}, Expires: 100, Rate: 5, Unit: "east"}
	token := governance.System{Name: "counter", Token: both.Token}
	certificate := governance.System{Name: "counter", Certificates: both.Certificates, Gateways: []string{"10.0.0.1"}}
	const applies, ignored, refused = "applies", "ignored", "refused"
	for _, c := range []struct {
		name   string
		signed governance.System
		edit   func(*governance.System)
		want   string
	}{
		{"fewer scopes", both, func(r *governance.System) { r.Scopes = r.Scopes[:1] }, applies},
		{"earlier expiry", both, func(r *governance.System) { r.Expires-- }, applies},
		{"one certificate of two", both, func(r *governance.System) { r.Certificates = r.Certificates[:1] }, applies},
		{"only signatures", both, func(r *governance.System) { r.Token = none }, applies},
		{"a certificate as well", token, func(r *governance.System) { r.Certificates = both.Certificates }, applies},
		{"a token as well", certificate, func(r *governance.System) { r.Token = other }, applies},
		{"more scopes", both, func(r *governance.System) { r.Scopes = append(r.Scopes, "duty") }, ignored},
		{"later expiry", both, func(r *governance.System) { r.Expires++ }, ignored},
		{"higher rate", both, func(r *governance.System) { r.Rate++ }, ignored},
		{"no unit", both, func(r *governance.System) { r.Unit = "" }, ignored},
		{"a third certificate", both, func(r *governance.System) { r.Certificates = append(r.Certificates, other) },
			ignored},
		{"a key instead of the token", token, func(r *governance.System) { r.Key = other }, ignored},
		{"another token", token, func(r *governance.System) { r.Token = other }, refused},
		{"no certificate", both, func(r *governance.System) { r.Certificates = nil }, refused},
		{"only a certificate", both, func(r *governance.System) { *r = governance.System{Certificates: r.Certificates} }, refused},
		{"another gateway", certificate, func(r *governance.System) { r.Gateways = []string{"127.0.0.1"} }, refused},
		{"not on the list", governance.System{}, func(r *governance.System) { *r = both }, refused},
	} {
		configured := c.signed
		c.edit(&configured)
		got := within(configured, c.signed)
		outcomes := map[string]bool{applies: got.Equal(configured), ignored: got.Equal(c.signed), refused: !canCall(got)}
		if !outcomes[c.want] {
			t.Errorf("%s: got %+v, want: %s", c.name, got, c.want)
		}
	}
}
