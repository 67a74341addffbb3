package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

// newCopyCommand returns `xinqiao copy`: files that answers name.
func newCopyCommand() *cobra.Command {
	return parentCommand(&cobra.Command{
		Use:   "copy",
		Short: "Download and verify annotated copies of attachments",
		Long: `A response can refer to an attachment, such as a scan or an OFD document. The holder releases it
as an annotated copy (加注件): a ZIP archive with the file and a signed note of its recipient and
purpose.`,
	}, newCopyFetch(), newCopyCheck())
}

func newCopyCheck() *cobra.Command {
	var purpose, matter, root string
	cmd := newCommand(&cobra.Command{
		Use:   "check FILE --config FILE",
		Short: "Verify an annotated copy's signature and permitted use",
		Long: `Verify that the holder signed the note for this file, that the copy was made for this department,
purpose and matter, and that it has not expired. The exit code is 3 if verification fails.
A document with a visible annotation must be the one that the recipient signed for this note.

With --root, anyone can verify a copy offline, whatever its recipient. Only a node can check
whether the holder's certificate had been withdrawn.`,
		Example: "  xinqiao copy check scan.zip --purpose housing-eligibility --matter 000725001000 --config node.yaml\n  xinqiao copy check scan.zip --root root.pem",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (configPath(cmd) == "") == (root == "") {
				return usageError(cmd, errors.New("set either --config or --root"))
			}
			parts, err := readCopy(args[0])
			if err != nil {
				return exitError{exitUnverified, err}
			}
			a, here, err := checkCopy(cmd, parts.act, parts.holder, root)
			if err != nil {
				return err
			}
			result := checkedCopy{Annotation: a, Readable: parts.readable.Name}
			if result.Readable != "" {
				if result.Code, err = checkReadable(cmd, parts.readable, root); err != nil {
					return err
				}
			}
			err = show(cmd, result, func(w io.Writer) {
				printf(cmd, w,
					"holder\t%s\nmade for\t%s\npurpose\t%s\nmatter\t%s\nitem\t%s %s\nuntil\t%s\nledger entry\t%s\n",
					a.Holder, a.Recipient, a.Purpose, a.Matter, a.Item, a.Field, localTime(a.Until), a.Entry)
				if m := a.Manifest; m != nil {
					printf(cmd, w, "rows\t%d (%d invalid, %d unassigned)\n", m.Rows, m.InvalidRows, m.UnassignedRows)
				}
				if result.Readable != "" {
					printf(cmd, w, "readable\t%s, signed by %s\nQR code\t%s\n", visible(result.Readable), a.Recipient,
						result.Code)
				}
			})
			if err != nil {
				return err
			}
			if err := misused(a, exchange.Annotation{Recipient: here, Purpose: exchange.Purpose(purpose), Matter: exchange.Matter(matter)}, time.Now()); err != nil {
				return exitError{exitUnverified, err}
			}
			return nil
		},
	}, optionalNode)
	cmd.Flags().StringVar(&root, "root", "", "verify offline with this root certificate")
	cmd.Flags().StringVar(&purpose, "purpose", "", "purpose for which the copy is being used")
	cmd.Flags().StringVar(&matter, "matter", "", "service matter in which the copy is being used")
	return cmd
}

// checkedCopy is the output of `copy check`.
type checkedCopy struct {
	exchange.Annotation
	Readable string `json:"readable,omitempty"` // the name of the annotated document
	Code     string `json:"qrCode,omitempty"`
}

// misused says for what else than its use a genuine copy was made; what a use leaves empty does not
// matter.
func misused(made, use exchange.Annotation, now time.Time) (err error) {
	for what, wrong := range map[string]bool{"another department": use.Recipient != "" && made.Recipient != use.Recipient, "another purpose": use.Purpose != "" && made.Purpose != use.Purpose,
		"another matter":            use.Matter != "" && made.Matter != use.Matter,
		"a period that has expired": now.After(made.Until)} {
		if wrong {
			err = errors.Join(err, fmt.Errorf("the copy was made for %s", what))
		}
	}
	return err
}

// checkCopy returns what a copy says of itself, if that is true, and this department where there is
// one.
func checkCopy(cmd *cobra.Command, act admin.CopyAct, holder []byte, root string) (a exchange.Annotation, here exchange.Dept, err error) {
	if root != "" {
		file, err := os.ReadFile(root)
		if err != nil {
			return a, "", err
		}
		if a, err = node.CheckCopyAlone(file, holder, act); err != nil {
			return a, "", exitError{exitUnverified, err}
		}
		return a, "", nil
	}
	cfg, err := loadConfig(cmd)
	if err != nil {
		return a, "", err
	}
	a, err = askOwn(cmd, admin.CheckCopy(), act)
	if err != nil && !exchange.Is(err, exchange.Unavailable) { // older nodes report a forgery without a kind
		return a, "", exitError{exitUnverified, err}
	}
	return a, cfg.Department, err
}

// checkReadable verifies the annotated document and returns the text of its QR code.
func checkReadable(cmd *cobra.Command, act admin.ReadableAct, root string) (code string, err error) {
	var file []byte
	if root == "" {
		code, err = askOwn(cmd, admin.CheckReadable(), act)
	} else if file, err = os.ReadFile(root); err == nil {
		code, err = node.CheckReadableAlone(file, act)
	}
	if exchange.Is(err, exchange.Forged) {
		return "", exitError{exitUnverified, err}
	}
	return code, err
}

const maxNote = 64 << 10

// copyParts is what verifying a copy needs.
type copyParts struct {
	act      admin.CopyAct
	holder   []byte
	readable admin.ReadableAct // zero for a plain copy
}

// readCopy takes an annotated copy apart. It may be anybody's work: nothing of it is unpacked
// onto a disk, and no more is read than a copy has. Whatever a person could open in it has to be what
// the holder has signed.
func readCopy(name string) (c copyParts, err error) {
	bad := func(why string) (copyParts, error) {
		return c, fmt.Errorf("%s is not a valid annotated copy: %s", name, why)
	}
	file, err := os.Open(name)
	if err != nil {
		return bad(err.Error())
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return bad(err.Error())
	}
	z, err := zip.NewReader(file, info.Size())
	if err != nil {
		return bad(err.Error())
	}
	const second, holder, plainFiles = 1, 4, 6
	if len(z.File) < plainFiles {
		return bad("it contains unexpected files")
	}
	if c.act.Signed, err = readEntry(z.File[second], maxNote); err != nil {
		return bad(err.Error())
	}
	notes, err := node.NotesOf(c.act.Signed)
	if err != nil {
		return bad(err.Error())
	}
	names := []string{}
	for i, note := range notes {
		if have, err := readEntry(z.File[i], maxNote); err != nil || !bytes.Equal(have, note.Content) {
			return bad(note.Name + " does not match the signed content")
		}
		names = append(names, note.Name)
	}
	original, added := z.File[len(z.File)-1], z.File[holder+1:len(z.File)-1]
	if names = append(names, node.AnnotationHolder); len(added) > 0 {
		names = append(names, node.ReadableNames(path.Ext(original.Name))...)
	}
	if !onlyCopied(file, z.File, names, info.Size()) {
		return bad("it contains unexpected files")
	}
	if c.holder, err = readEntry(z.File[holder], maxNote); err != nil {
		return bad(err.Error())
	}
	if c.act.File, err = hashEntry(original); err != nil {
		return bad(err.Error())
	}
	if len(added) > 0 {
		if c.readable, err = readReadable(c.act.Signed, added); err != nil {
			return bad(err.Error())
		}
	}
	return c, nil
}

// readReadable reads the files of node.ReadableNames.
func readReadable(signed []byte, files []*zip.File) (a admin.ReadableAct, err error) {
	a.Signed, a.Name = signed, files[0].Name
	for i, to := range []*[]byte{&a.Statement, &a.Signature, &a.Certificate} {
		if *to, err = readEntry(files[1+i], maxNote); err != nil {
			return a, err
		}
	}
	a.Hash, err = hashEntry(files[0])
	return a, err
}

func hashEntry(f *zip.File) (string, error) {
	r, err := f.Open()
	if err != nil {
		return "", err
	}
	defer r.Close()
	h := gm.Emmansun().NewHash()
	if n, err := io.Copy(h, io.LimitReader(r, exchange.MaxPart+1)); err != nil || n > exchange.MaxPart {
		return "", errors.New("the enclosed file is unreadable or too large")
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// onlyCopied reports whether an archive has the notes, the file behind them, and room for nothing
// else: a second file of the same name is what some programs would open. Each name stands in the
// directory and in front of the file, and some go by the one, some by the other.
func onlyCopied(archive io.ReaderAt, files []*zip.File, notes []string, size int64) bool {
	const local, central, end, descriptor = 30, 46, 22, 16 // APPNOTE 4.3, without what a copy does not use
	if len(files) != len(notes)+1 {
		return false
	}
	at := int64(0)
	for i, f := range files {
		name := "original" + path.Ext(f.Name)
		if i < len(notes) {
			name = notes[i]
		}
		begins, err := f.DataOffset()
		if gap := begins - at - local - int64(len(name)); err != nil || f.Name != name || len(f.Extra) > 0 || f.Method != zip.Store || gap != 0 && (i == 0 || gap != descriptor) {
			return false
		}
		have := make([]byte, len(name))
		if _, err := archive.ReadAt(have, begins-int64(len(name))); err != nil || string(have) != name {
			return false
		}
		at = begins + int64(f.UncompressedSize64)
		size -= central + int64(len(name))
	}
	rest := size - end - at
	return rest == 0 || rest == descriptor
}

func readEntry(f *zip.File, most int64) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, most+1))
	if err == nil && int64(len(b)) > most {
		err = errors.New("its note is too long")
	}
	return b, err
}

// placeFile has the node keep a file that belongs to a licence, and returns the value that
// names it.
func placeFile(cmd *cobra.Command, name string, f exchange.PartForm) (string, error) {
	in, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer in.Close()
	if f.Part, err = node.DescribePart(in); err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	if _, err := in.Seek(0, io.SeekStart); err != nil {
		return "", err
	}
	_, err = askOwn(cmd, admin.Attach(), admin.Attachment{Form: f, Content: in})
	return f.Part.String(), err
}
