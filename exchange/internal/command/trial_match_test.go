//go:build e2e

package command

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/internal/command/internal/trial"
)

const (
	deathRegister = "身份证号,姓名,死亡日期\n990102198808080037,测一,2020-03-04\n99010219900101001X,测二,2021-05-06\n"
	// pensionRoll has a found person, an unsure one, an absent one, a bad line and a repeat.
	pensionRoll = "姓名,身份证号\n测一,990102198808080037\n@测三,99010219900101001x\n测四,990102199001010022\n" +
		"测五,990102********0011\n测一,990102198808080037\n"
	pensionHits = "id,name,result,line\n990102198808080037,测一,found,2\n99010219900101001X,'@测三,unsure,3\n"
)

// matchRolls matches a roll with the trial's command, and then with those of a real department.
func (sh terminal) matchRolls() {
	const add = "xinqiao item add --config xinqiao-trial/holder/node.yaml --file deaths.csv --in-force '死亡日期:*' "
	writeFile(sh.t, filepath.Join(sh.dir, "deaths.csv"), deathRegister)
	writeFile(sh.t, filepath.Join(sh.dir, "roll.csv"), pensionRoll)
	sh.expect(add + "civil/deaths-match --match --matches 2")
	const match = "xinqiao trial match civil/deaths-match "
	sh.expect("!"+match+"roll.csv", "share the item first")
	sh.expect("xinqiao trial share civil/deaths-match", match)
	sh.expect("!xinqiao trial match civil/marriage roll.csv", "item add --match")
	sh.expect("!"+match+"roll.csv --out roll.csv", "would replace the roll")
	sh.expect("!truncate -s 129M large.csv;"+match+"large.csv", "128 MiB")
	sh.expect("!cut -d, -f2 roll.csv |"+match+"- --lang zh", "比对需要每个人的姓名", "--name-column")
	sh.expect(`!printf "id,name\n990102198808080036,测一\n" |`+match+"-", "none of the 1 lines", "--synthetic=false")
	const coded = `!printf "id,name,状态\n990102198808080037,测一,2\n" |` + match + "- "
	sh.expect(coded+"--lang zh", "带有 '状态:2' 的行", "--not-in-force")
	sh.expect(coded+"--not-in-force 状态:2", "you have said that such a line does not count")
	sh.expect("touch hits.csv;"+match+
		"roll.csv --out hits.csv --not-sent bad.csv; stat -c mode=%a hits.csv; cat bad.csv",
		"repeated lines 1 found 1 unsure 1 absent 1", "NOT checked line 5", "no benefit may stop",
		"mode=600", "5,damaged_id")
	if got := sh.expect("cat hits.csv"); got != pensionHits {
		sh.t.Errorf("hits.csv:\n%s\nwant:\n%s", got, pensionHits)
	}
	sh.expect(add + "civil/deaths --field died_on=死亡日期 --basis statutory_duty --statute '试用 第一条'")
	sh.expect("xinqiao trial share civil/deaths")
	sh.matchStepByStep()
	sh.expect(match+"roll.csv --out third.csv || echo exit=$?; test ! -e third.csv",
		"XQ-DENY-MATCHES", "limits.matches", "exit=4")
}

func (sh terminal) matchStepByStep() {
	flags, err := trial.Trial{Dir: filepath.Join(sh.dir, "xinqiao-trial")}.ClientFlags()
	if err != nil {
		sh.t.Fatal(err)
	}
	const common = `{"holder": "holder", "purpose": "trial", "matter": "000000000001", "case": "ＲＳ-1", `
	for name, text := range map[string]string{
		"request.json": common + `"item": "civil/deaths-match", "operator": "match-op", "supervisor": "match-boss"}`,
		"each.json": common + `"item": "civil/deaths", "operator": "op-1", "subject": {"kind": "person", "id": "{id}"},
			"fields": [{"field": "died_on", "mode": "value"}]}`,
		"duty.json": fmt.Sprintf(`{"statutes": [{"act": "试用", "article": "第一条", "duty": "核验"}], "notAfter": %q}`,
			time.Now().AddDate(0, 0, 7).Format(time.RFC3339)),
	} {
		writeFile(sh.t, filepath.Join(sh.dir, name), text)
	}
	node := strings.Join(flags, " ")
	sh.expect("xinqiao match prepare roll.csv --request request.json --duty duty.json -o json >match.json "+node,
		"--by match-boss")
	id := strings.TrimSpace(sh.expect(`sed -n 's/^  "id": "\(.*\)",/\1/p' match.json`))
	match := func(verb string) string { return fmt.Sprintf("xinqiao match %s %s %s ", verb, id, node) }
	sh.expect(match("show")+"--roll -", "id,name 990102198808080037,测一 99010219900101001X,'@测三 990102199001010022,测四")
	sh.expect(match("sign")+"--by match-op --private-key xinqiao-trial/match-op.key --out op.sig", "of 3 people", "case RS-1")
	run := match("run") + "--out hits.xlsx "
	sh.expect("!"+run+"--signature op.sig", "awaiting the signature of match-boss")
	const offline = "xinqiao match sign match.json --by match-boss --out boss.sig --private-key xinqiao-trial/"
	sh.expect("!"+offline+"match-op.key;"+run+"--signature boss.sig", "the signature of match-boss is invalid")
	sh.expect(offline+"match-boss.key;"+run+"--signature op.sig --signature boss.sig", "found 1")
	if got := sh.expect(match("run") + "--out - 2>/dev/null"); got != pensionHits {
		sh.t.Errorf("the resumed match printed:\n%s", got)
	}
	sh.expect("!"+run+"--not-sent ./hits.xlsx", "give each its own file")
	for _, hits := range []string{"hits.csv", "hits.xlsx"} {
		sh.expect("xinqiao ask each.json --duty duty.json --table "+hits+" "+node, "2020-03-04", "2021-05-06")
	}
	// The item compares names, and the second hit has another one.
	sh.expect("!"+match("confirm")+"--item civil/deaths --field died_on --out -", "2020-03-04",
		"unsure,3,denied,XQ-DENY-IDENTITY")
	sh.expect("xinqiao match list "+node, id, "the match is done")
}
