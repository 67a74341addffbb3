package node

import "xinqiao/exchange/internal/citizen"

// citizenServices holds the components behind the citizen portal and the public site.
type citizenServices struct {
	network  citizen.Network
	logins   citizen.Logins
	accesses citizen.Accesses
}

func (s *citizenServices) open(n *Node) error {
	return n.extensions.open(n)
}
