//go:build e2e

package command

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

// exportsStamps configures an authority and runs the commands, both as in deploy/docs/operate/timestamps.md.
func (h *handmade) exportsStamps(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	const config = "gongan/node.yaml"
	export := func(evidence, out string, more ...string) []string {
		return append([]string{"ledger", "export", "--config", config, "--stamp-for", evidence, "--out", out}, more...)
	}
	refuses := func(code int, want string, args []string) {
		t.Helper()
		if said := h.refused(code, args...); !strings.Contains(said, want) {
			t.Errorf("want %q: %s", want, said)
		}
	}
	h.run("ledger", "export", "--config", config, "--entry", "1", "--out", "evidence.zip")
	refuses(cli.ExitFailed, "XQ-LEDGER-NO-STAMPS", export("evidence.zip", "refused.stamp"))

	authority := tsatest.New(tsatest.Config{Now: time.Now, NotAfter: time.Now().AddDate(0, 0, 20)})
	server := httptest.NewServer(authority)
	defer server.Close()
	here := strings.NewReplacer("/etc/xinqiao/node.yaml", config, "https://tsa.example/rfc3161", server.URL)
	page := here.Replace(read(t, "../../../deploy/docs/operate/timestamps.md"))
	blocks := func(language string) (text string) {
		for _, block := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
			text += regexp.MustCompile(`(?m)^   `).ReplaceAllString(block[1], "")
		}
		return text
	}
	writeFile(t, filepath.Join(h.dir, "tsa-root.pem"), string(authority.Root))
	writeFile(t, filepath.Join(h.dir, "gongan", "tsa-root.pem"), string(authority.Root))
	writeFile(t, filepath.Join(h.dir, config), read(t, filepath.Join(h.dir, config))+blocks("yaml"))
	h.restart(demodata.Gongan)
	wait.For(t, "a range is stamped", func() error {
		_, err := h.try(export("range.zip", "range.stamp")...)
		return err
	})

	script := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", blocks("sh"))
	script.Dir = h.dir
	script.Env = append(os.Environ(), "PATH="+filepath.Dir(bin(t, "xqverify"))+":"+os.Getenv("PATH"))
	out, err := script.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "DATED: ") || !strings.Contains(string(out), "Verification: OK") {
		t.Errorf("the manual's commands: %v\n%s", err, out)
	}

	wait.Until(t, "the ledger has outgrown its stamp", func() bool { // each export adds an entry
		h.run("ledger", "export", "--config", config, "--out", "newer.zip")
		_, err := h.try(export("newer.zip", "newer.stamp")...)
		return err != nil
	})
	refuses(cli.ExitFailed, "the next one is due at", export("newer.zip", "refused.stamp"))
	refuses(cli.ExitFailed, "尚未加盖时间戳", export("newer.zip", "refused.stamp", "--lang", "zh"))

	foreign, err := filepath.Abs("../../../ledger/verify/testdata/evidence.zip")
	if err != nil {
		t.Fatal(err)
	}
	refuses(cli.ExitFailed, "this node's ledger", export(foreign, "refused.stamp"))
	refuses(cli.ExitFailed, "trust.json: ", export("trust.json", "refused.stamp"))
	refuses(cli.ExitUsage, "one of its .zip files", export("archive", "refused.stamp"))
	refuses(cli.ExitUsage, "would replace the evidence", export("evidence.zip", "./evidence.zip"))
	refuses(cli.ExitUsage, "--first cannot be used", export("evidence.zip", "refused.stamp", "--first", "1"))
	if !h.gone("refused.stamp") {
		t.Error("a refused export has written a file")
	}

	doctorSays := func(want string) {
		t.Helper()
		wait.For(t, "doctor says "+want, func() error {
			if out, _ := h.try("doctor", "--config", config, "--lang", "en"); !strings.Contains(out, want) {
				return fmt.Errorf("it says:\n%s", out)
			}
			return nil
		})
	}
	doctorSays(server.Listener.Addr().String() + ", 20") // the authority, and the time of its stamp
	doctorSays("timestamps.url, ")                       // the authority's certificate expires soon
	server.Close()
	h.restart(demodata.Gongan)
	doctorSays("the time-stamping authority is unavailable")
	metrics, err := h.get(demodata.Gongan, "/metrics")
	for _, want := range []string{"timestamps_failing 1", `timestamps_failures_total{cause="unreachable"} 1`} {
		if !strings.Contains(metrics, "\nxinqiao_"+want+"\n") {
			t.Errorf("the metrics lack %s: %v", want, err)
		}
	}
}
