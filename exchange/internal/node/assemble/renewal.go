package assemble

import (
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/renew"
)

// Renewals carries renewal requests and replies between the members and the sharing authority.
type Renewals struct {
	Part
	Courier renew.Courier
}

// NewRenewals wires the renewal of certificates.
func NewRenewals(b Base) Renewals {
	courier := renew.Courier{Installer: renew.Installer{Host: b.Host, Cluster: b.Cluster}}
	return Renewals{Courier: courier, Part: Part{
		Early: []Early{{courier.Run, "the reconciliation needs valid certificates, and this job reads no record"}},
		Mount: func(f *Frontends) {
			f.Peer.Renewal = courier.Answer
			admin.InstallRenewal().Handle(f.Admin, anyCaller(courier.Install))
		},
	}}
}
