//go:build e2e

package source_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
)

// BenchmarkDatabaseLookup asks about subjects with and without a row. CPU is that of this process.
func BenchmarkDatabaseLookup(b *testing.B) {
	b.Run("PostgreSQL", func(b *testing.B) { benchmarkLookup(b, postgres(b)) })
	b.Run("MySQL", func(b *testing.B) { benchmarkLookup(b, mysql8(b)) })
}

func benchmarkLookup(b *testing.B, p product) {
	const scan = "SELECT id AS subject_id, v FROM register.large"
	s, h := newServer(b, p), newHolder(b)
	db, url := s.start(), filepath.Join(h.dir, "url")
	exec := func(statement string) {
		_, err := db.Exec(statement)
		h.must(err)
	}
	exec("CREATE SCHEMA register; CREATE TABLE register.large (id varchar(18) PRIMARY KEY, v text); " + s.role)
	for next := 0; next < *registerRows; {
		var rows []string
		for ; next < *registerRows && len(rows) < 50_000; next++ {
			rows = append(rows, "('"+numbered(next)+"', '已婚')")
		}
		exec("INSERT INTO register.large VALUES " + strings.Join(rows, ","))
	}
	h.must(os.WriteFile(url, []byte(s.url("exchange", s)), 0o600))
	h.indexDir = b.TempDir()
	h.must(h.attach(fmt.Sprintf("database: {url_file: %q, queries: {%s: {about: person, "+
		"sql: %q, scan: %q, stored_rows: true}}}",
		url, marriage, scan+" WHERE id = "+p.identity, scan), exchange.Real, exchange.CatalogueField{Name: "v", Type: "text"}))
	start := time.Now()
	h.must(h.Probe(b.Context()))
	scanned, permit := time.Since(start), permitField(b, "zhujian", "minzheng", marriage, "v")
	h.want(idNone, "v", noRecord)

	for i, name := range []string{"record", "no record"} {
		b.Run(name, func(b *testing.B) {
			cpu, took := cpuTime(), []time.Duration{}
			for b.Loop() {
				subject := exchange.Subject{Kind: exchange.Person, ID: idNone}
				if i == 0 {
					subject.ID = numbered(len(took) * 7919 % *registerRows)
				}
				start := time.Now()
				_, err := h.Fetch(b.Context(), permit, subject)
				if took = append(took, time.Since(start)); err != nil && !exchange.Is(err, exchange.NotFound) {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64((cpuTime()-cpu).Microseconds())/float64(b.N), "cpu-µs/op")
			b.ReportMetric(slices.Max(took).Seconds()*1000, "slowest-ms")
			b.ReportMetric(scanned.Seconds(), "scan-s")
		})
	}
}
