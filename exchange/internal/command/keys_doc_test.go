package command

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// TestOperatorManualCommands parses the commands in the code blocks of the operator's pages, in both languages. What
// they do together is for TestRealHosts, TestFoundByHand, TestRecoverLostMajority and TestBackup.
func TestOperatorManualCommands(t *testing.T) {
	t.Parallel()
	pages, _ := filepath.Glob("../../../deploy/docs/operate/*.md")
	runbooks, _ := filepath.Glob("../../../deploy/runbooks/*.md")
	command := regexp.MustCompile(`(?m)^ *(?:sudo -u xinqiao )?xinqiao ([^<>|#&\n]*)`)
	joinLines := strings.NewReplacer("\\\n", "", `"`, "'")
	pageOf := map[string]string{}
	for _, page := range append(pages, runbooks...) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range command.FindAllStringSubmatch(joinLines.Replace(string(text)), -1) {
			pageOf[match[1]] = page
		}
	}
	for line, page := range pageOf {
		if err := checkCommand(line); err != nil {
			t.Errorf("%s: xinqiao %s: %v", page, line, err)
		}
	}
	if len(pageOf) < 90 {
		t.Errorf("only %d commands are found", len(pageOf))
	}
}

func checkCommand(line string) error {
	cmd, rest, err := newRoot().Find(shellWords(line))
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	if !cmd.Runnable() || cmd.HasSubCommands() && cmd.Flags().NArg() > 0 {
		return errors.New("no such command")
	}
	// The pages export XINQIAO_PASSPHRASE only at the authority.
	keys, _ := cmd.Flags().GetString("keyring")
	if strings.HasSuffix(keys, ".xq") && keys != "authority/keys.xq" && !cmd.Flags().Changed("passphrase-file") {
		return errors.New("--passphrase-file is missing")
	}
	return errors.Join(cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups(), validateArgs(cmd))
}

func validateArgs(cmd *cobra.Command) error {
	if cmd.Args == nil {
		return nil
	}
	return cmd.Args(cmd, cmd.Flags().Args())
}

// shellWords splits a line at spaces outside single quotes.
func shellWords(line string) (words []string) {
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			words = append(words, part)
		} else {
			words = append(words, strings.Fields(part)...)
		}
	}
	return words
}
