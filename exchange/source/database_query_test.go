package source

import (
	"strings"
	"testing"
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
		if got := newQuery(Query{SQL: lookup}, &mapping{}, false).Scan; got != want {
			t.Errorf("%s: got %q", lookup, got)
		}
	}
}

func FuzzDerivedScan(f *testing.F) {
	f.Add(`SELECT a FROM t WHERE "id" = $1 /* ? */ LIMIT 1`)
	f.Fuzz(func(t *testing.T, lookup string) {
		scan := newQuery(Query{SQL: lookup}, &mapping{}, false).Scan
		if scan != "" && !strings.Contains(scan, "IS NOT NULL") {
			t.Errorf("%q gives %q", lookup, scan)
		}
	})
}
