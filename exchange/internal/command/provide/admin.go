package provide

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy/rule"
)

// newAdminCommand returns `xinqiao admin`: who signs for a department.
func newAdminCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "admin",
		Short: "Manage a department's administrators and their keys",
		Long: `Manage the administrators who sign for a department. The owner (业务负责人) decides how its data is
shared, and the security administrator (安全管理员) countersigns. A system administrator (系统管理员) and an
audit administrator (审计管理员) are optional. Each has one role and a personal key on their own
machine.

The sharing authority signs the first list when it admits the department. A later change needs the
signature of the owner or security administrator, a second signature from another role, and the
authority's approval:

  1. xinqiao admin apply --dept renshe --standing standing.json --add new.yaml --keyring mine.xq --out change.xq
  2. xinqiao admin apply change.xq --keyring theirs.xq
  3. xinqiao member set renshe --administrators change.xq …`,
	}, newAdminKey(), newAdminApply())
}

func newAdminKey() *cobra.Command {
	var f keystore.Flags
	var id, role string
	cmd := keystore.Command(&cobra.Command{
		Use:   "key --keyring FILE --role ROLE",
		Short: "Create an administrator's key and print its enrolment line",
		Long: `Create an administrator's keyring if it does not exist, and print the line that the sharing
authority needs to enrol the key. The ID is public, so name the position rather than the person.
Run this on the administrator's own machine, not on the node.`,
		Example: "  xinqiao admin key --keyring owner.xq --role owner >> administrators.yaml",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		passphrase, err := f.Passphrase()
		if err != nil {
			return err
		}
		defer clear(passphrase)
		keys, err := keystore.OpenOrCreate(cmd, f.Keyring, passphrase)
		if err != nil {
			return keystore.Advise(err)
		}
		defer keys.Close()
		line := keystore.EnrolmentLine(cmp.Or(id, role+"-1"), role, keys)
		if list, err := governance.ReadAdministrators([]byte(line)); err != nil || list[0].Check() != nil {
			return cli.UsageError(cmd, errors.Join(err, list[0].Check()))
		}
		cli.Notef(cmd, "Confirm this fingerprint with the sharing authority by telephone: %s\n",
			cert.KeyFingerprint(keys.SignPublic()))
		_, err = fmt.Fprint(cmd.OutOrStdout(), line)
		return err
	}
	cmd.Flags().StringVar(&id, "id", "", "ID of the position (default: ROLE-1)")
	cli.RequiredString(cmd, &role, "role", "role: owner, security, system or audit")
	return cmd
}

// applyFlags are a change of administrators as it is typed.
type applyFlags struct {
	keystore.Flags
	dept, snapshot, add, since, out string
	leave                           []string
	lostSigners                     bool
}

func newAdminApply() *cobra.Command {
	f := &applyFlags{}
	cmd := keystore.Command(&cobra.Command{
		Use:   "apply [APPLICATION] --keyring FILE",
		Short: "Sign or countersign a change of administrators",
		Long: `Sign an application to change a department's administrators. The first signer describes the change
against a current snapshot (xinqiao member list -o json). A second signer, in another role, signs
the resulting file. The application expires after 90 days, or when the membership changes.

The earlier signatures of departing administrators remain valid. If a key was stolen, set --since to
a past time to invalidate everything published with it after that time.

If no two administrators can sign, use --lost-signers with the node's keyring. That application
replaces every owner and security administrator, and needs no second signer.`,
		Example: `  xinqiao admin apply --dept renshe --standing standing.json --add new.yaml --leave owner-1 --keyring mine.xq --out change.xq
  xinqiao admin apply change.xq --keyring mine.xq`,
	}, &f.Flags)
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return f.run(cmd, cli.First(args)) }
	flags := cmd.Flags()
	cli.OutputFlag(cmd)
	flags.StringVar(&f.dept, "dept", "", "department ID")
	flags.StringVar(&f.snapshot, "standing", "", "governance snapshot file (xinqiao member list -o json)")
	flags.StringVar(&f.add, "add", "", "file with the enrolment lines of new administrators (xinqiao admin key)")
	flags.StringArrayVar(&f.leave, "leave", nil, "ID of a departing administrator; repeatable")
	flags.StringVar(&f.since, "since", "", "effective time, RFC 3339 (default: now)")
	flags.BoolVar(&f.lostSigners, "lost-signers", false, "sign with the department's own key, from the node's keyring")
	flags.StringVar(&f.out, "out", "", "output file for the application")
	return cmd
}

func (f *applyFlags) run(cmd *cobra.Command, path string) error {
	if f.lostSigners && path != "" || (path == "") == (f.snapshot == "" || f.dept == "" || f.out == "") {
		return cli.Usagef(cmd,
			"the first signer must set --dept, --standing and --out; the second passes only the application file")
	}
	engine := gm.Emmansun()
	a, err := f.application(cmd, engine, path, cli.Now(cmd))
	if err != nil {
		return err
	}
	keys, err := f.signer(cmd, engine)
	if err != nil {
		return err
	}
	defer keys.Close()
	if a.SignedBy(rule.AdminKey(keys.SignPublic())) {
		return cli.Hint(governance.ErrSignedAlready, "ask an administrator in another role to sign the file")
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
	cli.Printf(cmd, to, "Signed. Proposed administrators of %s:\n", a.Department)
	if err := render.Administrators(cmd, to, a.List); err != nil {
		return err
	}
	if f.lostSigners {
		cli.Printf(cmd, to,
			"Next: send %s to the authority, for xinqiao member set %s --lost-signers --root --administrators\n",
			path, a.Department)
	} else if len(a.Signatures) < 2 {
		next := "xinqiao admin apply " + path + " --keyring THEIRS, by another administrator in another role"
		cli.Printf(cmd, to, "Next: %s\n", next)
	} else {
		cli.Printf(cmd, to, "Next: send %s to the authority, and confirm its hash by telephone:\n  %x\n",
			path, engine.Sum(b))
	}
	if err := os.WriteFile(path, b, 0o644); err != nil {
		return err
	}
	return cli.ShowJSON(cmd, map[string]any{"file": path, "department": a.Department, "administrators": a.List,
		"signatures": len(a.Signatures)})
}

// signer opens the keyring. The department's own may be with a key agent, and signs with the key of its certificate.
func (f *applyFlags) signer(cmd *cobra.Command, engine gm.Engine) (*keyring.Keyring, error) {
	if !f.lostSigners {
		return f.Open(engine)
	}
	_, member, err := snapshot.Department(cmd, f.dept)
	if err != nil {
		return nil, err
	}
	return host.OpenCertified(host.Config{Keyring: f.Keyring, PassphraseFile: f.PassphraseFile}, gm.Emmansun(),
		member.SignCert)
}

// application is what is to be signed: what the first signs is made, the second's read.
func (f *applyFlags) application(cmd *cobra.Command, engine gm.Engine, path string,
	now time.Time) (a governance.Application, err error) {
	if path != "" {
		b, err := os.ReadFile(path)
		if err != nil {
			return a, err
		}
		return governance.ReadApplication(engine, b)
	}
	s, was, err := snapshot.Department(cmd, f.dept)
	if err != nil {
		return a, err
	}
	since := now
	if f.since != "" {
		if since, err = time.Parse(time.RFC3339, f.since); err != nil {
			return a, err
		}
	}
	var add []exchange.Administrator
	if f.add != "" {
		if add, err = fileio.ParseFile(f.add, os.ReadFile, governance.ReadAdministrators); err != nil {
			return a, err
		}
	}
	leave := f.leave
	if f.lostSigners {
		leave = slices.Concat(leave, governance.Signers(was.Administrators, now))
	}
	return was.Apply(engine, s.Origin, add, leave, since, now)
}
