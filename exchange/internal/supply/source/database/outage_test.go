//go:build e2e

package database_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/testkit/wait"
)

// caller asks one question again and again.
type caller struct {
	item    exchange.Item
	subject exchange.Subject
	right   func(value string, err error) bool // what is true of the subject
	always  bool                               // it does not need the database
	heard   [2]atomic.Int32                    // answers, and failures
}

func (c *caller) ask(ctx context.Context, r *register, d *department.Sources, away *atomic.Int32) {
	before := away.Load()
	m, err := d.Fetch(ctx, Permit(r.t, "minzheng", c.item), c.subject)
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
		QuotesNobody(r.t, err)
	}
}

// underLoad ends the server, once as for maintenance and once as a failing machine does, while
// many ask. Nobody hears a wrong answer, and all are answered again when it is back.
func (r *register) underLoad(d *department.Sources) {
	r.t.Helper()
	r.side().Put(Wife(), Issue(r.t, r.k, Wife(), Marriage, "已婚"))
	if err := d.Vault.Put(Wife(), Issue(r.t, r.k, Wife(), Household, "4")); err != nil {
		r.t.Fatal(err)
	}
	callers := []*caller{{item: Household, subject: Wife(), always: true,
		right: func(v string, err error) bool { return err == nil && v == "4" }}}
	for range 4 {
		callers = append(callers,
			&caller{item: Marriage, subject: Wife(),
				right: func(v string, err error) bool { return err == nil && v == "已婚" }},
			&caller{item: Marriage, subject: Person("990102199001010010"),
				right: func(_ string, err error) bool { return errors.Is(err, source.ErrNoRecord) }})
	}
	ctx, stop := context.WithCancel(r.t.Context())
	var away atomic.Int32 // odd while the server is gone
	var wg sync.WaitGroup
	for _, c := range callers {
		wg.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
				c.ask(ctx, r, d, &away)
				r.at.Move(time.Second) // a source that has failed rests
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
