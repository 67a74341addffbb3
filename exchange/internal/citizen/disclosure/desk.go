package disclosure

import (
	"bytes"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/lang"
)

// Limits of the service centre's list.
const (
	maxOpen      = 2000 // topic requests and feedback that wait for an answer
	recentClosed = 100  // closed ones that the list shows
)

// The prefixes of the desk's index. Each key ends with a topic's ID.
const (
	byPerson = "p" // then the person's tag
	byOpen   = "o"
	byClosed = "c" // then the closing time, newest first
)

// A topic is a topic request or feedback as it is stored. It names the person only by a keyed tag.
type topic struct {
	ID     string             `cbor:"1,keyasint"`
	Person []byte             `cbor:"2,keyasint"`
	About  string             `cbor:"3,keyasint,omitempty"`
	Title  string             `cbor:"4,keyasint"`
	Text   string             `cbor:"5,keyasint"`
	State  citizen.TopicState `cbor:"6,keyasint"`
	Filed  int64              `cbor:"7,keyasint"` // Unix ms
	Due    int64              `cbor:"8,keyasint"`
	Closed int64              `cbor:"9,keyasint,omitempty"`

	PublicID    string  `cbor:"10,keyasint,omitempty"` // of the published outcome; set by moderation
	PublicTitle string  `cbor:"11,keyasint,omitempty"`
	Answer      string  `cbor:"12,keyasint,omitempty"`
	Article     Article `cbor:"13,keyasint,omitempty"`
	Reply       string  `cbor:"14,keyasint,omitempty"`
}

// A Request is a topic request or feedback as staff see it: without the person.
type Request struct {
	citizen.Topic
	PublicTitle string
	Ground      Article
}

func (t topic) request() Request {
	out := citizen.Topic{ID: t.ID, About: t.About, Title: t.Title, Text: t.Text, State: t.State, Answer: t.Answer,
		Filed: local.FromMillis(t.Filed), Due: local.FromMillis(t.Due), Article: t.Article.Citation(lang.ZH),
		Reply: t.Reply}
	if t.Closed != 0 {
		out.Closed = local.FromMillis(t.Closed)
	}
	return Request{out, t.PublicTitle, t.Article}
}

func (t topic) personKey() []byte { return slices.Concat([]byte(byPerson), t.Person, []byte(t.ID)) }

func (t topic) closedKey() []byte {
	return append(binary.BigEndian.AppendUint64([]byte(byClosed), uint64(math.MaxInt64-t.Closed)), t.ID...)
}

// A Desk keeps topic requests and feedback at the service centre. It implements citizen.Topics, and is safe for
// concurrent use.
type Desk struct {
	register *Register
	member   *local.Member
	topics   records.Timed[topic] // by ID; the time is that of its deletion
	index    records.Unencrypted[struct{}]
}

// NewDesk returns a Desk and declares its tables.
func NewDesk(r *Register) *Desk {
	db := r.member.DB
	return &Desk{register: r, member: r.member,
		topics: records.NewTimed[topic](db, "topic", records.UntilExpired, records.Kept),
		index:  records.NewPlain(db, "topicindex", records.Empty(), records.UntilExpired, records.Kept)}
}

func topicLock(id string) string { return "topic\x00" + id }

// ids lists the IDs in the first limit index keys with a prefix.
func (d *Desk) ids(prefix []byte, limit int) (ids []string, err error) {
	const idLength = 32
	err = d.index.EachFrom(prefix, func(key []byte, _ struct{}) error {
		if !bytes.HasPrefix(key, prefix) || len(ids) == limit {
			return records.ErrStop
		}
		ids = append(ids, string(key[max(0, len(key)-idLength):]))
		return nil
	})
	return ids, err
}

func (d *Desk) list(prefix []byte, limit int) (list []Request, err error) {
	ids, err := d.ids(prefix, limit)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if t, found, err := d.topics.Get([]byte(id)); err != nil {
			return nil, err
		} else if found {
			list = append(list, t.request())
		}
	}
	return list, nil
}

// store commits a topic with its index entries. A closed one is kept for a year.
func (d *Desk) store(t topic) error {
	const openYears = 100 // an open one is never deleted
	expiry := local.FromMillis(t.Filed).AddDate(openYears, 0, 0)
	open := []byte(byOpen + t.ID)
	changes := []records.Change{d.index.Set(t.personKey(), struct{}{})}
	if t.Closed == 0 {
		changes = append(changes, d.index.Set(open, struct{}{}))
	} else {
		expiry = local.FromMillis(t.Closed).AddDate(1, 0, 0)
		changes = append(changes, d.index.Unset(open), d.index.Set(t.closedKey(), struct{}{}))
	}
	stored, err := d.topics.Set([]byte(t.ID), expiry, t)
	if err != nil {
		return err
	}
	return d.member.DB.Commit(append(changes, stored)...)
}

// Expire deletes the topics that were closed more than a year ago.
func (d *Desk) Expire(ctx context.Context) error {
	lock := func(key []byte) (string, error) { return topicLock(string(key)), nil }
	return d.topics.Sweep(ctx, d.member.Clock(), lock, func(key []byte) error {
		t, _, err := d.topics.Get(key)
		if err != nil {
			return err
		}
		return d.member.DB.Commit(d.topics.Unset(key), d.index.Unset(t.personKey()), d.index.Unset(t.closedKey()))
	})
}

// Open lists what waits for an answer, the earliest deadline first.
func (d *Desk) Open() ([]Request, error) {
	list, err := d.list([]byte(byOpen), maxOpen)
	slices.SortStableFunc(list, func(a, b Request) int { return a.Due.Compare(b.Due) })
	return list, err
}

// Closed lists the most recently closed requests.
func (d *Desk) Closed() ([]Request, error) { return d.list([]byte(byClosed), recentClosed) }

func (d *Desk) load(id string) (topic, error) {
	if !exchange.ValidID(id) {
		return topic{}, notFound()
	}
	t, found, err := d.topics.Get([]byte(id))
	if err == nil && !found {
		err = notFound()
	}
	return t, err
}

// Request returns one topic request or feedback.
func (d *Desk) Request(id string) (Request, error) {
	t, err := d.load(id)
	return t.request(), err
}

// change stores what fn makes of an open topic.
func (d *Desk) change(officer, id string, fn func(*topic) error) error {
	defer d.member.DB.Lock(topicLock(id))()
	t, err := d.load(id)
	if err != nil {
		return err
	}
	if t.Closed != 0 {
		return Refusal{Cause: Changed}
	}
	if err := fn(&t); err != nil {
		return err
	}
	if t.State != citizen.TopicAccepted {
		t.Closed = d.member.Clock().UnixMilli()
	}
	if err := d.store(t); err != nil {
		return err
	}
	d.member.Log.Info("topic request handled", "id", id, "state", string(t.State), "officer", officer)
	return nil
}

// Accept ends the moderation of a topic request. title is all of it that will be published, with its outcome.
func (d *Desk) Accept(officer, id, title string) error {
	return d.change(officer, id, func(t *topic) error {
		if t.About != "" || t.State != citizen.TopicHeld {
			return Refusal{Cause: Changed}
		}
		err := d.register.scanner.cleanPublic("title", &title, maxField)
		t.State, t.PublicID, t.PublicTitle = citizen.TopicAccepted, newID(), title
		return err
	})
}

// Answer closes an accepted topic request with a current register item of any department, and publishes that.
func (d *Desk) Answer(ctx context.Context, officer, id, itemID string) error {
	return d.change(officer, id, func(t *topic) error {
		if t.State != citizen.TopicAccepted {
			return Refusal{Cause: Changed}
		}
		item, _ := d.register.lookUp(itemID)
		if item.ID == "" || item.Topic || !item.Live() || item.Stale(d.member.Clock()) {
			return Refusal{Field: "answer", Cause: NoSuchValue}
		}
		t.State, t.Answer = citizen.TopicAnswered, itemID
		return d.publishOutcome(ctx, t)
	})
}

// Refuse closes a topic request. Only the person sees the reason. The refusal of an accepted request is published.
func (d *Desk) Refuse(ctx context.Context, officer, id string, article Article, reason string) error {
	return d.change(officer, id, func(t *topic) error {
		if t.About != "" {
			return Refusal{Cause: Changed}
		}
		if !slices.Contains(Articles(), article) {
			return Refusal{Field: "article", Cause: NoSuchValue}
		}
		if err := clean("reply", &reason, citizen.MaxTopicText, true); err != nil {
			return err
		}
		t.State, t.Article, t.Reply = citizen.TopicRefused, article, reason
		if t.PublicID == "" {
			return nil
		}
		return d.publishOutcome(ctx, t)
	})
}

// Reply closes feedback. Only the person sees the reply.
func (d *Desk) Reply(officer, id, reply string) error {
	return d.change(officer, id, func(t *topic) error {
		if t.About == "" {
			return Refusal{Cause: Changed}
		}
		err := clean("reply", &reply, citizen.MaxTopicText, true)
		t.State, t.Reply = citizen.TopicAnswered, reply
		return err
	})
}

// publishOutcome supersedes the outcome that an interrupted attempt may have published.
func (d *Desk) publishOutcome(ctx context.Context, t *topic) error {
	unlock, err := d.register.beginWrite()
	if err != nil {
		return err
	}
	defer unlock()
	earlier, _ := d.register.lookUp(t.PublicID)
	if !earlier.Live() {
		return nil
	}
	return d.register.publish(ctx, typeTopic, Text{ID: t.PublicID, Version: len(earlier.Versions) + 1,
		Fields: Fields{Title: t.PublicTitle}, Answer: t.Answer, Article: t.Article})
}

// IsCentre reports whether the baseline names this department as the service centre.
func (d *Desk) IsCentre(ctx context.Context) (bool, error) {
	base, err := d.member.Baseline(ctx)
	return base != nil && base.Portal.Centre == d.member.Self, err
}

// Overdue reports whether an open request has passed its deadline.
func (r Request) Overdue(now time.Time) bool { return r.Closed.IsZero() && !now.Before(r.Due) }
