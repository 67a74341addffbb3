package ledger

import "xinqiao/exchange"

// A MonthlyTag is a holder's tag of one subject in one epoch.
type MonthlyTag struct {
	Holder exchange.Dept
	Epoch  string
	Tag    Tag
}

// LastAccesses returns the index of each tag's latest access, in one read of the storage. It leaves out the tags
// without an access.
func (l *Ledger) LastAccesses(tags []MonthlyTag) (indices []uint64, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	keys := make([][]byte, 0, len(tags))
	for _, t := range tags {
		key := tagKey{t.Holder, t.Epoch, t.Tag}
		if last, ok := l.state.back[key]; !ok {
			keys = append(keys, key.record(0).Key)
		} else if last > 0 {
			indices = append(indices, last-1)
		}
	}
	if l.cfg.Storage == nil {
		return indices, nil
	}
	values, err := l.cfg.Storage.RecordsOf(TableBack, keys)
	if err != nil {
		return nil, err
	}
	for _, value := range values {
		last, err := numberOf(TableBack, value)
		if err != nil {
			return nil, err
		}
		if last > 0 {
			indices = append(indices, last-1)
		}
	}
	return indices, nil
}
