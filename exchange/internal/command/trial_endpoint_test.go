//go:build e2e

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const (
	trialMarried  = " 990102198808080037"
	trialAbsent   = " 990102199001010022"
	trialEndpoint = "xinqiao trial endpoint my/wedding"
	oldMessages   = " --request in.json --allowed out.json --no-record none.json"
)

// callEndpoints runs the commands that trial endpoint prints. Its item is its own, because the guides add endpoints.
func (sh terminal) callEndpoints() {
	if !installed("curl") {
		sh.t.Run("endpoints", func(t *testing.T) { t.Skip("curl is not installed") })
		return
	}
	sh.expect("xinqiao item add my/wedding --config xinqiao-trial/holder/node.yaml --file marriages.xlsx --yes\n" +
		"xinqiao trial share my/wedding")
	sh.t.Run("endpoints in the manual", func(t *testing.T) { terminal{t, sh.dir}.followEndpointSection() })
	sh.t.Run("plain endpoint", func(t *testing.T) { terminal{t, sh.dir}.callPlainEndpoint() })
	sh.t.Run("JSON templates", func(t *testing.T) { terminal{t, sh.dir}.callWithTemplates() })
	sh.t.Run("messages in GBK", func(t *testing.T) { terminal{t, sh.dir}.callInGBK() })
	sh.t.Run("SOAP client", func(t *testing.T) { terminal{t, sh.dir}.callWithSOAPClient() })
}

// signSystems gives the requester a signed list of systems, after which a new endpoint needs signatures.
func (sh terminal) signSystems() {
	sh.expect(`cd xinqiao-trial
		for keys in administrators/requester/{owner,security}; do
			xinqiao system sign --config requester/node.yaml --keyring $keys.xq --passphrase-file $keys.passphrase
		done
		xinqiao system publish --config requester/node.yaml`, "in force")
}

func (sh terminal) save(name, text string) { writeFile(sh.t, filepath.Join(sh.dir, name), text) }

func (sh terminal) followEndpointSection() {
	_, section, _ := strings.Cut(manualPage(sh.t, "trial"), "## Call it from your own system")
	section, _, _ = strings.Cut(section, "\n## ")
	var script string
	for _, command := range regexp.MustCompile(`(?m)^\$ (.*\n)`).FindAllStringSubmatch(section, -1) {
		script += command[1]
	}
	sh.expect(script, `"outcome":"allowed"`, `{"code": 0, "djrq": "20151001"}`)
}

func (sh terminal) callPlainEndpoint() {
	sh.expect(trialEndpoint+trialMarried+" > plain.sh", "- name: wedding holder: holder", "/endpoints/openapi.json")
	sh.expect("!grep -Ff xinqiao-trial/requester/trial.token plain.sh")
	for _, shell := range []string{"sh", "bash"} {
		sh.expect(`cd /; `+shell+` < "$OLDPWD/plain.sh"`, `"outcome":"allowed"`, `"registered_on":"2015-10-01"`)
	}
	sh.expect(trialEndpoint+trialAbsent+" | sh", "Using the endpoint wedding,", `"outcome":"no_record"`)
	sh.expect("!sed s/TRIAL-/OTHER-/ plain.sh | sh", `"code":"XQ-DENY-`)
}

func (sh terminal) callWithTemplates() {
	const allowed = "{\n  \"code\": 0,\n  \"说明\": \"成功\",\n  \"djrq\": \"{registered_on:yyyyMMdd}\"\n}"
	sh.save("in.json", `{"sfzh": "{subject}", "xm": "{subject.name}"}`)
	sh.save("out.json", allowed)
	sh.save("none.json", `{"code": 1}`)
	sh.expect(trialEndpoint+trialMarried+oldMessages+" | tee old.sh | sh", "name: wedding-2",
		"fields: - {field: registered_on, mode: value} purpose", `"djrq": "20151001"`)
	sh.expect("cat old.sh", `"xm": "测一"`)
	sh.expect(trialEndpoint+trialAbsent+oldMessages+" | sh", `{"code": 1}`)
	sh.expect("sh plain.sh", `"outcome":"allowed"`)

	onWindows := strings.NewReplacer("\n  ", "\r\n\t", "\n", "\r\n").Replace(allowed + "\n\n")
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(onWindows)
	gbk, _ := simplifiedchinese.GBK.NewEncoder().String(onWindows)
	for _, saved := range []string{"\ufeff" + onWindows, utf16, gbk} {
		sh.save("out.json", saved)
		sh.expect(trialEndpoint+trialMarried+oldMessages, "Using the endpoint wedding-2,")
	}

	sh.save("error.json", `{"code": 9, "error": "{error.code}"}`)
	sh.expect("!"+trialEndpoint+trialMarried+oldMessages+" --error error.json --error-at /code --name 别人 | sh",
		`{"code": 9, "error": "XQ-DENY-IDENTITY"}`)

	sh.expect("cp xinqiao-trial/requester/node.yaml before.yaml")
	sh.save("error.json", `{"code": 1}`)
	sh.expect("!"+trialEndpoint+trialMarried+oldMessages+" --error error.json --error-at /code", "nothing was changed")
	sh.save("out.json", `{"code": 0, "djrq": "{day}"}`)
	sh.expect("!"+trialEndpoint+trialMarried+oldMessages, "{day}", "are: name, marital_status, registered_on")
	sh.expect("cmp xinqiao-trial/requester/node.yaml before.yaml")

	sh.save("out.json", `{"code": 0}`)
	sh.expect(trialEndpoint+trialMarried+" --allowed out.json --no-record none.json | sh", "mode: exists",
		`{"code": 0}`)
}

func (sh terminal) callInGBK() {
	sh.save("out.json", `{"code": 0, "xm": "{name}"}`)
	sh.save("none.json", `{"code": 1}`)
	for _, request := range []string{"sfzh={subject}&xm={subject.name}",
		`{"sfzh": "{subject}", "xm": "{subject.name}", "类别": "it's 100% 誠!"}`} { // 誠 ends in a backslash's byte
		sh.save("in.json", request)
		printed := sh.expect(trialEndpoint + trialMarried + oldMessages + " --encoding gbk 2> notes | tee gbk.sh")
		if strings.ContainsFunc(printed, func(r rune) bool { return r >= utf8.RuneSelf }) {
			sh.t.Errorf("the command is not ASCII:\n%s", printed)
		}
		sh.expect("sh gbk.sh; bash gbk.sh", strings.Repeat("{\"code\": 0, \"xm\": \"\xb2\xe2\xd2\xbb\"}", 2))
	}
}

// callWithSOAPClient runs a client that npm's soap generates from a WSDL, first against the old service and then, with
// another URL and headers, against the node.
func (sh terminal) callWithSOAPClient() {
	tools, _ := filepath.Abs("../../../.ci") // fails only without a working directory
	if _, err := os.Stat(tools + "/node_modules/soap"); err != nil {
		sh.t.Skip("soap is not installed")
	}
	if err := os.CopyFS(sh.dir, os.DirFS("testdata/soap")); err != nil {
		sh.t.Fatal(err)
	}
	// The last person's row is damaged, so the holder denies the request.
	const ids = `["990102198808080037", "990102199403120023", "990102199001010022", "990102197505050012"]`
	sh.save("payments.csv", "证件号,发放日期,发放机构\n990102198808080037,2017-05-20,东城 & <西城>\n"+
		"990102198808080037,2018-01-05,\n990102199403120023,2019-12-31,南城\n990102197505050***,2020-01-01,北城\n")
	sh.expect("xinqiao item add my/payments --config xinqiao-trial/holder/node.yaml --file payments.csv --yes " +
		"--field day=发放日期,office=发放机构 --rows day:24 --basis statutory_duty --statute '试用 第一条'\n" +
		"xinqiao trial share my/payments")
	sh.expect(`!sed 's/ xq-repeat="rows"//' allowed.xml > once.xml; xinqiao trial endpoint my/payments`+trialMarried+
		" --allowed once.xml --no-record none.xml", "no part that repeats")
	curl := sh.expect("xinqiao trial endpoint my/payments" + trialMarried +
		" --request request.xml --allowed allowed.xml --no-record none.xml 2> notes | tee soap.sh")
	sh.expect("sh soap.sh", "<day>20170520</day>")

	caller := fmt.Sprintf("node '%s/soap-caller.mjs' benefits.wsdl '%s' 2> faults", tools, ids)
	old := sh.expect(caller, `[{"day":"20170520","office":"东城 & <西城>"},{"day":"20180105"}]`, `{"code":1}`,
		"fault soap:Client")
	const headers = `"{\"Authorization\": \"Bearer $(cat xinqiao-trial/requester/trial.token)\", ` +
		`\"Xinqiao-Operator\": \"op-1\", \"Xinqiao-Case\": \"SOAP-1\"}"`
	url := regexp.MustCompile(`https://[^']+`).FindString(curl)
	moved := sh.expect("NODE_EXTRA_CA_CERTS=xinqiao-trial/ca/web-ca.pem " + caller + " " + url + " " + headers)
	if moved != old {
		sh.t.Errorf("the old service gave:\n%sthe node gave:\n%s", old, moved)
	}
	sh.expect("cat faults", "XQ-DENY-DATA-QUARANTINED")
}
