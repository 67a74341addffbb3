package operate

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/renew"
	"xinqiao/ledger"
)

// openRequest is what --request and --confirm print with -o json.
type openRequest struct {
	File      string    `json:"file"`
	SM3       string    `json:"sm3"`
	Made      time.Time `json:"made"`
	WebHosts  []string  `json:"webHosts,omitempty"`
	Confirmed bool      `json:"confirmed"`
}

func besideConfig(cfg host.Config, name string) string {
	return filepath.Join(filepath.Dir(host.ConfigFile(cfg)), name)
}

// showRequest writes the request's file, and prints its hash.
func showRequest(cmd *cobra.Command, cfg host.Config, p *renew.Pending) error {
	shown := openRequest{File: besideConfig(cfg, string(cfg.Department)+".request"), SM3: p.Request.Hash,
		Made: p.Request.Made, WebHosts: p.Request.WebHosts, Confirmed: p.Confirmed}
	if err := fileio.WriteFile(shown.File, 0o644, []byte(p.RequestFile)); err != nil {
		return err
	}
	if err := cli.Showf(cmd, shown, "Request: %s\nHTTPS names: %s\nHash: %s\n", shown.File,
		cli.Dash(strings.Join(shown.WebHosts, ", ")), shown.SM3); err != nil {
		return err
	}
	switch {
	case p.Reply != nil:
		cli.Notef(cmd, "The reply has arrived, but is not installed yet. See xinqiao doctor.\n")
	case p.Confirmed:
		cli.Notef(cmd, `Next: read the hash to the sharing authority on the telephone. The node hands over the request and
installs the reply by itself. If it is stopped or its certificates have expired, send the request's
file, and install the reply with xinqiao renew --from.
`)
	default:
		cli.Notef(cmd, `Next: copy the keyring to where you keep its copies, because later backups open only with the new
keys. Then run:
  xinqiao renew --confirm COPY --config %s
`, cli.ConfigPath(cmd))
	}
	return nil
}

func (f *renewFlags) makeRequest(cmd *cobra.Command, cfg host.Config) error {
	for i, name := range f.wish.AddHosts {
		if ip := net.ParseIP(name); ip != nil {
			f.wish.AddHosts[i] = ip.String() // as a certificate spells it
		}
	}
	if err := renewal.CheckHosts(f.wish.AddHosts); err != nil {
		return cli.UsageError(cmd, err)
	}
	if err := refuseStandby(cmd, cfg); err != nil {
		return err
	}
	id, err := loadIdentity(cmd, cfg)
	if err != nil {
		return err
	}
	defer id.Keys.Close()
	if isLicensed(cfg, id.Credentials.Load().Sign.Key) {
		return cli.Hint(errors.New("a licensed CA has certified this department's keys, "+
			"so it must certify the next ones"),
			"use xinqiao pki csr, and then xinqiao renew without --request; see xinqiao manual operate/renewal")
	}
	p, err := renew.Request(cmd.Context(), cfg, id, f.wish, cli.Now(cmd))
	if err != nil {
		return cli.Advise(err,
			cli.On(renew.ErrAgentKeys, cli.ExitFailed, "add them to the agent's file with xinqiao keyring rotate "+
				"--sign --enc, or bind them with xinqiao keyring device bind; do so for a standby's agent too"),
			cli.On(renew.ErrOtherWebCA, cli.ExitFailed, "put the sharing authority's web-ca.pem beside the "+
				"configuration; if another CA issues your HTTPS certificate, add --keep-https"),
			cli.On(renew.ErrOtherWish, cli.ExitFailed, "add --anew to replace it"))
	}
	return showRequest(cmd, cfg, p)
}

// loadIdentity opens a node's keys and certificates without its data directory, so the node may run or not.
func loadIdentity(cmd *cobra.Command, cfg host.Config) (*host.Identity, error) {
	if err := renew.Resume(cmd.Context(), cfg); err != nil {
		return nil, err
	}
	return host.LoadIdentity(cfg, cli.Now(cmd), localnode.Stopped(cmd.Context()).Log)
}

// refuseStandby stops a step whose files the active host would overwrite.
func refuseStandby(cmd *cobra.Command, cfg host.Config) error {
	if !cfg.Runs() {
		return nil
	}
	pair, err := cli.CallNode(cmd.Context(), cfg, admin.StandbyStatus(), admin.None{})
	if err == nil && pair.Active != pair.This.Host {
		return cli.Hint(ledger.ErrFenced, "run the command on the active host; see xinqiao standby status")
	}
	return err
}

// isLicensed reports whether a licensed CA's certificate for the key lies beside the configuration. The sharing
// authority's register knows in any case.
func isLicensed(cfg host.Config, key gm.PublicKey) bool {
	bundle, err := fileio.ParseFile(besideConfig(cfg, pki.LicensedSignFile), fileio.ReadSmall, cert.DecodeBundle)
	if err != nil {
		return false
	}
	leaf, _ := bundle.Leaf(key) // InspectLicensed refuses nil
	_, certified, err := cert.InspectLicensed(leaf, cert.Signing)
	return err == nil && certified == key
}

func (f *renewFlags) confirmCopy(cmd *cobra.Command, cfg host.Config) error {
	if err := refuseStandby(cmd, cfg); err != nil {
		return err
	}
	copied, err := f.openCopy(cfg)
	if err != nil {
		return err
	}
	defer copied.Close()
	var held []keyring.Key
	if _, agent := host.AgentSocket(cfg.Keyring); agent {
		keys, err := host.OpenKeyring(cfg, gm.Emmansun())
		if err != nil {
			return err
		}
		defer keys.Close()
		held = keys.Keys()
	}
	p, err := renew.Confirm(cmd.Context(), cfg, copied.Keys(), held)
	if err != nil {
		return cli.Advise(err,
			cli.On(renew.ErrNoRequest, cli.ExitFailed, "first run xinqiao renew --request"),
			cli.On(renew.ErrOldCopy, cli.ExitFailed, "copy the keyring again, after xinqiao renew --request"))
	}
	cli.Notef(cmd, "%s is a current copy of the keyring.\n", f.copy.Keyring)
	if slices.ContainsFunc(held, func(k keyring.Key) bool { return k.InDevice }) {
		cli.Notef(cmd, "The keys in the device are not in it. Back them up with the vendor's tool.\n")
	}
	return showRequest(cmd, cfg, p)
}

// openCopy takes a file of any owner and mode, because a copy is often on a removable drive.
func (f *renewFlags) openCopy(cfg host.Config) (*keyring.Keyring, error) {
	copyInfo, err := os.Stat(f.copy.Keyring)
	if err != nil {
		return nil, err
	}
	if live, err := os.Stat(cfg.Keyring); err == nil && os.SameFile(live, copyInfo) {
		return nil, cli.Hint(exchange.Errorf("%s is the node's own keyring, or a link to it", f.copy.Keyring),
			"name a copy that would survive the loss of this host")
	}
	if f.copy.PassphraseFile == "" {
		f.copy.PassphraseFile = cfg.PassphraseFile
	}
	if f.copy.DeviceFile != "" {
		return f.copy.Open(gm.Emmansun())
	}
	passphrase, err := f.copy.Passphrase()
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	return fileio.ParseFile(f.copy.Keyring, fileio.ReadSmall, func(content []byte) (*keyring.Keyring, error) {
		return keyring.Decode(content, passphrase, gm.Emmansun())
	})
}
