package demo

import (
	"context"
	"path/filepath"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
)

// takeover kills a holder's active host. The holder has no vote, so it is not the leader that a later scene kills.
func (s *story) takeover(ctx context.Context) error {
	people, err := People()
	if err != nil {
		return err
	}
	second, err := s.cluster.AddStandby(ctx, demodata.Shuiwu)
	if err != nil {
		return err
	}
	if _, err := s.startStandby(ctx, second.Dept); err != nil {
		return err
	}
	form, _ := people.Subsidy(2 * trafficWorkers)
	q, err := s.register(ctx, demodata.Renshe, form)
	if err != nil {
		return err
	}
	killed := time.Now()
	if err := s.cluster.Kill(ctx, demodata.Shuiwu); err != nil {
		return err
	}
	s.print("Tax adds a standby. Social security registers a consent for case %s,\n"+
		"and then tax's active host is killed (SIGKILL)", q.Case)
	a, err := s.ask(ctx, demodata.Renshe, q, exchange.Allowed)
	if err != nil {
		return err
	}
	s.print("The standby takes over and responds under that consent after %.1f s: ALLOW (ledger #%d)",
		time.Since(killed).Seconds(), a.Receipt.Index)
	pair, err := s.startStandby(ctx, demodata.Shuiwu)
	if err != nil {
		return err
	}
	if _, err := admin.SwitchHosts().Call(ctx, s.socket(second.Dept), admin.None{}); err != nil {
		return err
	}
	s.print("Host %d returns as the standby, and host %d hands back to it in a planned switch", pair.This.Host,
		pair.Active)
	return s.cluster.WaitReady(ctx, demodata.Shuiwu)
}

// startStandby starts a host and waits until it would take over.
func (s *story) startStandby(ctx context.Context, host exchange.Dept) (pair admin.PairStatus, err error) {
	if err := s.cluster.Start(host); err != nil {
		return pair, err
	}
	err = poll(ctx, "the standby "+string(host), func() (bool, error) {
		pair, _ = admin.StandbyStatus().Call(ctx, s.socket(host), admin.None{}) // it fails while the host starts
		return pair.This.State == admin.HostStandby, nil
	})
	return pair, err
}

func (s *story) socket(host exchange.Dept) *admin.Client {
	return admin.NewClient(filepath.Join(s.Dir, string(host), "data"))
}
