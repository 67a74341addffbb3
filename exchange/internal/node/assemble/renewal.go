package assemble

// Renewals carries renewal requests and replies between the members and the sharing authority.
type Renewals struct {
	Part
}

// NewRenewals wires the renewal of certificates.
// (C: change its arguments and their call in node/domains.go as you need, and delete this line. Please give Renewals a
// field Courier with the methods Requests and Deliver; the lead mounts them on the API and the admin socket.)
func NewRenewals(Base) Renewals {
	return Renewals{Part: Part{Mount: func(*Frontends) {}}}
}
