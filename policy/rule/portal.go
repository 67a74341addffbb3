package rule

import (
	"net/netip"
	"net/url"
	"slices"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// portal reads the baseline's section on the citizen portal.
func portal(n node) (p policy.Portal) {
	if n.at == nil {
		return p
	}
	o := n.object("centre!", "issuers", "demo_login")
	if p.Centre = exchange.Dept(o["centre"].text()); p.Centre != "" && !p.Centre.Valid() {
		o["centre"].fail("want the code of the department that hosts the portal")
	}
	p.DemoLogin = o["demo_login"].demanded()
	for _, e := range o["issuers"].list() {
		f := e.object("code!", "zh!", "en!", "issuer!", "client_id!", "claim!")
		issuer := policy.Issuer{Term: policy.Term{Code: f["code"].id(), ZH: f["zh"].text(), EN: f["en"].text()},
			URL: f["issuer"].text(), ClientID: f["client_id"].text(), Claim: f["claim"].text()}
		if issuer.URL != "" && !secureURL(issuer.URL) {
			f["issuer"].fail("want an https URL without query or fragment; http is accepted for a loopback address")
		}
		duplicate := func(other policy.Issuer) bool { return other.Code == issuer.Code || other.URL == issuer.URL }
		if slices.ContainsFunc(p.Issuers, duplicate) {
			e.fail("the issuer appears twice")
		}
		p.Issuers = append(p.Issuers, issuer)
	}
	return p
}

func secureURL(s string) bool {
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname()) // the zero address is no loopback address
	return u.Scheme == "https" || u.Scheme == "http" && address.IsLoopback()
}
