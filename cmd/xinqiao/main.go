// Command xinqiao is a department's node and its tools: one file a verb.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"unicode"

	"github.com/spf13/cobra"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	os.Exit(run(ctx, os.Args[1:]))
}

// run is main with its arguments, for tests.
func run(ctx context.Context, args []string) int {
	root := newRoot()
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	if err != nil {
		fmt.Fprintf(root.ErrOrStderr(), "xinqiao: %s\n", strings.Map(quiet, err.Error()))
		if hint := hintOf(err); hint != "" {
			fmt.Fprintln(root.ErrOrStderr(), strings.Map(quiet, hint))
		}
	}
	return exitCode(err)
}

// quiet replaces what speaks to a terminal: an error can quote an archive or a copy that somebody has
// made, and is not to clear the screen and say that it holds.
func quiet(r rune) rune {
	if unicode.IsControl(r) && r != '\n' && r != '\t' {
		return unicode.ReplacementChar
	}
	return r
}

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "xinqiao",
		Short: "Audited data exchange between government departments",
		Long: `Xinqiao (信桥) exchanges certified data between government departments using SM2, SM3 and SM4. Every
access needs consent or another legal basis, and is recorded in a ledger that all departments
replicate.

To try it, run xinqiao demo. For help in Chinese (中文帮助), add --lang zh.`,
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: usageFlags,
	}
	root.SetFlagErrorFunc(usageError)
	root.AddCommand(newExitCodes(), newAdminCommand(), newAskCommand(), newBackupCommand(), newBenchCommand(), newCallCommand(), newCatalogueCommand(), newConsentCommand(), newCopyCommand(), newCorrectionCommand(), newDemoCommand(), newSandboxCommand(), newDisposalCommand(), newDoctorCommand(), newDutyCommand(), newEmergencyCommand(), newGenesisCommand(), newInitCommand(), newItemCommand(), newJoinCommand(), newKeyringCommand(), newServeCommand(), newShareCommand(), newLedgerCommand(), newLicenceCommand(), newLoginCommand(), newMemberCommand(), newNoticeCommand(), newPolicyCommand(), newRosterCommand(),
		newPKICommand(), newRecoverCommand(), newRejoinCommand(), newRenewCommand(), newRestoreCommand(), newSMCommand(), newSourceCommand(), newSystemCommand(), newTrustCommand())
	helpful(root)
	completable(root)
	return root
}

// helpful has each command that only has others under it print its help, or say which of them somebody
// may have meant.
func helpful(cmd *cobra.Command) {
	if !cmd.HasSubCommands() {
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cmd.Help()
		}
		err := fmt.Errorf(`unknown command "%s %s"`, cmd.CommandPath(), args[0])
		if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
			err = fmt.Errorf("%w; did you mean %s?", err, strings.Join(near, " or "))
		}
		return usageError(cmd, err)
	}
	cmd.Args, cmd.SuggestionsMinimumDistance = cobra.ArbitraryArgs, 2
	for _, sub := range cmd.Commands() {
		helpful(sub)
	}
}
