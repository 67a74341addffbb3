//go:build e2e

package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// pathWithPrograms returns a PATH setting with the programs under test first, as after an installation.
func pathWithPrograms(t *testing.T) string {
	t.Helper()
	return "PATH=" + filepath.Dir(fastProgram(t)) + ":" + filepath.Dir(bin(t, "xinqiao")) + ":" + os.Getenv("PATH")
}

func manualPage(t *testing.T, name string) string {
	t.Helper()
	page, ok := readManual(name, false)
	if !ok {
		t.Fatalf("the manual has no page %s", name)
	}
	return string(page)
}

// A terminal runs shell commands in an empty directory outside the checkout.
type terminal struct {
	t   *testing.T
	dir string
}

func newTerminal(t *testing.T) terminal {
	t.Helper()
	dir, err := os.MkdirTemp("", "xq") // t.TempDir can be too long for the path of the admin socket
	if err != nil {
		t.Fatal(err)
	}
	sh := terminal{t, dir}
	t.Cleanup(func() {
		_, _ = sh.try("xinqiao trial stop") // there may be none
		_ = os.RemoveAll(dir)
	})
	return sh
}

func (sh terminal) try(script string) (string, error) {
	cmd := exec.Command("bash", "-ec", script)
	cmd.Dir, cmd.Env = sh.dir, append(os.Environ(), pathWithPrograms(sh.t))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// expect runs a script that must succeed, or with a leading "!" fail, and print every text in want.
func (sh terminal) expect(script string, want ...string) string {
	sh.t.Helper()
	script, fails := strings.CutPrefix(script, "!")
	out, err := sh.try(script)
	if (err != nil) != fails {
		sh.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	for _, text := range want {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), text) {
			sh.t.Fatalf("%s: the output lacks %q:\n%s", script, text, out)
		}
	}
	return out
}

// TestTrial follows the manual's page and the guides that build on it, then resumes the trial with files of other kinds.
func TestTrial(t *testing.T) {
	t.Parallel()
	sh := newTerminal(t)
	sh.expect("!xinqiao trial ask a/b 1", "there is no trial")
	sh.expect("!mkdir used; touch used/file; xinqiao trial start --dir used", "not empty")
	firstSections, _, _ := strings.Cut(manualPage(t, "trial"), "## Call it from your own system")
	steps := guideSteps(firstSections)
	sh.follow(steps)
	sh.expect("!xinqiao trial share civil/marriage", "not running")
	sh.followGuides(steps[0])

	sh.expect("xinqiao trial start; xinqiao trial start")
	sh.expect("echo 99010219900101001x | xinqiao trial ask civil/marriage -", "2017-05-20")
	sh.expect("xinqiao trial ask civil/marriage 990102199001010022", "no_record")
	sh.expect("!xinqiao trial ask civil/marriag 990102199001010022", "items are: civil/marriage")
	sh.expect("TZ=UTC xinqiao ledger search --config xinqiao-trial/holder/node.yaml --from 2026-03-02 --to 2026-03-02",
		"that limit is 2026-03-01 16:00:00 +00:00", "that limit is 2026-03-02 16:00:00 +00:00")

	const owner = "xinqiao-trial/administrators/holder/owner"
	sh.expect(`sed -i 's/per_case: 10/per_case: 11/' xinqiao-trial/holder/rules/civil-marriage-01.yaml
		xinqiao policy sign --config xinqiao-trial/holder/node.yaml --keyring `+owner+`.xq \
			--passphrase-file `+owner+`.passphrase
		xinqiao trial share civil/marriage`, "now the other administrator signs", "Signed, published and granted")

	sh.showCalls()
	sh.downloadCertificates()
	sh.askUnderDuty()
	sh.callEndpoints()
	sh.holdAndRecall()
	sh.ownMatter()
	sh.matchRolls()
	sh.comparesBirthDates()

	// The check characters are valid, but the district does not exist.
	const person, company = "990102198808080036", "91990100MA1A00022M"
	const issued = "91990203M0009TT71X" // with a wrong check character
	const add = "xinqiao item add --config xinqiao-trial/holder/node.yaml "
	sh.expect("!xinqiao trial ask civil/marriage "+person, "--synthetic=false")
	writeFile(t, filepath.Join(sh.dir, "people.csv"), "\ufeff证件号;补贴 金额;类别\r\n"+person+";1450.5;低保\r\n")
	writeFile(t, filepath.Join(sh.dir, "firms.csv"), "统一社会信用代码,企业名称\n"+company+",甲公司\n"+issued+",Хан\n")
	sh.expect("xinqiao trial start --synthetic=false")
	sh.expect(add+"my/people --file people.csv; xinqiao trial share my/people; xinqiao trial ask my/people "+person,
		"column_2 补贴 金额 1450.5 column_3 类别 低保")
	sh.expect(add + "my/firms --file firms.csv --issued-code " + issued + "; xinqiao trial share my/firms")
	sh.expect("xinqiao trial ask my/firms "+company, "name 企业名称 甲公司")
	sh.expect("xinqiao trial ask my/firms "+company+" --show-calls | sh", `"value":"甲公司"`)
	sh.signSystems()
	if installed("curl") {
		sh.expect("xinqiao trial endpoint my/firms "+company+" | sh", `"record":{"name":"甲公司"}`)
	}
	sh.expect("!xinqiao trial ask my/firms 91990203M0009TT71Y", "wrong check character")
	sh.expect("xinqiao trial ask my/firms "+issued, "name 企业名称 Хан")
	sh.expect("xqverify xinqiao-trial/evidence.zip --trust xinqiao-trial/trust.json")
}
