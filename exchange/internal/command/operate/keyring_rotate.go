package operate

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/ledger"
)

// rotateFlags say of which kinds a new key is made.
type rotateFlags struct {
	keystore.Flags
	sign, enc, tag, local bool
	from                  string
}

func newKeyringRotate() *cobra.Command {
	var f rotateFlags
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "rotate --keyring FILE (--sign | --enc | --tag | --local)",
		Short: "Generate a new key and keep the old ones",
		Long: `Add a key to the keyring. A signing or encryption key is used once its certificate is in the
ledger, a tag master key from its first epoch, and a local master key for newly stored data. Old
keys remain available for existing data until retired.`,
		Example: `  xinqiao keyring rotate --keyring minzheng/keys.xq --sign --enc
  xinqiao keyring rotate --keyring minzheng/keys.xq --tag --from-epoch YYYY-MM`,
	}, &f.Flags)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return f.run(cmd, cli.Now(cmd)) }
	cli.OutputFlag(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&f.sign, "sign", false, "rotate the signing key")
	flags.BoolVar(&f.enc, "enc", false, "rotate the encryption key")
	flags.BoolVar(&f.tag, "tag", false, "rotate the master key for subject tags")
	flags.BoolVar(&f.local, "local", false, "rotate the master key for local storage")
	flags.StringVar(&f.from, "from-epoch", "", "first epoch of the tag master key, YYYY-MM (default: next month)")
	return cmd
}

func (f *rotateFlags) run(cmd *cobra.Command, now time.Time) error {
	if !f.sign && !f.enc && !f.tag && !f.local {
		return cli.Usagef(cmd, "choose a key to rotate: --sign, --enc, --tag or --local")
	}
	if err := f.firstEpoch(now); err != nil {
		return cli.UsageError(cmd, err)
	}
	k, err := f.Open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer k.Close()
	had := len(k.Keys())
	err = f.add(cmd, k, now)
	made := shownKeys(k, keyUse{keys: k.Keys()}, ledger.Epoch(now))[had:] // an error may come after the first
	for i := range made {
		if !made[i].Active { // nothing can have certified it yet
			made[i].State = keyHeld.String()
		}
	}
	return errors.Join(err, cli.Show(cmd, made, func(w io.Writer) {
		for _, key := range made {
			fmt.Fprintln(w, key.Key)
		}
	}))
}

// add makes the keys that are wanted, and says what is next for each.
func (f *rotateFlags) add(cmd *cobra.Command, k *keyring.Keyring, now time.Time) error {
	for _, step := range []struct {
		wanted bool
		what   string
		add    func() (gm.PublicKey, error)
		next   string
	}{
		{f.sign, cli.Sprintf(cmd, "signing key"), func() (gm.PublicKey, error) { return k.AddSign(now) },
			certifyNext(cmd)},
		{f.enc, cli.Sprintf(cmd,
			"encryption key"), func() (gm.PublicKey, error) { return k.AddEnc(now) }, certifyNext(cmd)},
		{f.tag, cli.Sprintf(cmd,
			"tag master"), func() (gm.PublicKey, error) { return gm.PublicKey{}, k.AddTag(f.from, now) },
			cli.Sprintf(cmd, "it applies from epoch %s; run `xinqiao renew` to load it into the running node", f.from)},
		{f.local, cli.Sprintf(cmd, "local master"),
			func() (gm.PublicKey, error) { return gm.PublicKey{}, k.AddLocal(now) },
			cli.Sprintf(cmd, "run `xinqiao renew` to load it into the running node")},
	} {
		if !step.wanted {
			continue
		}
		if _, err := step.add(); err != nil {
			return keystore.Advise(err)
		}
		cli.Notef(cmd, "created: %s; %s\n", step.what, step.next)
	}
	cli.Notef(cmd, "back up %s now: existing backups lack the new keys\n", f.Keyring)
	return nil
}

func certifyNext(cmd *cobra.Command) string {
	return cli.Sprintf(cmd, "it is not used until it has a certificate\n"+
		"next: get a certificate with `xinqiao pki csr` or `xinqiao pki renew`, then run `xinqiao renew`.\n"+
		"When no valid certificate or encrypted data needs the old key, run xinqiao keyring retire")
}

// firstEpoch fills in the tag master's first epoch and refuses one that has
// begun: what was tagged in it would not be found again.
func (f *rotateFlags) firstEpoch(now time.Time) error {
	if !f.tag {
		if f.from != "" {
			return errors.New("--from-epoch requires --tag")
		}
		return nil
	}
	if f.from == "" {
		y, m, _ := now.UTC().Date()
		f.from = ledger.Epoch(time.Date(y, m+1, 1, 0, 0, 0, 0, time.UTC))
		return nil
	}
	at, err := time.Parse("2006-01", f.from)
	if err != nil {
		return exchange.Errorf("--from-epoch %s: want YYYY-MM", f.from)
	}
	if ledger.Epoch(at) <= ledger.Epoch(now) {
		return exchange.Errorf("--from-epoch %s has already started: %w", f.from, keyring.ErrEpoch)
	}
	return nil
}
