package admin

import "xinqiao/exchange"

// ListUnansweredBlocks returns the registers for whose blocks nobody answers, each with its block key. It has those
// that this department is or succeeds, and those without a successor.
func ListUnansweredBlocks() Operation[None, map[exchange.Dept]string] {
	return declare[map[exchange.Dept]string]("/blocks/unanswered", SocketUser, noInput())
}

// ListIncompleteBlocks returns the registers that this department answers for, and that have a block whose
// subject it does not know.
func ListIncompleteBlocks() Operation[None, []exchange.Dept] {
	return declare[[]exchange.Dept]("/blocks/incomplete", SocketUser, noInput())
}
