package operate

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/standby"
	"xinqiao/ledger"
)

// packagedDir has the configuration of xinqiao.service.
const packagedDir = "/etc/xinqiao"

// standbyFlags are the flags of standby add.
type standbyFlags struct {
	address, bind, out string
	listen, advertise  host.Listen
}

func newStandbyAdd() *cobra.Command {
	var f standbyFlags
	cmd := cli.New(&cobra.Command{
		Use:   "add --config FILE --address HOST --out DIR",
		Short: "Prepare the configuration of the department's other host",
		Long: `Run this on the active host to add a standby or to replace a lost host. It copies the configuration
and the private keys to DIR, writes standing.json beside DIR for the sharing authority, and prints
the remaining commands. The ports default to this host's.`,
		Example: "  xinqiao standby add --config /etc/xinqiao/node.yaml --address 10.1.0.25 --out standby",
		RunE:    cli.With(cli.LoadConfig, f.run),
	}, cli.ConfigFlag)
	cli.RequiredString(cmd, &f.address, "address", "host name or IP address of the other host")
	cli.RequiredString(cmd, &f.out, "out", "directory to create for the other host")
	flags := cmd.Flags()
	flags.StringVar(&f.bind, "listen", "", "IP address to listen on, or 0.0.0.0 for all (default: --address)")
	flags.StringVar(&f.listen.Raft, "raft", "", "host:port to listen on for Raft")
	flags.StringVar(&f.listen.Peer, "peer", "", "host:port to listen on for peer requests")
	flags.StringVar(&f.listen.Web, "web", "", "host:port for the API, console and metrics")
	flags.StringVar(&f.listen.Portal, "portal", "", "host:port for the portal, if the node has one")
	flags.StringVar(&f.advertise.Raft, "advertise-raft", "", "host:port that others dial for Raft, if it is forwarded")
	flags.StringVar(&f.advertise.Peer, "advertise-peer", "",
		"host:port that others dial for peer requests, if it is forwarded")
	flags.StringVar(&f.advertise.Web, "advertise-web", "", "host:port that clients use, such as a load balancer's")
	return cmd
}

func (f *standbyFlags) run(cmd *cobra.Command, cfg host.Config, _ []string) error {
	pair, err := cli.Call(cmd, admin.StandbyStatus(), admin.None{})
	if err != nil {
		return err
	} else if pair.Active != pair.This.Host {
		return cli.Hint(ledger.ErrFenced, "run the command on the active host; see xinqiao standby status")
	}
	raw, err := snapshot.Fetch(cmd.Context(), cfg, admin.SnapshotQuery{})
	s, readErr := governance.ReadSnapshot(raw)
	if err := cmp.Or(err, readErr); err != nil {
		return err
	}
	if err := f.defaultAddresses(cfg.Listen); err != nil {
		return cli.UsageError(cmd, err)
	}
	at, member := ledger.Addresses{Raft: f.advertise.Raft, Peer: f.advertise.Peer}, s.Member(cfg.Department).Member
	own := member.Addresses(pair.This.Host)
	both := ledger.Member{Raft: own.Raft, Peer: own.Peer, Standby: at}
	if err := governance.CheckAddresses(cfg.Department, both, s.ActiveMembers()); err != nil {
		return cli.UsageError(cmd, err)
	}
	f.out = filepath.Clean(f.out)
	outside, err := standby.Seed(cli.ConfigPath(cmd), f.out, host.Local{Listen: f.listen, Advertise: f.advertise})
	if err != nil {
		return cli.Advise(err, cli.On(fs.ErrExist, cli.ExitFailed, "set --out to a directory that does not exist"))
	}
	standing := filepath.Join(filepath.Dir(f.out), "standing.json")
	if err := fileio.WriteFile(standing, 0o644, raw); err != nil {
		return err
	}
	other := pair.This.Host.Other()
	cli.Outf(cmd, "%s has the configuration of host %d.\n", f.out, other)
	f.warn(cmd, cfg, outside)
	if member.Addresses(other) != at {
		prefix := map[ledger.Host]string{ledger.FirstHost: "--", ledger.SecondHost: "--standby-"}[other]
		cli.Outf(cmd, "At the sharing authority:\n  %s\n", fmt.Sprintf(
			"xinqiao member set %s %sraft %s %speer %s \\\n    --standing %s --keyring authority/keys.xq --out order.xq",
			cfg.Department, prefix, at.Raft, prefix, at.Peer, standing))
		cli.Outf(cmd, "On this host:\n  %s\n", "xinqiao member submit --config "+cli.ConfigPath(cmd)+" order.xq")
	}
	return f.printStart(cmd)
}

// defaultAddresses fills in the addresses that the flags leave out, and checks those that others dial.
func (f *standbyFlags) defaultAddresses(own host.Listen) (err error) {
	withPort := func(host, addr string) string {
		_, port, _ := net.SplitHostPort(addr) // an empty port fails the check
		return net.JoinHostPort(host, port)
	}
	bind := cmp.Or(f.bind, f.address)
	for _, a := range [][3]*string{{&own.Raft, &f.listen.Raft, &f.advertise.Raft},
		{&own.Peer, &f.listen.Peer, &f.advertise.Peer}, {&own.Web, &f.listen.Web, &f.advertise.Web}} {
		listen, advertised := a[1], a[2]
		*listen = cmp.Or(*listen, withPort(bind, *a[0]))
		*advertised = cmp.Or(*advertised, withPort(f.address, *listen))
		err = cmp.Or(err, governance.CheckAddress(*advertised))
	}
	if own.Portal != "" {
		f.listen.Portal = cmp.Or(f.listen.Portal, withPort(bind, own.Portal))
	}
	return err
}

// warn lists what the operator has to do for the other host besides the commands.
func (f *standbyFlags) warn(cmd *cobra.Command, cfg host.Config, outside []string) {
	cli.Notef(cmd, "WARNING: %s contains private keys. Transfer it securely, and leave no copy behind.\n", f.out)
	name, _, _ := net.SplitHostPort(f.advertise.Web) // it has been checked
	if web, err := tls.LoadX509KeyPair(cfg.Web.Cert, cfg.Web.Key); err != nil || web.Leaf.VerifyHostname(name) != nil {
		cli.Notef(cmd, "WARNING: the HTTPS certificate does not name %s. Renew it on this host with "+
			"xinqiao renew --request --host, and give that name.\n", name)
	}
	for _, path := range outside {
		cli.Notef(cmd, "Copy %s to the same path on the other host: it is outside the node's directory.\n", path)
	}
	for _, s := range cfg.Sources {
		if s.Tables != nil {
			cli.Notef(cmd, "Deliver the exports in %s to both hosts: they are not replicated.\n", s.Tables.Dir)
		}
	}
	if strings.HasPrefix(cfg.Keyring, "unix:") {
		cli.Notef(cmd, "The other host needs its own key agent with the same keys.\n")
	} else if cfg.PassphraseFile == "" {
		cli.Notef(cmd, "The other host needs the same XINQIAO_PASSPHRASE.\n")
	}
}

// printStart prints how to start the other host.
func (f *standbyFlags) printStart(cmd *cobra.Command) error {
	const start = "On the other host, with a copy of %s:\n  %s\n"
	config, err := filepath.Abs(cli.ConfigPath(cmd))
	if filepath.Dir(config) != packagedDir {
		cli.Outf(cmd, start, f.out, "sync\n  xinqiao serve --config "+filepath.Join(f.out, filepath.Base(config)))
		return err
	}
	cli.Outf(cmd, start, f.out, "cp -a "+f.out+"/. "+packagedDir+" && sync\n  systemctl enable --now xinqiao")
	return nil
}
