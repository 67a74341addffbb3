package peer

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

type twoHosts struct {
	takeovers atomic.Uint32
	other     string
}

func (h *twoHosts) ActiveHost(exchange.Dept) ledger.Host { return ledger.Host(1 + h.takeovers.Load()) }
func (h *twoHosts) OtherHost() (string, bool)            { return h.other, h.other != "" }

func TestOnlyTheOwnDepartmentReplicates(t *testing.T) {
	t.Parallel()
	for self, allowed := range map[exchange.Dept]bool{"zhujian": true, "minzheng": false, "": false} {
		h := serve(t, &backend{}, func(c *ServerConfig) {
			c.Self, c.Standby = self, func(_ context.Context, message []byte) ([]byte, error) { return message, nil }
		})
		c := NewClient(ClientConfig{Self: "zhujian", Dial: tcpDial, Hosts: &twoHosts{other: h.addr}})
		defer c.Close()
		got, err := c.Standby(t.Context(), []byte("write"))
		if (string(got) == "write") != allowed || exchange.Is(err, exchange.NotFound) == allowed {
			t.Errorf("at a host of %q: %q, %v", self, got, err)
		}
	}
}

func TestCallsFollowATakeover(t *testing.T) {
	t.Parallel()
	arrived, hosts := make(chan struct{}), &twoHosts{}
	frozen := serve(t, &backend{propose: func(ctx context.Context, _ []byte) error {
		close(arrived)
		<-ctx.Done()
		return ctx.Err()
	}}, nil)
	next := serve(t, &backend{}, func(c *ServerConfig) {
		c.Status = func() Status { return Status{Dept: "minzheng", Version: "second"} }
	})
	c := NewClient(ClientConfig{Dial: tcpDial, Hosts: hosts, Address: func(exchange.Dept) (string, bool) {
		return []string{frozen.addr, next.addr}[hosts.takeovers.Load()], true
	}})
	defer c.Close()
	waiting := make(chan error)
	go func() { waiting <- c.Forward(t.Context(), "minzheng", []byte("frame")) }()
	<-arrived
	if _, err := c.Status(t.Context(), "minzheng"); err != nil { // leaves an idle connection
		t.Fatal(err)
	}
	hosts.takeovers.Add(1)
	if s, err := c.Status(t.Context(), "minzheng"); s.Version != "second" {
		t.Errorf("after the takeover: %+v, %v", s, err)
	}
	if err := <-waiting; !errors.Is(err, ledger.ErrUndetermined) || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the call in progress: %v", err)
	}
}

func TestAnotherDepartmentsStandbyIsUnreachable(t *testing.T) {
	t.Parallel()
	h := serve(t, &backend{}, func(c *ServerConfig) {
		c.Services = func() (*ServerConfig, error) { return nil, ledger.Fenced("test") }
	})
	_, err := h.client.Ask(t.Context(), "minzheng", nil)
	if e := exchange.AsError(err); e.Kind != exchange.Unavailable || e.Code != exchange.CodePeerDown {
		t.Errorf("got %+v", e)
	}
}
