package broker

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
)

// Recovery returns the service that fetches details after a restore, and serves them to other restored nodes.
func (b *Broker) Recovery() *recovery.Service { return b.recovery }

// detailRecovered indexes a recovered detail, or deletes it again if it was erased in the meantime.
func (b *Broker) detailRecovered(holder exchange.Dept, entry ledger.ID) {
	if _, erased, err := b.cfg.Ledger.Erased(holder, entry); erased && err == nil {
		b.Erase(holder, entry)
		return
	}
	b.Reopen(holder, entry)
}
