package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/node"
)

// withRepairHint adds the repair to an error that comes from a full disk or a damaged file of a node, unless the error
// has a hint already.
func withRepairHint(cmd *cobra.Command, err error) error {
	if _, ok := errors.AsType[*hintError](err); ok {
		return err
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok && e.Hint != "" {
		return err
	}
	config, _ := cmd.Flags().GetString("config") // empty if the command has no such flag
	switch reason := node.StorageReason(err); {
	case reason == node.ReasonSpace && cmd.CommandPath() == "xinqiao serve":
		return &hintError{err, fmt.Sprintf("the disk is full: free at least 1 GiB without deleting the node's files, "+
			"then run xinqiao serve --config %s", config)}
	case reason == node.ReasonSpace:
		return &hintError{err, "the disk is full: free some space and run the command again"}
	case reason == node.ReasonLedger && config != "":
		return &hintError{err, fmt.Sprintf("to repair the ledger, run xinqiao ledger repair --config %s", config)}
	case reason == node.ReasonRaftLog && config != "":
		return &hintError{err, fmt.Sprintf("to replace the Raft log, run xinqiao rejoin --config %s", config)}
	}
	return err
}
