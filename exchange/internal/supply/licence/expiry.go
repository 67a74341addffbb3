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
	// expiresSoon is how long before its end a licence is looked after.
	expiresSoon = 7 * 24 * time.Hour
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
		r.member.Log.Warn("failed to record a request for an expiring licence", "err", err)
	}
}

func (r *Registry) noteRequest(key []byte) error {
	now := r.member.Clock()
	end, ends, err := r.expiries.Get(key)
	if err != nil || !ends || end.After(now.Add(expiresSoon)) {
		return err
	}
	if len(slotOf(key)) > 0 && !end.After(now) {
		return nil // a list leaves it out, and denies nobody because of it
	}
	last, _, err := r.lastAsked.Get(key)
	// The first question after the end counts, however close it follows the one before.
	if err == nil && (now.Sub(last) >= notedEvery || last.Before(end) && !end.After(now)) {
		err = r.member.DB.Commit(r.lastAsked.Set(key, now))
	}
	return err
}

// expiring is a licence that ends soon, or has ended, and is asked for all the same.
type expiring struct {
	key        []byte
	end, asked time.Time
}

func (r *Registry) expiring() (list []expiring, err error) {
	now := r.member.Clock()
	err = r.lastAsked.EachSince(now.Add(-askedLately), func(key []byte, asked time.Time) error {
		l := expiring{asked: asked}
		end, ends, err := r.expiries.Get(key)
		l.end = end
		if err != nil || !ends || l.end.After(now.Add(expiresSoon)) || !l.end.After(now) && l.asked.Before(l.end) {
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
	list, err := r.expiring()
	for _, l := range list {
		if l.end.After(r.member.Clock()) {
			soon++
		} else {
			ended++
		}
	}
	return soon, ended, err
}

// maxExpiring bounds one list.
const maxExpiring = 1000

// Expiring returns them in the order of their ends, and whether there are more.
func (r *Registry) Expiring() (out []exchange.Lapsing, more bool, err error) {
	list, err := r.expiring()
	if err != nil {
		return nil, false, err
	}
	slices.SortFunc(list, func(x, y expiring) int { return x.end.Compare(y.end) })
	if more = len(list) > maxExpiring; more {
		list = list[:maxExpiring]
	}
	for _, found := range list {
		l, known, err := r.licences.Get(found.key)
		if err != nil {
			return nil, false, err
		} else if known {
			out = append(out, exchange.Lapsing{Licence: l.public(r.member.Self, r.member.Clock()), Asked: found.asked})
		}
	}
	return out, more, nil
}
