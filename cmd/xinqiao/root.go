package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/ledger/buildinfo"
)

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "xinqiao",
		Short: "Audited data exchange between government departments",
		Long: `Xinqiao (信桥) exchanges certified data between government departments using SM2, SM3 and SM4. Every
access needs consent or another legal basis, and is recorded in a ledger that all departments
replicate.

To try it, run xinqiao demo. For help in Chinese (中文帮助), add --lang zh.`,
		Version:           buildinfo.Read().String(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: usageFlags,
	}
	root.Flags().Bool("version", false, "print the version and commit")
	root.SetVersionTemplate("xinqiao {{.Version}}\n")
	root.SetFlagErrorFunc(usageError)
	root.SetHelpFunc(printHelp)
	addLanguageFlag(root)
	addGroup(root, "start", "Getting started:",
		newDemoCommand(), newTrialCommand(), newSandboxCommand(), newInitCommand(), newJoinCommand())
	addGroup(root, "request", "Requesting data (integrators):",
		newAskCommand(), newCallCommand(), newCopyCommand(), newDutyCommand(),
		newEventCommand(), newWatchCommand())
	addGroup(root, "citizen", "Serving citizens (case officers):",
		newConsentCommand(), newNoticeCommand(), newEmergencyCommand(), newCorrectionCommand(), newRecallCommand(),
		newDisposalCommand(), newLicenceCommand(), newDepositCommand(), newCaseCommand())
	addGroup(root, "provide", "Sharing data (department administrators):",
		newItemCommand(), newSourceCommand(), newCatalogueCommand(), newPolicyCommand(), newShareCommand(),
		newMatterCommand(), newRosterCommand(), newAdminCommand())
	addGroup(root, "operate", "Running a node (system administrators):",
		newServeCommand(), newStatusCommand(), newDoctorCommand(), newSystemCommand(), newKeyringCommand(),
		newRenewCommand(), newBackupCommand(), newRestoreCommand(), newHoldCommand(), newRejoinCommand(),
		newRecoverCommand())
	addGroup(root, "govern", "Governing the exchange (sharing authority):",
		newGenesisCommand(), newMemberCommand(), newFeatureCommand(), newPKICommand(), newTrustCommand(),
		newAuthorityCommand(), newPublicCommand())
	addGroup(root, "audit", "Auditing (auditors):",
		newLedgerCommand(), newFlagCommand(), newReviewCommand(), newComplaintCommand(), newLoginCommand())
	addGroup(root, "tools", "Tools and help:",
		newManualCommand(), newVersionCommand(), newSMCommand(), newBenchCommand(), newExitCodes())
	root.SetHelpCommandGroupID("tools")
	root.SetCompletionCommandGroupID("tools")
	helpful(root)
	completable(root)
	return root
}

// addGroup adds commands under one heading of the root's help.
func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = id
		root.AddCommand(cmd)
	}
}

// helpful has each command that only has others under it print its help, or say which of them somebody
// may have meant.
func helpful(cmd *cobra.Command) {
	if !cmd.HasSubCommands() {
		cmd.Args = usageArgs(cmd.Args)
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
