//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
)

// A county is a trial whose data bureau connects to the witness's node, with the token from the manual.
type county struct{ terminal }

const (
	countyKeys = " --keyring xinqiao-trial/authority/keys.xq --passphrase-file xinqiao-trial/authority/passphrase "
	countySign = "xinqiao authority sign --dir xinqiao-trial --ca xinqiao-trial/ca" + countyKeys
	// countyOffice begins a script on the bureau's office computer.
	countyOffice = "source office; "
	countyFetch  = countyOffice + "xinqiao authority fetch --trust xinqiao-trial/trust.json --out inbox.json"
	countySubmit = countyOffice + "xinqiao authority submit "
)

// TestCounty does the data bureau's work, with the slips and the dishonest nodes that it can meet.
func TestCounty(t *testing.T) {
	t.Parallel()
	c := county{newTerminal(t)}
	c.expect("xinqiao trial start --synthetic")
	c.connectBureau()
	c.shareRegister()
	c.admitsAndReviews()
	c.keepsSignedChanges()
	c.admitsOneByOne()
	c.renews()
	c.settlesDispute()
	c.showsWithdrawal()
}

func (c county) read(name string) string {
	c.t.Helper()
	content, err := os.ReadFile(filepath.Join(c.dir, name))
	if err != nil {
		c.t.Fatal(err)
	}
	return string(content)
}

// eventually waits until a script succeeds and prints want. The bureau's node may be a moment behind another.
func (c county) eventually(script, want string) {
	c.t.Helper()
	wait.For(c.t, want, func() error {
		if out, err := c.try(script); err != nil || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			return fmt.Errorf("%v\n%s", err, out)
		}
		return nil
	})
}

func (c county) connectBureau() {
	page := manualPage(c.t, "operate/county")
	token, _, _ := strings.Cut(strings.Split(shellBlocks(page), "# On office\n")[1], "# On ")
	hash := c.expect(token)[:64]
	system := regexp.MustCompile(`(?s)systems:\n(.*?)  expires`).FindStringSubmatch(page)[1]
	c.save("system.yaml", strings.Replace(system, "HASH", hash, 1))
	const config = "xinqiao-trial/witness/node.yaml"
	c.expect(`echo "  expires: $(date -u -d '1 year' +%FT%TZ)" >> system.yaml
		sed -i 's/^systems: \[\]/systems:/; /^systems:/r system.yaml' ` + config + `
		xinqiao system reload --config ` + config)
	address := regexp.MustCompile(`(?m)^  web: "?([0-9.:]+)`).FindStringSubmatch(c.read(config))[1]
	c.save("office", "export XINQIAO_NODE=https://"+address+
		" XINQIAO_CA=xinqiao-trial/ca/web-ca.pem XINQIAO_TOKEN_FILE=bureau.token\n")
	c.expect("!"+countyOffice+"xinqiao ledger search", "XQ-AUTH-SCOPE")
	c.expect("!xinqiao authority fetch --out inbox.json", "name a node")
}

func (c county) shareRegister() {
	c.save("people.csv", "证件号,姓名,类别\n990102198808080037,测一,低保\n")
	c.expect("xinqiao item add my/aid --config xinqiao-trial/holder/node.yaml --file people.csv --yes\n" +
		"xinqiao trial share my/aid; xinqiao trial ask my/aid 990102198808080037")
}

// join returns the hash of a new department's request.
func (c county) join(dept, uscc, raft string) string {
	c.expect(fmt.Sprintf("xinqiao init --synthetic --dept %s --name 后来 --name-en Late --uscc %s --raft %s --peer %s "+
		"--web %s --passphrase-file %[1]s/passphrase --admin-keys %[1]s-keys", dept, uscc, raft, free(c.t), free(c.t)))
	return c.expect("xinqiao sm hash " + dept + "/" + dept + ".request")[:64]
}

func (c county) admitsAndReviews() {
	raft := free(c.t)
	first := c.join("first", "11990100MB1A000440", raft)
	second := c.join("second", "11990100MB1A000550", free(c.t))
	clash := c.join("clash", "11990100MB1A000660", raft)
	c.eventually(countyFetch, "catalogues to review 1")
	for _, private := range []string{"990102198808080037", "测一", "低保", "PRIVATE"} {
		if strings.Contains(c.read("inbox.json"), private) {
			c.t.Errorf("the inbox contains %q", private)
		}
	}

	const sign = countySign + "--out outbox.json inbox.json first/first.request second/second.request "
	if out := c.expect("!"+sign, "Admit Late (first)", "my/aid", "nothing was signed"); strings.Contains(out,
		first[:20]) {
		c.t.Errorf("the signer is shown the hash that the department must confirm:\n%s", out)
	}
	c.expect("!"+sign+"--accept admission", "want review, features")
	c.expect("!"+sign+"--request-sm3 "+first[:10], "at least the first 20")
	c.expect("!"+sign+"--request-sm3 "+clash, "no request has the hash")
	c.expect("!"+sign+"people.csv", "people.csv is not a department's request")
	c.expect("test ! -e outbox.json; test ! -e xinqiao-trial/first.reply")

	issued := c.read("xinqiao-trial/ca/issued")
	c.expect(fmt.Sprintf(`!printf 'yes\n%s\n\004' | script -qec '%s' /dev/null`, first, sign), "cancelled")
	if c.read("xinqiao-trial/ca/issued") != issued {
		c.t.Error("a sitting that was cancelled has issued certificates")
	}

	// On a terminal: Enter accepts nothing, and a wrong hash is asked again.
	answers := strings.Join([]string{"", "yes", second, strings.ToUpper(first[:10] + " " + first[10:20]), ""}, `\n`)
	c.expect(fmt.Sprintf(`printf '%s\n' | script -qec '%s' /dev/null`, answers, sign), "not this request's hash",
		"signed Review the catalogue", "signed Admit Late (first)", "skipped Admit Late (second)")
	more := sign + "clash/clash.request --request-sm3 " + second + " --request-sm3 " + clash
	c.expect("!"+more, "outbox.json has a signed change", "--append")
	c.expect("!"+more+" --append", "signed Admit Late (second)", "already an address of first")

	// The first submission is interrupted after one change.
	var box struct {
		Format string   `json:"format"`
		Orders [][]byte `json:"orders"`
	}
	if err := json.Unmarshal([]byte(c.read("outbox.json")), &box); err != nil || len(box.Orders) != 3 {
		c.t.Fatalf("the outbox has %d changes: %v", len(box.Orders), err)
	}
	c.save("begun.xq", string(box.Orders[0]))
	c.expect(countySubmit+"begun.xq", "committed (catalogue review of holder)")
	whole := c.expect(countySubmit+"outbox.json", "committed (membership of first)",
		"committed (certificates of second)")
	again := c.expect("xinqiao authority submit outbox.json --config xinqiao-trial/holder/node.yaml")
	if again != whole {
		c.t.Errorf("a repeated submission prints\n%s\nafter\n%s", again, whole)
	}
	for _, dept := range []string{"first", "second"} {
		c.expect(fmt.Sprintf("xinqiao join --config %s/node.yaml --admin-keys %[1]s-keys "+
			"--from xinqiao-trial/%[1]s.reply",
			dept))
		serveProcess(c.t, filepath.Join(c.dir, dept))
	}
	c.eventually("xinqiao doctor --config first/node.yaml", "cosigned")
	c.eventually("xinqiao doctor --config second/node.yaml", "cosigned")
	c.expect(countyFetch, "catalogues to review 0")
	c.expect(countySign+"--out outbox.json inbox.json", "No admission, review, renewal or feature waits")
}

func (c county) keepsSignedChanges() {
	const set = "xinqiao member set --standing inbox.json" + countyKeys
	c.expect(set + "first --name 第一 --out outbox.json")          // its earlier content is submitted
	c.expect(`sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' outbox.json`) // it goes through Windows mail
	c.expect("!"+set+"second --name 第二 --out outbox.json", "outbox.json has a signed change")
	c.expect("!"+set+"second --name 第二 --out bureau.token", "is not a signed change of this ledger")
	c.expect("!"+set+"first --name 其他 --out outbox.json --append", "already changes")
	c.expect("!"+countyOffice+"xinqiao authority fetch --out outbox.json", "has signed changes")
	c.expect(set + "second --name 第二 --out outbox.json --append")
	c.expect(set + "second --name 过时 --out late.xq")
	c.expect(countySubmit + "outbox.json")
	c.expect("xinqiao member list --config xinqiao-trial/witness/node.yaml", "第一", "第二")
	for _, submit := range []string{countySubmit, "xinqiao member submit --config xinqiao-trial/holder/node.yaml "} {
		if out := c.expect("!"+submit+"late.xq", "outdated snapshot", "sign the change again"); strings.Contains(out,
			"XQ-") {
			c.t.Errorf("the advice has a code:\n%s", out)
		}
	}
	c.expect("!"+countySubmit+"inbox.json", "of another kind, or damaged")
}

// admitsOneByOne runs member admit twice on one snapshot, and then withdraws both departments in one outbox.
func (c county) admitsOneByOne() {
	c.expect(countyFetch)
	for dept, uscc := range map[string]string{"third": "11990100MB1A000770", "fourth": "11990100MB1A000880"} {
		c.join(dept, uscc, free(c.t))
		c.expect("xinqiao member admit --standing inbox.json --dir xinqiao-trial --ca xinqiao-trial/ca" + countyKeys +
			dept + "/" + dept + ".request")
	}
	c.expect("xinqiao member submit --config xinqiao-trial/witness/node.yaml xinqiao-trial/order.xq",
		"committed (membership of third)", "committed (membership of fourth)")
	c.expect(countyFetch, "Whether Late (third) has a renewal request is unknown")
	for _, dept := range []string{"third", "fourth"} {
		c.expect("xinqiao member withdraw --standing inbox.json --out outbox.json --append" + countyKeys + dept)
	}
	c.expect(countySubmit+"outbox.json", "member third", "member fourth")
}

// requestRenewal does a department's three steps, and returns the request's hash.
func (c county) requestRenewal(dir, flags string) string {
	out := c.expect(fmt.Sprintf(`xinqiao renew --request --config %s/node.yaml %s; cp %[1]s/keys.xq copy.xq
		xinqiao renew --confirm copy.xq --config %[1]s/node.yaml`, dir, flags))
	return regexp.MustCompile(`Hash: (\w+)`).FindStringSubmatch(out)[1]
}

// replaceRenewals writes the inbox as a dishonest node would.
func (c county) replaceRenewals(requests ...string) {
	var in admin.Inbox
	if err := json.Unmarshal([]byte(c.read("inbox.json")), &in); err != nil {
		c.t.Fatal(err)
	}
	in.Renewals = nil
	for _, r := range requests {
		in.Renewals = append(in.Renewals, []byte(r))
	}
	forged, _ := json.Marshal(in)
	c.save("forged.json", string(forged))
}

func (c county) renews() {
	const holder = "xinqiao-trial/holder"
	c.expect("mkdir thief; cp " + holder + "/{*.pem,*.key,*.json,keys.xq,passphrase,node.yaml} thief")
	stolen := c.requestRenewal("thief", "")
	hashes := " --request-sm3 " + c.requestRenewal(holder, "")
	real := c.read(holder + "/holder.request")
	c.eventually(countyFetch, "renewal requests 1")

	const signForged = countySign + "forged.json --out forged-outbox.json"
	c.replaceRenewals(c.read("thief/holder.request"))
	c.expect("!"+signForged+hashes, "no request has the hash")
	c.expect("!"+signForged+" --accept review --accept features", "skipped Renew the certificates")
	c.replaceRenewals(strings.Replace(real, `"web-hosts": "`, `"web-hosts": "evil.example `, 1), "{")
	c.expect("!"+signForged+hashes, "is damaged", "no request has the hash")
	c.expect(signForged, "not signed by holder, or was altered")
	c.expect("test ! -e forged-outbox.json")

	hashes += " --request-sm3 " + c.requestRenewal("xinqiao-trial/witness", "")
	hashes += " --request-sm3 " + c.requestRenewal("first", "--host first.example")
	byFile := c.requestRenewal("second", "")
	c.eventually(countyFetch, "renewal requests 4")
	sign := countySign + "inbox.json --out outbox.json" + hashes
	c.expect("!"+sign, "NEW for this department: first.example", "approve them: --host first.example")
	c.expect("!"+sign+" --append --host first.example", "a renewal of holder is already signed",
		"signed Renew the certificates of Late (first)")
	c.expect(countySubmit+"outbox.json", "renewal of holder: installed", "renewal of witness: installed",
		"renewal of first: installed")
	c.expect(countySubmit+"outbox.json", "renewal of holder: installed earlier")
	c.expect("xinqiao trial ask my/aid 990102198808080037", "低保")

	c.eventually(countyFetch, "renewal requests 1")
	c.replaceRenewals(real, c.read("thief/holder.request"))
	replayed := signForged + " --request-sm3 " + stolen + " second/second.request --request-sm3 " + byFile
	c.expect("!"+replayed, "not made with the certificate that the ledger has for holder now", "several such requests",
		"Send xinqiao-trial/second.reply")
	c.expect("test ! -e forged-outbox.json")
	c.expect("xinqiao renew --config second/node.yaml --from xinqiao-trial/second.reply", "are installed")
	c.expect("xinqiao pki list --ca xinqiao-trial/ca", "first.example")
}

func (c county) settlesDispute() {
	const requester = " --config xinqiao-trial/requester/node.yaml"
	var shares []struct{ ID string }
	if err := json.Unmarshal([]byte(c.expect("xinqiao share list -o json"+requester)), &shares); err != nil {
		c.t.Fatal(err)
	}
	c.expect("xinqiao share dispute --text 有争议 " + shares[0].ID + requester)
	c.eventually(countyFetch, "other decisions 1")
	out := c.expect(countySign+"inbox.json --out outbox.json", "dispute a share request")
	command := regexp.MustCompile(`xinqiao share settle .*`).FindString(out)
	c.expect(strings.ReplaceAll(command, "…", "第二十八条") + countyKeys)
	c.expect(countySubmit+"outbox.json", "committed")
	c.expect(countyFetch, "other decisions 0")
}

func (c county) showsWithdrawal() {
	const withdraw = "xinqiao member withdraw holder --certificates --standing inbox.json"
	c.expect(withdraw, "this change would break", "Grant of", "my/aid", "can no longer exchange data",
		"Nothing was signed")
	hash := c.requestRenewal("xinqiao-trial/holder", "")
	c.eventually(countyFetch, "renewal requests 1")
	c.expect(withdraw+countyKeys+"--out outbox.json", "this change would break")
	c.expect("!"+countySign+"inbox.json --out outbox.json --append --request-sm3 "+hash, "is withdrawn or revoked")
}
