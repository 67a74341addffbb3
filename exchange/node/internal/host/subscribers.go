package host

import "xinqiao/ledger"

// A Subscriber consumes verified ledger entries in ledger order, including those that were not committed. After every
// start it receives the stored entries again, except those in unreachable archives, so it must be idempotent. Calls
// never overlap. Verification waits for them, so a subscriber must be quick and must not wait for the ledger.
type Subscriber struct {
	Entry func(ledger.Told)   // if set, called for each entry
	Batch func([]ledger.Told) // if set, called once all subscribers have seen each entry of a non-empty batch
}

// Subscribe appends to the ordered list of subscribers. Call it before the ledger starts.
func (h *Host) Subscribe(s ...Subscriber) { h.subscribers = append(h.subscribers, s...) }

func (h *Host) deliver(batch []ledger.Told) {
	for _, entry := range batch {
		for _, s := range h.subscribers {
			if s.Entry != nil {
				s.Entry(entry)
			}
		}
	}
	for _, s := range h.subscribers {
		if s.Batch != nil {
			s.Batch(batch)
		}
	}
}
