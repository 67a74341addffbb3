package node

import (
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/query"
)

// The demo and tests run nodes in their own process, and reach these components without the admin socket.

// Cluster returns the node's part in replication and membership.
func (n *Node) Cluster() *cluster.Cluster { return n.cluster }

// Publisher returns what publishes the department's catalogue, rules, roster and grants.
func (n *Node) Publisher() *publish.Publisher { return n.publisher }

// Query returns the node's view of the ledger for searches and exports.
func (n *Node) Query() *query.Ledger { return n.query }
