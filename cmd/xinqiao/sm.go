package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/ledger/durable"
)

// maxInput bounds a file that sm signs or verifies, in bytes, maxSignature a
// signature: these are read into memory, as keys are. The other verbs stream.
const (
	maxInput     = 1 << 30
	maxSignature = 4 << 10
)

// newSMCommand returns `xinqiao sm`: SM2, SM3 and SM4 for files, in the forms
// that openssl 3 reads and writes. These are tools for people and scripts; a
// node's own keys live in its keyring.
func newSMCommand() *cobra.Command {
	return parentCommand(&cobra.Command{
		Use:   "sm",
		Short: "Hash, sign and encrypt files with SM2, SM3 and SM4",
		Long: `Hash, sign, verify, encrypt and decrypt files with SM2, SM3 and SM4.

Keys are written as PEM (PKCS #8, SubjectPublicKeyInfo) and signatures as DER, as in OpenSSL 3.
DER, base64 and hex keys, compressed points and raw signatures (r and s) are also accepted. The
signer ID is 1234567812345678. Use - for standard input or output.`,
	}, newSMHash(), newSMKeygen(), newSMSign(), newSMVerify(), newSMSeal(), newSMOpen())
}

func newSMHash() *cobra.Command {
	return &cobra.Command{
		Use:     "hash FILE…",
		Short:   "Print the SM3 hash of files",
		Example: "  xinqiao sm hash report.pdf",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, path := range args {
				hash, err := hashFile(cmd, path)
				if err != nil {
					return err
				}
				if _, err := fmt.Fprintf(cmd.OutOrStdout(), "%s  %s\n", hash, path); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// hashFile returns a file's SM3 in hexadecimal.
func hashFile(cmd *cobra.Command, path string) (string, error) {
	in, err := openInput(cmd, path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	h := gm.Emmansun().NewHash()
	if _, err := io.Copy(h, in); err != nil {
		return "", fmt.Errorf("hash %s: %w", path, err)
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

func newSMKeygen() *cobra.Command {
	var out, pub string
	cmd := &cobra.Command{
		Use:   "keygen --out KEY --pub PUB",
		Short: "Generate an SM2 key pair",
		Long: `Generate an SM2 key pair as two PEM files. The private key is unencrypted and readable only by its
owner. Existing files are never overwritten.`,
		Example: "  xinqiao sm keygen --out key.pem --pub pub.pem",
		RunE: func(*cobra.Command, []string) error {
			key, err := gm.GenerateKey(rand.Reader)
			if err != nil {
				return err
			}
			if err := createFile(out, gm.MarshalPrivatePEM(key), 0o600); err != nil {
				return err
			}
			return createFile(pub, gm.MarshalPublicPEM(key.Public()), 0o644)
		},
	}
	requiredString(cmd, &out, "out", "write the private key to this file")
	requiredString(cmd, &pub, "pub", "write the public key to this file")
	return cmd
}

func newSMSign() *cobra.Command {
	var keyPath, in, out string
	cmd := &cobra.Command{
		Use:     "sign --key KEY --in FILE --out SIG",
		Short:   "Sign a file with an SM2 key",
		Example: "  xinqiao sm sign --key key.pem --in report.pdf --out report.sig",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := readPrivateKey(cmd, keyPath)
			if err != nil {
				return err
			}
			msg, err := readInput(cmd, in, maxInput)
			if err != nil {
				return err
			}
			sig, err := gm.Emmansun().Sign(key, msg)
			if err != nil {
				return err
			}
			return produce(cmd, out, 0o644, durable.Bytes(sig.ASN1()))
		},
	}
	requiredString(cmd, &keyPath, "key", "private key (PEM, DER, base64 or hex)")
	requiredString(cmd, &in, "in", "file to sign")
	requiredString(cmd, &out, "out", "write the signature (DER) to this file")
	return cmd
}

func newSMVerify() *cobra.Command {
	var keyPath, in, sigPath string
	cmd := &cobra.Command{
		Use:     "verify --key PUB --in FILE --sig SIG",
		Short:   "Verify an SM2 signature with both engines (exit 3 if invalid)",
		Example: "  xinqiao sm verify --key pub.pem --in report.pdf --sig report.sig",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := readPublicKey(cmd, keyPath)
			if err != nil {
				return err
			}
			msg, err := readInput(cmd, in, maxInput)
			if err != nil {
				return err
			}
			file, err := readInput(cmd, sigPath, maxSignature)
			if err != nil {
				return err
			}
			sig, err := gm.DecodeSignature(file)
			if err != nil {
				return exitError{exitUnverified, fmt.Errorf("signature not valid: %s: %w", sigPath, err)}
			}
			switch gm.VerifyBoth(gm.Emmansun(), gm.Tjfoc(), key, msg, sig) {
			case gm.AgreeValid:
				_, err := printf(cmd, cmd.OutOrStdout(), "valid\n")
				return err
			case gm.Split:
				return exitError{exitUnverified, errors.New("signature not valid: the two engines disagree about it, so it may have been crafted; keep the file and report it")}
			}
			return exitError{exitUnverified,
				errors.New("signature not valid: the file, key or signer ID (1234567812345678) does not match")}
		},
	}
	requiredString(cmd, &keyPath, "key", "public key (PEM, DER, base64 or hex)")
	requiredString(cmd, &in, "in", "file that was signed")
	requiredString(cmd, &sigPath, "sig", "signature: DER or raw r and s, as binary, base64 or hex")
	return cmd
}

func newSMSeal() *cobra.Command {
	var in, out, context string
	var to []string
	cmd := &cobra.Command{
		Use:     "seal --to PUB… --in FILE --out SEALED",
		Short:   "Encrypt a file for up to 16 public keys",
		Example: "  xinqiao sm seal --to a.pem --to b.pem --in report.pdf --out report.sealed",
		RunE: func(cmd *cobra.Command, _ []string) error {
			engine := gm.Emmansun()
			var recipients []envelope.Recipient
			for _, path := range to {
				key, err := readPublicKey(cmd, path)
				if err != nil {
					return err
				}
				recipients = append(recipients, envelope.Recipient{ID: envelope.KeyID(engine, key), Key: key})
			}
			sealer, err := envelope.NewSealer(engine, rand.Reader, recipients...)
			if err != nil {
				return err
			}
			from, err := openInput(cmd, in)
			if err != nil {
				return err
			}
			defer from.Close()
			return produce(cmd, out, 0o644, func(to io.Writer) error {
				w, err := sealer.NewWriter(to, []byte(context))
				if err != nil {
					return err
				}
				if _, err := io.Copy(w, from); err != nil {
					return fmt.Errorf("seal %s: %w", in, err)
				}
				return w.Close()
			})
		},
	}
	cmd.Flags().StringArrayVar(&to, "to", nil, "recipient's public key (PEM, DER, base64 or hex); repeatable")
	cmd.Flags().StringVar(&in, "in", "", "file to encrypt")
	cmd.Flags().StringVar(&out, "out", "", "output file")
	cmd.Flags().StringVar(&context, "context", "", "associated data required for decryption, such as a case number")
	mustRequire(cmd, "to", "in", "out")
	return cmd
}

// softKey opens envelopes with a key from a file.
type softKey struct{ key *gm.PrivateKey }

func (k softKey) Unwrap(ciphertext []byte) ([]byte, error) {
	return gm.Emmansun().Decrypt(k.key, ciphertext)
}

// unseal opens an envelope while it is read.
func unseal(to io.Writer, from io.Reader, key *gm.PrivateKey, context []byte) error {
	engine := gm.Emmansun()
	r, err := envelope.NewReader(engine, envelope.KeyID(engine, key.Public()), softKey{key: key}, context, from)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, r)
	return err
}

func newSMOpen() *cobra.Command {
	var keyPath, in, out, context string
	cmd := &cobra.Command{
		Use:   "open --key KEY --in SEALED --out FILE",
		Short: "Decrypt a file (exit 3 if authentication fails)",
		Long: `Decrypt a file from xinqiao sm seal. The output file appears only after all of it is
authenticated. With --out -, authenticated chunks are streamed, and only exit code 0 means that
the output is complete.`,
		Example: "  xinqiao sm open --key key.pem --in report.sealed --out report.pdf",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := readPrivateKey(cmd, keyPath)
			if err != nil {
				return err
			}
			from, err := openInput(cmd, in)
			if err != nil {
				return err
			}
			defer from.Close()
			err = produce(cmd, out, 0o600, func(to io.Writer) error { return unseal(to, from, key, []byte(context)) })
			if errors.Is(err, envelope.ErrOpen) {
				return exitError{exitUnverified,
					fmt.Errorf("decrypt %s: %w: the file was modified, or --context is wrong", in, err)}
			}
			if err != nil {
				return fmt.Errorf("open %s: %w", in, err)
			}
			return nil
		},
	}
	requiredString(cmd, &keyPath, "key", "private key (PEM, DER, base64 or hex)")
	requiredString(cmd, &in, "in", "encrypted file")
	requiredString(cmd, &out, "out", "output file, readable only by its owner")
	cmd.Flags().StringVar(&context, "context", "", "associated data given at encryption")
	return cmd
}

func readPrivateKey(cmd *cobra.Command, path string) (*gm.PrivateKey, error) {
	file, err := readInput(cmd, path, gm.MaxKeyFile)
	if err != nil {
		return nil, err
	}
	defer clear(file)
	key, err := gm.ParsePrivatePEM(file)
	if err != nil {
		return nil, fmt.Errorf("read private key %s: %w", path, err)
	}
	return key, nil
}

func readPublicKey(cmd *cobra.Command, path string) (gm.PublicKey, error) {
	file, err := readInput(cmd, path, gm.MaxKeyFile)
	if err != nil {
		return gm.PublicKey{}, err
	}
	key, err := gm.ParsePublicPEM(file)
	if err != nil {
		return gm.PublicKey{}, fmt.Errorf("read public key %s: %w", path, err)
	}
	return key, nil
}

// openInput opens a file, or standard input for "-".
func openInput(cmd *cobra.Command, path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(cmd.InOrStdin()), nil
	}
	return os.Open(path)
}

// produce has a file written, or standard output for "-". The file appears whole or
// not at all, in the place of an older one, whose mode it takes over.
func produce(cmd *cobra.Command, path string, mode os.FileMode, write func(io.Writer) error) error {
	if path == "-" {
		return write(cmd.OutOrStdout())
	}
	if info, err := os.Stat(path); err == nil {
		if !info.Mode().IsRegular() { // a pipe or a device: there is nothing to replace
			f, err := os.OpenFile(path, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			return errors.Join(write(f), f.Close())
		}
		mode = info.Mode().Perm()
	}
	return durable.ReplaceShared(path, mode, write, nil)
}

// readInput reads a whole file, or standard input for "-", up to a limit in bytes.
func readInput(cmd *cobra.Command, path string, limit int) ([]byte, error) {
	in, err := openInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	b, err := io.ReadAll(io.LimitReader(in, int64(limit)+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if len(b) > limit {
		return nil, fmt.Errorf("read %s: it is over the limit of %d bytes", path, limit)
	}
	return b, nil
}

// createFile writes a file that must not exist yet.
func createFile(path string, content []byte, mode os.FileMode) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	if _, err := f.Write(content); err != nil {
		return errors.Join(err, f.Close())
	}
	return f.Close()
}
