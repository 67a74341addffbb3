package govern

import (
	"os"
	"reflect"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
)

// memberFlags are a membership as it is typed; what is left out stays as it is.
type memberFlags struct {
	ledger.Member
	signCert, encCert, administrators string
	keep                              []string
	readmit, lostSigners              bool
	root                              string
}

func newMemberSet() *cobra.Command {
	f := &memberFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "set DEPARTMENT --standing FILE --keyring FILE --out FILE",
		Short: "Sign a department's admission or membership change",
		Long: `As the sharing authority, admit a department or change its addresses, vote, certificates or
administrators. Unspecified settings come from the snapshot. The complete membership is displayed
and signed.

A new voter starts voting once it has cosigned the latest checkpoint. To replace a voter, add the
new vote, wait until xinqiao member list shows it, then remove the old vote.

To admit a withdrawn department again, use --readmit and give every setting. Check your own
records first: a dishonest node could report a department as withdrawn to get different
administrators approved.`,
		Example: `  xinqiao member set renshe --vote --standing inbox.json --keyring authority/keys.xq --out outbox.json
  xinqiao member set renshe --name 人社局 --name-en "Human Resources" --uscc 11330100MB1234567X --raft 10.1.0.7:17403 --peer 10.1.0.7:17404 \
    --administrators renshe/administrators.yaml --sign-cert renshe/sign.pem --enc-cert renshe/enc.pem --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		Args: cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}, snapshot.ChangeFlags)
	flags := cmd.Flags()
	flags.StringVar(&f.Name, "name", "", "department name")
	flags.StringVar(&f.NameEN, "name-en", "", "department name in English")
	flags.StringVar(&f.USCC, "uscc", "", "unified social credit code")
	flags.StringVar(&f.Raft, "raft", "", "advertised Raft address, host:port")
	flags.StringVar(&f.Peer, "peer", "", "advertised peer address, host:port")
	flags.StringVar(&f.Standby.Raft, "standby-raft", "",
		"advertised Raft address of the second host; empty to remove it")
	flags.StringVar(&f.Standby.Peer, "standby-peer", "",
		"advertised peer address of the second host; empty to remove it")
	flags.BoolVar(&f.Voter, "vote", false, "make the node a voter; --vote=false removes its vote")
	flags.StringVar(&f.administrators, "administrators", "",
		"administrator list at admission (xinqiao admin key), or a later application (xinqiao admin apply)")
	flags.BoolVar(&f.lostSigners, "lost-signers", false,
		"accept an application that is signed with the department's own key; needs --root")
	flags.StringVar(&f.root, "root", "", "root certificate, PEM, by which to verify that key")
	cmd.MarkFlagsRequiredTogether("lost-signers", "root")
	flags.BoolVar(&f.readmit, "readmit", false, "admit a department that your own records show as withdrawn")
	flags.StringVar(&f.signCert, "sign-cert", "",
		"signing certificate, PEM; with --enc-cert, replaces the recorded pair")
	flags.StringVar(&f.encCert, "enc-cert", "", "encryption certificate, PEM")
	flags.StringArrayVar(&f.keep, "keep", nil,
		"directory with an earlier sign.pem and enc.pem whose materials stay valid; repeatable, newest first")
	return cmd
}

func (f *memberFlags) run(cmd *cobra.Command, name string) error {
	s, was, err := snapshot.Department(cmd, name)
	if err != nil {
		return err
	}
	if f.readmit {
		if err := s.Readmit(was.Department); err != nil {
			return cli.Hint(err, "omit --readmit; it applies only to a withdrawn department")
		}
		was = s.Member(was.Department)
		cli.Notef(cmd,
			"WARNING: the withdrawal of %s is not proven. Submit this change only if your own records confirm it.\n",
			name)
	} else if !was.Active && was.Version > 0 {
		return cli.Hint(exchange.Errorf("%w: the node reports %s as withdrawn, without proof", governance.ErrUnproven,
			name),
			"if your records confirm the withdrawal, use --readmit with every setting; otherwise distrust the node")
	}
	next := was.Member
	changed := cmd.Flags().Changed
	for flag, put := range map[string]func(){
		"name": func() { next.Name = f.Name }, "name-en": func() { next.NameEN = f.NameEN }, "uscc": func() { next.USCC = f.USCC },
		"raft": func() { next.Raft = f.Raft }, "peer": func() { next.Peer = f.Peer }, "vote": func() { next.Voter = f.Voter },
		"standby-raft": func() { next.Standby.Raft = f.Standby.Raft },
		"standby-peer": func() { next.Standby.Peer = f.Standby.Peer },
	} {
		if changed(flag) {
			put()
		}
	}
	if err := f.appoint(cmd, s, was, &next); err != nil {
		return err
	}
	var changes []ledger.FactChange
	if !reflect.DeepEqual(next, was.Member) || !was.Active {
		changes = append(changes, was.Become(next))
	}
	certs, err := f.certificates(cmd, was)
	if err != nil {
		return err
	}
	if certs != nil {
		changes = append(changes, *certs)
	}
	switch {
	case next.Name == "" || next.NameEN == "" || next.USCC == "" || next.Raft == "" || next.Peer == "":
		return cli.Usagef(cmd, "%s is not a member yet: set --name, --name-en, --uscc, --raft and --peer", name)
	case !was.CertActive && certs == nil:
		return cli.Usagef(cmd, "the ledger has no valid certificates for %s: set --sign-cert and --enc-cert", name)
	case (next.Standby.Raft == "") != (next.Standby.Peer == ""):
		return cli.Usagef(cmd, "set both --standby-raft and --standby-peer, or make both empty")
	case len(changes) == 0:
		return cli.Hint(exchange.Errorf("nothing to change for %s", name), "see xinqiao member list")
	}
	if next.Raft != was.Raft || next.Peer != was.Peer || next.Standby != was.Standby || !was.Active {
		if err := governance.CheckAddresses(was.Department, next, s.ActiveMembers()); err != nil {
			return cli.UsageError(cmd, err)
		}
	}
	if err := votersAfter(cmd, s, was.Department, next.Voter); err != nil {
		return err
	}
	if !was.Active {
		warnOfQuorum(cmd, s, was.Pending && certs != nil)
	}
	cli.Notef(cmd, "Signing for %s: %s (%s), %s, raft %s, peer %s, vote %v\n",
		name, next.Name, next.NameEN, next.USCC, next.Raft, next.Peer, next.Voter)
	if next.Standby.Peer != "" || was.Standby.Peer != "" {
		cli.Notef(cmd, "  host 2: raft %s, peer %s\n", cli.Dash(next.Standby.Raft), cli.Dash(next.Standby.Peer))
	}
	if err := render.Administrators(cmd, cmd.ErrOrStderr(), next.Administrators); err != nil {
		return err
	}
	return snapshot.SignChange(cmd, s, changes...)
}

// appoint takes over the administrators that were named, once they may be.
func (f *memberFlags) appoint(cmd *cobra.Command, s governance.Snapshot, was governance.SnapshotMember, next *ledger.Member) error {
	if f.administrators == "" {
		if f.lostSigners {
			return cli.Usagef(cmd, "--lost-signers requires --administrators")
		}
		if !was.Active {
			return cli.Usagef(cmd, "admitting %s requires --administrators", was.Department)
		}
		return nil
	}
	text, err := os.ReadFile(f.administrators)
	if err != nil {
		return err
	}
	if f.lostSigners {
		root, err := fileio.ReadCertificate(f.root)
		if err != nil {
			return err
		}
		next.Administrators, err = s.AppointLost(gm.Emmansun(), was.Department, root, text, cli.Now(cmd))
		if err != nil {
			return exchange.Errorf("%s: %w", f.administrators, err)
		}
		cli.Notef(cmd, "WARNING: no administrator of %s has signed this. Confirm the new fingerprints with its head "+
			"before you submit it. Every member will be alerted.\n", was.Department)
		return nil
	}
	next.Administrators, err = was.Appoint(gm.Emmansun(), s.Origin, text, cli.Now(cmd))
	if err != nil {
		return cli.Hint(exchange.Errorf("%s: %w", f.administrators, err),
			"to change existing administrators, two of them must sign an application: xinqiao admin apply")
	}
	return nil
}

// certificates returns the change that sets the certificates that were named. It
// leaves out the earlier ones, except for --keep: a department renews its own by xinqiao renew.
func (f *memberFlags) certificates(cmd *cobra.Command, was governance.SnapshotMember) (*ledger.FactChange, error) {
	if f.signCert == "" && f.encCert == "" && len(f.keep) == 0 {
		return nil, nil
	}
	if f.signCert == "" || f.encCert == "" {
		return nil, cli.Usagef(cmd, "--sign-cert and --enc-cert must be used together")
	}
	pair, err := readPair(was.Department, f.signCert, f.encCert, cli.Now(cmd))
	certs := ledger.Certs{Sign: pair.Sign, Enc: pair.Enc}
	for i := 0; i < len(f.keep) && err == nil; i++ { // these may have expired
		pair, err = readPair(was.Department, f.keep[i]+"/sign.pem", f.keep[i]+"/enc.pem", time.Time{})
		certs.Earlier = append(certs.Earlier, pair)
	}
	return new(was.Certify(certs)), err
}

// readPair reads a department's two certificates, and refuses them if they are another's, swapped or expired.
func readPair(dept exchange.Dept, signFile, encFile string, now time.Time) (pair ledger.CertPair, err error) {
	read := func(path string, usage cert.Usage) ([]byte, error) {
		der, err := fileio.ReadCertificate(path)
		if err != nil {
			return nil, err
		}
		id, err := cert.Inspect(der)
		if err == nil && (id.Dept != string(dept) || id.Usage != usage || now.After(id.NotAfter)) {
			err = cli.Hint(exchange.Errorf("the %s certificate is %s's %s certificate until %s",
				usage, id.Dept, id.Usage, cli.LocalTime(id.NotAfter)),
				"use a valid certificate pair of this department")
		}
		return der, err
	}
	if pair.Sign, err = read(signFile, cert.Signing); err == nil {
		pair.Enc, err = read(encFile, cert.Encryption)
	}
	return pair, err
}

// warnOfQuorum warns of an admission that enlarges the cosigning quorum before the new node runs.
func warnOfQuorum(cmd *cobra.Command, s governance.Snapshot, pending bool) {
	if !pending && s.NamedWitnesses() == nil {
		cli.Notef(cmd, "WARNING: the department counts towards the cosigning quorum before its node runs. "+
			"To avoid that, set its certificates in this change.\n")
	}
}

// votersAfter refuses a change that leaves too few or too many voters, and warns
// of a number that gains nothing.
func votersAfter(cmd *cobra.Command, s governance.Snapshot, dept exchange.Dept, votes bool) error {
	if named := s.NamedWitnesses(); votes && named != nil && !slices.Contains(named, dept) {
		return cli.Hint(exchange.Errorf("%s is not a witness, so it cannot vote", dept),
			"name it first with xinqiao member witnesses")
	}
	n, now := 0, 0
	for _, m := range s.Members {
		if m.Active && m.Voter {
			now++
			if m.Department != dept {
				n++
			}
		}
	}
	if votes {
		n++
	}
	switch {
	case n < 3 && n > now:
		cli.Notef(cmd, "%d members will vote, after a recovery: all of them are needed until there are 3.\n", n)
	case n < 3 && n == now && votes: // it moves, or is certified anew
	case n < 3 || n > 7:
		return cli.Hint(exchange.Errorf("%d members would vote: want 3, 5 or 7", n),
			"to replace a voter, add the new vote first")
	case n%2 == 0:
		cli.Notef(cmd,
			"%d members will vote, which tolerates no more failures than %d. Use an even number only temporarily.\n",
			n, n-1)
	}
	return nil
}

func newMemberWithdraw() *cobra.Command {
	var certs bool
	cmd := cli.New(&cobra.Command{
		Use:   "withdraw DEPARTMENT --standing FILE [--keyring FILE --out FILE]",
		Short: "Sign the withdrawal of a membership or its certificates",
		Long: `As the sharing authority, withdraw a department's membership. Nodes stop responding to it,
accesses that depend on it are no longer recorded, and it is removed from Raft. The command lists
the grants, matters and endpoints that stop working. Without --keyring, it signs nothing.

--certificates withdraws only its certificates, for example after key theft. It cannot exchange
data until the authority sets new ones with xinqiao member set.`,
		Example: "  xinqiao member withdraw renshe --certificates --standing inbox.json --keyring authority/keys.xq --out outbox.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, was, err := snapshot.Department(cmd, args[0])
			if err != nil {
				return err
			}
			t, active := ledger.FactMember, was.Active
			if certs {
				t, active = ledger.FactCert, was.CertActive
			} else if err := votersAfter(cmd, s, was.Department, false); err != nil {
				return err
			}
			if !active {
				return cli.Hint(exchange.Errorf("%s has no %s in force", args[0], t), "see xinqiao member list")
			}
			if slices.Contains(s.NamedWitnesses(), was.Department) {
				cli.Notef(cmd, "%s is a witness. Name another one in its place with xinqiao member witnesses.\n",
					args[0])
			}
			if err := snapshot.NoteBreakage(cmd, s, impact.Withdrawal(was.Department)); err != nil {
				return err
			}
			cli.Notef(cmd, "Every endpoint that calls %s stops working too. Only those in a signed list of systems, "+
				"or at the snapshot's node, can be named here.\n", args[0])
			if cli.Flag(cmd, "keyring") == "" {
				cli.Notef(cmd, "Nothing was signed. To sign, add --keyring and --out.\n")
				return nil
			}
			return snapshot.SignChange(cmd, s, ledger.FactChange{Type: t, Key: args[0], Action: ledger.Withdraw})
		},
	}, snapshot.OptionalChangeFlags)
	cli.Require(cmd, "standing")
	cmd.MarkFlagsRequiredTogether("keyring", "out")
	cmd.Flags().BoolVar(&certs, "certificates", false, "withdraw only the certificates")
	return cmd
}

func newMemberWitnesses() *cobra.Command {
	var all bool
	cmd := cli.New(&cobra.Command{
		Use:   "witnesses DEPARTMENT… --standing FILE --keyring FILE --out FILE",
		Short: "Sign a change that names the members that cosign checkpoints",
		Long: `As the sharing authority, limit cosigning to the named members. Name at least four, including every
voter. The other members still replicate and verify the whole ledger.

Keep the nodes of the present witnesses running until the change is recorded: a quorum of them must
cosign it, or the existing trust file does not verify newer evidence.`,
		Example: `  xinqiao member witnesses gongan minzheng zhujian renshe \
    --standing inbox.json --keyring authority/keys.xq --out outbox.json`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, names []string) error {
			if all == (len(names) > 0) {
				return cli.Usagef(cmd, "name the witnesses, or use --all")
			}
			s, err := snapshot.Read(cmd)
			if err != nil {
				return err
			}
			depts := cli.ConvertAll[exchange.Dept](names)
			change, err := s.NameWitnesses(depts)
			if err != nil {
				return err
			}
			n := len(depts)
			if all {
				n = len(s.ActiveMembers())
			}
			cli.Notef(cmd, "A checkpoint will need %d of %d witnesses.\n", checkpoint.Quorum(n), n)
			return snapshot.SignChange(cmd, s, change)
		},
	}, snapshot.ChangeFlags)
	cmd.Flags().BoolVar(&all, "all", false, "let all members cosign again")
	return cmd
}
