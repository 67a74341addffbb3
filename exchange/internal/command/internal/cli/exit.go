package cli

import (
	"errors"
	"io/fs"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
)

// Exit codes of every command.
const (
	ExitFailed     = 1
	ExitUsage      = 2
	ExitUnverified = 3
	ExitDenied     = 4
)

// exitError carries the exit code of a failed command.
type exitError struct {
	code int
	err  error
}

func (e exitError) Error() string { return e.err.Error() }

func (e exitError) Unwrap() error { return e.err }

// Exit gives an error its exit code.
func Exit(code int, err error) error { return exitError{code, err} }

// HasExitCode reports whether Exit was applied to err.
func HasExitCode(err error) bool { return errors.As(err, new(exitError)) }

// ExitCode returns the process's exit code for a command's error.
func ExitCode(err error) int {
	var e exitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &e):
		return e.code
	}
	return ExitFailed
}

// hintError adds what to do next.
type hintError struct{ err, hint error }

// Hint adds a line to err that says what to do next.
func Hint(err error, hint string) error { return &hintError{err, errors.New(hint)} }

// Hintf is Hint with a format.
func Hintf(err error, format string, args ...any) error {
	return &hintError{err, exchange.Errorf(format, args...)}
}

// HasHint reports whether a command or the node has added a hint to err.
func HasHint(err error) bool { return errors.As(err, new(*hintError)) || exchangeHint(err) != "" }

func exchangeHint(err error) string {
	if e, ok := errors.AsType[*exchange.Error](err); ok {
		return e.Hint
	}
	return ""
}

func (e *hintError) Error() string { return new(Locale).Translate(e) }

func (e *hintError) Unwrap() error { return e.err }

// HintOf returns a hint for an error whose text has none, or "".
func HintOf(err error) string {
	if HasHint(err) {
		return exchangeHint(err)
	}
	for _, k := range []Advice{
		On(keyring.ErrPassphrase, ExitFailed,
			"each keyring has its own passphrase; check the passphrase file or XINQIAO_PASSPHRASE"),
		On(keyring.ErrPermissions, ExitFailed,
			"chown the keyring to the service user, chmod 600 it, and run this command as that user"),
		On(keyring.ErrWrapped, ExitFailed, "give xinqiao keyring its --device; give the node, pki csr and restore "+
			"the key agent (unix:PATH); if the device is lost, see xinqiao manual operate/devices"),
		On(keyring.ErrUnavailable, ExitFailed, "check that xinqiao keyring serve is running as this user"),
		On(fs.ErrPermission, ExitFailed, "run this command as the node's service user"),
		On(fs.ErrNotExist, ExitFailed, "check the path; relative paths start at the current directory"),
	} {
		if errors.Is(err, k.is) {
			return k.hint
		}
	}
	return ""
}

// Advice is the exit code and the hint for one kind of error.
type Advice struct {
	is   error
	code int
	hint string
}

// On returns the advice for errors that match is.
func On(is error, code int, hint string) Advice { return Advice{is, code, hint} }

// Advise applies the first advice that matches err. It returns other errors, and nil, unchanged.
func Advise(err error, known ...Advice) error {
	for _, k := range known {
		if errors.Is(err, k.is) {
			return exitError{k.code, Hint(err, k.hint)}
		}
	}
	return err
}
