//go:build e2e

package command

import (
	"path/filepath"
	"strings"
)

// showCalls runs the script of trial ask --show-calls twice, elsewhere, with no other programs than curl and sed.
func (sh terminal) showCalls() {
	const dir = ` --dir "it's \$(false) here"`
	sh.expect(`ln -s xinqiao-trial "it's \$(false) here"; mkdir tools; ln -s $(type -P sh curl sed) tools`)
	printed := sh.expect("rm xinqiao-trial/answer.json;" +
		"xinqiao trial ask civil/marriage 990102198808080037 --show-calls > calls.sh" + dir)
	if printed != "" {
		sh.t.Errorf("--show-calls printed more than the script:\n%s", printed)
	}
	sh.expect("!test -e xinqiao-trial/answer.json")
	sh.expect("!grep -Ff xinqiao-trial/requester/trial.token calls.sh")
	const run = `cd /; PATH=$OLDPWD/tools sh "$OLDPWD/calls.sh" 2> "$OLDPWD/calls.log"`
	first := sh.expect(run, `"outcome":"allowed"`, `{"field":"registered_on","mode":"value","value":"2015-10-01"}`)
	second := sh.expect(run, `"outcome":"allowed"`)
	if first == second || strings.Count(second, "\n") != 1 {
		sh.t.Errorf("want one new response from each run, got:\n%s%s", first, second)
	}
	sh.expect("cat calls.log", `"notice":{"template":"consent"`, `"basis":"consent"`)
	sh.expect("xinqiao trial ask civil/marriage 990102199001010022 --show-calls | sh", `"outcome":"no_record"`)
}

// downloadCertificates gets a response certificate in each way, and has xqverify print it.
func (sh terminal) downloadCertificates() {
	const ask, trust = "xinqiao trial ask civil/marriage ", " --trust xinqiao-trial/trust.json"
	const next = `xqverify 'a b.html'` + trust
	sh.expect(ask+"990102198808080037 --certificate 'a b.html'", "allowed, ledger entry", next)
	sh.expect(next+" --lang en", "PROVEN", "990102198808080037", "2015-10-01")
	sh.expect(ask+"990102199001010022 --certificate none.html --lang zh; cat none.html", "没有查到")
	sh.expect("xqverify --lang en none.html"+trust, "PROVEN", "no valid record")
	sh.expect(ask+"990102198808080037 --certificate curl.html --show-calls | sh; xqverify --lang en curl.html"+trust,
		"PROVEN", "2015-10-01")
	sh.expect("stat -c %a 'a b.html' none.html curl.html", "600 600 600")
	sh.expect("!"+ask+"990102198808080037 --certificate -", "needs a file name")

	const export = "xinqiao ledger export --out refused.html --certificate 1 "
	sh.expect("!"+export, "missing connection settings", "only a calling system that may read them")
	sh.expect("!"+export+"--config xinqiao-trial/requester/node.yaml", "--config cannot download a certificate")
	sh.expect("!"+export+"--case-certificate 1", "were all set")
	sh.expect("!"+export+"--details", "is for a range")
}

// askUnderDuty asks for an item whose rule accepts no consent, and for a person whose row is damaged.
func (sh terminal) askUnderDuty() {
	const intact, damaged = " 990102198808080037", " 99010219900101001X"
	writeFile(sh.t, filepath.Join(sh.dir, "duty.csv"),
		"证件号,类别\n"+intact[1:]+",低保\n"+damaged[1:16]+"***,特困\n990102199403120023,低保\n")
	sh.expect("xinqiao item add my/duty --config xinqiao-trial/holder/node.yaml --file duty.csv " +
		`--basis statutory_duty --statute "People's\$(false)Act 第七条"; xinqiao trial share my/duty`)
	sh.expect("xinqiao trial ask my/duty"+intact, "allowed, ledger entry", "低保")
	sh.expect("xinqiao trial ask my/duty --show-calls"+intact+"| sh", `"basis":"statutory_duty"`, `"value":"低保"`)
	sh.expect("!xinqiao trial ask my/duty --show-calls"+intact+"| sed s/第七条/第八条/ | sh", "XQ-DENY-BASIS",
		"The rule accepts: statutory_duty (People's$(false)Act 第七条).")

	const ask, status = "xinqiao trial ask my/duty" + damaged, "|| echo exit $?"
	text := sh.expect(ask+status, "denied, ledger entry", "XQ-DENY-DATA-QUARANTINED",
		"Remedy: Do not treat this as no record", "xinqiao: the request was denied exit 4")
	if strings.Contains(text, "{") {
		sh.t.Errorf("the denial contains JSON:\n%s", text)
	}
	sh.expect(ask+" --lang zh"+status, "XQ-DENY-DATA-QUARANTINED", "处理建议：不得视为无记录", "exit 4")
	sh.expect(ask+" -o json"+status, `{"question":1,"outcome":"denied","answer":{`, "exit 4")
	sh.expect(ask+" --certificate denied.html"+status+"; test ! -e denied.html", "No certificate was written", "exit 4")
	sh.expect(ask+" --show-calls | sh"+status, `"code":"XQ-DENY-DATA-QUARANTINED"`, "exit 4")
}
