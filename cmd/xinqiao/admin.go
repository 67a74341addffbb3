package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/node"
	"xinqiao/policy/rule"
)

// newAdminCommand returns `xinqiao admin`: who signs for a department.
func newAdminCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "admin",
		Short: "Who signs for a department: a person's key, a change of administrators",
		Long: `Who signs for a department. Its administrators are an owner (业务负责人), who decides
about its data, a security administrator (安全管理员), who signs that as the second, and
where it has them a system administrator (系统管理员) and an audit administrator
(审计管理员). Each has a key of their own, on a machine of their own, and one role.

The authority signs the first list when it admits the department. Later the owner or the
security administrator signs what changes, with one in another role, and the authority
takes it over:

  1. one of them      xinqiao admin apply --standing standing.json --add new.yaml --leave owner-1 --keyring mine.xq --out change.xq
  2. another          xinqiao admin apply change.xq --keyring mine.xq
  3. the authority    xinqiao member set renshe --administrators change.xq …`,
	}
	cmd.AddCommand(newAdminKey(), newAdminApply())
	return cmd
}

func newAdminKey() *cobra.Command {
	var f keyringFlags
	var id, role string
	cmd := keyringVerb(&cobra.Command{
		Use:   "key --keyring FILE --role ROLE",
		Short: "Make an administrator's own key, and the line by which the authority admits it",
		Long: `Make an administrator's own key, unless the keyring is there, and print the line by
which the authority admits it. The id names the place, not the person: everybody reads
it. Make the key on the machine on which it will sign, which is not the node's.`,
		Example: "  xinqiao admin key --keyring owner.xq --role owner >> administrators.yaml",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		passphrase, err := f.passphrase()
		if err != nil {
			return err
		}
		defer clear(passphrase)
		keys, err := openKeyring(cmd, f.keyring, passphrase)
		if err != nil {
			return keyringError(err)
		}
		defer keys.Close()
		line := fmt.Sprintf("- {id: %s, role: %s, key: %q}\n", cmp.Or(id, role+"-1"), role, rule.AdminKey(keys.SignPublic()))
		if list, err := node.ReadAdministrators([]byte(line)); err != nil || list[0].Check() != nil {
			return usageError(cmd, errors.Join(err, list[0].Check()))
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "Say this fingerprint to the authority by telephone: %s\n", cert.KeyFingerprint(keys.SignPublic()))
		_, err = fmt.Fprint(cmd.OutOrStdout(), line)
		return err
	}
	cmd.Flags().StringVar(&id, "id", "", "names the place in the department (default: the role with -1)")
	cmd.Flags().StringVar(&role, "role", "", "owner, security, system or audit")
	mustRequire(cmd, "role")
	return cmd
}

// applyFlags are a change of administrators as it is typed.
type applyFlags struct {
	keyringFlags
	dept, standing, add, since, out string
	leave                           []string
}

func newAdminApply() *cobra.Command {
	f := &applyFlags{}
	cmd := keyringVerb(&cobra.Command{
		Use:   "apply [APPLICATION] --keyring FILE",
		Short: "Sign a change of a department's administrators, as the first or the second",
		Long: `Sign a change of a department's administrators. The first says what changes, on the
standing of now (xinqiao member list -o json); the second, in another role, signs the
file that comes of it. The authority takes it over within 90 days, unless anything else
about the membership changes before.

Who leaves stays in the list, so that what they signed holds. With --since a time that
is over nothing holds that was published after it, as when a key was stolen.`,
		Example: `  xinqiao admin apply --dept renshe --standing standing.json --add new.yaml --leave owner-1 --keyring mine.xq --out change.xq
  xinqiao admin apply change.xq --keyring mine.xq`,
	}, &f.keyringFlags)
	cmd.Args = usageArgs(cobra.MaximumNArgs(1))
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return f.run(cmd, first(args)) }
	flags := cmd.Flags()
	offerOutput(cmd)
	flags.StringVar(&f.dept, "dept", "", "the department")
	flags.StringVar(&f.standing, "standing", "", "how the ledger stands (xinqiao member list -o json)")
	flags.StringVar(&f.add, "add", "", "file with the lines of who comes (xinqiao admin key)")
	flags.StringArrayVar(&f.leave, "leave", nil, "id of who leaves; may be repeated")
	flags.StringVar(&f.since, "since", "", "since when (RFC 3339), if not now")
	flags.StringVar(&f.out, "out", "", "the application is written here")
	return cmd
}

func (f *applyFlags) run(cmd *cobra.Command, path string) error {
	if (path == "") == (f.standing == "" || f.dept == "" || f.out == "") {
		return usageError(cmd, errors.New("the first signs with --dept, --standing and --out, the second names the application alone"))
	}
	engine := gm.Emmansun()
	a, err := f.application(engine, path)
	if err != nil {
		return err
	}
	keys, err := f.open(engine)
	if err != nil {
		return err
	}
	defer keys.Close()
	if a.SignedBy(rule.AdminKey(keys.SignPublic())) {
		return &hintError{node.ErrSignedAlready, "hand the file to an administrator in another role"}
	}
	if err := a.Sign(keys); err != nil {
		return err
	}
	b, err := a.Encode()
	if err != nil {
		return err
	}
	if path == "" {
		path = f.out
	}
	to := cmd.ErrOrStderr()
	fmt.Fprintf(to, "Signed: the administrators of %s are to be\n", a.Department)
	if err := printAdministrators(to, a.List); err != nil {
		return err
	}
	if next := "xinqiao admin apply " + path + " --keyring THEIRS, by another administrator in another role"; len(a.Signatures) < 2 {
		fmt.Fprintf(to, "Next: %s\n", next)
	} else {
		fmt.Fprintf(to, "Next: send %s to the authority, for xinqiao member set %s --administrators\n", path, a.Department)
	}
	if err := os.WriteFile(path, b, 0o644); err != nil {
		return err
	}
	return done(cmd, map[string]any{"file": path, "department": a.Department, "administrators": a.List, "signatures": len(a.Signatures)})
}

// application is what is to be signed: what the first signs is made, the second's read.
func (f *applyFlags) application(engine gm.Engine, path string) (a node.Application, err error) {
	if path != "" {
		b, err := os.ReadFile(path)
		if err != nil {
			return a, err
		}
		return node.ReadApplication(engine, b)
	}
	s, was, err := (&orderFlags{standing: f.standing}).department(f.dept)
	if err != nil {
		return a, err
	}
	now := time.Now()
	since := now
	if f.since != "" {
		if since, err = time.Parse(time.RFC3339, f.since); err != nil {
			return a, err
		}
	}
	var add []exchange.Administrator
	if f.add != "" {
		text, err := os.ReadFile(f.add)
		if err != nil {
			return a, err
		}
		if add, err = node.ReadAdministrators(text); err != nil {
			return a, fmt.Errorf("%s: %w", f.add, err)
		}
	}
	return was.Apply(engine, s.Origin, add, f.leave, since, now)
}

func printAdministrators(to io.Writer, list []exchange.Administrator) error {
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	for _, a := range list {
		key, err := rule.ReadAdminKey(a.Key)
		if err != nil {
			return fmt.Errorf("%s: %w", a.ID, err)
		}
		until := ""
		if a.Until != 0 {
			until = "signs nothing since " + localTime(time.Unix(a.Until, 0))
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\n", a.ID, a.Role, cert.KeyFingerprint(key), until)
	}
	return w.Flush()
}
