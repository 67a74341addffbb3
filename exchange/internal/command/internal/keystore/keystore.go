// Package keystore opens the keyring that a command's flags name.
package keystore

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/policy/rule"
)

// EnrolmentLine returns an administrator's entry for administrators.yaml.
func EnrolmentLine(id, role string, keys *keyring.Keyring) string {
	return fmt.Sprintf("- {id: %s, role: %s, key: %q}\n", id, role, rule.AdminKey(keys.SignPublic()))
}

// AnyKey decrypts with whichever of a keyring's encryption keys fits, trying the newest first.
type AnyKey struct{ Keys *keyring.Keyring }

// Unwrap decrypts a wrapped key.
func (k AnyKey) Unwrap(ciphertext []byte) ([]byte, error) {
	for _, public := range k.Keys.EncKeys() {
		if key, ok := k.Keys.DecrypterOf(public); ok {
			if plain, err := key.Unwrap(ciphertext); !errors.Is(err, gm.ErrDecrypt) {
				return plain, err
			}
		}
	}
	return nil, gm.ErrDecrypt
}

// CostKey is the context key by which tests lower Cost.
type CostKey struct{}

// Cost returns the passphrase cost of the keyrings that a command creates.
func Cost(cmd *cobra.Command) keyring.Cost {
	if cost, ok := cmd.Context().Value(CostKey{}).(keyring.Cost); ok {
		return cost
	}
	return keyring.DefaultCost()
}

// Flags holds the flags that open a keyring.
type Flags struct {
	Keyring, PassphraseFile string
	keyring.Unwrap
}

// DeviceCommand is Command with --device.
func DeviceCommand(cmd *cobra.Command, f *Flags) *cobra.Command {
	cmd.Flags().StringVar(&f.DeviceFile, "device", "", "device file that opens a wrapped keyring")
	return Command(cmd, f)
}

// AddRecoveryKey adds --recovery-key.
func (f *Flags) AddRecoveryKey(cmd *cobra.Command) {
	path := cmd.Flags().String("recovery-key", "", "private recovery key that opens a wrapped keyring")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if *path != "" {
			f.Recovery, err = fileio.ReadPrivateKey(cmd, *path)
		}
		return err
	}
}

// Command returns cmd with the flags added and --keyring required.
func Command(cmd *cobra.Command, f *Flags) *cobra.Command {
	f.Add(cmd)
	cli.Require(cmd, "keyring")
	return cmd
}

// Add adds the flags to a command.
func (f *Flags) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Keyring, "keyring", "", "keyring file")
	cmd.Flags().StringVar(&f.PassphraseFile, "passphrase-file", "",
		"file with the keyring's passphrase (or XINQIAO_PASSPHRASE)")
}

// AddSigner adds the flags for a command that only previews without a keyring.
func (f *Flags) AddSigner(cmd *cobra.Command) {
	f.Add(cmd)
	cmd.Flag("keyring").Usage = "your personal keyring; omit it to preview without signing"
}

// Passphrase reads the passphrase; the caller clears it.
func (f *Flags) Passphrase() ([]byte, error) {
	return ReadPassphrase(f.PassphraseFile, EnvPassphrase)
}

// Open opens the keyring file.
func (f *Flags) Open(engine gm.Engine) (*keyring.Keyring, error) {
	passphrase, err := f.Passphrase()
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	s, noProgram := SDF(engine)
	if f.DeviceFile != "" {
		if _, err := os.Stat(f.DeviceFile); err != nil || noProgram != nil {
			return nil, cmp.Or(noProgram, err)
		}
	}
	s.Engine = engine
	k, err := s.Open(f.Keyring, passphrase, f.Unwrap)
	return k, cli.Advise(Advise(err), DeviceAdvice())
}

// DeviceAdvice says what to do when a device does not unwrap.
func DeviceAdvice() cli.Advice {
	return cli.On(keyring.ErrUnavailable, cli.ExitFailed,
		"check the device, and the PIN before you try again; if the device is lost, see xinqiao manual operate/devices")
}

// SDF finds xinqiao-sdf beside this program.
func SDF(engine gm.Engine) (keyring.SDF, error) {
	self, err := os.Executable()
	if err != nil {
		return keyring.SDF{}, err
	}
	program := filepath.Join(filepath.Dir(self), "xinqiao-sdf")
	if _, err := os.Stat(program); err != nil {
		return keyring.SDF{}, cli.Hint(err, "install xinqiao-sdf beside xinqiao; it is available for Linux only")
	}
	return keyring.SDF{Program: program, Engine: engine}, nil
}

// Advise adds what to do about an error of a keyring.
func Advise(err error) error {
	return cli.Advise(err,
		cli.On(fs.ErrNotExist, cli.ExitFailed,
			"create a keyring with `xinqiao pki csr`, or from existing keys with `xinqiao keyring import`"),
		cli.On(fs.ErrExist, cli.ExitFailed, "a keyring is never overwritten; choose a new file name"),
		cli.On(keyring.ErrLast, cli.ExitFailed, "create the replacement key first: xinqiao keyring rotate"))
}

// agentPrefix marks a keyring that an agent holds, as in a node's configuration.
const agentPrefix = "unix:"

// ByAgent reports whether --keyring names a key agent.
func (f *Flags) ByAgent() bool { return strings.HasPrefix(f.Keyring, agentPrefix) }

// OpenOrDial opens a file, or asks the agent at unix:PATH.
func (f *Flags) OpenOrDial() (*keyring.Keyring, error) {
	if !f.ByAgent() {
		return f.Open(gm.Emmansun())
	}
	d, err := keyring.Dial(strings.TrimPrefix(f.Keyring, agentPrefix))
	if err != nil {
		return nil, Advise(err)
	}
	return keyring.New(gm.Emmansun(), d)
}

// Variables that hold passphrases.
const (
	EnvPassphrase   = "XINQIAO_PASSPHRASE"
	EnvCAPassphrase = "XINQIAO_CA_PASSPHRASE"
)

// ReadPassphrase reads a file without its last line end, or else the first of the
// variables that is set. It takes no flag value: those show in process lists.
func ReadPassphrase(file string, variables ...string) ([]byte, error) {
	if file != "" {
		b, err := readFileOrStdin(file)
		if err != nil {
			return nil, exchange.Errorf("read the passphrase: %w", err)
		}
		return bytes.TrimRight(b, "\r\n"), nil // as exchange/internal/node reads it
	}
	for _, name := range variables {
		if v := os.Getenv(name); v != "" {
			return []byte(v), nil
		}
	}
	return nil, cli.Exit(cli.ExitUsage,
		exchange.Errorf("no passphrase: use --passphrase-file or set %s", strings.Join(variables, " or ")))
}

// readFileOrStdin also reads a standard input that this user could not open, such as root's file from systemd.
func readFileOrStdin(file string) ([]byte, error) {
	b, err := os.ReadFile(file)
	if err != nil && file == "/dev/stdin" {
		return io.ReadAll(os.Stdin)
	}
	return b, err
}

// NewestKeys are those that were made last: the ones for which certificates are
// asked, at first and after a rotation.
func NewestKeys(keys *keyring.Keyring) (*keyring.SignKey, *keyring.EncKey, error) {
	sign, okSign := keys.SignerOf(keys.SignKeys()[0])
	enc, okEnc := keys.DecrypterOf(keys.EncKeys()[0])
	if !okSign || !okEnc {
		return nil, nil, keyring.ErrNoKey // retired in this very moment
	}
	return sign, enc, nil
}

// OpenOrCreate opens a department's keyring, or makes it.
func OpenOrCreate(cmd *cobra.Command, path string, passphrase []byte) (*keyring.Keyring, error) {
	keys, err := keyring.Open(path, passphrase, gm.Emmansun())
	if !errors.Is(err, fs.ErrNotExist) {
		return keys, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	first := keyring.First{At: cli.Now(cmd), Cost: Cost(cmd)}
	if keys, err = keyring.CreateFrom(path, passphrase, gm.Emmansun(), first); err != nil {
		return nil, err
	}
	cli.Notef(cmd, "created %s: back it up, because the keys cannot be recovered\n", path)
	return keys, nil
}
