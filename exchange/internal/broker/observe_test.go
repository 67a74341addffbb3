package broker

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/lookup"
)

func TestBothNodesMeasureAnExchange(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		var seen []string
		observe := func(peer exchange.Dept, succeeded bool, _ time.Duration) {
			seen = append(seen, fmt.Sprint(peer, " ", succeeded))
		}
		w.sites[asker].reconfigure(func(c *siteConfig) { c.Broker.ObserveAsk = observe })
		w.sites[holder].reconfigure(func(c *siteConfig) { c.Broker.ObserveAnswer = observe })
		success := []string{string(asker) + " true", string(holder) + " true"}
		failure := []string{string(asker) + " false", string(holder) + " false"}
		id := w.consent(5)
		for name, c := range map[string]struct {
			source error
			change func(*exchange.Question)
			want   []string
		}{
			"allowed":          {want: success},
			"no record":        {source: &exchange.Error{Kind: exchange.NotFound}, want: success},
			"denied":           {change: func(q *exchange.Question) { q.Subject = stranger() }, want: success},
			"source down":      {source: errors.New("down"), want: failure},
			"held export":      {source: lookup.Outage{Err: lookup.ErrHeld}, want: failure},
			"withheld absence": {source: lookup.ErrHeld},
			"unknown holder":   {change: func(q *exchange.Question) { q.Holder = "nobody" }},
		} {
			seen = nil
			w.sites[holder].source.fail = c.source
			q := question(id)
			if c.change != nil {
				c.change(&q)
			}
			if _, err := w.askWith(rand.Text(), q); !slices.Equal(seen, c.want) {
				t.Errorf("%s: measured %q, want %q; the exchange ended with %v", name, seen, c.want, err)
			}
		}
	})
}
