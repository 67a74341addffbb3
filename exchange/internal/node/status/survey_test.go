package status

import (
	"context"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/exchange/internal/peer"
)

func TestSurvey(t *testing.T) {
	t.Parallel()
	const timedOut = "no response within 2 seconds at the peer port, h:7444"
	key := exchange.Messagef("no response within %d seconds at the peer port, %s", surveyTimeout/time.Second, "h:7444")
	slowDNS := &net.DNSError{Name: "h", Server: "10.0.0.53:53", Err: "i/o timeout", UnwrapErr: context.DeadlineExceeded}
	responses := map[exchange.Dept]peer.Status{
		"ahead":   {Version: "0.5.0", Size: 100, Verified: 100},
		"behind":  {Version: "0.5.0", Size: 90, Verified: 80, Halted: true},
		"unnamed": {Size: 100, Verified: 99},
		"garbled": {Version: "\x1b[2J\xff", Size: 1, Verified: 500},
	}
	want := []admin.MemberStatus{
		{Department: "ahead", Reachable: true, Version: "0.5.0", Lag: new(uint64(0))},
		{Department: "behind", Reachable: true, Version: "0.5.0", Lag: new(uint64(20)), Halted: true},
		{Department: "unnamed", Reachable: true, Version: "unknown", Lag: new(uint64(1))},
		{Department: "garbled", Reachable: true, Version: "unknown", Lag: new(uint64(0))},
		{Department: "dead", Error: "connection refused"},
		{Department: "hangs", Peer: "h:7444", Error: timedOut, ErrorKey: key},
		{Department: "hangs-too", Peer: "h:7444", Error: timedOut, ErrorKey: key},
		{Department: "named", LookupFailed: true, ErrorKey: health.DescribeLookup(slowDNS),
			Error: "the DNS server 10.0.0.53:53 did not resolve h: i/o timeout"},
	}
	synctest.Test(t, func(t *testing.T) {
		var got []admin.MemberStatus
		for _, m := range want {
			got = append(got, admin.MemberStatus{Department: m.Department, Peer: m.Peer})
		}
		start := time.Now()
		survey(t.Context(), got, func(ctx context.Context, dept exchange.Dept) (response, error) {
			if s, ok := responses[dept]; ok {
				return response{Status: s}, nil
			}
			if dept == "dead" {
				return response{}, &exchange.Error{Msg: "no request was sent", Err: syscall.ECONNREFUSED}
			}
			<-ctx.Done()
			if dept == "named" {
				return response{}, &exchange.Error{Msg: "no request was sent", Err: slowDNS}
			}
			return response{}, ctx.Err()
		})
		if diff := cmp.Diff(want, got); diff != "" || time.Since(start) != surveyTimeout {
			t.Errorf("after %v (-want +got):\n%s", time.Since(start), diff)
		}
	})
}
