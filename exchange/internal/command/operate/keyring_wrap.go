package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
)

func newDeviceWrap() *cobra.Command {
	var f keystore.Flags
	var paths []string
	cmd := keystore.DeviceCommand(&cobra.Command{
		Use:   "wrap --keyring FILE --device FILE [--recovery PUB]",
		Short: "Wrap a keyring's keys with a device",
		Long: `Encrypt the keyring so that it opens only with its passphrase and either the device key that was
bound last or a recovery key. Run it again after you bind new keys.`,
		Example: "  xinqiao keyring device wrap --keyring keys.xq --device device.json --recovery recovery.pub",
	}, &f)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		s, err := keystore.SDF(gm.Emmansun())
		recovery := make([]gm.PublicKey, len(paths))
		for i := 0; i < len(paths) && err == nil; i++ {
			recovery[i], err = fileio.ReadPublicKey(cmd, paths[i])
		}
		if err != nil {
			return err
		}
		k, err := f.Open(s.Engine)
		if err != nil {
			return err
		}
		defer k.Close()
		if err := s.Wrap(k, f.DeviceFile, recovery...); err != nil {
			return cli.Advise(err, keystore.DeviceAdvice(), cli.On(keyring.ErrRecovery, cli.ExitFailed,
				"run xinqiao sm keygen on an offline computer, and pass the public key as --recovery"))
		}
		cli.Notef(cmd, "wrapped %s\nnext: back it up, test the copy with `xinqiao keyring show --recovery-key`, "+
			"then destroy all older copies\n", f.Keyring)
		return nil
	}
	cmd.Flags().StringArrayVar(&paths, "recovery", nil,
		"public key of an offline key or a second device; repeatable (default: the present ones)")
	f.AddRecoveryKey(cmd)
	cli.Require(cmd, "device")
	return cmd
}
