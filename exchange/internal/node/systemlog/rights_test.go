package systemlog

import "testing"

func TestWithin(t *testing.T) {
	t.Parallel()
	none := fingerprint{}
	other := fingerprint{9}
	both := rights{Name: "counter", Token: fingerprint{1}, Key: fingerprint{2}, Certificates: []fingerprint{{3}, {4}},
		Scopes: []string{"consent", "exchange"}, Expires: 100, Rate: 5, Unit: "east"}
	token := rights{Name: "counter", Token: both.Token}
	certificate := rights{Name: "counter", Certificates: both.Certificates, Gateways: []string{"10.0.0.1"}}
	const applies, ignored, refused = "applies", "ignored", "refused"
	for _, c := range []struct {
		name   string
		signed rights
		edit   func(*rights)
		want   string
	}{
		{"fewer scopes", both, func(r *rights) { r.Scopes = r.Scopes[:1] }, applies},
		{"earlier expiry", both, func(r *rights) { r.Expires-- }, applies},
		{"one certificate of two", both, func(r *rights) { r.Certificates = r.Certificates[:1] }, applies},
		{"only signatures", both, func(r *rights) { r.Token = none }, applies},
		{"a certificate as well", token, func(r *rights) { r.Certificates = both.Certificates }, applies},
		{"a token as well", certificate, func(r *rights) { r.Token = other }, applies},
		{"more scopes", both, func(r *rights) { r.Scopes = append(r.Scopes, "duty") }, ignored},
		{"later expiry", both, func(r *rights) { r.Expires++ }, ignored},
		{"higher rate", both, func(r *rights) { r.Rate++ }, ignored},
		{"no unit", both, func(r *rights) { r.Unit = "" }, ignored},
		{"a third certificate", both, func(r *rights) { r.Certificates = append(r.Certificates, other) }, ignored},
		{"a key instead of the token", token, func(r *rights) { r.Key = other }, ignored},
		{"another token", token, func(r *rights) { r.Token = other }, refused},
		{"no certificate", both, func(r *rights) { r.Certificates = nil }, refused},
		{"only a certificate", both, func(r *rights) { *r = rights{Certificates: r.Certificates} }, refused},
		{"another gateway", certificate, func(r *rights) { r.Gateways = []string{"127.0.0.1"} }, refused},
		{"not on the list", rights{}, func(r *rights) { *r = both }, refused},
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
