//go:build e2e

package source_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/nodetest/wait"
	"xinqiao/exchange/source"
)

// caller asks one question again and again.
type caller struct {
	item    exchange.Item
	subject exchange.Subject
	right   func(value string, err error) bool // what is true of the subject
	always  bool                               // it does not need the database
	heard   [2]atomic.Int32                    // answers, and failures
}

func (c *caller) ask(ctx context.Context, r *register, d *source.Department, away *atomic.Int32) {
	before := away.Load()
	m, err := d.Fetch(ctx, permit(r.t, "minzheng", c.item), c.subject)
	if ctx.Err() != nil {
		return
	}
	value := ""
	if err == nil {
		value = m.Disclosures[0].Value
	}
	gone := before%2 == 1 && away.Load() == before
	switch {
	case c.right(value, err) && (c.always || !gone):
		c.heard[0].Add(1)
	case err == nil || c.always || exchange.Is(err, exchange.NotFound) || exchange.Is(err, exchange.Integrity): // the latter two are told as findings
		r.t.Errorf("%s, with the database gone: %v: %q, %v", c.item, gone, value, err)
	default:
		c.heard[1].Add(1)
		quotesNobody(r.t, err)
	}
}

// underLoad ends the server, once as for maintenance and once as a failing machine does, while
// many ask. Nobody hears a wrong answer, and all are answered again when it is back.
func (r *register) underLoad(d *source.Department) {
	r.t.Helper()
	r.side().put(wife(), issue(r.t, r.k, wife(), marriage, "已婚"))
	if err := d.Vault.Put(wife(), issue(r.t, r.k, wife(), household, "4")); err != nil {
		r.t.Fatal(err)
	}
	callers := []*caller{{item: household, subject: wife(), always: true, right: func(v string, err error) bool { return err == nil && v == "4" }}}
	for range 4 {
		callers = append(callers,
			&caller{item: marriage, subject: wife(), right: func(v string, err error) bool { return err == nil && v == "已婚" }},
			&caller{item: marriage, subject: person("990102199001010010"), right: func(_ string, err error) bool { return errors.Is(err, source.ErrNoRecord) }})
	}
	ctx, stop := context.WithCancel(r.t.Context())
	var away atomic.Int32 // odd while the server is gone
	var wg sync.WaitGroup
	for _, c := range callers {
		wg.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
				c.ask(ctx, r, d, &away)
				r.at.move(time.Second) // a source that has failed rests
			}
		})
	}
	defer wg.Wait()
	defer stop()
	all := func(what int) {
		r.t.Helper()
		for _, c := range callers {
			heard := &c.heard[what]
			if c.always {
				heard = &c.heard[0]
			}
			before := heard.Load()
			wait.Until(r.t, string(c.item)+" is answered or refused", func() bool { return heard.Load() != before })
		}
	}
	for _, how := range []syscall.Signal{r.close, r.fail} {
		all(0)
		_ = r.owner.Close()
		r.stop(how)
		away.Add(1)
		all(1)
		away.Add(1)
		r.owner = r.start()
	}
	all(0)
}
