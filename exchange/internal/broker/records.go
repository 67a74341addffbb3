package broker

import (
	"time"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// tables are the broker's local records, apart from its queues.
type tables struct {
	outbox   records.Unencrypted[[]byte]        // prepared responses, by requester and request
	requests records.Table[storedRequest]       // sent requests, by system and idempotency key
	answers  records.Table[storedAnswer]        // opened responses, by request
	signed   records.Table[[]byte]              // the same as their holders signed them; 0.4.0 kept none
	held     records.Unencrypted[[]byte]        // licences in those responses, by material and request
	retained records.Unencrypted[time.Time]     // when a response must be disposed of, by entry
	disposed records.Unencrypted[records.Stamp] // when to certify a disposal, and its method, by entry
	named    records.Table[named]               // attachments of a served response, by entry
	uses     records.Timed[[]use]               // usage of limits, by account
	tallies  records.Table[tally]               // denial counts, by requester and time window
	tasks    records.Table[task]                // asynchronous requests, by system and idempotency key
}

func newTables(db *records.DB) tables {
	return tables{
		outbox:   records.NewPlain(db, "outbox", records.Bytes[[]byte](), records.UntilExpired, records.Emptied),
		requests: records.NewTable[storedRequest](db, "idempotency", records.UntilExpired, records.Emptied),
		answers:  records.NewTable[storedAnswer](db, "answer", records.UntilDisposed, records.Deleted),
		signed:   records.NewTable[[]byte](db, "signed", records.UntilDisposed, records.Deleted),
		held:     records.NewPlain(db, "held", records.Bytes[[]byte](), records.UntilDisposed, records.Deleted),
		retained: records.NewPlain(db, "retained", records.Times(), records.UntilDisposed, records.Deleted),
		disposed: records.NewPlain(db, "disposed", records.Stamps(), records.UntilDone, records.Kept),
		named:    records.NewTable[named](db, "named", records.UntilExpired, records.Deleted),
		uses:     records.NewTimed[[]use](db, "use", records.UntilExpired, records.Kept),
		tallies:  records.NewTable[tally](db, "denials", records.UntilDone, records.Kept),
		tasks:    records.NewTable[task](db, "task", records.UntilExpired, records.Emptied),
	}
}

// unsetAnswer returns the changes that delete a stored response in both its forms.
func (t tables) unsetAnswer(request ledger.ID) []records.Change {
	return []records.Change{t.answers.Unset(request[:]), t.signed.Unset(request[:])}
}
