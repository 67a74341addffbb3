package delivery

import (
	"iter"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// IndexRoll indexes everybody on a roll under its admission, unless that was done before. The requester calls it before
// it sends any of the roll, and the holder before it matches.
func (l *Log) IndexRoll(holder exchange.Dept, admission ledger.ID, roll iter.Seq2[string, string]) error {
	key := local.BodyKey(holder, admission)
	defer l.member.DB.Lock(lockName(key))()
	known, err := l.index.has(key)
	if known || err != nil {
		return err
	}
	people := l.index.newSet()
	var operator exchange.Operator
	if holder != l.member.Self {
		people.unsent = true
		if operator, err = l.operatorOf(holder, admission); err != nil {
			return err
		}
	}
	addRow, err := l.collector(people, operator)
	if err != nil {
		return err
	}
	for id := range roll {
		addRow([]string{id})
	}
	changes, err := l.store(key, people)
	if err != nil {
		return err
	}
	if err := l.member.RefuseErased("index a roll", holder, admission); err != nil {
		return err
	}
	return l.member.DB.Commit(changes...)
}

// MarkSent notes that the holder has acknowledged a whole roll, and so has to list its people too.
func (l *Log) MarkSent(holder exchange.Dept, admission ledger.ID) error {
	key := local.BodyKey(holder, admission)
	defer l.member.DB.Lock(lockName(key))()
	h, _, err := l.index.headers.Get(key)
	if err != nil || !h.Unsent {
		return err
	}
	h.Unsent = false
	return l.index.headers.Put(key, h)
}

// Unsent reports whether an access has admitted a roll of this department that the holder has not acknowledged.
func (l *Log) Unsent(holder exchange.Dept, admission ledger.ID) (bool, error) {
	h, _, err := l.index.headers.Get(local.BodyKey(holder, admission))
	return h.Unsent, err
}
