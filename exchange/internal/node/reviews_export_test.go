package node

import (
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/review/emergency"
)

// ReviewCases lets a test take an officer's steps without a browser.
func ReviewCases(n *Node) *review.Cases { return n.domains.oversight.Reviews }

// ReviewConfigs lets a test assemble the node's review components with one part changed.
func ReviewConfigs(n *Node) (review.Config, emergency.Config) {
	db := n.domains.oversight.DB
	return assemble.ReviewConfig(n.Components(), db, Detector(n), n.domains.oversight.Staff),
		assemble.EmergencyConfig(n.Components(), db)
}

// AdminLog lets a test read the logins and acts without a browser.
func AdminLog(n *Node) *adminlog.Log { return n.host.AdminLog }
