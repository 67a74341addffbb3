package itemdraft

import "testing"

func TestQuerySyntax(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"postgres://h/d":  `SELECT "ID" AS subject_id FROM (SELECT * FROM t) AS q WHERE q."ID" = $1`,
		"opengauss://h/d": `SELECT "ID" AS subject_id FROM (SELECT * FROM t) AS q WHERE q."ID" = $1`,
		"oracle://h/d":    `SELECT "ID" AS subject_id FROM (SELECT * FROM t) q WHERE q."ID" = :1`,
		"sqlserver://h/d": `SELECT "ID" AS subject_id FROM (SELECT * FROM t) AS q WHERE q."ID" = @p1`,
		"mariadb://h/d":   "SELECT `ID` AS subject_id FROM (SELECT * FROM t) AS q WHERE q.`ID` = ?",
	} {
		q := query{sql: "SELECT * FROM t", syntax: syntaxOf(url)}
		d := &draft{subjectColumns: subjectColumns{subject: &column{name: "ID"}}}
		if got := q.mapping(d)[0].Value; got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
}
