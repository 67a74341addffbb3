package node

import (
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/review/emergency"
)

// ReviewCases lets a test take an officer's steps without a browser.
func ReviewCases(n *Node) *review.Cases { return n.oversight.reviews.cases }

// ReviewConfigs lets a test assemble the node's review components with one part changed.
func ReviewConfigs(n *Node) (review.Config, emergency.Config) {
	return casesConfig(n), emergencyConfig(n)
}
