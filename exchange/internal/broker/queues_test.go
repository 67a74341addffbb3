package broker

import (
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
)

func TestQueueStatsShowABacklog(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		b := w.sites[asker].broker
		must[exchange.Answer](t)(w.askWith("k", question(w.consent(1))))
		w.setFate(func(exchange.Dept) fate { return refuse })
		if err := b.acknowledge(t.Context()); err == nil {
			t.Fatal("acknowledged without a quorum")
		}
		w.advance(time.Minute)
		want := []jobs.Stats{{Name: "ack", Depth: 1, Age: time.Minute, Failures: 1},
			{Name: "denials"}, {Name: "disposed"}, {Name: "taskdue"}, {Name: "unsaid"}, {Name: "unsettled"}}
		got := append(b.QueueStats(), b.corrections.QueueStats(), b.licences.QueueStats())
		if !slices.Equal(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
