// Package tools has the commands for SM2, SM3 and SM4 files and for benchmarks.
package tools

import "github.com/spf13/cobra"

// Commands returns the commands of this help group.
func Commands() []*cobra.Command {
	return []*cobra.Command{newSMCommand(), newBenchCommand(), newExitCodes()}
}

// newExitCodes returns the page `xinqiao help exit-codes`.
func newExitCodes() *cobra.Command {
	return &cobra.Command{Use: "exit-codes", Short: "Exit codes and output streams", Long: `All commands use these exit codes:

  0  Success.
  1  Failure. Standard error gives the cause and the fix. Unless it says otherwise, rerun the
     command to resume.
  2  Invalid usage or a missing setting. Nothing was done.
  3  Verification failed. Do not use the evidence, backup, copy, certificate or signed document.
  4  Denied by a rule, the law or a department. Retrying gives the same result.

There are two exceptions. xinqiao review show exits with 1 if a verdict does not match the ledger.
Under systemd, the node and the key agent exit with 65 or 78 if a restart cannot help.

With -o json, standard output contains only the result. Hints and progress go to standard error.`}
}
