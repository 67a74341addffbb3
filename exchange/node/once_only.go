package node

import (
	local "xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/correction/recall"
)

// onceOnly holds the components with which a department handles an application without asking for papers again.
type onceOnly struct {
	records  *local.DB
	events   eventing
	matters  defining
	deposits depositing
	recalls  *recall.Service
	cases    handling
}

func (o *onceOnly) open(n *Node) error {
	o.records = n.broker.Party().DB // shared, because the journal commits changes of the broker's indexed tables
	return n.extensions.open(n, o.events.open, o.matters.open, o.deposits.open, o.openRecalls, o.cases.open)
}
