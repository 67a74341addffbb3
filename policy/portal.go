package policy

import "xinqiao/exchange"

// Portal says which member hosts the citizen portal, and which logins every member accepts from it. The zero value
// accepts none.
type Portal struct {
	Centre  exchange.Dept // the service centre: it hosts the portal and takes complaints
	Issuers []Issuer
	// DemoLogin accepts a login without proof. Members honour it only for synthetic people.
	DemoLogin bool
}

// An Issuer is an OpenID Connect provider that identifies people.
type Issuer struct {
	Term
	URL      string // the issuer identifier
	ClientID string // the portal's, and so the audience of its ID tokens
	Claim    string // the claim with the person's citizen number
}
