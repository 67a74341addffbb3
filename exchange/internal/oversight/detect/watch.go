package detect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/normalize"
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
// the year again. Like every use of the list, the attempt is recorded on the ledger first.
func (d *Detector) Watch(ctx context.Context, officer, subject, note string) error {
	const op = "add to the watch list"
	subject = normalize.SearchID(subject, d.cfg.Population)
	if !d.cfg.Population.Has(subject) {
		return invalid(op, "/subject", "the identifier is not a valid citizen number or credit code",
			"check it for a typo")
	}
	mask, tag := audit.Mask(subject), d.tag(subject)
	note, err := cleanText(op, "/note", strings.ReplaceAll(note, subject, mask))
	if err != nil {
		return err
	}
	id := ledger.NewID()
	if err := d.recordUse(ctx, officer, "watched", id.String(), 1); err != nil {
		return err
	}
	w := watch{ID: id, Mask: mask, Note: note, By: officer, Added: d.cfg.Clock().UnixMilli(), From: d.cfg.Ledger.Size()}
	d.mu.Lock()
	defer d.mu.Unlock()
	if earlier, listed := d.watched[tag]; listed {
		w.From = earlier.From
	} else if len(d.watched) >= MaxWatched {
		return invalid(op, "/list", fmt.Sprintf("the watch list is full at %d subjects", MaxWatched),
			"remove a subject first")
	}
	if err := d.tables.watched.Put(tag[:], w); err != nil {
		return fmt.Errorf("store the watch list: %w", err)
	}
	d.watched[tag] = w
	return nil
}

// Unwatch removes an entry from the watch list, or returns an error of kind NotFound.
func (d *Detector) Unwatch(ctx context.Context, officer, id string) error {
	if !slices.ContainsFunc(d.watchList(), func(w Watched) bool { return w.ID == id }) {
		return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "remove from the watch list",
			Msg: "the watch list has no such entry", Hint: "read the list again"}
	}
	if err := d.recordUse(ctx, officer, "unwatched", id, 1); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for tag, w := range d.watched {
		if w.ID.String() == id {
			return d.deleteWatch(tag)
		}
	}
	return nil
}

// WatchList returns the watched subjects, newest first.
func (d *Detector) WatchList(ctx context.Context, officer string) ([]Watched, error) {
	list := d.watchList()
	if len(list) == 0 {
		return nil, nil
	}
	if err := d.recordUse(ctx, officer, "watchlist", "", len(list)); err != nil {
		return nil, err
	}
	return list, nil
}

func (d *Detector) recordUse(ctx context.Context, officer, use, id string, entries int) error {
	return d.cfg.Record(ctx, exchange.Viewing{Action: "search", Entries: entries, Sight: exchange.ByOfficer,
		By: officer, For: map[string]string{use: id}})
}

func (d *Detector) watchList() (list []Watched) {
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
