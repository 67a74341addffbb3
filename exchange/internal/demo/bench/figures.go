package bench

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
)

// figures are what all nodes together have done since their start.
type figures struct {
	cpu  float64            // seconds
	wait float64            // seconds that holders waited for entries to stand, all together
	made float64            // of how many entries
	done map[string]float64 // operations, and bytes under names that say so
}

// The metrics that are read, as nodes print them.
const (
	cpuMetric        = "process_cpu_seconds_total"
	waitMetric       = "xinqiao_ledger_append_seconds_sum"
	madeMetric       = "xinqiao_ledger_append_seconds_count"
	operationsMetric = `xinqiao_crypto_operations_total{operation="`
	bytesMetric      = `xinqiao_crypto_bytes_total{operation="`
)

func readFigures(ctx context.Context, c *demo.Cluster) (figures, error) {
	f := figures{done: map[string]float64{}}
	for _, s := range c.Sites {
		status, page, err := c.Get(ctx, s.Dept, "/metrics")
		if err == nil && status != http.StatusOK {
			err = fmt.Errorf("status %d", status)
		}
		if err == nil {
			err = f.add(page)
		}
		if err != nil {
			return f, fmt.Errorf("metrics of %s: %w", s.Dept, err)
		}
	}
	return f, nil
}

// add takes in one node's metrics.
func (f *figures) add(page string) error {
	lines := bufio.NewScanner(strings.NewReader(page))
	for lines.Scan() {
		name, text, _ := strings.Cut(lines.Text(), " ")
		operation, isOperation := strings.CutPrefix(name, operationsMetric)
		bytes, isBytes := strings.CutPrefix(name, bytesMetric)
		if name != cpuMetric && name != waitMetric && name != madeMetric && !isOperation && !isBytes {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		switch {
		case isOperation:
			f.done[strings.TrimSuffix(operation, `"}`)] += value
		case isBytes:
			f.done[strings.TrimSuffix(bytes, `"}`)+"_bytes"] += value
		case name == waitMetric:
			f.wait += value
		case name == madeMetric:
			f.made += value
		default:
			f.cpu += value
		}
	}
	return lines.Err()
}

func (f figures) minus(o figures) figures {
	d := figures{cpu: f.cpu - o.cpu, wait: f.wait - o.wait, made: f.made - o.made, done: map[string]float64{}}
	for name, n := range f.done {
		d.done[name] = n - o.done[name]
	}
	return d
}

// watchMemory reads what nodes together have in memory every so often, until the function that it
// returns is called, which returns it in MiB.
func watchMemory(ctx context.Context, c *demo.Cluster, every time.Duration, nodes ...exchange.Dept) func() []int {
	ctx, stop := context.WithCancel(ctx)
	seen := make(chan []int, 1)
	go func() {
		var list []int
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				seen <- list
				return
			case <-tick.C:
				total := 0
				for _, dept := range nodes {
					total += c.Memory(dept)
				}
				list = append(list, total>>20)
			}
		}
	}()
	return func() []int { stop(); return <-seen }
}

// report sets what the nodes used against the price of what they could not do
// without.
func report(l load, did figures, prices map[string]float64) Report {
	r := Report{Exchanges: len(l.latencies), Consents: l.consents, Errors: l.errors, Operations: map[string]float64{}, Prices: prices,
		ExchangesPerSecond: float64(len(l.latencies)) / l.took.Seconds(), P50: ms(l.quantile(0.5)), P99: ms(l.quantile(0.99))}
	n, crypto := float64(max(1, len(l.latencies))), 0.0
	for name, count := range did.done {
		r.Operations[name] = count / n
		crypto += count * prices[name]
	}
	r.Verifications = r.Operations["verify"] + r.Operations["verify_again"]
	r.CPUMillis, r.CryptoMillis = did.cpu*1e3/n, crypto/1e3/n
	if crypto > 0 {
		r.CPUOverCrypto = did.cpu * 1e6 / crypto
	}
	return r
}
