package admin

import "xinqiao/exchange"

// DeadLetterAct selects dead letters of one system, to redeliver or to discard them.
type DeadLetterAct struct {
	System  string `json:"system"`
	Event   string `json:"event,omitempty"` // an event's id; empty selects all
	Discard bool   `json:"discard,omitempty"`
}

// Settled counts the dead letters that were redelivered or discarded.
type Settled struct {
	Count int `json:"count"`
}

// ListDeadLetters returns the page of all systems' dead letters at a cursor.
func ListDeadLetters() Operation[string, exchange.DeadLetterPage] {
	return declare[exchange.DeadLetterPage]("/dead-letters", SocketUser, param[string]("cursor"))
}

// SettleDeadLetters redelivers or discards dead letters.
func SettleDeadLetters() Operation[DeadLetterAct, Settled] {
	return withoutTimeout(declare[Settled]("/dead-letter", SocketUser, jsonBody[DeadLetterAct](maxBody)))
}
