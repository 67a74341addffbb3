package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// task is a question that this node goes on asking for a system: its holder cannot answer yet,
// or a person has to say first that the consent is theirs.
type task struct {
	System   string    `cbor:"1,keyasint"`
	Key      string    `cbor:"2,keyasint"`           // the system's idempotency key
	Question []byte    `cbor:"3,keyasint,omitempty"` // exchange.Question in JSON, while it is open
	Round    uint32    `cbor:"4,keyasint,omitempty"` // how often a denial was overtaken by the person's word
	Waits    bool      `cbor:"5,keyasint,omitempty"` // for that word
	Pause    int64     `cbor:"6,keyasint"`           // ms until the next attempt
	Until    int64     `cbor:"7,keyasint"`           // Unix ms; then it is given up
	Ended    ledger.ID `cbor:"8,keyasint"`           // the exchange that has an answer, or zero
	Failed   *failed   `cbor:"9,keyasint,omitempty"` // why there will be none
	Denied   ledger.ID `cbor:"10,keyasint"`          // entry of the last denial that lacked the person's word, or zero
}

type failed struct {
	Kind exchange.Kind `cbor:"1,keyasint"`
	Code exchange.Code `cbor:"2,keyasint"`
	Msg  string        `cbor:"3,keyasint"`
}

// Between the attempts of a task, and how long it goes on.
const (
	firstPause = 2 * time.Second
	longPause  = 10 * time.Minute
	taskLife   = 7 * 24 * time.Hour
	askEvery   = time.Second
	askAtOnce  = 8
)

// What one system may leave to this node, so that it keeps no other from being answered: how many
// questions there are, and how many have their turn before every other system has had one.
const (
	maxTasks  = 10_000
	askInTurn = 64
)

// key is the idempotency key under which the question is asked now. No system can send it for a
// later round.
func (t *task) key() string {
	if t.Round == 0 {
		return t.Key
	}
	return fmt.Sprintf("%s\x00%d", t.Key, t.Round)
}

func taskLock(id ledger.ID) string { return "task\x00" + string(id[:]) }

// taskID is the same for the same system and key, whatever failed in between.
func (b *Broker) taskID(system, key string) (ledger.ID, error) {
	tag, err := b.member.Keys.LocalTag("task", []byte(system+"\x00"+key))
	return ledger.ID(tag[:len(ledger.ID{})]), err
}

// AskLater is Ask for a system that does not wait. What cannot be answered yet is asked again by
// this node, also after a restart: the Answer then has an ID and the outcome Undecided.
func (b *Broker) AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	id, err := b.taskID(system, key)
	if err != nil {
		return exchange.Answer{}, err
	}
	defer b.db.Lock(taskLock(id))()
	t, known, err := b.tables.tasks.Get(id[:])
	if err != nil {
		return exchange.Answer{}, err
	}
	same := q
	same.Signatures = nil // who asks again may have signed again
	asked, err := json.Marshal(same)
	if err != nil {
		return exchange.Answer{}, err
	}
	if known && t.Question != nil {
		var open exchange.Question
		if err := json.Unmarshal(t.Question, &open); err != nil {
			return exchange.Answer{}, err
		}
		open.Signatures = nil
		if was, err := json.Marshal(open); err != nil || string(was) != string(asked) {
			return exchange.Answer{}, &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: "broker.AskLater",
				Msg:  "the idempotency key was used for another request",
				Hint: "use a new key for each request", Err: err}
		}
		return exchange.Answer{ID: id.String(), Holder: q.Holder, Item: q.Item}, nil
	}
	if known && t.Failed != nil {
		return exchange.Answer{}, t.Failed.err()
	}
	t.System, t.Key = system, key
	a, err := b.Ask(ctx, system, t.key(), q)
	if t.Waits = awaitsConfirmation(a, err); !t.Waits && !local.IsTransient(err) || !b.queues.tasks.Admit(system,
		maxTasks) {
		return a, err // a system at its limit gets the result of this attempt, as from Ask
	}
	if err := t.deniedIn(a); err != nil {
		return a, err
	}
	now := b.member.Clock()
	t.Pause, t.Until = firstPause.Milliseconds(), now.Add(taskLife).UnixMilli()
	if t.Question, err = json.Marshal(q); err != nil {
		return exchange.Answer{}, err
	}
	b.member.Log.Info("request queued for asynchronous processing", "system", system, "exchange", id.String(),
		"holder", string(q.Holder), tracing.From(ctx).Attr())
	return exchange.Answer{ID: id.String(), Holder: q.Holder, Item: q.Item}, b.keepTask(id, t)
}

// awaitsConfirmation reports a denial that lacks nothing but the person's own word.
func awaitsConfirmation(a exchange.Answer, err error) bool {
	return err == nil && a.Outcome == exchange.Refused && slices.Equal(policy.Codes(a.Reasons), []exchange.Code{exchange.DenyUnconfirmed})
}

// deniedIn notes the entry of a denial: when that is erased, the question goes as well.
func (t *task) deniedIn(a exchange.Answer) (err error) {
	if t.Waits {
		t.Denied, err = ledger.ParseID(a.Receipt.Entry)
	}
	return err
}

// forgetTasks takes back the open questions that were denied in an entry which was erased.
func (b *Broker) forgetTasks(entry ledger.ID) error {
	open, err := b.queues.tasks.Keys()
	for _, key := range open {
		if len(key) == len(ledger.ID{}) {
			err = errors.Join(err, b.forgetTask(ledger.ID(key), entry))
		}
	}
	return err
}

func (b *Broker) forgetTask(id, entry ledger.ID) error {
	defer b.db.Lock(taskLock(id))()
	t, known, err := b.tables.tasks.Get(id[:])
	if err != nil || !known || t.Question == nil || t.Denied != entry {
		return err
	}
	return b.keepTask(id, t.erased())
}

func (t task) erased() task {
	t.Question, t.Failed = nil, &failed{exchange.Expired, exchange.CodeErased,
		"this exchange's detail and request were erased"}
	return t
}

func (f *failed) err() error {
	return &exchange.Error{Kind: f.Kind, Code: f.Code, Op: "broker.AskLater", Msg: f.Msg,
		Hint: "send a new request with a new idempotency key"}
}

// keepTask keeps a task, and beside it in the clear when its next attempt is due, while it is open.
func (b *Broker) keepTask(id ledger.ID, t task) error {
	if t.Question == nil {
		ended, err := b.tables.tasks.Set(id[:], t)
		if err != nil {
			return err
		}
		completed := event.Draft{Type: exchange.EventExchangeCompleted, Ref: id.String(),
			Audience: event.Asker(t.System)}
		expires := records.Timer{At: b.member.Clock().Add(local.KeyLife), Key: id[:]}
		return b.member.Journal.Commit([]event.Draft{completed}, ended, b.queues.tasks.Done(id[:]),
			b.expiry.tasks.Set(expires))
	}
	next := records.Stamp{At: b.member.Clock().Add(time.Duration(t.Pause) * time.Millisecond), Label: t.System}
	return b.tables.tasks.Put(id[:], t, b.queues.tasks.Enqueue(id[:], next))
}

// Outcome returns how an exchange ended that a system asked for, now or later.
func (b *Broker) Outcome(ctx context.Context, system, id string) (exchange.Answer, error) {
	a, missing := b.Answered(ctx, system, id)
	if !exchange.Is(missing, exchange.NotFound) {
		return a, missing
	}
	eid, t, err := b.taskOf(system, id)
	switch {
	case err != nil:
		return a, err
	case t.Failed != nil:
		return a, t.Failed.err()
	case !t.Ended.IsZero():
		return b.Answered(ctx, system, t.Ended.String())
	}
	var q exchange.Question
	if err := json.Unmarshal(t.Question, &q); err != nil {
		return a, err
	}
	return exchange.Answer{ID: eid.String(), Holder: q.Holder, Item: q.Item}, nil
}

// taskOf returns a task of the system's.
func (b *Broker) taskOf(system, id string) (eid ledger.ID, t task, err error) {
	known := false
	if eid, err = ledger.ParseID(id); err == nil {
		t, known, err = b.tables.tasks.Get(eid[:])
	}
	if err == nil && (!known || t.System != system) {
		err = noResponse("broker.Outcome")
	}
	return eid, t, err
}

// Cancel takes back a question that is still open: when it returns, it is not asked any more.
// What has ended stays as it ended.
func (b *Broker) Cancel(ctx context.Context, system, id string) error {
	eid, _, err := b.taskOf(system, id)
	if err != nil {
		return err
	}
	if cancelled, err := b.cancel(eid); err != nil || !cancelled {
		return err
	}
	b.member.Log.Info("request cancelled", "system", system, "exchange", id)
	if err := b.member.Mark(ctx, lifecycle.Mark{Topic: cancelTopic, ID: eid}); err != nil { // it needs no quorum
		b.member.Log.Warn("failed to mark a cancellation on the ledger; repeat it after a restore", "exchange", id,
			"err", err)
	}
	return nil
}

const cancelTopic = "cancel"

func (b *Broker) cancel(id ledger.ID) (cancelled bool, err error) {
	defer b.db.Lock(taskLock(id))()
	t, _, err := b.tables.tasks.Get(id[:])
	if err != nil || t.Question == nil {
		return false, err
	}
	return true, b.keepTask(id, t.cancelled())
}

func (t task) cancelled() task {
	t.Question = nil
	t.Failed = &failed{exchange.NotFound, exchange.CodeNotFound, "the request was cancelled"}
	return t
}

func (b *Broker) repeatCancellations(_ context.Context, restore lifecycle.Restore) ([]string, error) {
	return nil, restore.Replay(cancelTopic, func(m lifecycle.Mark) error {
		_, known, err := b.tables.tasks.Get(m.ID[:])
		if err != nil {
			return err
		}
		if !known { // it is newer than the backup, and a retry must not queue it again
			expires := records.Timer{At: b.member.Clock().Add(local.KeyLife), Key: m.ID[:]}
			return b.tables.tasks.Put(m.ID[:], task{}.cancelled(), b.expiry.tasks.Set(expires))
		}
		_, err = b.cancel(m.ID)
		return err
	})
}

// TaskLoop asks what systems have left to this node, until ctx ends.
func (b *Broker) TaskLoop(ctx context.Context) {
	b.queues.tasks.Every(ctx, b.member.Log, askEvery, "failed to retry asynchronous requests", b.askDue)
}

func (b *Broker) askDue(ctx context.Context) error {
	return b.queues.tasks.RunOnce(ctx, func(ctx context.Context, job stampedJob) error {
		id := ledger.ID(job.Key)
		err := b.retryTask(ctx, id)
		if err != nil && ctx.Err() == nil {
			b.member.Log.Warn("failed to send an asynchronous request", "exchange", id.String(), "err", err)
		}
		return err
	})
}

// retryTask makes one attempt at a task.
func (b *Broker) retryTask(ctx context.Context, id ledger.ID) error {
	defer b.db.Lock(taskLock(id))()
	var q exchange.Question
	t, known, err := b.tables.tasks.Get(id[:])
	if err != nil || !known || t.Question == nil {
		return err // taken back a moment ago
	}
	if err := json.Unmarshal(t.Question, &q); err != nil {
		return err
	}
	if !t.Denied.IsZero() { // erased before the question was kept, perhaps
		if _, gone, err := b.member.Ledger.Erased(q.Holder, t.Denied); err != nil {
			return err
		} else if gone {
			return b.keepTask(id, t.erased())
		}
	}
	if !b.cfg.MayAsk(t.System) {
		t.Question, t.Failed = nil, &failed{exchange.Expired, exchange.CodeExpired,
			"the system's access expired before a response arrived"}
		return b.keepTask(id, t)
	}
	if custody := b.consents.Custody; custody != nil {
		if orphaned, err := custody.Orphaned(ctx, id.String()); err != nil {
			return err
		} else if orphaned {
			t.Question = nil
			t.Failed = &failed{exchange.Denied, exchange.DenyOperator, "its officers no longer serve in their posts"}
			return b.keepTask(id, t)
		}
	}
	if t.Waits {
		heard := ""
		if err := b.member.Ledger.Read(ctx, func(v *ledger.View) error {
			heard = decision.Confirmation(v, q.Authority)
			return nil
		}); err != nil {
			return err
		}
		if heard != "" { // kept before it is asked, so that a stop in between asks nothing twice
			t.Waits, t.Round, t.Pause = false, t.Round+1, 0
		}
		if heard != "" || b.member.Clock().UnixMilli() < t.Until {
			return b.keepTask(id, t)
		}
	}
	trace := tracing.New() // the caller's trace id is not stored
	a, err := b.Ask(tracing.With(ctx, trace), t.System, t.key(), q)
	b.member.Log.Info("asynchronous request retried", "system", t.System, "exchange", id.String(), "code", codeOf(err),
		trace.Attr())
	t.Waits = awaitsConfirmation(a, err)
	if err := t.deniedIn(a); err != nil {
		return err
	}
	switch {
	case b.member.Clock().UnixMilli() >= t.Until && (t.Waits || local.IsTransient(err)):
		t.Question, t.Failed = nil, &failed{exchange.Expired, exchange.CodeExpired,
			"no response arrived within seven days"}
	case t.Waits || local.IsTransient(err):
		t.Pause = jobs.Backoff(time.Duration(t.Pause)*time.Millisecond, firstPause, longPause).Milliseconds()
	case err != nil:
		e := exchange.AsError(err)
		t.Question, t.Failed = nil, &failed{e.Kind, e.Code, e.Msg}
	default:
		t.Question = nil
		if t.Ended, err = ledger.ParseID(a.ID); err != nil {
			return err
		}
	}
	return b.keepTask(id, t)
}
