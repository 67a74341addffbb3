package scenario_test

import (
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/oversight/syslog"
	"xinqiao/exchange/testkit/wait"
)

func (r *eventsReceiver) collectSyslog(t *testing.T) *syslog.Collector {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				frames, _ := io.ReadAll(conn)
				r.mu.Lock()
				r.syslog = append(r.syslog, frames...)
				r.mu.Unlock()
				_ = conn.Close()
			}()
		}
	}()
	return &syslog.Collector{Address: l.Addr().String(), PlainTCP: true}
}

func (r *eventsReceiver) syslogText() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.syslog)
}

// eventsSyslog awaits each kind of audit event. TestPrivacyEvents then looks for personal data in them.
func eventsSyslog(w eventsWorld) {
	counter := w.Clients[demodata.Zhujian]
	q, _ := w.consent(counter, demodata.Minzheng, demodata.MarriageRecord, demo.Wife(), "spouse_name", false, 1)
	q.Purpose, q.Operator = exchange.Purpose("p"+demo.Wife().ID[:17]), "CANARY-operator"
	_, denial := counter.Ask(w.t.Context(), client.NewKey(), q)
	for _, want := range []string{
		`"id":"zhujian/ledger/[^}]*"access","actor":"op-0417","result":"allowed"[^}]*"item":"civil/`,
		`"id":"minzheng/ledger/[^}]*"access","actor":"op-0417","result":"allowed"`,
		`"id":"zhujian/ledger/[^}]*"actor":"zhujian","result":"denied"[^}]*"minzheng","reasons":[^}]*XQ-DENY-OPERATOR`,
		`"type":"roster"`, `"type":"member"`, `"type":"view"`, `"type":"command"[^}]*"succeeded"`,
	} {
		pattern := regexp.MustCompile(want)
		wait.For(w.t, want, func() error {
			if text := w.receiver.syslogText(); !pattern.Match(text) {
				return fmt.Errorf("the denial was %v, and syslog ends with %s", denial, text[max(0, len(text)-3000):])
			}
			return nil
		})
	}
	wait.Until(w.t, "the status shows a delivery", func() bool {
		s, err := admin.Status().Call(w.t.Context(), w.Admin(w.t, demodata.Zhujian), admin.None{})
		w.must(err)
		return !s.Syslog.LastDelivery.IsZero() && !s.Syslog.TLS
	})
}
