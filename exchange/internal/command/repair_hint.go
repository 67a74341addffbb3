package command

import (
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
)

// errorText returns what is printed for a command's error.
func errorText(cmd *cobra.Command, err error) string {
	locale := cli.LocaleOf(cmd)
	if tooOld, ok := errors.AsType[*ledger.TooOldError](err); ok { // the steps that met it would suggest damage
		return cli.ErrorText(locale, tooOld.Message())
	}
	text := cli.ErrorText(locale, withRepairHint(cmd, err))
	if cli.ExitCode(err) == cli.ExitUsage { // it quotes the usage line
		return text
	}
	return cli.RunnableHints(cmd, text)
}

// withRepairHint adds the repair to an error that comes from a full disk or a damaged file of a node, unless the error
// has a hint already.
func withRepairHint(cmd *cobra.Command, err error) error {
	if cli.HasHint(err) {
		return err
	}
	config := cli.ConfigPath(cmd)
	switch reason := maintain.StorageReason(err); {
	case reason == maintain.ReasonSpace && cmd.CommandPath() == "xinqiao serve":
		return cli.Hintf(err, "the disk is full: free at least 1 GiB without deleting the node's files, "+
			"then run xinqiao serve --config %s", config)
	case errors.Is(err, fs.ErrPermission) && cmd.CommandPath() == "xinqiao serve":
		return cli.Hint(err, "run this command as the node's service user, and chown the file to that user")
	case reason == maintain.ReasonSpace:
		return cli.Hint(err, "the disk is full: free some space and run the command again")
	case reason == maintain.ReasonLedger && config != "":
		return cli.Hintf(err, "to repair the ledger, run xinqiao ledger repair --config %s", config)
	case reason == maintain.ReasonRaftLog && config != "":
		return cli.Hintf(err, "to replace the Raft log, run xinqiao rejoin --config %s", config)
	}
	return err
}
