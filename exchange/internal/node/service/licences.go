package service

import (
	"cmp"
	"context"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/internal/supply/licence/refused"
)

// licences is the broker towards those who issue licences, or were shown some. What a system
// was shown may have been erased while this node was away.
type licences struct{ service *Service }

// IssueLicence issues a licence, or its next version.
func (l licences) IssueLicence(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error) {
	return l.service.services.Licences.Issue(ctx, system, f)
}

// ChangeLicence suspends, resumes or revokes one.
func (l licences) ChangeLicence(ctx context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error) {
	return l.service.services.Licences.Change(ctx, system, c)
}

// Licence returns one of this department's.
func (l licences) Licence(ctx context.Context, id string) (exchange.Licence, error) {
	return l.service.services.Licences.Get(ctx, id)
}

// Lapsed returns a page of a system's answers about licences that are not valid any more.
func (l licences) Lapsed(ctx context.Context, system string, p exchange.Page) ([]exchange.Lapsed, string, error) {
	if !l.service.cluster.CaughtUp() {
		return nil, "", cluster.NotCaughtUp("node.Lapsed")
	}
	return l.service.broker.Lapsed(ctx, system, p)
}

// License does what a person wants done about a licence, and returns how it stands then. Who
// looks at one is recorded, since it tells whose it is.
func (s *Service) License(ctx context.Context, by admin.Principal, a admin.LicenceAct) (l exchange.Licence, err error) {
	switch {
	case a.Issue != nil:
		return s.services.Licences.Issue(ctx, byHand, *a.Issue)
	case a.Change != nil:
		return s.services.Licences.Change(ctx, byHand, *a.Change)
	}
	if l, err = s.services.Licences.Get(ctx, a.ID); err == nil {
		err = s.query.RecordView(ctx, by, "show", 1, map[string]string{"licence": a.ID})
	}
	return l, err
}

// issueAtOnce is how many licences of one list are issued at a time.
const issueAtOnce = 8

// LicenseAll issues each of the licences that can be, and says of each what became of it.
func (s *Service) LicenseAll(ctx context.Context, in admin.LicenceRows) ([]admin.LicenceRow, error) {
	rows := make([]admin.LicenceRow, len(in.Forms))
	free := make(chan struct{}, issueAtOnce)
	var all sync.WaitGroup
	yielding, cancel := context.WithTimeout(ctx, admin.Timeout/3) // pauses must not make the call time out
	defer cancel()
	for i, f := range in.Forms {
		free <- struct{}{}
		s.host.Priority.Yield(yielding)
		all.Go(func() {
			defer func() { <-free }()
			rows[i] = s.licenseRow(ctx, f, in.Check)
		})
	}
	all.Wait()
	var unissued []refused.Row
	for i, row := range rows {
		if row.Refused != nil && !in.Check {
			unissued = append(unissued, refused.Row{Form: in.Forms[i], Cause: row.Refused.Msg})
		}
	}
	return rows, cmp.Or(ctx.Err(), licence.ImportsOf(s.services.Licences).Record(ctx, unissued...))
}

func (s *Service) licenseRow(ctx context.Context, f exchange.LicenceForm, check bool) admin.LicenceRow {
	var l exchange.Licence
	var err error
	if check {
		err = s.services.Licences.Check(ctx, f)
	} else {
		l, err = s.services.Licences.Issue(ctx, byHand, f)
	}
	switch {
	case err != nil:
		e := exchange.AsError(err)
		if e.Kind == exchange.Internal {
			s.host.Log.Warn("failed to issue a licence in a batch", "err", err)
		}
		return admin.LicenceRow{Refused: &admin.Refused{Code: e.Code, Pointer: e.Pointer, Msg: e.Msg, Hint: e.Hint}}
	case check:
		return admin.LicenceRow{}
	}
	return admin.LicenceRow{Licence: &l}
}

// Expiring lists them. Who looks is recorded, since it tells whose they are.
func (s *Service) Expiring(ctx context.Context, by admin.Principal) (admin.ExpiringList, error) {
	list, more, err := s.services.Licences.Expiring()
	if err == nil && len(list) > 0 {
		err = s.query.RecordView(ctx, by, "show", len(list), map[string]string{"licence": "ending"})
	}
	if err != nil {
		return admin.ExpiringList{}, err
	}
	return admin.ExpiringList{Licences: append([]exchange.Lapsing{}, list...), More: more}, nil
}
