package start

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/joinfile"
	"xinqiao/exchange/internal/node/maintain"
)

// newJoinCommand returns `xinqiao join`: from what the authority and the CA have
// sent to a node that can be started.
func newJoinCommand(root program) *cobra.Command {
	f := nodeJoin{root: root}
	cmd := cli.New(&cobra.Command{
		Use:   "join --config FILE [--from REPLY] [--genesis-sm3 HEX]",
		Short: "Verify and install a node's certificates and genesis file",
		Long: `After xinqiao init, verify the sharing authority's reply file, install its contents at the
configured paths, and create the data directory. With --admin-keys, also sign the node's first
rules and roster.

--from can also be a directory. Required: sign.pem, enc.pem, web.pem, web.key and genesis.json.
Optional: trust.json, crl.pem, web-ca.pem, members.json (xinqiao member list -o json) and order.xq,
the signed admission from xinqiao member set.

Nothing is installed unless all checks pass. The certificates must match the department, its keys
and the genesis root. An existing genesis file must be identical. The signed addresses must match
the configuration and be free, and members must be reachable. To detect tampering in transit, get
the genesis hash from the authority by telephone and pass it with --genesis-sm3.

Without --from, the installed files are checked again. A data directory is created only once: if it
is lost, use xinqiao restore or xinqiao rejoin.`,
		Example: `  xinqiao join --config /etc/xinqiao/node.yaml --from renshe.reply \
    --genesis-sm3 66c7f0f462eeedd9d1f2d46bdc10e4e24167c4875cf2f7a2297da02b8f4ba8e0
  xinqiao join --config /etc/xinqiao/node.yaml`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return joinError(f.run(cmd, cli.Now(cmd)))
		},
	}, cli.OutputFlag)
	flags := cmd.Flags()
	cli.RequiredString(cmd, &f.config, "config", "node configuration file")
	flags.StringVar(&f.from, "from", "", "the reply file, or a directory with the received files")
	flags.StringVar(&f.adminKeys, "admin-keys", "",
		"sign the rules and roster with the keys that init created in this `directory`")
	flags.StringVar(&f.digest, "genesis-sm3", "",
		"SM3 hash of genesis.json, confirmed by the sharing authority (xinqiao sm hash)")
	flags.BoolVar(&f.offline, "offline", false, "skip the port and connectivity checks")
	return cmd
}

// nodeJoin are the flags of `join`.
type nodeJoin struct {
	root                 program
	config, from, digest string
	adminKeys            string
	offline              bool
	reply                *joinfile.File // if from is a file
}

// sent is a file that was sent, and where its place is.
type sent struct {
	name, place string
	mode        fs.FileMode
	needed      bool
	content     *[]byte
}

func (f *nodeJoin) run(cmd *cobra.Command, now time.Time) error {
	cfg, err := cli.LoadNode(f.config)
	if err != nil {
		return err
	}
	var in maintain.Invitation
	var crl, webCA []byte
	if info, err := os.Stat(f.from); f.from != "" && (err != nil || !info.IsDir()) {
		reply, err := joinfile.Read(f.from, joinfile.Reply)
		if err != nil {
			return cli.Hint(err, "use the .reply file from the sharing authority")
		}
		f.reply = &reply
	}
	base := filepath.Dir(f.config)
	files := []sent{{pki.SignFile, cfg.SignCert, 0o644, true, &in.Sign},
		{pki.EncFile, cfg.EncCert, 0o644, true, &in.Enc},
		{pki.WebFile, cfg.Web.Cert, 0o644, true, &in.WebCert}, {pki.WebKeyFile, cfg.Web.Key, 0o600, true, &in.WebKey},
		{pki.GenesisFile, cfg.Genesis, 0o644, true, &in.Genesis},
		{pki.TrustFile, filepath.Join(base, pki.TrustFile), 0o644, false, &in.Trust},
		{pki.OrderFile, "", 0, false, &in.Order},
		{ca.CRLFile, cmp.Or(cfg.CRL, filepath.Join(base, ca.CRLFile)), 0o644,
			cfg.CRL != "", &crl},
		{pki.WebCAFile, filepath.Join(base, pki.WebCAFile), 0o644, false, &webCA},
		{pki.MembersFile, pki.MembersPath(cfg), 0o644, false, &in.Members}}
	var missing []string
	for i := range files {
		if err := f.read(&files[i]); err != nil {
			if !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			if files[i].needed {
				missing = append(missing, files[i].name)
			}
		}
	}
	if len(missing) > 0 {
		return cli.Hintf(exchange.Errorf("missing files: %s", strings.Join(missing, ", ")),
			"certificates come from the CA (xinqiao pki issue), genesis.json from the authority; xinqiao init --dir %s lists the files to send them", base)
	}
	j, err := maintain.CheckInvitation(cfg, in, strings.ToLower(f.digest), now)
	if err != nil {
		return err
	}
	if !f.offline {
		if err := j.Reach(cmd.Context(), cfg, in.Genesis, now); err != nil {
			return err
		}
	}
	for _, s := range files {
		if s.place == "" || len(*s.content) == 0 || f.from == "" {
			continue
		}
		if err := fileio.WriteFile(s.place, s.mode, *s.content); err != nil {
			return err
		}
	}
	if err := maintain.CreateData(cmd.Context(), cfg, localnode.Stopped(cmd.Context())); err != nil {
		return err
	}
	if f.adminKeys != "" {
		if err := adminKeys(f.adminKeys).signAll(cmd.Context(), f.root.run, f.config); err != nil {
			return cli.Hint(err, "the reply is installed; fix this and repeat the command")
		}
	}
	err = cli.Showf(cmd, j,
		"ledger       %s\ngenesis      %s (SM3)\nauthority    %s\ndepartment   %s, "+
			"until %s\nreached      %s\nnot reached  %s\n",
		j.Origin, j.Genesis, j.Authority, j.Department, cli.LocalTime(j.Until), cli.Dash(strings.Join(j.Reached, ", ")),
		cli.Dash(strings.Join(j.Unreachable, ", ")))
	if err == nil {
		f.next(cmd, j)
	}
	return err
}

// read takes what was sent, or what is in its place already.
func (f *nodeJoin) read(s *sent) (err error) {
	if f.reply != nil {
		if text, ok := f.reply.Documents[s.name]; ok {
			*s.content = []byte(text)
			return nil
		}
	} else if f.from != "" {
		if *s.content, err = fileio.ReadSmall(filepath.Join(f.from, s.name)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if s.place == "" {
		return fs.ErrNotExist
	}
	*s.content, err = fileio.ReadSmall(s.place)
	return err
}

func (f *nodeJoin) next(cmd *cobra.Command, j maintain.Joining) {
	if f.digest == "" {
		cli.Notef(cmd, "The genesis file has not been independently confirmed: compare its SM3 by telephone.\n")
	}
	if sign := "xinqiao policy sign --config " + f.config + " --keyring "; f.adminKeys == "" {
		cli.Notef(cmd,
			"The rules take effect once the owner and the security administrator sign them: %sowner.xq, "+
				"then %ssecurity.xq\n"+
				"Operators cannot send requests until both have also run xinqiao roster sign\n", sign, sign)
	} else {
		cli.Notef(cmd, "Signed the rules and the roster. Give each administrator their files from %s, "+
			"then delete it.\nEach should set a new passphrase: xinqiao keyring passphrase\n", f.adminKeys)
	}
	serve := "xinqiao serve --config " + f.config
	switch {
	case j.Founding:
		cli.Notef(cmd, "The genesis admits %s. Next, at every initial member: %s\n", j.Department, serve)
	case j.Ordered:
		cli.Notef(cmd,
			"The signed change admits %s. If not yet submitted, run at a member's node: "+
				"xinqiao member submit --config node.yaml %s\nThen run here: %s\n"+
				"The node downloads and verifies the ledger. It is ready when /readyz on listen.web returns 200.\n",
			j.Department, pki.OrderFile, serve)
	default:
		cli.Notef(cmd,
			"These files do not show that %s is admitted; check with xinqiao member list at a member's node.\nThe "+
				"node waits for admission once started: %s\n", j.Department, serve)
	}
}

// joinError says what to do about what was sent.
func joinError(err error) error {
	return pki.Advise(cli.Advise(err,
		cli.On(maintain.ErrGenesisDigest, cli.ExitUnverified,
			"do not use the file; ask the sharing authority to resend it, and investigate how it was delivered"),
		cli.On(maintain.ErrOtherGenesis, cli.ExitUnverified,
			"a node cannot change ledgers; run xinqiao init in a new directory"),
		cli.On(maintain.ErrNotOurs, cli.ExitUnverified,
			"inspect it with xinqiao pki show FILE, and ask the CA to certify the requests from xinqiao init"),
		cli.On(maintain.ErrAddress, cli.ExitUnverified,
			"fix listen or advertise in node.yaml, "+
				"or ask the sharing authority to sign the right address (xinqiao member set)"),
		cli.On(maintain.ErrGenesis, cli.ExitUnverified,
			"do not use the file; get genesis.json from the sharing authority"),
		cli.On(governance.ErrOrder, cli.ExitUnverified,
			"order.xq must be the output of xinqiao member set; the file is optional"),
		cli.On(maintain.ErrNotAdmitted, cli.ExitUnverified,
			"contact the sharing authority; do not install these files manually"),
		cli.On(cert.ErrForeign, cli.ExitUnverified,
			"the certificate and the genesis file belong to different exchanges; contact the sharing authority"),
		cli.On(maintain.ErrUnreached, cli.ExitFailed,
			"check connectivity to the members (their Raft and peer ports), or skip this check with --offline"),
		cli.On(os.ErrNotExist, cli.ExitFailed, "run xinqiao init to create the missing files")))
}
