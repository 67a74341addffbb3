package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

func newCopyFetch() *cobra.Command {
	var out string
	var plain, readable bool
	cmd := newCommand(&cobra.Command{
		Use:   "fetch EXCHANGE FIELD --out FILE",
		Short: "Download an annotated copy",
		Long: `Download the attachment in FIELD of the response with ID EXCHANGE. The copy of a PDF or OFD
document also contains the document with a visible annotation. If that cannot be made, the command
prints the reason and downloads the plain copy.

Rerun the command to complete an interrupted download. Attachments are available for one hour
after the response; after that, send a new request.`,
		Example: "  xinqiao copy fetch 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 scan --out scan.zip",
		Args:    cobra.ExactArgs(2),
		RunE: withLoaded(apiClient, func(cmd *cobra.Command, c *client.Client, args []string) error {
			d := copyDownload{c, args[0], exchange.Field(args[1]), out}
			if plain {
				return d.plain(cmd.Context())
			}
			refused := d.readable(cmd.Context())
			// An older node does not have the route.
			if refused == nil || readable ||
				exchange.AsError(refused).Code != exchange.CodeDocument && !exchange.Is(refused, exchange.NotFound) {
				return refused
			}
			if err := d.plain(cmd.Context()); err != nil {
				return err
			}
			notef(cmd, "the copy has the original but no visible annotation: %s\n",
				visible(localeOf(cmd).text(exchange.AsError(refused).Msg)))
			return nil
		}),
	}, apiFlags)
	requiredString(cmd, &out, "out", "output file")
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
		return &hintError{fmt.Errorf("%s exists and is not a download of this copy", d.out), "choose another name"}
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
