package admin

import "xinqiao/exchange"

// ListUnansweredBlocks returns the registers for whose blocks nobody answers, each with its block key. It has those
// that this department is or succeeds, and those without a successor.
func ListUnansweredBlocks() Operation[None, map[exchange.Dept]string] {
	return declare[map[exchange.Dept]string]("/blocks/unanswered", SocketUser, noInput())
}
