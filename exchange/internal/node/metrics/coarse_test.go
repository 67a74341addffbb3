package metrics

import (
	"testing"
	"time"

	"xinqiao/exchange/internal/core/jobs"
)

func TestOneExchangeDoesNotShow(t *testing.T) {
	t.Parallel()
	m := New("test", func(s Scrape) {
		s.counters("crypto_operations_total", "", "operation", map[string]uint64{"sign": 2049, "verify": 1023})
		s.counters("crypto_bytes_total", "", "operation", map[string]uint64{"seal": 1<<20 - 1})
		s.Queues([]jobs.Stats{{Name: "ack", Depth: 1}, {Name: "denials", Depth: 1, Age: time.Second},
			{Name: "disposed", Depth: 2, Age: time.Minute}})
	})
	for range batchSize - 1 {
		m.ObserveExchange(true, time.Second, time.Second)
	}
	wantSeries(t, m, `xinqiao_crypto_operations_total{operation="sign"} 2048`,
		`xinqiao_crypto_operations_total{operation="verify"} 0`, `xinqiao_crypto_bytes_total{operation="seal"} 0`,
		`xinqiao_queue_depth{queue="ack"} 1`, `xinqiao_queue_depth{queue="denials"} 0`,
		`xinqiao_queue_age_seconds{queue="denials"} 0`, `xinqiao_queue_depth{queue="disposed"} 2`,
		`xinqiao_exchange_decision_seconds_sum 0`)
	m.ObserveExchange(false, time.Second, time.Second)
	wantSeries(t, m, `xinqiao_exchange_decision_seconds_sum 20`, `xinqiao_exchanges_total{outcome="allowed"} 19`,
		`xinqiao_exchanges_total{outcome="denied"} 1`)
}
