//go:build compat

package compat

import (
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"xinqiao/exchange"
)

// signAs runs a signing command as one of dept's administrators.
func (r *records) signAs(v tree, dept, role, command string) {
	r.t.Helper()
	r.shell(v).run(`xinqiao %s --config %s/node.yaml --keyring %[2]s/%[3]s/keys.xq
		--passphrase-file %[2]s/%[3]s/passphrase`, command, dept, role)
}

// signAsBoth runs a signing command as dept's owner and as its security administrator.
func (r *records) signAsBoth(v tree, dept, command string) {
	r.t.Helper()
	r.signAs(v, dept, "owner", command)
	r.signAs(v, dept, "security", command)
}

// edit replaces the first occurrence of a text in a file.
func (r *records) edit(name, from, to string) {
	r.t.Helper()
	text := readFile(r.t, filepath.Join(r.dir, name))
	if !strings.Contains(text, from) {
		r.t.Fatalf("%s lacks %q:\n%s", name, from, text)
	}
	r.shell(r.installed).write(name, strings.Replace(text, from, to, 1))
}

// writeRecalls publishes a recall of the delivered table. Two more get one signature, in the console and in a file.
func (r *records) writeRecalls() {
	const item = "assistance/recipients"
	const address = "/console/items/view/" + item
	from := time.Now().AddDate(0, 0, -2)
	owner := r.officer("minzheng", "owner")
	security := r.officer("minzheng", "security")
	signFirst := func(reason string) {
		owner.sign(address, url.Values{"from": {from.Format("2006-01-02T15:04")}, "reason": {reason}})
	}
	signSecond := func() page { return security.signAndFollow(address, url.Values{"second": {"1"}}) }

	signFirst("导出缺少两个区")
	id := path.Base(signSecond().path)
	signFirst("导出已经过期")
	r.signAs(r.release, "minzheng", "owner",
		"recall sign recall.xq --reason 列名有误 --item "+item+" --from "+from.Format(time.DateOnly))
	r.recordAPI("minzheng", "/recalls", "", id, "zhujian")
	r.recordAPI("zhujian", "/recalls/"+id, "", "导出缺少两个区", "TABLE-1")
	r.ignore(".next")

	r.unfinished = append(r.unfinished, func() {
		sh := r.shell(r.current)
		sh.run("xinqiao recall confirm %s --config zhujian/node.yaml", id)
		security.logIn()
		security.requireText(signSecond(), "导出已经过期")
		r.signAs(r.current, "minzheng", "security", "recall sign recall.xq")
		sh.run("xinqiao recall publish recall.xq --config minzheng/node.yaml")
		list := sh.run("xinqiao recall list --config minzheng/node.yaml -o json")
		if recalls := decode[[]exchange.Recall](r.t, field(r.t, list, "recalls")); len(recalls) != 3 {
			r.t.Errorf("want three recalls, got %+v", recalls)
		}
	})
}

var revisionField = regexp.MustCompile(`name="revision" value="(.*?)"`)

// signChange signs the waiting change of the rules or the roster.
func (o *officer) signChange(kind string) {
	o.t.Helper()
	address := "/console/approvals/changes/" + kind
	waiting := o.open(address)
	o.requireText(waiting, `name="revision"`)
	o.sign(address, url.Values{"revision": revisionField.FindStringSubmatch(waiting.text)[1:]})
}

// writeHalfSigned has the owner sign a rule on the command line, and a roster in the console.
func (r *records) writeHalfSigned() {
	r.edit("minzheng/rules/flow-back.yaml", "2126-01-01", "2125-06-15")
	r.signAs(r.release, "minzheng", "owner", "policy sign")
	r.edit("minzheng/node.yaml", "operators:\n", "operators:\n- {id: op-0999, role: case_handler}\n")
	r.officer("minzheng", "owner").signChange("roster")

	r.unfinished = append(r.unfinished, func() {
		security := r.officer("minzheng", "security")
		for _, kind := range []string{"rules", "roster"} {
			security.signChange(kind)
			security.requireText(security.open("/console/approvals/changes/"+kind), `class="success"`)
		}
		security.requireText(security.open("/console/rules"), "2125-06-1")
		security.requireText(security.open("/console/roster"), "op-0999")
	})
}
