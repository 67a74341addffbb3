package admin

import "xinqiao/exchange/internal/core/overview"

// Overview asks every member for a report that is signed together with the given challenge.
func Overview() Operation[string, overview.Collected] {
	return declare[overview.Collected]("/overview", SocketUser, param[string]("challenge"))
}
