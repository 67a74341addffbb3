package bench

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestReport: CPU time over the price of what was done in it, and figures of which
// only the difference counts.
func TestReport(t *testing.T) {
	t.Parallel()
	page := func(cpu, signed, sealed string) string {
		return "# TYPE process_cpu_seconds_total counter\nprocess_cpu_seconds_total " + cpu +
			"\nxinqiao_crypto_operations_total{operation=\"sign\"} " + signed +
			"\nxinqiao_crypto_bytes_total{operation=\"seal\"} " + sealed + "\nxinqiao_ledger_entries 7\n"
	}
	before, after := figures{done: map[string]float64{}}, figures{done: map[string]float64{}}
	for _, in := range []struct {
		to   *figures
		text string
	}{{&before, page("1.5", "100", "1e+06")}, {&before, page("0.5", "0", "0")}, {&after, page("2.5", "140", "3e+06")}, {&after, page("1.5", "10", "0")}} {
		if err := in.to.add(in.text); err != nil {
			t.Fatal(err)
		}
	}
	l := load{took: 2 * time.Second, latencies: []time.Duration{3 * time.Millisecond, time.Millisecond, 2 * time.Millisecond, 9 * time.Millisecond}, consents: 1}
	r := report(l, after.minus(before), map[string]float64{"sign": 4000, "seal_bytes": 0.4, "verify": 1e9})
	want := Report{ExchangesPerSecond: 2, P50: 3, P99: 9, CPUOverCrypto: 2, Exchanges: 4, Consents: 1, CPUMillis: 500, CryptoMillis: 250,
		Operations: map[string]float64{"sign": 12.5, "seal_bytes": 500_000}, Prices: r.Prices}
	if diff := cmp.Diff(want, r); diff != "" {
		t.Error(diff)
	}
	if err := after.add("process_cpu_seconds_total many\n"); err == nil {
		t.Error("a figure that is no number is taken")
	}
}

// TestPrices: everything that nodes count has a price.
func TestPrices(t *testing.T) {
	prices, err := measurePrices(1)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"sign", "verify", "verify_again", "encrypt", "decrypt", "hash_bytes", "seal_bytes", "channel_bytes"} {
		if prices[name] <= 0 {
			t.Errorf("%s costs %v", name, prices[name])
		}
	}
	if prices["verify_again"] < prices["verify"] || prices["channel_bytes"] < prices["hash_bytes"] {
		t.Errorf("these cannot be: %v", prices)
	}
}

// TestMixes: a thousand questions in a row have a profile's very shares, wherever they begin.
func TestMixes(t *testing.T) {
	t.Parallel()
	for _, m := range mixes() {
		if named, err := MixNamed(m.Name); err != nil || named.Name != m.Name {
			t.Errorf("%s: %v", m.Name, err)
		}
		for _, from := range []int{0, 1, 4711} {
			left := make([]int, len(m.sizes))
			for i, s := range m.sizes {
				left[i] = s.share
			}
			for n := range 1000 {
				left[m.of(from+n)]--
			}
			if slices.ContainsFunc(left, func(n int) bool { return n != 0 }) {
				t.Errorf("%s from %d on: %v too few", m.Name, from, left)
			}
		}
	}
	if _, err := MixNamed("x"); err == nil {
		t.Error("any name is a profile")
	}
}
