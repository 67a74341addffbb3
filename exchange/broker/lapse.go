package broker

import (
	"bytes"
	"slices"
	"time"

	"xinqiao/exchange"
)

const (
	// lapsesSoon is how long before its end a licence is looked after.
	lapsesSoon = 7 * 24 * time.Hour
	// askedLately is for how long a question about one counts.
	askedLately = 7 * 24 * time.Hour
	// notedEvery bounds the writes that questions about one cause.
	notedEvery = time.Hour
)

// endOf notes in the clear when a licence ends by its date, so that to find those which lapse costs
// no key. One that was revoked is nobody's oversight.
func (b *Broker) endOf(key []byte, l licence) Change {
	if l.ValidTo == 0 || l.State == exchange.LicenceRevoked {
		return b.tables.expiries.Unset(key)
	}
	return b.tables.expiries.Set(key, time.Unix(l.ValidTo, 0))
}

// askedFor notes that somebody has asked for a licence of this department which ends soon, or has
// ended.
func (b *Broker) askedFor(item exchange.Item, s exchange.Subject) {
	now := b.cfg.Clock()
	key, err := b.licenceKey(item, s)
	if err == nil {
		var end, last time.Time
		var ends bool
		end, ends, err = b.tables.expiries.Get(key)
		if err == nil && (!ends || end.After(now.Add(lapsesSoon))) {
			return
		}
		if err == nil {
			last, _, err = b.tables.lastAsked.Get(key)
		}
		// The first question after the end counts, however close it follows the one before.
		if err == nil && (now.Sub(last) >= notedEvery || last.Before(end) && !end.After(now)) {
			err = b.db.Commit(b.tables.lastAsked.Set(key, now))
		}
	}
	if err != nil { // the answer does not wait for it
		b.cfg.Log.Warn("it is not noted that a licence was asked for which lapses", "err", err)
	}
}

// lapsing is a licence that ends soon, or has ended, and is asked for all the same.
type lapsing struct {
	key        []byte
	end, asked time.Time
}

func (b *Broker) lapsing() (list []lapsing, err error) {
	now := b.cfg.Clock()
	err = b.tables.lastAsked.Each(func(key []byte, asked time.Time) error {
		l := lapsing{asked: asked}
		if now.Sub(l.asked) > askedLately {
			return nil
		}
		end, ends, err := b.tables.expiries.Get(key)
		l.end = end
		if err != nil || !ends || l.end.After(now.Add(lapsesSoon)) || !l.end.After(now) && l.asked.Before(l.end) {
			return err
		}
		l.key = bytes.Clone(key)
		list = append(list, l)
		return nil
	})
	return list, err
}

// LapseStats counts the licences of this department that somebody asks for and that end soon, or
// have ended.
func (b *Broker) LapseStats() (soon, ended int64, err error) {
	list, err := b.lapsing()
	for _, l := range list {
		if l.end.After(b.cfg.Clock()) {
			soon++
		} else {
			ended++
		}
	}
	return soon, ended, err
}

// maxLapsing bounds one list.
const maxLapsing = 1000

// Lapsing returns them in the order of their ends, and whether there are more.
func (b *Broker) Lapsing() (out []exchange.Lapsing, more bool, err error) {
	list, err := b.lapsing()
	if err != nil {
		return nil, false, err
	}
	slices.SortFunc(list, func(x, y lapsing) int { return x.end.Compare(y.end) })
	if more = len(list) > maxLapsing; more {
		list = list[:maxLapsing]
	}
	for _, found := range list {
		l, known, err := b.tables.licences.Get(found.key)
		if err != nil {
			return nil, false, err
		} else if known {
			out = append(out, exchange.Lapsing{Licence: l.public(b.cfg.Self, b.cfg.Clock()), Asked: found.asked})
		}
	}
	return out, more, nil
}
