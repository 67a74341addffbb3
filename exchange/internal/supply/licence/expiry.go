package licence

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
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
func (r *Registry) endOf(key []byte, l licence) records.Change {
	if l.ValidTo == 0 || l.State == exchange.LicenceRevoked {
		return r.expiries.Unset(key)
	}
	return r.expiries.Set(key, time.Unix(l.ValidTo, 0))
}

// NoteRequest notes that somebody has asked for a licence of this department which ends soon, or has
// ended.
func (r *Registry) NoteRequest(item exchange.Item, s exchange.Subject) {
	var keys [][]byte
	subject, err := r.licenceKey(item, s)
	if err == nil {
		keys, err = r.lineKeys(subject)
	}
	for _, key := range keys {
		err = errors.Join(err, r.noteRequest(key))
	}
	if err != nil { // the answer does not wait for it
		r.party.Log.Warn("failed to record a request for an expiring licence", "err", err)
	}
}

func (r *Registry) noteRequest(key []byte) error {
	now := r.party.Clock()
	end, ends, err := r.expiries.Get(key)
	if err != nil || !ends || end.After(now.Add(lapsesSoon)) {
		return err
	}
	if len(slotOf(key)) > 0 && !end.After(now) {
		return nil // a list leaves it out, and denies nobody because of it
	}
	last, _, err := r.lastAsked.Get(key)
	// The first question after the end counts, however close it follows the one before.
	if err == nil && (now.Sub(last) >= notedEvery || last.Before(end) && !end.After(now)) {
		err = r.party.DB.Commit(r.lastAsked.Set(key, now))
	}
	return err
}

// lapsing is a licence that ends soon, or has ended, and is asked for all the same.
type lapsing struct {
	key        []byte
	end, asked time.Time
}

func (r *Registry) lapsing() (list []lapsing, err error) {
	now := r.party.Clock()
	err = r.lastAsked.EachSince(now.Add(-askedLately), func(key []byte, asked time.Time) error {
		l := lapsing{asked: asked}
		end, ends, err := r.expiries.Get(key)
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

// ExpiryStats counts the licences of this department that somebody asks for and that end soon, or
// have ended.
func (r *Registry) ExpiryStats() (soon, ended int64, err error) {
	list, err := r.lapsing()
	for _, l := range list {
		if l.end.After(r.party.Clock()) {
			soon++
		} else {
			ended++
		}
	}
	return soon, ended, err
}

// maxLapsing bounds one list.
const maxLapsing = 1000

// Expiring returns them in the order of their ends, and whether there are more.
func (r *Registry) Expiring() (out []exchange.Lapsing, more bool, err error) {
	list, err := r.lapsing()
	if err != nil {
		return nil, false, err
	}
	slices.SortFunc(list, func(x, y lapsing) int { return x.end.Compare(y.end) })
	if more = len(list) > maxLapsing; more {
		list = list[:maxLapsing]
	}
	for _, found := range list {
		l, known, err := r.licences.Get(found.key)
		if err != nil {
			return nil, false, err
		} else if known {
			out = append(out, exchange.Lapsing{Licence: l.public(r.party.Self, r.party.Clock()), Asked: found.asked})
		}
	}
	return out, more, nil
}
