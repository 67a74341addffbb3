//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"xinqiao/exchange/internal/demo"
)

// writeMatches checks a roll against the deaths that the demo's minzheng offers. A second match of the same roll gets
// one of its two signatures, and must later have the same hits.
func (r *records) writeMatches() {
	const (
		found  = "990102195001019012,王秀兰\n"
		unsure = "990102195001029018,李建国\n" // the register has another name
		masked = "990102********9011,周桂英\n"
	)
	before := r.system(r.installed, centre)
	after := r.system(r.current, centre)
	before.write("roll.csv", "身份证号,姓名\n"+found+unsure+masked+demo.Wife().ID+","+demo.WifeName+"\n")
	before.write("match-duty.json", fmt.Sprintf(`{"notAfter": %q,
		"statutes": [{"act": "社会保险经办条例", "article": "第二十六条", "duty": "核验待遇领取资格"}]}`,
		time.Now().AddDate(0, 0, 7).Format(time.RFC3339)))
	sign := func(sh shell, id, officer string) {
		sh.run(`xinqiao match sign %s --by %s --keyring %s/%[2]s/keys.xq --passphrase-file %[3]s/%[2]s/passphrase
			--out %[1]s-%[2]s.sig`, id, officer, centre)
	}
	prepare := func(number string) string {
		before.write("match.json", fmt.Sprintf(`{"holder": "minzheng", "item": "civil/deaths-match", "case": %q,
			"purpose": "retirement", "matter": "000714009000",
			"operator": "clerk-1", "supervisor": "chief-1"}`, number))
		id := decode[struct{ ID string }](r.t,
			before.run("xinqiao match prepare roll.csv --request match.json --duty match-duty.json -o json")).ID
		sign(before, id, "clerk-1")
		return id
	}
	finish := func(sh shell, id string) (hits string) {
		sign(sh, id, "chief-1")
		sh.run("xinqiao match run %s --signature %[1]s-clerk-1.sig --signature %[1]s-chief-1.sig --out %[1]s.csv", id)
		return readFile(r.t, filepath.Join(r.dir, id+".csv"))
	}

	done := prepare("MATCH-1")
	hits := finish(before, done)
	waiting := prepare("MATCH-2")
	r.recordAPI(centre, "/matches/"+done, "", `"found":1`, `"unsure":1`, `"absent":1`, `"notSent":1`)
	r.recordAPI(centre, "/matches", "", "RS-MATCH-1", done, waiting)
	r.recordReport(done, "hits", "990102195001019012", "990102195001029018")
	r.recordReport(done, "not-sent", "damaged_id")
	r.recordReport(waiting, "roll", demo.Wife().ID)
	r.unfinished = append(r.unfinished, func() {
		if got := finish(after, waiting); got != hits {
			r.t.Errorf("the same roll now has the hits %q, want %q", got, hits)
		}
	})
}

// recordReport records one of a match's CSV files.
func (r *records) recordReport(match, report string, want ...string) {
	r.t.Helper()
	path := "/api/v1/matches/" + match + "/reports/" + report
	r.record(path, func() (string, error) {
		text, _, err := r.client(centre).Send(r.t.Context(), http.MethodGet, path, "", nil)
		if err != nil {
			return "", err
		}
		quoted, err := json.Marshal(string(text))
		return string(quoted), err
	}, want...)
}
