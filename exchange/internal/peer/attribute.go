package peer

import (
	"errors"
	"fmt"
	"strings"

	"xinqiao/exchange"
)

// attribute rewrites an error that dept's node reported, so that no caller takes it for one of its own node. The
// receiver does this, so it covers every release.
func attribute(e *exchange.Error, dept exchange.Dept, path string) *exchange.Error {
	switch {
	case path == pathStandby: // the pair reads these itself
	case isFault(e, path):
		kind := exchange.Unavailable
		if path == pathFrame { // the leader may have proposed the frame before it failed
			kind = exchange.Undetermined
		}
		return &exchange.Error{Kind: kind, Code: exchange.CodePeerFault, Op: e.Op, Peer: dept,
			Msg:  fmt.Sprintf("the node of %s has a fault", dept),
			Hint: "retry with the same idempotency key; if this persists, contact that department's operator",
			Err:  errors.New(thirdPerson(e.Msg))}
	case isNodeState(e.Code) || thirdPerson(e.Msg+e.Hint) != e.Msg+e.Hint:
		e.Peer = dept
		e.Msg = fmt.Sprintf("the node of %s reports: %s", dept, thirdPerson(e.Msg))
		e.Hint = thirdPerson(e.Hint)
	}
	return e
}

// isFault reports whether the node itself failed. A refusal to cosign another root is evidence of a fork, and a denial
// code describes source data; a retry changes neither.
func isFault(e *exchange.Error, path string) bool {
	if e.Kind == exchange.Integrity {
		return path != pathCosign && !strings.HasPrefix(string(e.Code), "XQ-DENY-")
	}
	return e.Kind == exchange.Internal
}

// isNodeState reports whether a code describes the node that returns it, and not the request.
func isNodeState(code exchange.Code) bool {
	switch code {
	case exchange.CodeKeys, exchange.CodeNoQuorum, exchange.CodeBusy, exchange.CodeRestored, exchange.CodeIndexing,
		exchange.CodeArchived, exchange.CodeLedgerBroken, exchange.CodeNotRecorded, exchange.CodePeerDown:
		return true
	}
	return false
}

func thirdPerson(text string) string {
	return strings.NewReplacer("this node", "that node", "this host", "that host").Replace(text)
}
