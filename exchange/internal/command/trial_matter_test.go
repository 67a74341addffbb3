//go:build e2e

package command

import (
	"path/filepath"
	"regexp"
	"strings"
)

// ownMatter follows the manual's section on matters, with its files, then edits the matter and publishes it again.
func (sh terminal) ownMatter() {
	_, page, _ := strings.Cut(manualPage(sh.t, "trial"), "## Try your own matter")
	files := map[string]string{}
	for _, m := range regexp.MustCompile("(?ms)^`(\\S+)`\n\n```\\w+\n(.*?)^```").FindAllStringSubmatch(page, -1) {
		files[m[1]] = m[2]
		writeFile(sh.t, filepath.Join(sh.dir, m[1]), m[2])
	}
	const edited = " allowance.yaml | xinqiao trial matter -"
	sh.expect("!xinqiao matter check allowance.yaml --config xinqiao-trial/requester/node.yaml",
		"gap: the roster has no supervisor")
	sh.expect("!xinqiao trial matter allowance.yaml", "run xinqiao item add my/household")
	sh.expect("!sed s/requester/minzheng/"+edited, "write lead: requester")

	commands := regexp.MustCompile(`(?m)^\$ (.*)$`).FindAllStringSubmatch(page, -1)
	var out, connection, id string
	for _, command := range commands {
		out = sh.expect(strings.NewReplacer("CONNECTION", connection, " ID ", " "+id+" ").Replace(command[1]))
		switch {
		case strings.Contains(command[1], "trial matter"):
			connection = regexp.MustCompile(`--node .*`).FindString(out)
		case strings.Contains(command[1], "case plan"):
			id = regexp.MustCompile(`\b[0-9a-f]{32}\b`).FindString(out)
			sh.expect("!xinqiao case submit --form signed.json --plan "+id+" "+connection,
				"check /sheets/0/root in the file of --form")
			for _, root := range regexp.MustCompile(`([0-9a-f]{64})`).FindAllStringSubmatch(out, -1) {
				files["signed.json"] = strings.Replace(files["signed.json"], "ROOT", root[1], 1)
			}
			writeFile(sh.t, filepath.Join(sh.dir, "signed.json"), files["signed.json"])
		}
	}
	if len(commands) > 10 || !regexp.MustCompile(`open +true`).MatchString(out) ||
		!strings.Contains(out, "2025-03-01") {
		sh.t.Fatalf("the case after %d commands:\n%s", len(commands), out)
	}
	sh.expect("xinqiao ledger export --case-certificate "+id+" --out case.html "+connection, "Wrote case.html")
	sh.expect("xqverify case.html --trust xinqiao-trial/trust.json --lang en",
		"PROVEN", "Materials: 4", "≤ 60000: yes", "2025-03-01")
	sh.expect("!xinqiao ledger export --case-certificate TRIAL-1 --out refused.html "+connection, "not a case number")
	sh.expect("!xinqiao ledger export --certificate "+id+" --out refused.html "+connection, "XQ-REQ-NOT-FOUND")
	sh.expect("!test -e refused.html")

	sh.expect("!sed s/name:/nom:/"+edited, "has no field nom", "name 姓名")
	sh.expect(`sed 's/60000"]}}, basis: consent/50000"]}}, basis: statutory_duty, `+
		`statute: [{act: 育儿补贴办法, article: 第一条, duty: 审核}]/'`+edited, "Published")

	sh.expect(`sed 's/applicant, child/applicant/; /birth_date: value/s/consent/deceased/'`+edited, "Published")
	out = sh.expect("xinqiao case plan --form parties.json --matter 000799001000 --case TRIAL-HEIR " + connection)
	child := regexp.MustCompile(`\d{17}[\dX]`).FindAllString(files["parties.json"], -1)[1] // as on the papers
	sh.expect("echo "+child+" | xinqiao case submit --plan "+regexp.MustCompile(`\b[0-9a-f]{32}\b`).FindString(out)+
		" --confirm-name child=not-compared:op-1,op-2 --number-file child=-"+
		" --sheet applicant="+regexp.MustCompile(`[0-9a-f]{64}`).FindString(out)+":1 --evidence signed.json"+
		" --operator op-1 --supervisor op-3 --officer op-1 --officer op-2 --deceased child --relative applicant"+
		" --kinship parent --interest benefits --death-evidence births.csv --kinship-evidence household.csv "+
		connection, "正在核实死亡事实")
}
