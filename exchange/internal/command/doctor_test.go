package command

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/diagnosis"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
)

func TestDoctorExplainsEveryReasonOnce(t *testing.T) {
	t.Parallel()
	seen := map[maintain.Reason]bool{}
	for _, r := range maintain.Reasons() {
		why, do := diagnosis.Of(maintain.Finding{Reason: r})
		if why.EN == "" || do.EN == "" || seen[r] {
			t.Errorf("%s: %q, %q, listed before: %v", r, why, do, seen[r])
		}
		seen[r] = true
	}
}

// TestDoctorCommand: a network that was never started, to a person and to a program.
func TestDoctorCommand(t *testing.T) {
	t.Parallel()
	n := nodetest.Bootstrap(t)
	config := n.Site(demodata.Gongan).Config
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "doctor", "--config", config, "-o", "json", "--lang", "en")
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != cli.ExitFailed {
		t.Errorf("nobody runs: %v", err)
	}
	var rows []doctorRow
	if err := json.Unmarshal(out, &rows); err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if (r.State == maintain.FindingOK) != (r.Do == "") {
			t.Errorf("%+v", r)
		}
	}
	if len(rows) < 20 {
		t.Errorf("only %d checks", len(rows))
	}
	if _, out := exits(t, "xinqiao", "doctor", "--config", config, "-o", "json", "--wait", "1ms"); !strings.Contains(out, string(maintain.ReasonNotRunning)) {
		t.Errorf("it does not miss the node that it was to wait for: %s", out)
	}
	if code, out := exits(t, "xinqiao", "doctor", "--config", config, "--lang", "fr"); code != cli.ExitUsage {
		t.Errorf("another language: exit code %d: %s", code, out)
	}
}

// doctorRow is a finding with its words.
type doctorRow struct {
	maintain.Finding
	Why string `json:"why,omitempty"`
	Do  string `json:"do,omitempty"`
}
