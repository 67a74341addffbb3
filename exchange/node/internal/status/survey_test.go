package status

import (
	"context"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/peer"
)

func TestSurvey(t *testing.T) {
	t.Parallel()
	const timedOut = "no response within 2 seconds"
	key := exchange.Messagef("no response within %d seconds", surveyTimeout/time.Second)
	responses := map[exchange.Dept]peer.Status{
		"ahead":   {Version: "0.2.0", Size: 100, Verified: 100},
		"behind":  {Version: "0.2.0", Size: 90, Verified: 80, Halted: true},
		"release": {Size: 100, Verified: 99},
		"garbled": {Version: "\x1b[2J\xff", Size: 1, Verified: 500},
	}
	want := []admin.MemberStatus{
		{Department: "ahead", Reachable: true, Version: "0.2.0", Lag: new(uint64(0))},
		{Department: "behind", Reachable: true, Version: "0.2.0", Lag: new(uint64(20)), Halted: true},
		{Department: "release", Reachable: true, Version: "0.1.0", Lag: new(uint64(1))},
		{Department: "garbled", Reachable: true, Version: "unknown", Lag: new(uint64(0))},
		{Department: "dead", Error: "connection refused"},
		{Department: "hangs", Error: timedOut, ErrorKey: key},
		{Department: "hangs-too", Error: timedOut, ErrorKey: key},
	}
	synctest.Test(t, func(t *testing.T) {
		var got []admin.MemberStatus
		for _, m := range want {
			got = append(got, admin.MemberStatus{Department: m.Department})
		}
		start := time.Now()
		survey(t.Context(), got, func(ctx context.Context, dept exchange.Dept) (peer.Status, error) {
			if s, ok := responses[dept]; ok {
				return s, nil
			}
			if dept == "dead" {
				return peer.Status{}, &exchange.Error{Msg: "no request was sent", Err: syscall.ECONNREFUSED}
			}
			<-ctx.Done()
			return peer.Status{}, ctx.Err()
		})
		if diff := cmp.Diff(want, got); diff != "" || time.Since(start) != surveyTimeout {
			t.Errorf("after %v (-want +got):\n%s", time.Since(start), diff)
		}
	})
}
