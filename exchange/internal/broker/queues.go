package broker

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// queues hold the broker's pending work.
type queues struct {
	acks      jobs.Queue[exchange.Dept] // holder of a response to acknowledge, by entry
	summaries jobs.Queue[[]byte]        // the tallies, each due at the end of its window
	disposals jobs.Queue[records.Stamp] // when to certify a disposal, and its method, by entry
	tasks     jobs.Queue[records.Stamp] // next attempt and system of an open task
}

type (
	ackJob     = jobs.Job[exchange.Dept]
	stampedJob = jobs.Job[records.Stamp]
)

func newQueues(db *records.DB, t tables, clock func() time.Time) queues {
	const idSize = len(ledger.ID{})
	acks := records.NewPlain(db, "ack", records.Bytes[exchange.Dept](), records.UntilDone, records.Kept)
	tasks := records.NewPlain(db, "taskdue", records.Stamps(), records.UntilDone, records.Deleted)
	return queues{
		acks: jobs.NewQueue(acks, clock, jobs.Options[exchange.Dept]{
			Valid:    func(j ackJob) bool { return len(j.Key) > idSize },
			Group:    func(j ackJob) string { return string(j.Value) },
			PerGroup: ackBatch,
			FailFast: true,
		}),
		summaries: jobs.NewQueue(t.tallies.Raw(), clock, jobs.Options[[]byte]{
			Valid: func(j jobs.Job[[]byte]) bool { _, _, ok := readTallyKey(j.Key); return ok },
			Due:   windowEnd,
		}),
		disposals: jobs.NewQueue(t.disposed, clock, jobs.Options[records.Stamp]{
			Valid:    func(j stampedJob) bool { return len(j.Key) > idSize && j.Value.Label != "" },
			Due:      func(j stampedJob) time.Time { return j.Value.At },
			Shuffle:  true, // the order must not reveal which accesses belong to one case
			FailFast: true,
		}),
		tasks: jobs.NewQueue(tasks, clock, jobs.Options[records.Stamp]{
			Valid:    func(j stampedJob) bool { return len(j.Key) == idSize },
			Due:      func(j stampedJob) time.Time { return j.Value.At },
			Group:    func(j stampedJob) string { return j.Value.Label },
			PerGroup: askInTurn,
			Shuffle:  true, // a slow holder must not delay the same tasks in every run
			Workers:  askAtOnce,
			Quiet:    func(error) bool { return true }, // askDue logs each failure
		}),
	}
}

// QueueStats returns a snapshot of each of its durable queues as of its latest run. It does not read the store.
func (b *Broker) QueueStats() []jobs.Stats {
	q := b.queues
	return []jobs.Stats{q.acks.Stats(), q.summaries.Stats(), q.disposals.Stats(), q.tasks.Stats()}
}
