package govern

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
)

// minHash is how many hexadecimal digits of a request's hash must be confirmed. To forge a request with the same 80
// bits is out of reach, and they can be read over the telephone.
const minHash = 20

// answers are the signer's choices in a sitting: from flags in a script, and otherwise from a terminal. Nothing is
// accepted by default.
type answers struct {
	hashes, accepted []string

	command *cobra.Command
	prompt  func(question string) (string, error) // nil in a script
}

// prepare refuses flags that name no decision, and chooses between flags and the terminal.
func (a *answers) prepare(cmd *cobra.Command, decisions []*decision) error {
	a.command = cmd
	for _, hash := range a.hashes {
		if len(plainHash(hash)) < minHash {
			return cli.Usagef(cmd, "--request-sm3 needs at least the first %d characters of the hash", minHash)
		}
		if !slices.ContainsFunc(decisions, func(d *decision) bool { return d.hasHash(hash) }) {
			return cli.Exit(cli.ExitUnverified, cli.Hint(exchange.Errorf("no request has the hash %s", hash),
				"nothing was signed. Check the hash with the department. If it is right, the request is missing "+
					"or was replaced on its way: have it sent as a file, and investigate"))
		}
	}
	for _, name := range a.accepted {
		waits := slices.ContainsFunc(decisions, func(d *decision) bool { return d.hasName(name) })
		if !waits && name != kindReview && name != kindFeatures {
			return cli.Usagef(cmd, "--accept %s: want review, features, or review/DEPARTMENT "+
				"for a catalogue that waits",
				name)
		}
	}
	if len(a.hashes)+len(a.accepted) == 0 {
		a.prompt = cli.TerminalPrompt(cmd)
	}
	return nil
}

// plainHash removes what people add when they write a hash down.
func plainHash(typed string) string {
	return strings.ToLower(strings.Join(strings.Fields(strings.ReplaceAll(typed, "-", " ")), ""))
}

func (d *decision) hasHash(typed string) bool {
	typed = plainHash(typed)
	return len(typed) >= minHash && strings.HasPrefix(d.hash, typed)
}

// hasName reports whether --accept names the decision. It cannot name one that needs a hash.
func (d *decision) hasName(name string) bool {
	return d.hash == "" && (name == d.Kind || name == d.Kind+"/"+string(d.Department))
}

// names reports whether a flag asks for the decision.
func (a *answers) names(d *decision) bool {
	return slices.ContainsFunc(a.hashes, d.hasHash) || slices.ContainsFunc(a.accepted, d.hasName)
}

// accept reports whether the signer accepts a decision. A request's hash is never shown, so that it cannot be confirmed
// without the department.
func (a *answers) accept(d *decision) (bool, error) {
	if a.prompt == nil {
		return a.names(d), nil
	}
	if d.hash == "" {
		return a.confirm(cli.Sprintf(a.command, "Sign this? Enter yes or no."))
	}
	for {
		typed, err := a.prompt(cli.Sprintf(a.command, "Telephone the department, and enter the request's hash "+
			"(at least its first %d characters). Enter nothing to skip it.", minHash))
		switch {
		case err != nil || plainHash(typed) == "":
			return false, err
		case d.hasHash(typed):
			return true, nil
		case len(plainHash(typed)) >= minHash:
			cli.Notef(a.command, "That is not this request's hash. If you have heard it right, somebody else made or "+
				"altered the request: skip it, and investigate.\n")
		}
	}
}

// approveHosts reports whether the signer approves the host names that are new to a department's certificates.
func (a *answers) approveHosts(hosts []string) (bool, error) {
	if len(hosts) == 0 || a.prompt == nil {
		return len(hosts) == 0, nil
	}
	return a.confirm(cli.Sprintf(a.command, "Do these names belong to the department's node: %s? Enter yes or no.",
		cli.Visible(cli.CommaList(hosts))))
}

func unapprovedNames(hosts []string) error {
	return cli.Hintf(exchange.Errorf("the request has host names that are not approved: %s", cli.CommaList(hosts)),
		"if these names belong to the department's node, approve them: --host %s", strings.Join(hosts, " --host "))
}

// confirm asks until the answer is yes or no.
func (a *answers) confirm(question string) (bool, error) {
	for {
		typed, err := a.prompt(question)
		typed = strings.ToLower(strings.TrimSpace(typed))
		if err != nil || slices.Contains([]string{"no", "n", "否"}, typed) {
			return false, err
		}
		if slices.Contains([]string{"yes", "y", "是"}, typed) {
			return true, nil
		}
	}
}
