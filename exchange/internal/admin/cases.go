package admin

import (
	"time"

	"xinqiao/exchange"
)

// ListPendingWithdrawals returns each department at which a withdrawal or closing of a joint case is not in effect yet,
// with the time of the oldest.
func ListPendingWithdrawals() Operation[None, map[exchange.Dept]time.Time] {
	return declare[map[exchange.Dept]time.Time]("/cases/withdrawals", SocketUser, noInput())
}
