//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/command/internal/trial"
)

const trialMatter = `matter: "000000000001"
lead: requester
title: {zh: 试用事项, en: Trial matter}
purpose: trial
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
needs:
  - {id: marriage, title: {zh: 婚姻登记, en: Marriage}, parties: [applicant], type: trial-material, origin: exchange,
     holder: holder, item: my/couples, views: {registered_on: value}, basis: consent}
`

// holdAndRecall shares a couples' register, accepts a wrong export of it, and recalls what was signed from that.
func (sh terminal) holdAndRecall() {
	const (
		husband, wife = "99010219900101001X", "990102198808080037"
		holder        = " --config xinqiao-trial/holder/node.yaml "
		requester     = " --config xinqiao-trial/requester/node.yaml "
		export        = "xinqiao-trial/holder/exports/couples.csv"
		hash          = "; xinqiao sm hash " + export + " > " + export + ".sm3"
	)
	signedBy := func(dept, role string) string {
		return fmt.Sprintf(" --config xinqiao-trial/%s/node.yaml --keyring %s.xq --passphrase-file %[2]s.passphrase\n",
			dept, "xinqiao-trial/administrators/"+dept+"/"+role)
	}
	rows := "男方身份证号,女方身份证号,登记日期\n"
	for i := range 5 {
		rows += fmt.Sprintf("9901021970010100%d7,9901021972020200%[1]d7,2016-05-20\n", i)
	}
	writeFile(sh.t, filepath.Join(sh.dir, "couples.csv"), rows+husband+","+wife+",2015-10-01\n")
	sh.expect("xinqiao item add my/couples --file couples.csv --subject 男方身份证号"+holder, "in column 女方身份证号")
	sh.expect("xinqiao trial share my/couples; xinqiao trial ask my/couples "+husband, "2015-10-01")
	sh.expect("xinqiao trial ask my/couples "+wife, "2015-10-01")

	url, err := trial.Trial{Dir: filepath.Join(sh.dir, "xinqiao-trial")}.URL(trial.Requester)
	if err != nil {
		sh.t.Fatal(err)
	}
	api := " --node " + url + " --ca xinqiao-trial/ca/web-ca.pem --token-file xinqiao-trial/requester/trial.token "
	sh.expect("head -2 couples.csv > " + export + hash)
	for _, check := range []string{"source check", "doctor --lang en"} {
		sh.expect("!xinqiao "+check+holder, "shrunk from 6 rows to 1")
	}
	sh.expect("!xinqiao doctor --lang zh"+holder, "从 6 行缩减到 1 行")
	sh.expect("xinqiao source accept my/couples --rows 1"+holder, ": ok")

	sh.expect("mkdir xinqiao-trial/requester/rules/matters")
	writeFile(sh.t, filepath.Join(sh.dir, "xinqiao-trial/requester/rules/matters/trial.yaml"), trialMatter)
	sh.expect("xinqiao matter sign" + signedBy("requester", "owner") + "xinqiao matter sign" +
		signedBy("requester", "security") + "xinqiao matter publish" + requester)
	post := func(path, body string) (c cases.Case) {
		out := sh.expect("echo '" + body + "' | xinqiao call POST " + path + " --in -" + api)
		if err := json.Unmarshal([]byte(out), &c); err != nil {
			sh.t.Fatalf("%v: %s", err, out)
		}
		return c
	}
	draft := post("/api/v1/cases/plan", `{"matter": "000000000001", "case": "T-1", "parties": [{"role": "applicant", `+
		`"name": "测一", "subject": {"kind": "person", "id": "`+wife+`"}}]}`)
	submitted := post("/api/v1/cases", fmt.Sprintf(`{"plan": %q, `+
		`"operator": "op-1", "sheets": [{"party": "applicant", `+
		`"root": %q, "agreed": [1], "channel": "window", "evidence": [%q], "officers": ["op-1", "op-2"]}], `+
		`"names": [{"party": "applicant", "reason": "not-compared", "officers": ["op-1", "op-2"], "number": %q}]}`,
		draft.ID, draft.Parties[0].Sheet.Root, strings.Repeat("a5", 32), wife))
	if !submitted.Ready || submitted.Needs[0].Status != cases.NoRecord {
		sh.t.Fatalf("%+v", submitted.Needs)
	}

	sh.expect("cp couples.csv " + export + hash)
	sh.expect("!xinqiao source check"+holder, "already replaced")
	sh.expect("xinqiao source accept my/couples --rows 6"+holder, ": ok")
	sh.expect("xinqiao recall sign r.xq --item my/couples --reason 导出不完整 --from "+
		time.Now().AddDate(0, 0, -1).Format(time.DateOnly)+signedBy("holder", "owner"), "1 of 2")
	sh.expect("!xinqiao recall publish r.xq"+holder, "security administrator")
	sh.expect("!xinqiao recall sign r.xq" + signedBy("holder", "owner"))
	sh.expect("xinqiao recall sign r.xq"+signedBy("holder", "security"), "导出不完整", "2 of 2")
	id := strings.Fields(sh.expect("xinqiao recall publish r.xq"+holder+"| tail -1", "requester 3 not yet"))[0]
	sh.expect("xinqiao case show "+submitted.ID+api, "invalid", "召回")
	sh.expect("xinqiao recall show "+id+requester, "no_record T-1")
	sh.expect("xinqiao recall confirm " + id + requester)
	if list := sh.expect("xinqiao recall list"+holder, id); strings.Contains(list, "not yet") {
		sh.t.Errorf("the holder sees no confirmation:\n%s", list)
	}

	sh.expect("xinqiao trial ask my/couples "+wife, "2015-10-01")
	loads := "xinqiao catalogue show my/couples --loads --lang en" + holder
	sh.expect(loads, "data accepted")
	load := strings.Fields(sh.expect(loads + "| grep held | tail -1"))[0]
	sh.expect("!xinqiao recall sign l.xq --item my/couples --reason 缺行 --load 1"+signedBy("holder", "owner"),
		"not a load")
	sh.expect("xinqiao recall sign l.xq --item my/couples --reason 缺行 --load " + load + signedBy("holder", "owner") +
		"xinqiao recall sign l.xq" + signedBy("holder", "security"))
	sh.expect("xinqiao recall publish l.xq"+holder, "requester 1 not yet")
}
