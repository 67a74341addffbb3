package command

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/diagnosis"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
)

const (
	awkwardConfig = "/srv/o'clock 节点/node.yaml"
	quotedConfig  = `'/srv/o'\''clock 节点/node.yaml'`
)

func doctorWithConfig(t *testing.T) *cobra.Command {
	t.Helper()
	doctor, _, err := newRoot().Find([]string{"doctor"})
	if err = cmp.Or(err, doctor.Flags().Set("config", awkwardConfig)); err != nil {
		t.Fatal(err)
	}
	return doctor
}

// Every command in a remedy of doctor or in a renewal of status parses, with its required flags and this node's file.
func TestDoctorCommandsWorkAsPrinted(t *testing.T) {
	t.Parallel()
	_, unpublished := diagnosis.Of(maintain.Finding{Unpublished: true})
	texts := []string{unpublished.ZH, unpublished.EN}
	for _, r := range maintain.Reasons() {
		_, do := diagnosis.Of(maintain.Finding{Reason: r})
		texts = append(texts, do.ZH, do.EN)
	}
	renewals, err := os.ReadFile("../node/expiry/inventory.go")
	if err != nil {
		t.Fatal(err)
	}
	texts = append(texts, regexp.MustCompile(`"xinqiao [^"]*"`).FindAllString(string(renewals), -1)...)

	doctor := doctorWithConfig(t)
	command := regexp.MustCompile(`xinqiao((?: [\w./-]*\w)+)`)
	checked := map[string]bool{}
	for _, text := range texts {
		printed := strings.ReplaceAll(cli.Runnable(doctor, text), quotedConfig, "OWN")
		printed = strings.NewReplacer(" and ", ";", " or ", ";").Replace(printed)
		for _, m := range command.FindAllStringSubmatch(printed, -1) {
			if checked[m[1]] {
				continue
			}
			checked[m[1]] = true
			if err := parses(strings.Fields(m[1])); err != nil {
				t.Errorf("xinqiao%s: %v", m[1], err)
			}
		}
	}
	if len(checked) < 50 {
		t.Errorf("only %d commands were found", len(checked))
	}
}

// parses checks a command line that the rest of an English sentence may follow.
func parses(words []string) error {
	cmd, rest, err := newRoot().Find(words)
	if err != nil || !cmd.Runnable() || cmd.HasSubCommands() {
		return fmt.Errorf("not a command: %w", err)
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	operands := slices.DeleteFunc(cmd.Flags().Args(), regexp.MustCompile(`^[a-z]+$`).MatchString)
	if cmd.Flag("config") != nil && cli.ConfigPath(cmd) != "OWN" && !cmd.Flags().Changed("standing") {
		return fmt.Errorf("--config is %q", cli.ConfigPath(cmd))
	}
	return cmp.Or(cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups(), cmd.ValidateArgs(operands))
}

func TestDoctorCompletesCommandsInSentences(t *testing.T) {
	t.Parallel()
	doctor := doctorWithConfig(t)
	for text, want := range map[string]string{
		"run xinqiao source accept a/b --rows 7)":     "run xinqiao source accept a/b --rows 7 --config OWN)",
		"运行 xinqiao source accept a/b --rows 7。":      "运行 xinqiao source accept a/b --rows 7 --config OWN。",
		"run xinqiao hold confirm source:income now":  "run xinqiao hold confirm source:income --config OWN now",
		"xinqiao hold list or xinqiao status.":        "xinqiao hold list --config OWN or xinqiao status --config OWN.",
		"xinqiao rejoin --config " + awkwardConfig:    "xinqiao rejoin --config OWN",
		"xinqiao policy standing --config node.yaml":  "xinqiao policy standing --config OWN",
		"xinqiao status --config /srv/other.yaml now": "xinqiao status --config /srv/other.yaml now",
		"see xinqiao ledger repair --help":            "see xinqiao ledger repair --help",
		"systemctl start xinqiao, or wait":            "systemctl start xinqiao, or wait",
	} {
		want = strings.ReplaceAll(want, "OWN", quotedConfig)
		if got := errorText(doctor, fmt.Errorf("%s", text)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestUnknownFeatureIsTheWholeError(t *testing.T) {
	t.Parallel()
	err := fmt.Errorf("%w: %w", ledger.ErrHalted, &ledger.TooOldError{Feature: "later"})
	got := errorText(doctorWithConfig(t), err)
	if got != "this program is too old for feature later; install a newer one" {
		t.Error(got)
	}
}

func TestUpgradeModeHidesTheCommandsOwnHint(t *testing.T) {
	t.Parallel()
	const cause = "this node is in upgrade mode, because its ledger lacks features that this version requires"
	refusal := &admin.Error{Code: exchange.CodeUpgrade, Message: "XQ-NODE-UPGRADE " + cause, Hint: "enable them"}
	got := cli.ErrorText(newLocale(t, "zh"), cli.Hint(refusal, "sign again"))
	if want := "XQ-NODE-UPGRADE 本节点处于升级模式：台账缺少本版本必需的功能\nenable them"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
