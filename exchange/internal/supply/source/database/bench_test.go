//go:build e2e

package database_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
)

var registerRows = flag.Int("register-rows", 20_000, "rows of the register that the benchmarks generate")

// BenchmarkDatabaseLookup asks about subjects with and without a row. CPU is that of this process.
func BenchmarkDatabaseLookup(b *testing.B) {
	b.Run("PostgreSQL", func(b *testing.B) { benchmarkLookup(b, postgres(b)) })
	b.Run("MySQL", func(b *testing.B) { benchmarkLookup(b, mysql8(b)) })
}

func benchmarkLookup(b *testing.B, p product) {
	const scan = "SELECT id AS subject_id, v FROM register.large"
	s, h := newServer(b, p), NewHolder(b)
	db, url := s.start(), filepath.Join(h.Dir, "url")
	exec := func(statement string) {
		_, err := db.Exec(statement)
		h.Must(err)
	}
	exec("CREATE SCHEMA register; CREATE TABLE register.large (id varchar(18) PRIMARY KEY, v text); " + s.role)
	for next := 0; next < *registerRows; {
		var rows []string
		for ; next < *registerRows && len(rows) < 50_000; next++ {
			rows = append(rows, "('"+Numbered(next)+"', '已婚')")
		}
		exec("INSERT INTO register.large VALUES " + strings.Join(rows, ","))
	}
	h.Must(os.WriteFile(url, []byte(s.url("exchange", s)), 0o600))
	h.IndexDir = b.TempDir()
	h.Must(h.AttachYAML(fmt.Sprintf("database: {url_file: %q, queries: {%s: {about: person, "+
		"sql: %q, scan: %q, stored_rows: true}}}",
		url, Marriage, scan+" WHERE id = "+p.identity, scan), exchange.Real,
		exchange.CatalogueField{Name: "v", Type: "text"}))
	start := time.Now()
	h.Must(h.Probe(b.Context()))
	scanned, permit := time.Since(start), PermitField(b, "zhujian", "minzheng", Marriage, "v")
	h.Want(IDNone, "v", NoRecord)

	for i, name := range []string{"record", "no record"} {
		b.Run(name, func(b *testing.B) {
			cpu, took := CPUTime(), []time.Duration{}
			for b.Loop() {
				subject := exchange.Subject{Kind: exchange.Person, ID: IDNone}
				if i == 0 {
					subject.ID = Numbered(len(took) * 7919 % *registerRows)
				}
				start := time.Now()
				_, err := h.Fetch(b.Context(), permit, subject)
				if took = append(took, time.Since(start)); err != nil && !exchange.Is(err, exchange.NotFound) {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64((CPUTime()-cpu).Microseconds())/float64(b.N), "cpu-µs/op")
			b.ReportMetric(slices.Max(took).Seconds()*1000, "slowest-ms")
			b.ReportMetric(scanned.Seconds(), "scan-s")
		})
	}
}
