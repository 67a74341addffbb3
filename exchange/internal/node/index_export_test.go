package node

import "xinqiao/ledger/index"

// SearchIndex lets a benchmark add more rows than it could exchange.
func SearchIndex(n *Node) *index.Index { return n.query.Index() }
