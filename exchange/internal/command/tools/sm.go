package tools

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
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
	return cli.Parent(&cobra.Command{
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
		Args:    cli.MinArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, path := range args {
				hash, err := fileio.HashFile(cmd, path)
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
			if err := fileio.CreateFile(out, gm.MarshalPrivatePEM(key), 0o600); err != nil {
				return err
			}
			return fileio.CreateFile(pub, gm.MarshalPublicPEM(key.Public()), 0o644)
		},
	}
	cli.RequiredString(cmd, &out, "out", "write the private key to this file")
	cli.RequiredString(cmd, &pub, "pub", "write the public key to this file")
	return cmd
}

func newSMSign() *cobra.Command {
	var keyPath, in, out string
	cmd := &cobra.Command{
		Use:     "sign --private-key KEY --in FILE --out SIG",
		Short:   "Sign a file with an SM2 key",
		Example: "  xinqiao sm sign --private-key key.pem --in report.pdf --out report.sig",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := fileio.ReadPrivateKey(cmd, keyPath)
			if err != nil {
				return err
			}
			msg, err := fileio.ReadInput(cmd, in, maxInput)
			if err != nil {
				return err
			}
			sig, err := gm.Emmansun().Sign(key, msg)
			if err != nil {
				return err
			}
			return fileio.WriteOutput(cmd, out, 0o644, durable.Bytes(sig.ASN1()))
		},
	}
	cli.RequiredString(cmd, &keyPath, "private-key", "private key (PEM, DER, base64 or hex)")
	cli.RequiredString(cmd, &in, "in", "file to sign")
	cli.RequiredString(cmd, &out, "out", "write the signature (DER) to this file")
	return cmd
}

func newSMVerify() *cobra.Command {
	var keyPath, in, sigPath string
	cmd := &cobra.Command{
		Use:     "verify --public-key PUB --in FILE --sig SIG",
		Short:   "Verify an SM2 signature with both engines (exit 3 if invalid)",
		Example: "  xinqiao sm verify --public-key pub.pem --in report.pdf --sig report.sig",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := fileio.ReadPublicKey(cmd, keyPath)
			if err != nil {
				return err
			}
			msg, err := fileio.ReadInput(cmd, in, maxInput)
			if err != nil {
				return err
			}
			file, err := fileio.ReadInput(cmd, sigPath, maxSignature)
			if err != nil {
				return err
			}
			sig, err := gm.DecodeSignature(file)
			if err != nil {
				return cli.Exit(cli.ExitUnverified, exchange.Errorf("signature not valid: %s: %w", sigPath, err))
			}
			switch gm.VerifyBoth(gm.Emmansun(), gm.Tjfoc(), key, msg, sig) {
			case gm.AgreeValid:
				_, err := cli.Printf(cmd, cmd.OutOrStdout(), "valid\n")
				return err
			case gm.Split:
				return cli.Exit(cli.ExitUnverified,
					errors.New("signature not valid: the two engines disagree about it, so it may have been crafted; keep the file and report it"))
			}
			return cli.Exit(cli.ExitUnverified,
				errors.New("signature not valid: the file, key or signer ID (1234567812345678) does not match"))
		},
	}
	cli.RequiredString(cmd, &keyPath, "public-key", "public key (PEM, DER, base64 or hex)")
	cli.RequiredString(cmd, &in, "in", "file that was signed")
	cli.RequiredString(cmd, &sigPath, "sig", "signature: DER or raw r and s, as binary, base64 or hex")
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
				key, err := fileio.ReadPublicKey(cmd, path)
				if err != nil {
					return err
				}
				recipients = append(recipients, envelope.Recipient{ID: envelope.KeyID(engine, key), Key: key})
			}
			sealer, err := envelope.NewSealer(engine, rand.Reader, recipients...)
			if err != nil {
				return err
			}
			from, err := fileio.OpenInput(cmd, in)
			if err != nil {
				return err
			}
			defer from.Close()
			return fileio.WriteOutput(cmd, out, 0o644, func(to io.Writer) error {
				w, err := sealer.NewWriter(to, []byte(context))
				if err != nil {
					return err
				}
				if _, err := io.Copy(w, from); err != nil {
					return exchange.Errorf("seal %s: %w", in, err)
				}
				return w.Close()
			})
		},
	}
	cmd.Flags().StringArrayVar(&to, "to", nil, "recipient's public key (PEM, DER, base64 or hex); repeatable")
	cmd.Flags().StringVar(&in, "in", "", "file to encrypt")
	cmd.Flags().StringVar(&out, "out", "", "output file")
	cmd.Flags().StringVar(&context, "context", "", "associated data required for decryption, such as a case number")
	cli.Require(cmd, "to", "in", "out")
	return cmd
}

// unseal opens an envelope while it is read.
func unseal(to io.Writer, from io.Reader, key *gm.PrivateKey, context []byte) error {
	engine := gm.Emmansun()
	r, err := envelope.NewReader(engine, envelope.KeyID(engine, key.Public()), fileio.SoftKey{Key: key}, context, from)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, r)
	return err
}

func newSMOpen() *cobra.Command {
	var keyPath, in, out, context string
	cmd := &cobra.Command{
		Use:   "open --private-key KEY --in SEALED --out FILE",
		Short: "Decrypt a file (exit 3 if authentication fails)",
		Long: `Decrypt a file from xinqiao sm seal. The output file appears only after all of it is
authenticated. With --out -, authenticated chunks are streamed, and only exit code 0 means that
the output is complete.`,
		Example: "  xinqiao sm open --private-key key.pem --in report.sealed --out report.pdf",
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := fileio.ReadPrivateKey(cmd, keyPath)
			if err != nil {
				return err
			}
			from, err := fileio.OpenInput(cmd, in)
			if err != nil {
				return err
			}
			defer from.Close()
			err = fileio.WriteOutput(cmd, out, 0o600,
				func(to io.Writer) error { return unseal(to, from, key, []byte(context)) })
			if errors.Is(err, envelope.ErrOpen) {
				return cli.Exit(cli.ExitUnverified,
					exchange.Errorf("decrypt %s: %w: the file was modified, or --context is wrong", in, err))
			}
			if err != nil {
				return exchange.Errorf("open %s: %w", in, err)
			}
			return nil
		},
	}
	cli.RequiredString(cmd, &keyPath, "private-key", "private key (PEM, DER, base64 or hex)")
	cli.RequiredString(cmd, &in, "in", "encrypted file")
	cli.RequiredString(cmd, &out, "out", "output file, readable only by its owner")
	cmd.Flags().StringVar(&context, "context", "", "associated data given at encryption")
	return cmd
}
