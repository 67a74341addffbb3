package operate

import (
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
)

// importFlags name the files that keys come from.
type importFlags struct {
	keystore.Flags
	sign, enc, enveloped string
}

func newKeyringImport() *cobra.Command {
	var f importFlags
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "import --keyring FILE (--sign-key PEM (--enc-key PEM | --enveloped FILE) | --enveloped FILE)",
		Short: "Import keys from a licensed CA or key management centre",
		Long: `Import the keys of certificates issued by a licensed CA. --sign-key creates a keyring from an
unencrypted PKCS #8 signing key and an encryption key. The encryption key is either unencrypted
PKCS #8 or enveloped under the signing key (GM/T 0009, GB/T 35276 or an SKF blob; binary, base64,
hex or PEM).

--enveloped alone adds the encryption key to an existing keyring, so the signing key never leaves
it.`,
		Example: `  xinqiao keyring import --keyring minzheng/keys.xq --sign-key sign.key --enveloped enc.p7
  xinqiao keyring import --keyring minzheng/keys.xq --enveloped renewed.der`,
	}, &f.Flags)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return f.run(cmd, time.Now()) }
	cli.OutputFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.sign, "sign-key", "", "the signing key, unencrypted (PEM, DER, base64 or hex)")
	flags.StringVar(&f.enc, "enc-key", "", "the encryption key, unencrypted (PEM, DER, base64 or hex)")
	flags.StringVar(&f.enveloped, "enveloped", "", "the encryption key, enveloped under the signing key")
	return cmd
}

func (f *importFlags) run(cmd *cobra.Command, now time.Time) error {
	switch {
	case f.sign == "" && f.enc == "" && f.enveloped != "":
		return f.add(cmd, now)
	case f.DeviceFile != "":
		return cli.Usagef(cmd, "create the keyring without --device, then run xinqiao keyring device wrap")
	case f.sign == "" || (f.enc == "") == (f.enveloped == ""):
		return cli.Usagef(cmd, "want --sign-key with either --enc-key or --enveloped, or --enveloped alone")
	}
	passphrase, err := f.Passphrase()
	if err != nil {
		return err
	}
	defer clear(passphrase)
	first := keyring.First{At: now, Cost: keystore.Cost(cmd)}
	if first.Sign, err = readKeyFile(f.sign); err != nil {
		return err
	}
	if f.enc != "" {
		first.Enc, err = readKeyFile(f.enc)
	} else {
		first.Enc, err = f.readEnveloped(first.Sign)
	}
	if err != nil {
		return err
	}
	k, err := keyring.CreateFrom(f.Keyring, passphrase, gm.Emmansun(), first)
	if err != nil {
		return keystore.Advise(err)
	}
	defer k.Close()
	cli.Notef(cmd, "created %s: back it up, and destroy the original key files\n"+
		"next: set the keyring and its certificates in the node's configuration\n", f.Keyring)
	return showKeys(cmd, k, f.Keyring, nil, now)
}

// add puts an enveloped key into an existing keyring.
func (f *importFlags) add(cmd *cobra.Command, now time.Time) error {
	der, err := fileio.ParseFile(f.enveloped, fileio.ReadSecretFile, gm.EnvelopedDER)
	if err != nil {
		return err
	}
	k, err := f.Open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer k.Close()
	if _, err := k.AddEnveloped(der, now); err != nil {
		return keystore.Advise(exchange.Errorf("%s: %w", f.enveloped, err))
	}
	cli.Notef(cmd, "added the encryption key; %s\n", certifyNext(cmd))
	return showKeys(cmd, k, f.Keyring, nil, now)
}

func (f *importFlags) readEnveloped(sign *gm.PrivateKey) (*gm.PrivateKey, error) {
	return fileio.ParseFile(f.enveloped, fileio.ReadSecretFile, func(file []byte) (*gm.PrivateKey, error) {
		der, err := gm.EnvelopedDER(file)
		if err != nil {
			return nil, err
		}
		return gm.ParseEnvelopedKey(der, fileio.SoftKey{Key: sign}.Unwrap)
	})
}

func readKeyFile(path string) (*gm.PrivateKey, error) {
	return fileio.ParseFile(path, fileio.ReadSecretFile, func(file []byte) (*gm.PrivateKey, error) {
		defer clear(file)
		return gm.ParsePrivatePEM(file)
	})
}
