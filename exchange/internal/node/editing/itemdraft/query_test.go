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

func TestOnlyPlainQueriesCanBeStoredRows(t *testing.T) {
	t.Parallel()
	for sql, want := range map[string]string{
		"SELECT * FROM homes":                                                  "homes",
		`SELECT * FROM "public"."低保 名册"`:                                       "低保 名册",
		"select id, `a b` AS c\nfrom r.`homes`":                                "homes",
		"SELECT * FROM homes WHERE kind IN ('a', 'b') AND area > 0 ORDER BY 1": "homes",

		"SELECT id, sum(amount) FROM pay GROUP BY id":                "",
		"SELECT id FROM pay GROUP BY id":                             "",
		"SELECT id, pay.total FROM pay":                              "",
		"SELECT * FROM people, totals":                               "",
		"SELECT * FROM people JOIN totals USING (id)":                "",
		"SELECT * FROM totals()":                                     "",
		"SELECT * FROM people WHERE total(id) = 0":                   "",
		"SELECT * FROM people WHERE id NOT IN (SELECT id FROM pay)":  "",
		"SELECT * FROM people WHERE true UNION SELECT * FROM totals": "",
		"WITH homes AS (SELECT 1) SELECT * FROM homes":               "",
	} {
		if got := soleRelation(sql); got != want {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
	}
}

func TestReloadsAreAskedWithoutADefault(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{
		neverReloaded: "never_reloaded", "原样存储": "stored_rows", later: "",
	} {
		replies := []string{"", "yes", "no", typed}
		d := &draft{Request: Request{Query: "SELECT * FROM totals"}, asked: map[int][]string{}}
		d.askReloads(d.askOwner)
		if len(d.reloads.mapping()) > 0 {
			t.Errorf("a script declares %v", d.reloads)
		}
		d.prompt = func(string) (reply string, _ error) {
			reply, replies = replies[0], replies[1:]
			return reply, nil
		}
		d.askReloads(d.askOwner)
		got := ""
		for _, p := range d.reloads.mapping() {
			got += p.Key
		}
		if got != want || len(replies) > 0 {
			t.Errorf("%s: got %q, with the replies %q left", typed, got, replies)
		}
	}
}

func TestLookupSelectsTheSubjectsBirthDate(t *testing.T) {
	t.Parallel()
	q := query{sql: "SELECT * FROM t", syntax: syntaxOf("postgres://h/d")}
	d := &draft{columns: []*column{{name: "ID"}, {name: "配偶出生日期"}, {name: "出生日期"}}}
	d.subject = d.columns[0]
	const want = `SELECT "ID" AS subject_id, "出生日期" AS "_出生日期" FROM (SELECT * FROM t) AS q WHERE q."ID" = $1`
	if got := q.mapping(d)[0].Value; got != want {
		t.Errorf("got %s", got)
	}
}
