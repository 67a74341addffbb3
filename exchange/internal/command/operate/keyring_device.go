package operate

import (
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
)

func newKeyringDevice() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "device",
		Short: "Use keys in a cryptographic device (GM/T 0018)",
		Long: `Test a device through its vendor's SDF library, and choose which of its keys the key agent serves.
Generate the keys with the vendor's tool. See xinqiao manual operate/devices.`,
	}, newDeviceTest(), newDeviceBind(), newDeviceWrap(), newDeviceUnbind())
}

func slotFlags(cmd *cobra.Command, slot *keyring.Slot) {
	cmd.Flags().StringVar(&slot.Library, "library", "", "path of the vendor's SDF library")
	cmd.Flags().Uint32Var(&slot.Index, "index", 0, "key index in the device")
	cmd.Flags().StringVar(&slot.PINFile, "pin-file", "", "file with the PIN of the key index, mode 0600")
	cmd.Flags().Uint32Var(&slot.Algorithm, "algorithm-id", 0,
		"value of SGD_SM2_3 in the vendor's header, such as 0x00020400 (default: 0x00020800)")
	cmd.Flags().StringVar(&slot.DecryptVariant, "decrypt-variant", "",
		"parameters of SDF_InternalDecrypt_ECC: index-algorithm (default), algorithm-index, index or absent")
	cli.OutputFlag(cmd)
	cli.Require(cmd, "library", "index", "pin-file")
}

// deviceStep is one row of a self-test.
type deviceStep struct {
	Step   string `json:"step"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail,omitempty"`
}

// testDevice runs a function that tests a device, and prints the steps.
func testDevice(cmd *cobra.Command, run func(keyring.SDF) error) error {
	s, err := keystore.SDF(gm.Emmansun())
	if err != nil {
		return err
	}
	var steps []deviceStep
	s.Output = cmd.ErrOrStderr()
	s.Report = func(step, detail string, err error) {
		if err != nil {
			detail = err.Error()
		}
		steps = append(steps, deviceStep{step, err == nil, detail})
	}
	if err = run(s); len(steps) == 0 {
		return err
	}
	if last := steps[len(steps)-1]; !last.OK && last.Step == "SDF_InternalDecrypt_ECC" {
		err = cli.Hint(err, "set --decrypt-variant and --algorithm-id by the vendor's header; "+
			"see xinqiao manual operate/devices")
	} else if !last.OK {
		err = cli.Hint(err, "look up the failed step in xinqiao manual operate/devices; "+
			"check the PIN before you try again, because wrong PINs lock the device")
	}
	return errors.Join(err, cli.Show(cmd, steps, func(w io.Writer) {
		cli.Header(cmd, w, "STEP\tRESULT\tDETAIL")
		for _, step := range steps {
			result := "failed"
			if step.OK {
				result = "ok"
			}
			cli.Row(w, step.Step, result, cli.Dash(step.Detail))
		}
	}))
}

func newDeviceTest() *cobra.Command {
	var slot keyring.Slot
	cmd := &cobra.Command{
		Use:   "test --library FILE --index N --pin-file FILE",
		Short: "Check that a device signs and decrypts correctly",
		Long: `Open the device, read the public keys at the index, try the PIN once, and check one signature and
one decryption in software. The test changes nothing and stops at the first failure.`,
		Example: "  xinqiao keyring device test --library /opt/vendor/libsdf.so --index 1 --pin-file pin-1",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return testDevice(cmd, func(s keyring.SDF) error { return s.Test(slot) })
		},
	}
	slotFlags(cmd, &slot)
	return cmd
}

func newDeviceBind() *cobra.Command {
	var slot keyring.Slot
	var file string
	cmd := &cobra.Command{
		Use:   "bind --device FILE --library FILE --index N --pin-file FILE",
		Short: "Add a device's keys to a device file",
		Long: `Test the device, then record the index and its two public keys in the device file. The key agent
refuses any other key at that index. Binding the same keys again updates their library, index and
PIN file.`,
		Example: "  xinqiao keyring device bind --device device.json --library /opt/vendor/libsdf.so --index 1 " +
			"--pin-file pin-1",
		RunE: func(cmd *cobra.Command, _ []string) error {
			var keys []keyring.Key
			err := testDevice(cmd, func(s keyring.SDF) (err error) {
				keys, err = s.Bind(file, slot, time.Now())
				return err
			})
			if err == nil && slot.DecryptVariant == "absent" {
				cli.Notef(cmd, "this device only signs and wraps; the keyring keeps decrypting with its own key\n")
			}
			if err == nil {
				cli.Notef(cmd, "bound the signing key %s and the encryption key %s; back up %s\n"+
					"next: run `xinqiao keyring device wrap` and `xinqiao keyring serve --device`, "+
					"then `xinqiao pki csr --keyring unix:PATH`\n",
					keys[0].ID, keys[1].ID, file)
			}
			return err
		},
	}
	slotFlags(cmd, &slot)
	cli.RequiredString(cmd, &file, "device", "device file, created if missing")
	return cmd
}

func newDeviceUnbind() *cobra.Command {
	var file, id string
	cmd := cli.New(&cobra.Command{
		Use:   "unbind --device FILE --key-id KEY",
		Short: "Remove a pair of keys from a device file",
		Long: `Stop using the signing and encryption keys of one index. Give the ID of either key from xinqiao
keyring show. Data encrypted to them cannot be decrypted until they are bound again. The keys stay
in the device.`,
		Example: "  xinqiao keyring device unbind --device device.json --key-id 0123456789abcdef0123456789abcdef",
		RunE: func(cmd *cobra.Command, _ []string) error {
			slot, err := keyring.SDF{Engine: gm.Emmansun()}.Unbind(file, id)
			if errors.Is(err, keyring.ErrLast) {
				return cli.Hint(err, "bind the replacement keys first: xinqiao keyring device bind")
			} else if err != nil {
				return cli.Advise(err, cli.On(keyring.ErrWrappingKey, cli.ExitFailed,
					"wrap it with a newer key first: xinqiao keyring device wrap"))
			}
			cli.Notef(cmd, "unbound the keys at index %d\nnext: run `xinqiao renew` to unload them\n", slot.Index)
			return cli.ShowJSON(cmd, slot)
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &file, "device", "device file")
	cli.RequiredString(cmd, &id, "key-id", "key ID, all 32 digits")
	return cmd
}

// attachDevice adds the keys of a device file to a keyring.
func attachDevice(base *keyring.Keyring, file string, engine gm.Engine) (*keyring.Keyring, error) {
	s, err := keystore.SDF(engine)
	if err != nil {
		return nil, err
	}
	return s.Attach(base, file)
}
