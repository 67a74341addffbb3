//go:build e2e

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/testkit/wait"
)

// TestAdmit grows a trial by a fourth member, after each mistake that the people involved can make. The new node must
// then find the others although every address in its genesis file is out of date.
func TestAdmit(t *testing.T) {
	t.Parallel()
	sh := newTerminal(t)
	sh.expect("xinqiao trial start --synthetic")
	const authority = " --keyring xinqiao-trial/authority/keys.xq --passphrase-file xinqiao-trial/authority/passphrase"
	const list = "xinqiao member list --config xinqiao-trial/holder/node.yaml"
	set := func(flags string) string {
		return list + " -o json > standing.json; xinqiao member set --standing standing.json --out order.xq" +
			authority + " " + flags
	}
	sh.expect("!"+set("witness --raft 0.0.0.0:7443"), "wildcard")
	sh.expect("!"+set("witness --raft https://a.example"), "not host:port")
	sh.expect("!"+set("witness --peer 10.1.0.300:7444"), "neither a host name nor an IP address")
	for _, dept := range []string{"witness", "requester", "holder"} {
		config := "xinqiao-trial/" + dept + "/node.yaml"
		raft, peer := free(t), free(t)
		sh.expect(set(fmt.Sprintf("%s --raft %s --peer %s", dept, raft, peer)))
		sh.expect("xinqiao member submit --config xinqiao-trial/holder/node.yaml order.xq")
		sh.expect(fmt.Sprintf(`xinqiao trial stop; sed -i 's/^  raft:.*/  raft: %s/; s/^  peer:.*/  peer: %s/' %s
			xinqiao trial start`, raft, peer, config))
		if dept != "witness" {
			sh.expect("!"+set("witness --peer "+peer), "already an address of "+dept)
		}
	}

	sh.expect(fmt.Sprintf("xinqiao init --synthetic --dept late --name 后来 --name-en Late --uscc 11990100MB1A000440 "+
		"--raft %s --peer %s --web %s --host extra.example --passphrase-file late/passphrase",
		free(t), free(t), free(t)), "--admin-keys")
	sh.expect("xinqiao init --dir late --admin-keys keys", "late/late.request")
	request, err := os.ReadFile(filepath.Join(sh.dir, "late", "late.request"))
	if err != nil || strings.Contains(string(request), "PRIVATE") {
		t.Fatalf("the request: %v\n%s", err, request)
	}
	writeFile(t, filepath.Join(sh.dir, "mailed.request"), "\ufeff"+strings.ReplaceAll(string(request), "\n", "\r\n"))
	writeFile(t, filepath.Join(sh.dir, "renamed.request"),
		strings.Replace(string(request), "department: late", "department: other", 1))

	admit := "xinqiao member admit --ca xinqiao-trial/ca --config xinqiao-trial/holder/node.yaml" + authority
	sh.expect("!"+admit+" mailed.request", "set --dir")
	admit += " --dir xinqiao-trial "
	sh.expect("!"+admit+"mailed.request", "approve them: --host extra.example")
	admit += "--host extra.example "
	sh.expect("!"+admit+"renamed.request", "is for late, not other")
	sh.expect("!"+admit+"xinqiao-trial/holder.reply", "want xinqiao-join-request/1")
	sh.expect("!"+admit+"xinqiao-trial/holder/holder.request", "is or was a member already")
	sh.expect("!"+admit+"mailed.request --request-sm3 00", "the request's hash is")
	sh.expect("xinqiao pki init --dir other-ca --name Other --passphrase-file xinqiao-trial/authority/passphrase")
	sh.expect("!"+admit+"mailed.request --ca other-ca", "do not belong to one ledger")
	sh.expect(admit+"mailed.request --request-sm3 $(xinqiao sm hash late/late.request | cut -c1-64)", "committed")
	sh.expect("!grep PRIVATE xinqiao-trial/late.reply")

	const join = "xinqiao join --config late/node.yaml --admin-keys keys --from "
	sh.expect("!"+join+"xinqiao-trial/holder.reply", "not for this node")
	sh.expect("!"+join+"late/late.request", "want xinqiao-join-reply/1")
	sh.expect("!"+join+"none.reply", "none.reply")
	sh.expect(join+"xinqiao-trial/late.reply", "reached holder, requester, witness not reached -", "Signed the rules")
	serveProcess(t, filepath.Join(sh.dir, "late"))
	wait.For(t, "the new node is healthy", func() error {
		if out, err := sh.try("xinqiao doctor --config late/node.yaml --lang en"); err != nil ||
			!strings.Contains(out, "cosigned") {
			return fmt.Errorf("%v\n%s", err, out)
		}
		return nil
	})

	witnesses := list + " -o json > standing.json; xinqiao member witnesses --standing standing.json --out order.xq" +
		authority
	sh.expect("!"+witnesses, "name the witnesses, or use --all")
	sh.expect("!"+witnesses+" holder requester witness", "want at least 4")
	sh.expect("!"+witnesses+" holder requester witness stranger", "stranger")
	sh.expect(witnesses+" holder requester witness late", "3 of 4 witnesses")
	sh.expect("xinqiao member submit --config xinqiao-trial/holder/node.yaml order.xq")
	sh.expect(list, "Witnesses: holder, late, requester, witness")
}

func TestGenesisFromRequestsRefuses(t *testing.T) {
	t.Parallel()
	sh := newTerminal(t)
	sh.expect("xinqiao trial start; xinqiao trial stop; cp xinqiao-trial/*/*.request .")
	const genesis = "!xinqiao genesis --origin a.example/ledger --baseline xinqiao-trial/baseline.yaml --out new " +
		"--ca xinqiao-trial/ca --keyring xinqiao-trial/authority/keys.xq " +
		"--passphrase-file xinqiao-trial/authority/passphrase "
	for args, want := range map[string]string{
		"":                                    "give either",
		"holder.request witness.request":      "2 members would vote",
		"*.request holder.request":            "two requests are from holder",
		"*.request --voters holder,a,witness": "no request is from a",
		`*.request --origin $'a\nb'`:          "one line of text",
		"*.request --baseline none.yaml":      "xinqiao manual config/baseline.yaml",
		"*.request --out xinqiao-trial":       "already exists",
	} {
		sh.expect(genesis+args, want)
	}
	sh.expect("test ! -e new")
}
