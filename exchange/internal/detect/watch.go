package detect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/audit"
	"xinqiao/exchange/normalize"
	"xinqiao/ledger"
)

// MaxWatched is the length of the watch list.
const MaxWatched = 1000

type subjectTag [16]byte

func (d *Detector) tag(subject string) subjectTag {
	mac := gm.HMAC(d.cfg.Engine, d.cfg.TagKey[:], []byte(subject))
	return subjectTag(mac[:16])
}

// watch is the stored form of a watch list entry. It does not hold the subject's identifier.
type watch struct {
	ID    ledger.ID `cbor:"1,keyasint"` // random, so that a page need not show the tag
	Mask  string    `cbor:"2,keyasint"`
	Note  string    `cbor:"3,keyasint"`
	By    string    `cbor:"4,keyasint"`
	Added int64     `cbor:"5,keyasint"` // Unix ms
	From  uint64    `cbor:"6,keyasint"` // the first ledger index that it applies to
}

func (w watch) expires() time.Time { return fromMillis(w.Added).AddDate(1, 0, 0) }

// Watched is a subject on the watch list.
type Watched struct {
	ID, Mask, Note, By string
	Added, Expires     time.Time
}

// Watch puts a subject on the watch list for a year. For a subject who is on it, Watch replaces the note and starts
// the year again.
func (d *Detector) Watch(_ context.Context, officer, subject, note string) error {
	const op = "detect.Watch"
	subject = normalize.SearchID(subject, d.cfg.Population)
	if !d.cfg.Population.Has(subject) {
		return invalid(op, "/subject", "the identifier is not a valid citizen number or credit code",
			"check it for a typo")
	}
	note, err := cleanText(op, "/note", note)
	if err != nil {
		return err
	}
	id, err := ledger.NewID()
	if err != nil {
		return err
	}
	mask := audit.Mask(subject)
	w := watch{ID: id, Mask: mask, Note: strings.ReplaceAll(note, subject, mask), By: officer,
		Added: d.cfg.Clock().UnixMilli(), From: d.cfg.Ledger.Size()}
	tag := d.tag(subject)
	d.mu.Lock()
	defer d.mu.Unlock()
	if earlier, listed := d.watched[tag]; listed {
		w.ID, w.From = earlier.ID, earlier.From
	} else if len(d.watched) >= MaxWatched {
		return invalid(op, "/list", fmt.Sprintf("the watch list is full at %d subjects", MaxWatched),
			"remove a subject first")
	}
	if err := d.tables.watched.Put(tag[:], w); err != nil {
		return fmt.Errorf("store the watch list: %w", err)
	}
	d.watched[tag] = w
	d.cfg.Log.Info("watch list entry stored", "id", w.ID.String(), "officer", officer)
	return nil
}

// Unwatch removes an entry from the watch list. Removing one that is gone is not an error.
func (d *Detector) Unwatch(_ context.Context, officer, id string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for tag, w := range d.watched {
		if w.ID.String() != id {
			continue
		}
		if err := d.deleteWatch(tag); err != nil {
			return err
		}
		d.cfg.Log.Info("watch list entry removed", "id", id, "officer", officer)
	}
	return nil
}

// WatchList returns the watched subjects, newest first.
func (d *Detector) WatchList() (list []Watched) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.cfg.Clock()
	for _, w := range d.watched {
		if now.Before(w.expires()) {
			list = append(list, Watched{ID: w.ID.String(), Mask: w.Mask, Note: w.Note, By: w.By,
				Added: fromMillis(w.Added), Expires: w.expires()})
		}
	}
	slices.SortFunc(list, func(a, b Watched) int { return cmp.Or(b.Added.Compare(a.Added), cmp.Compare(b.ID, a.ID)) })
	return list
}

func (d *Detector) sweepWatchList(now time.Time) error {
	for tag, w := range d.watched {
		if now.Before(w.expires()) {
			continue
		}
		if err := d.deleteWatch(tag); err != nil {
			return err
		}
	}
	return nil
}

func (d *Detector) deleteWatch(tag subjectTag) error {
	if err := d.tables.watched.Delete(tag[:]); err != nil {
		return fmt.Errorf("delete from the watch list: %w", err)
	}
	delete(d.watched, tag)
	return nil
}
