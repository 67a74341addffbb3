package disclosure

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"
	"time"

	"xinqiao/exchange"
)

// maxDrafts bounds a department's drafts.
const maxDrafts = 200

// A Draft is the next version of an item. It is deleted when it is published or discarded.
type Draft struct {
	ID       string `cbor:"1,keyasint"`
	Version  int    `cbor:"2,keyasint"`
	Revision string `cbor:"3,keyasint"` // changes with each edit, so that a reviewer approves what they have read
	Fields   Fields `cbor:"4,keyasint"`
	Author   string `cbor:"5,keyasint"`           // who edited it last
	Saved    int64  `cbor:"6,keyasint"`           // Unix seconds
	Returned string `cbor:"7,keyasint,omitempty"` // why the reviewer sent it back
}

// Time returns when the draft was last edited.
func (d Draft) Time() time.Time { return time.Unix(d.Saved, 0) }

// newID returns an ID that does not tell when it was made.
func newID() string {
	var id [16]byte
	rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
}

// Draft returns the draft of an item, or NotFound.
func (r *Register) Draft(id string) (Draft, error) {
	if !exchange.ValidID(id) {
		return Draft{}, notFound()
	}
	d, found, err := r.drafts.Get([]byte(id))
	if err != nil {
		return d, err
	}
	// A crash can leave a draft behind after its publication.
	if item, _ := r.lookUp(id); !found || !item.Live() || len(item.Versions) >= d.Version {
		return Draft{}, notFound()
	}
	return d, nil
}

// Drafts lists the drafts, oldest first.
func (r *Register) Drafts() (list []Draft, err error) {
	keys, err := r.drafts.Keys()
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if d, err := r.Draft(string(key)); err == nil {
			list = append(list, d)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	slices.SortStableFunc(list, func(a, b Draft) int { return a.Time().Compare(b.Time()) })
	return list, nil
}

// Save stores a draft for review and returns its ID. An empty id begins a new item. revision is that of the draft
// that was edited, or empty if the item had none.
func (r *Register) Save(officer, id, revision string, f Fields) (string, error) {
	if err := f.clean(r.scanner, r.member.Clock()); err != nil {
		return "", err
	}
	unlock, err := r.beginWrite()
	if err != nil {
		return "", err
	}
	defer unlock()
	old, err := r.Draft(id)
	if err != nil && !exchange.Is(err, exchange.NotFound) {
		return "", err
	}
	item, _ := r.lookUp(id)
	switch {
	case old.Revision != revision:
		return "", Refusal{Cause: Changed}
	case id == "":
		id = newID()
	case old.ID == "" && (item.Department != r.member.Self || item.Topic || !item.Live()):
		return "", notFound()
	}
	if old.ID == "" {
		if all, err := r.Drafts(); err != nil {
			return "", err
		} else if len(all) >= maxDrafts {
			return "", Refusal{Cause: Full, Limit: maxDrafts}
		}
	}
	return id, r.drafts.Put([]byte(id), Draft{ID: id, Version: len(item.Versions) + 1, Revision: newID(), Fields: f,
		Author: officer, Saved: r.member.Clock().Unix()})
}

// withDraft calls fn with a draft that still has the given revision, while nothing else is written.
func (r *Register) withDraft(id, revision string, fn func(Draft) error) error {
	unlock, err := r.beginWrite()
	if err != nil {
		return err
	}
	defer unlock()
	d, err := r.Draft(id)
	if err != nil {
		return err
	}
	if d.Revision != revision {
		return Refusal{Cause: Changed}
	}
	return fn(d)
}

// Approve publishes a draft that another administrator wrote, together with the reviewer's opinion.
func (r *Register) Approve(ctx context.Context, officer, id, revision, opinion string) error {
	return r.withDraft(id, revision, func(d Draft) error {
		if d.Author == officer {
			return Refusal{Cause: OwnDraft}
		}
		if err := r.scanner.cleanPublic("review", &opinion, maxField); err != nil {
			return err
		}
		if err := d.Fields.clean(r.scanner, r.member.Clock()); err != nil { // its period may have ended since
			return err
		}
		text := Text{ID: id, Version: d.Version, Fields: d.Fields, Review: opinion}
		if err := r.publish(ctx, typeItem, text); err != nil {
			return err
		}
		r.member.Log.Info("register item published", "id", id, "version", d.Version, "author", d.Author,
			"reviewer", officer)
		return r.drafts.Delete([]byte(id))
	})
}

// Return sends a draft back to its author.
func (r *Register) Return(id, revision, opinion string) error {
	return r.withDraft(id, revision, func(d Draft) error {
		if err := clean("review", &opinion, maxField, false); err != nil {
			return err
		}
		d.Returned, d.Revision = opinion, newID()
		return r.drafts.Put([]byte(id), d)
	})
}

// Discard deletes a draft.
func (r *Register) Discard(id, revision string) error {
	return r.withDraft(id, revision, func(Draft) error { return r.drafts.Delete([]byte(id)) })
}
