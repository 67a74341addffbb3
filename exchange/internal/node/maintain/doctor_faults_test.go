package maintain

import (
	"context"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/health"
	"xinqiao/ledger"
)

func TestDoctorNamesDNS(t *testing.T) {
	t.Parallel()
	const name = "no..such" // the resolver rejects it without a query
	_, lookup := probePort(t.Context(), name+":7444")
	d := &doctor{}
	d.reached(map[exchange.Dept]ledger.Member{"gongan": {Voter: true}},
		map[exchange.Dept]memberReply{"gongan": {err: errSilent, lookup: lookup}}, "")
	if len(d.found) != 2 || d.found[0].Reason != ReasonDNS || !strings.Contains(d.found[0].Value, name) {
		t.Errorf("got %+v, want only DNS and the voters", d.found)
	}
}

func TestDoctorIgnoresAnotherMembersWrongClock(t *testing.T) {
	t.Parallel()
	d := &doctor{}
	d.clocks(map[exchange.Dept]memberReply{"gongan": {ahead: time.Minute, fault: health.Clock}, "zhujian": {}})
	if d.found[0].State != FindingOK {
		t.Errorf("got %+v", d.found)
	}
}

func TestFrozenPeerIsSilent(t *testing.T) {
	t.Parallel()
	for cause, want := range map[error]Finding{
		context.DeadlineExceeded: {State: FindingWarn, Reason: ReasonPeerSilent},
		channel.ErrRefused:       {State: FindingFail, Reason: ReasonPeerRefuses},
	} {
		d := &doctor{}
		failure := &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Err: cause}
		d.reached(map[exchange.Dept]ledger.Member{"shuiwu": {}},
			map[exchange.Dept]memberReply{"shuiwu": {err: failure}}, "")
		if got := d.found[0]; got.State != want.State || got.Reason != want.Reason {
			t.Errorf("%v: got %+v, want %+v", cause, got, want)
		}
	}
}
