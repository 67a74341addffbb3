package node

import "xinqiao/exchange/internal/review"

// ReviewCases lets a test take an officer's steps without a browser.
func ReviewCases(n *Node) *review.Cases { return n.oversight.reviews.cases }
