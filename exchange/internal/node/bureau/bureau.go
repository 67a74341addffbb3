// Package bureau gives the sharing authority what it needs to sign offline, and delivers its replies. The authority
// trusts neither a snapshot nor an inbox, and checks whatever it builds on.
package bureau

import (
	"context"
	"log/slog"
	"sync"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/renew"
)

// A Service builds snapshots and inboxes. All its fields are required.
type Service struct {
	Cluster   *cluster.Cluster
	Publisher *publish.Publisher
	Courier   renew.Courier
	// CountOpenCases notes in each matter's use how many of its cases are open at this node.
	CountOpenCases func(context.Context, []impact.Use) error
	Log            *slog.Logger
}

// Snapshot returns the governance snapshot with the parts that q selects.
func (b *Service) Snapshot(ctx context.Context, q admin.SnapshotQuery) (governance.Snapshot, error) {
	s, err := b.Publisher.Snapshot(ctx, q)
	if err == nil && q.Uses {
		b.addUses(ctx, &s, !q.Rules && !q.Catalogue)
	}
	return s, err
}

// Inbox returns the inbox, once this node has caught up with the leader.
func (b *Service) Inbox(ctx context.Context) (in admin.Inbox, err error) {
	err = b.Cluster.Read(ctx, func() (err error) {
		in.Snapshot, err = b.Publisher.AuthoritySnapshot(ctx)
		return err
	})
	if err != nil {
		return in, err
	}
	var asking sync.WaitGroup // a frozen member delays each survey, so they run side by side
	if disabled, _ := in.EnableFeatures(); len(disabled) > 0 {
		asking.Go(func() { in.Versions, err = b.Cluster.Features(ctx) })
	}
	asking.Go(func() { in.Renewals, in.Silent = b.Courier.Requests(ctx) })
	b.addUses(ctx, &in.Snapshot, true)
	asking.Wait()
	return in, err
}

// Deliver takes the reply to a renewal request to its department.
func (b *Service) Deliver(ctx context.Context, reply []byte) (admin.Delivered, error) {
	outcome, err := b.Courier.Deliver(ctx, reply)
	return admin.Delivered{Outcome: outcome}, err
}

// addUses adds what a change could break. It leaves that out if it cannot be read, because the snapshot is needed to
// repair the cause.
func (b *Service) addUses(ctx context.Context, s *governance.Snapshot, everybody bool) {
	uses, err := b.Publisher.Matters().Uses(ctx, everybody)
	if err == nil {
		err = b.CountOpenCases(ctx, uses)
	}
	if err != nil {
		b.Log.Warn("failed to list the rules, grants and matters in use", "err", err)
		return
	}
	s.Uses = []impact.Use{}
	for _, u := range uses {
		if u.Kind == impact.Endpoint {
			s.Endpoints = append(s.Endpoints, u)
		} else {
			s.Uses = append(s.Uses, u)
		}
	}
}
