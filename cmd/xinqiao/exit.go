package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"

	"github.com/spf13/cobra"
)

// Exit codes of every command.
const (
	exitFailed     = 1
	exitUsage      = 2
	exitUnverified = 3
	exitDenied     = 4
)

// newExitCodes returns the page `xinqiao help exit-codes`.
func newExitCodes() *cobra.Command {
	return &cobra.Command{Use: "exit-codes", Short: "Exit codes and output streams", Long: `All commands use these exit codes:

  0  Success.
  1  Failure. Standard error gives the cause and the fix. Unless it says otherwise, rerun the
     command to resume.
  2  Invalid usage or a missing setting. Nothing was done.
  3  Verification failed. Do not use the evidence, backup, copy, certificate or signed document.
  4  Denied by a rule, the law or a department. Retrying gives the same result.

With -o json, standard output contains only the result. Hints and progress go to standard error.`}
}

// exitError carries the exit code of a failed command.
type exitError struct {
	code int
	err  error
}

func (e exitError) Error() string { return e.err.Error() }

func (e exitError) Unwrap() error { return e.err }

// exitCode returns what main exits with for the error of a command.
func exitCode(err error) int {
	var e exitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &e):
		return e.code
	}
	return exitFailed
}

// usageArgs makes a violation of check exit with exitUsage.
func usageArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	if check == nil {
		check = cobra.NoArgs
	}
	return func(cmd *cobra.Command, args []string) error {
		if err := check(cmd, args); err != nil {
			return usageError(cmd, err)
		}
		return nil
	}
}

// usageFlags makes a missing flag, or one that goes with no other, exit with exitUsage, for all
// commands; cobra's own checks come after it.
func usageFlags(cmd *cobra.Command, _ []string) error {
	err := cmp.Or(cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups())
	if err == nil {
		return nil
	}
	if m := oneOf.FindStringSubmatch(err.Error()); m != nil {
		err = fmt.Errorf("--%s is required", strings.ReplaceAll(m[1], " ", " or --"))
	}
	return usageError(cmd, err)
}

// oneOf is cobra's word for a group of flags of which none is set.
var oneOf = regexp.MustCompile(`^at least one of the flags in the group \[(.+)\] is required$`)

// usageError is also cobra's FlagErrorFunc.
func usageError(cmd *cobra.Command, err error) error {
	return exitError{exitUsage, &hintError{err, "see " + cmd.CommandPath() + " --help"}}
}

// hintError adds what to do next.
type hintError struct {
	err  error
	hint string
}

func (e *hintError) Error() string { return strings.TrimRight(e.err.Error(), "\n") + "\n" + e.hint }

func (e *hintError) Unwrap() error { return e.err }

// hintOf is what to do about an error, where the error does not say so itself.
func hintOf(err error) string {
	if e := (*exchange.Error)(nil); errors.As(err, &e) && e.Hint != "" {
		return e.Hint
	}
	if said := (*hintError)(nil); errors.As(err, &said) {
		return ""
	}
	for _, k := range []struct {
		is   error
		hint string
	}{
		{keyring.ErrPassphrase, "each keyring has its own passphrase; check the passphrase file or XINQIAO_PASSPHRASE"},
		{keyring.ErrPermissions,
			"chown the keyring to the service user, chmod 600 it, and run this command as that user"},
		{keyring.ErrUnavailable, "check that xinqiao keyring serve is running as this user"},
		{fs.ErrPermission, "run this command as the node's service user"},
		{fs.ErrNotExist, "check the path; relative paths start at the current directory"},
	} {
		if errors.Is(err, k.is) {
			return k.hint
		}
	}
	return ""
}

// hinted is what to do about a kind of error, and how the command exits.
type hinted struct {
	is   error
	code int
	hint string
}

// withHint adds the first hint that fits.
func withHint(err error, known []hinted) error {
	for _, k := range known {
		if errors.Is(err, k.is) {
			return exitError{k.code, &hintError{err, k.hint}}
		}
	}
	return err
}
