package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange/internal/core/jobs"
)

// A Registry holds the owners of a node's records. The zero value is empty. It is safe for concurrent use once all
// owners are added.
type Registry struct{ owners []Owner }

// Add registers owners. Their functions are called in the order of registration.
func (r *Registry) Add(owners ...Owner) { r.owners = append(r.owners, owners...) }

// Owners lists the owners.
func (r *Registry) Owners() []Owner { return slices.Clone(r.owners) }

// NoteErasure tells the owners that the access at a ledger index was erased.
func (r *Registry) NoteErasure(index uint64, at time.Time) {
	for _, o := range r.owners {
		if o.NoteErasure != nil {
			o.NoteErasure(index, at)
		}
	}
}

// Erase deletes what the node keeps about an access.
func (r *Registry) Erase(a Access) error {
	if err := r.each(a, func(o Owner) func(Access) error { return o.Erase }); err != nil {
		return err
	}
	return r.each(a, func(o Owner) func(Access) error { return o.EraseLast })
}

// Dispose deletes every copy of a response that this department has received.
func (r *Registry) Dispose(a Access) error {
	return r.each(a, func(o Owner) func(Access) error { return o.Dispose })
}

// each calls one function of every owner that has it. A failure does not hold up the others.
func (r *Registry) each(a Access, pick func(Owner) func(Access) error) error {
	var errs []error
	for _, o := range r.owners {
		if do := pick(o); do != nil {
			errs = append(errs, do(a))
		}
	}
	return errors.Join(errs...)
}

// Reconcile brings every owner's records in line with the ledger after a restore, and returns the new holds.
func (r *Registry) Reconcile(ctx context.Context, restore Restore) (holds []string, err error) {
	var errs []error
	for _, o := range r.owners {
		if o.Reconcile == nil {
			continue
		}
		own, err := o.Reconcile(ctx, restore)
		if err != nil {
			errs = append(errs, fmt.Errorf("reconcile the %s records: %w", o.Kinds[0], err))
		}
		holds = append(holds, own...)
	}
	return holds, errors.Join(errs...)
}

// ExpireLoop deletes expired records until ctx ends. reconciled waits until the records agree with the ledger, and
// returns false if ctx ends first.
func (r *Registry) ExpireLoop(ctx context.Context, log *slog.Logger, clock func() time.Time,
	reconciled func(context.Context) bool) {
	var running sync.WaitGroup
	for _, o := range r.owners {
		if o.Expire == nil {
			continue
		}
		running.Go(func() {
			if o.ExpiresOffline || reconciled(ctx) {
				jobs.EveryBy(ctx, log.With("kind", o.Kinds[0]), clock, o.Every, "failed to delete expired records",
					o.Expire)
			}
		})
	}
	running.Wait()
}
