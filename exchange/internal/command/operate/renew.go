package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/node/renew"
)

// renewFlags are the flags of `xinqiao renew`.
type renewFlags struct {
	request, forget bool
	wish            renew.Wish
	copy            keystore.Flags
	reply           string
}

func newRenewCommand() *cobra.Command {
	var f renewFlags
	cmd := cli.New(&cobra.Command{
		Use:   "renew --config FILE [--request | --confirm COPY | --from REPLY]",
		Short: "Renew the department's keys and certificates",
		Long: `Renew the signing, encryption and HTTPS certificates in three steps: run this command with --request,
copy the keyring, and run it with --confirm. Then read the printed hash to the sharing authority on
the telephone. The node installs the reply by itself, and exchanges continue. If the reply comes as
a file, install it with --from. These steps also work while the node is stopped.

Without these flags, the running node reloads its keyring and certificate files, and records the
certificates in the ledger. Use that for certificates that you have copied into place yourself.

Data signed, encrypted or issued under the previous certificates stays valid. After losing a key, use
--forget to omit the previous certificates. Their signatures become invalid: stored responses are no
longer served, and materials must be reissued.`,
		Example: `  xinqiao renew --request --config /etc/xinqiao/node.yaml
  cp /etc/xinqiao/keys.xq /mnt/safe/keys.xq
  xinqiao renew --confirm /mnt/safe/keys.xq --config /etc/xinqiao/node.yaml`,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}, cli.ConfigFlag, cli.OutputFlag)
	flags := cmd.Flags()
	flags.BoolVar(&f.request, "request", false, "make new keys and a request for their certificates")
	flags.BoolVar(&f.wish.Anew, "anew", false, "with --request: replace the open request")
	flags.StringArrayVar(&f.wish.AddHosts, "host", nil,
		"with --request: add a name or IP address to the HTTPS certificate; repeatable")
	flags.BoolVar(&f.wish.KeepWeb, "keep-https", false, "with --request: do not renew the HTTPS certificate")
	flags.StringVar(&f.copy.Keyring, "confirm", "", "copy of the keyring, made after --request")
	flags.StringVar(&f.copy.PassphraseFile, "passphrase-file", "",
		"with --confirm: file with the copy's passphrase (default: the node's)")
	flags.StringVar(&f.copy.DeviceFile, "device", "", "with --confirm: device file that opens a wrapped copy")
	flags.StringVar(&f.reply, "from", "", "reply of the sharing authority to install")
	flags.BoolVar(&f.forget, "forget", false, "invalidate the previous certificates after a key loss")
	return cmd
}

func (f *renewFlags) check(cmd *cobra.Command) error {
	given := cmd.Flags().Changed
	steps := cli.Filter([]string{"request", "confirm", "from", "forget"}, given)
	switch {
	case len(steps) > 1:
		return cli.Usagef(cmd, "give only one of --request, --confirm, --from and --forget")
	case given("confirm") && f.copy.Keyring == "", given("from") && f.reply == "":
		return cli.Usagef(cmd, "--%s needs the name of a file", steps[0])
	case !f.request && (f.wish.Anew || f.wish.KeepWeb || given("host")):
		return cli.Usagef(cmd, "--anew, --host and --keep-https require --request")
	case f.wish.KeepWeb && given("host"):
		return cli.Usagef(cmd, "--host changes the HTTPS certificate, so it cannot be used with --keep-https")
	}
	return nil
}

func (f *renewFlags) run(cmd *cobra.Command) error {
	if err := f.check(cmd); err != nil {
		return err
	}
	cfg, err := cli.LoadConfig(cmd)
	switch {
	case err != nil:
		return err
	case f.request:
		return f.makeRequest(cmd, cfg)
	case f.copy.Keyring != "":
		return f.confirmCopy(cmd, cfg)
	case f.reply != "":
		return f.installReply(cmd, cfg)
	}
	r, err := cli.CallRaw(cmd, admin.Renew(), f.forget)
	if err != nil || cli.WantsJSON(cmd) {
		return err
	}
	return printRenewed(cmd, r)
}

func printRenewed(cmd *cobra.Command, r admin.Renewed) error {
	state := cli.Sprintf(cmd, "in force")
	if !r.Changed {
		state = cli.Sprintf(cmd, "the ledger holds the configured certificates already, or newer ones")
	}
	if _, err := cli.Printf(cmd, cmd.OutOrStdout(),
		"%s: signing certificate %s, until %s\nHTTPS certificate read again: until %s\n", state,
		r.Serial, cli.LocalTimestamp(r.Until), cli.LocalTimestamp(r.Web)); err != nil || !r.Changed {
		return err
	}
	cli.Notef(cmd, "the trust file stays valid; keep the old keys while data encrypted to them is needed\n")
	return nil
}
