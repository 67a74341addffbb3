package node

import local "xinqiao/exchange/internal/core/records"

// oversight holds the components behind the security officers' work.
type oversight struct {
	records   *local.DB
	flags     flagging
	approvals approving
	reviews   reviewing
}

func (o *oversight) open(n *Node) error {
	o.records = local.NewDB(records{n.host.Store}, n.host.ID.Keys)
	return n.extensions.open(n, o.flags.open, o.approvals.open, o.reviews.open)
}
