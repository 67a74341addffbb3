package request

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/copyfile"
	"xinqiao/exchange/internal/node"
)

// newCopyCommand returns `xinqiao copy`: files that answers name.
func newCopyCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "copy",
		Short: "Download and verify annotated copies of attachments",
		Long: `A response can refer to an attachment, such as a scan or an OFD document. The holder releases it
as an annotated copy (加注件): a ZIP archive with the file and a signed note of its recipient and
purpose.`,
	}, newCopyFetch(), newCopyCheck())
}

func newCopyCheck() *cobra.Command {
	var purpose, matter, root, sealRoots string
	cmd := cli.New(&cobra.Command{
		Use:   "check FILE --config FILE",
		Short: "Verify an annotated copy's signature and permitted use",
		Long: `Verify that the holder signed the note for this file, that the copy was made for this department,
purpose and matter, and that it has not expired. The exit code is 3 if verification fails.
A document with a visible annotation must be the one that the recipient signed for this note.

With --root, anyone can verify a copy offline, whatever its recipient. Only a node can check
whether the holder's certificate had been withdrawn.

The electronic seals of an OFD original are verified too. Their verdict is printed, and does not
change the exit code.`,
		Example: "  xinqiao copy check scan.zip --purpose housing-eligibility --matter 000725001000 --config node.yaml\n  xinqiao copy check scan.zip --root root.pem",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (cli.ConfigPath(cmd) == "") == (root == "") {
				return cli.Usagef(cmd, "set either --config or --root")
			}
			parts, err := copyfile.Read(args[0])
			if err != nil {
				return cli.Exit(cli.ExitUnverified, err)
			}
			a, here, err := checkCopy(cmd, parts.Act, parts.Holder, root)
			if err != nil {
				return err
			}
			result := checkedCopy{Annotation: a, Readable: parts.Readable.Name}
			if result.Readable != "" {
				if result.Code, err = checkReadable(cmd, parts.Readable, root); err != nil {
					return err
				}
			}
			if result.Seals, err = checkSeals(cmd, parts, sealRoots); err != nil {
				return err
			}
			err = cli.Show(cmd, result, func(w io.Writer) {
				cli.Printf(cmd, w,
					"holder\t%s\nmade for\t%s\npurpose\t%s\nmatter\t%s\nitem\t%s %s\nuntil\t%s\nledger entry\t%s\n",
					a.Holder, a.Recipient, a.Purpose, a.Matter, a.Item, a.Field, cli.LocalTime(a.Until), a.Entry)
				if m := a.Manifest; m != nil {
					cli.Printf(cmd, w, "rows\t%d (%d invalid, %d unassigned)\n", m.Rows, m.InvalidRows,
						m.UnassignedRows)
				}
				if result.Readable != "" {
					cli.Printf(cmd, w, "readable\t%s, signed by %s\nQR code\t%s\n", cli.Visible(result.Readable),
						a.Recipient, result.Code)
				}
				cli.PrintSeals(cmd, w, result.Seals)
			})
			if err != nil {
				return err
			}
			if err := copyfile.Misused(a, exchange.Annotation{Recipient: here, Purpose: exchange.Purpose(purpose),
				Matter: exchange.Matter(matter)}, time.Now()); err != nil {
				return cli.Exit(cli.ExitUnverified, err)
			}
			return nil
		},
	}, cli.OptionalNodeFlags)
	cmd.Flags().StringVar(&root, "root", "", "verify offline with this root certificate")
	cmd.Flags().StringVar(&sealRoots, "seal-roots", "", "file with the CAs of trusted seals (default: the node's)")
	cmd.Flags().StringVar(&purpose, "purpose", "", "purpose for which the copy is being used")
	cmd.Flags().StringVar(&matter, "matter", "", "service matter in which the copy is being used")
	return cmd
}

// checkedCopy is the output of `copy check`.
type checkedCopy struct {
	exchange.Annotation
	Readable string               `json:"readable,omitempty"` // the name of the annotated document
	Code     string               `json:"qrCode,omitempty"`
	Seals    *exchange.SealReport `json:"seals,omitempty"` // of an OFD original
}

func checkSeals(cmd *cobra.Command, parts copyfile.Parts, rootsFile string) (*exchange.SealReport, error) {
	if rootsFile == "" && cli.ConfigPath(cmd) != "" {
		cfg, err := cli.LoadConfig(cmd)
		if err != nil {
			return nil, err
		}
		rootsFile = cfg.SealRoots
	}
	return parts.Seals(cmd.Context(), rootsFile)
}

// checkCopy returns what a copy says of itself, if that is true, and this department where there is
// one.
func checkCopy(cmd *cobra.Command, act admin.CopyAct, holder []byte, root string) (a exchange.Annotation,
	here exchange.Dept, err error) {
	if root != "" {
		file, err := os.ReadFile(root)
		if err != nil {
			return a, "", err
		}
		if a, err = node.CheckCopyAlone(file, holder, act); err != nil {
			return a, "", cli.Exit(cli.ExitUnverified, err)
		}
		return a, "", nil
	}
	cfg, err := cli.LoadConfig(cmd)
	if err != nil {
		return a, "", err
	}
	a, err = cli.Call(cmd, admin.CheckCopy(), act)
	if err != nil && !exchange.Is(err, exchange.Unavailable) { // also if the copy names no member as its holder
		return a, "", cli.Exit(cli.ExitUnverified, err)
	}
	return a, cfg.Department, err
}

// checkReadable verifies the annotated document and returns the text of its QR code.
func checkReadable(cmd *cobra.Command, act admin.ReadableAct, root string) (code string, err error) {
	var file []byte
	if root == "" {
		code, err = cli.Call(cmd, admin.CheckReadable(), act)
	} else if file, err = os.ReadFile(root); err == nil {
		code, err = node.CheckReadableAlone(file, act)
	}
	if exchange.Is(err, exchange.Forged) {
		return "", cli.Exit(cli.ExitUnverified, err)
	}
	return code, err
}

func newCopyFetch() *cobra.Command {
	var out string
	var plain, readable bool
	cmd := cli.New(&cobra.Command{
		Use:   "fetch EXCHANGE FIELD --out FILE",
		Short: "Download an annotated copy",
		Long: `Download the attachment in FIELD of the response with ID EXCHANGE. The copy of a PDF or OFD
document also contains the document with a visible annotation. If that cannot be made, the command
prints the reason and downloads the plain copy.

Rerun the command to complete an interrupted download. Attachments are available for one hour
after the response; after that, send a new request.`,
		Example: "  xinqiao copy fetch 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 scan --out scan.zip",
		Args:    cli.ExactArgs(2),
		RunE: cli.With(cli.Client, func(cmd *cobra.Command, c *client.Client, args []string) error {
			d := copyDownload{c, args[0], exchange.Field(args[1]), out}
			if plain {
				return d.plain(cmd.Context())
			}
			refused := d.readable(cmd.Context())
			if refused == nil || readable || exchange.AsError(refused).Code != exchange.CodeDocument {
				return refused
			}
			if err := d.plain(cmd.Context()); err != nil {
				return err
			}
			cli.Notef(cmd, "the copy has the original but no visible annotation: %s\n",
				cli.Visible(cli.LocaleOf(cmd).Text(exchange.AsError(refused).Msg)))
			return nil
		}),
	}, cli.APIFlags)
	cli.RequiredString(cmd, &out, "out", "output file")
	cmd.Flags().BoolVar(&plain, "plain", false, "omit the document with the visible annotation")
	cmd.Flags().BoolVar(&readable, "readable", false, "fail if the visible annotation cannot be made")
	cmd.MarkFlagsMutuallyExclusive("plain", "readable")
	return cmd
}

// A copyDownload writes one copy to the file out.
type copyDownload struct {
	client *client.Client
	id     string
	field  exchange.Field
	out    string
}

// plain downloads the plain copy, or the rest of it.
func (d copyDownload) plain(ctx context.Context) error {
	file, err := os.OpenFile(d.out, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		_, err = d.client.File(ctx, d.id, d.field, info.Size(), file)
	}
	return errors.Join(err, file.Close())
}

// readable downloads the readable copy. It replaces only an earlier download of the same attachment.
func (d copyDownload) readable(ctx context.Context) error {
	var archive bytes.Buffer
	if _, err := d.client.ReadableFile(ctx, d.id, d.field, &archive); err != nil {
		return err
	}
	head, err := fileHead(d.out)
	if err != nil {
		return err
	}
	if !bytes.HasPrefix(archive.Bytes(), head) {
		return cli.Hint(exchange.Errorf("%s exists and is not a download of this copy", d.out), "choose another name")
	}
	return os.WriteFile(d.out, archive.Bytes(), 0o600)
}

// fileHead returns the start of a regular file. In a copy of either kind, that is the holder's annotation.
func fileHead(name string) ([]byte, error) {
	if info, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
		return nil, nil
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, 1<<10))
}
