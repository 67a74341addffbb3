package node

import (
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
)

// citizenServices holds the components behind the citizen portal and the public site.
type citizenServices struct {
	feedbackServices
	inquiries *inquiry.Service
	network   citizen.Network
	logins    citizen.Logins
	accesses  citizen.Accesses
	topics    citizen.Topics
	site      publicSite
}

func (s *citizenServices) open(n *Node) error {
	s.openInquiries(n)
	return n.extensions.open(n, s.openFeedback, s.site.open)
}
