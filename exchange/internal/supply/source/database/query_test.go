package database

import (
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/internal/supply/source"
)

func TestDerivedScan(t *testing.T) {
	t.Parallel()
	for lookup, want := range map[string]string{
		"SELECT a FROM t WHERE id=$1": "SELECT a FROM t WHERE id IS NOT NULL",
		"SELECT '=?' FROM t WHERE `号`=? AND b<>'limit' LIMIT 1": "SELECT '=?' FROM t WHERE `号` IS NOT NULL " +
			"AND b<>'limit' ",
		"SELECT a FROM t WHERE m=@p1 OR f=@p1":         "SELECT a FROM t WHERE m IS NOT NULL OR f IS NOT NULL",
		"SELECT sum(a) FROM t WHERE id=:1 GROUP BY id": "SELECT sum(a) FROM t WHERE id IS NOT NULL GROUP BY id",

		"SELECT ?, count(*) FROM t": "", "SELECT $1 FROM t WHERE id=$1": "", "SELECT a FROM f($1)": "",
		"SELECT TOP 1 a FROM t WHERE id=@p1": "", "SELECT a FROM t WHERE id>=$1": "",
	} {
		if got := newQuery(Query{SQL: lookup}, &source.Mapping{}, false).Scan; got != want {
			t.Errorf("%s: got %q", lookup, got)
		}
	}
}

func FuzzDerivedScan(f *testing.F) {
	f.Add(`SELECT a FROM t WHERE "id" = $1 /* ? */ LIMIT 1`)
	f.Fuzz(func(t *testing.T, lookup string) {
		scan := newQuery(Query{SQL: lookup}, &source.Mapping{}, false).Scan
		if scan != "" && !strings.Contains(scan, "IS NOT NULL") {
			t.Errorf("%q gives %q", lookup, scan)
		}
	})
}

func TestFingerprintIgnoresTimeOfQuery(t *testing.T) {
	t.Parallel()
	q := newQuery(Query{}, &source.Mapping{}, false)
	q.item.CellFormat.Zone = time.UTC
	q.clock = func() time.Time { return time.Date(2026, 1, 2, 9, 0, 0, 0, time.UTC) }
	of := func(clock string) fingerprint { return q.fingerprint([]string{"2026-01-02 " + clock}) }
	if of("09:00:00") != of("09:00:01") || of("08:00:00") == of("08:00:01") {
		t.Error("only the present time may be left out")
	}
}
