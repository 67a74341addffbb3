package joint

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
	"xinqiao/policy/matter"
	"xinqiao/policy/profile"
)

// Local is what joint cases need from the handling of this department's own part of a case. Apart from Advance, these
// functions do not save the record.
type Local struct {
	// Advance does what is left to do in a locked case, and saves it.
	Advance func(context.Context, *casefile.Record) (*casefile.Responses, error)
	// Renew puts the needs of the extension next on its legal bases, to be requested again.
	Renew func(ctx context.Context, r, next *casefile.Record) error
	// EndConsent withdraws a consent of this department, or narrows it to the fields that are not sensitive.
	EndConsent func(context.Context, *casefile.Record, *casefile.Basis, cases.LineKind, exchange.Heard) error
	// CheckScans refuses a consent whose scan has been withdrawn at this department.
	CheckScans func(context.Context, *casefile.Record, *casefile.Basis) error
	// CheckSupport refuses the approval of a step, or of all if step is empty, that the materials do not support.
	CheckSupport func(ctx context.Context, r *casefile.Record, step string) error
	// IsCorrected reports whether a need's response was corrected or recalled. The response may be nil.
	IsCorrected func(context.Context, *casefile.Need, *exchange.Answer) (bool, error)
	// PlanNameChecks notes which needs can compare each party's name, unless that has been done.
	PlanNameChecks func(context.Context, *casefile.Record) error
	// ConfirmName applies the confirmation of a party's name.
	ConfirmName func(ctx context.Context, r *casefile.Record, party string, result casefile.NameResult) error
	// FollowRejections acts once on each name that a holder has not accepted.
	FollowRejections func(context.Context, *casefile.Record) error
}

// Definitions looks up published matters.
type Definitions interface {
	Definitions(ctx context.Context) ([]matter.Definition, error)
	DefinitionAt(ctx context.Context, m exchange.Matter, lead exchange.Dept, version uint32) (matter.Definition, error)
}

// Config is what a Coordinator needs. Every field is required.
type Config struct {
	Member   *local.Member
	DB       *records.DB
	Store    *casefile.Store
	Consents *consent.Manager
	Matters  Definitions
	Local    Local
	// Send carries a sealed message to another department's node.
	Send func(ctx context.Context, to exchange.Dept, message []byte) error
	// Call carries a call to another department's node.
	Call func(ctx context.Context, to exchange.Dept, call []byte) error
	// Relied is broker.Relied.
	Relied func(ctx context.Context, response string) (exchange.Answer, error)
	// KeptUntil returns until when the record of a case that was opened at a time is kept.
	KeptUntil func(law profile.Profile, at time.Time) time.Time
}

// A Coordinator deals with the other departments of one department's joint cases. It is safe for concurrent use.
type Coordinator struct {
	cfg    Config
	member *local.Member
	store  *casefile.Store
	local  Local

	unanchored records.Ordered[time.Time]
	unsent     jobs.Queue[records.Stamp] // by case and label
}

// A task is what a job has to do towards a department. A job's label is the department followed by its task.
type task string

const (
	sendMessages       task = ""
	confirmWithdrawals task = " withdrawals"
	// These two concern all cases with the department. Their jobs have the zero id.
	notifyRestore  task = " restore"
	resendMessages task = " resend"
)

// jobsPerRun keeps a backlog for one department from delaying the messages for the others.
const jobsPerRun = 200

// New returns a Coordinator, declares its tables, and has the store commit its jobs.
func New(cfg Config) *Coordinator {
	db := cfg.DB
	unsent := records.NewPlain(db, "jointdue", records.Stamps(), records.UntilDone, records.Kept)
	j := &Coordinator{cfg: cfg, member: cfg.Member, store: cfg.Store, local: cfg.Local,
		unanchored: records.ByTime(records.NewPlain(db, "joint", records.Times(), records.UntilDone, records.Kept)),
		unsent: jobs.NewQueue(unsent, cfg.Member.Clock, jobs.Options[records.Stamp]{
			Valid:   func(j jobs.Job[records.Stamp]) bool { return len(j.Key) > len(ledger.ID{}) },
			Due:     func(j jobs.Job[records.Stamp]) time.Time { return j.Value.At },
			Group:   func(j jobs.Job[records.Stamp]) string { return j.Value.Label },
			Workers: casefile.Workers, PerGroup: jobsPerRun,
			// A restored lead returns a conflict for a report until it has caught up with the earlier steps.
			Quiet: func(err error) bool { return local.IsTransient(err) || isCaseConflict(err) },
		}),
	}
	cfg.Store.Joint = j
	return j
}

// QueueStats describes the queue of messages and withdrawals.
func (j *Coordinator) QueueStats() jobs.Stats { return j.unsent.Stats() }

// Run delivers messages, confirms withdrawals and anchors histories, until ctx ends.
func (j *Coordinator) Run(ctx context.Context) {
	var wg sync.WaitGroup
	log := j.member.Log
	wg.Go(func() { j.unsent.Every(ctx, log, time.Second/2, "failed to deliver joint case messages", j.runDue) })
	jobs.Every(ctx, log, 5*time.Second, "failed to record the progress of joint cases", j.Anchor)
	wg.Wait()
}

func jobKey(id ledger.ID, dept exchange.Dept, t task) []byte {
	return append(id[:], string(dept)+string(t)...)
}

func parseLabel(label string) (exchange.Dept, task) {
	dept, _, _ := strings.Cut(label, " ")
	return exchange.Dept(dept), task(label[len(dept):])
}

// schedule returns the change that adds a job, or moves it to another time.
func (j *Coordinator) schedule(id ledger.ID, dept exchange.Dept, t task, after time.Duration) records.Change {
	stamp := records.Stamp{At: j.member.Clock().Add(after), Label: string(dept) + string(t)}
	return j.unsent.Enqueue(jobKey(id, dept, t), stamp)
}

// runDue runs the jobs that are due. When a department is unreachable, its other jobs of the same task wait too.
func (j *Coordinator) runDue(ctx context.Context) error {
	return j.unsent.RunBatches(ctx, func(ctx context.Context, batch []jobs.Job[records.Stamp]) error {
		dept, t := parseLabel(batch[0].Value.Label)
		var errs []error
		for i, job := range batch {
			err := j.do(ctx, ledger.ID(job.Key), dept, t)
			if err == nil {
				continue
			}
			failed := batch[i : i+1]
			if local.IsTransient(err) && t == sendMessages { // the next withdrawal may have another holder
				failed = batch[i:]
			}
			var later []records.Change
			for _, job := range failed {
				later = append(later, j.schedule(ledger.ID(job.Key), dept, t, resendAfter))
			}
			errs = append(errs, err, j.cfg.DB.Commit(later...))
			if local.IsTransient(err) {
				break
			}
		}
		return errors.Join(errs...)
	})
}

func (j *Coordinator) do(ctx context.Context, id ledger.ID, dept exchange.Dept, t task) error {
	switch t {
	case confirmWithdrawals:
		return j.confirm(ctx, id, dept)
	case notifyRestore, resendMessages:
		return j.resync(ctx, dept, t)
	}
	return j.deliver(ctx, id, dept)
}

// Prepare numbers the new messages of a case that is about to be stored, and returns its new jobs.
func (j *Coordinator) Prepare(r *casefile.Record) ([]records.Change, error) {
	numberMessages(r, j.member.Clock())
	var changes []records.Change
	for _, to := range r.Pending.Recipients {
		changes = append(changes, j.schedule(r.ID, to, sendMessages, 0))
	}
	for i := range r.Peers {
		if p := &r.Peers[i]; p.PendingSince == 0 && len(r.Withdrawals(p.Dept)) > 0 {
			p.PendingSince = j.member.Clock().Unix()
			// The caller tries first.
			changes = append(changes, j.schedule(r.ID, p.Dept, confirmWithdrawals, resendAfter))
		}
	}
	if !r.Pending.Linked {
		return changes, nil
	}
	_, marked, err := j.unanchored.Get(r.ID[:])
	if !marked {
		changes = append(changes, j.unanchored.Set(r.ID[:], j.member.Clock()))
	}
	return changes, err
}

// Deletion returns the changes that remove the jobs of a case.
func (j *Coordinator) Deletion(r *casefile.Record) []records.Change {
	changes := []records.Change{j.unanchored.Unset(r.ID[:])}
	for _, p := range r.Peers {
		changes = append(changes, j.unsent.Done(jobKey(r.ID, p.Dept, sendMessages)),
			j.unsent.Done(jobKey(r.ID, p.Dept, confirmWithdrawals)))
	}
	return changes
}

// hasLeft reports whether a department is no longer a member. Nothing is released to it, and it will never respond.
func (j *Coordinator) hasLeft(ctx context.Context, dept exchange.Dept) (bool, error) {
	member, err := j.member.Fact(ctx, ledger.FactMember, string(dept))
	return member != nil && !member.Active, local.LedgerError("casework.member", err)
}

// hasUnsent reports whether a message has not reached a department yet.
func hasUnsent(r *casefile.Record, dept exchange.Dept) bool {
	return slices.ContainsFunc(r.Outbox, func(m casefile.Message) bool { return m.To == dept })
}
