package node

import "xinqiao/exchange"

// KnownLeader returns the department that leads, as far as a node knows.
func KnownLeader(n *Node) exchange.Dept { return n.cluster.Replica.Leader() }
