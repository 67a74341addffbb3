package cli

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/text/width"
)

// filler is a noncharacter that stands for the second terminal cell of a wide character during alignment.
const filler = "\uffff"

// ColumnWriter aligns tab-separated cells. Unlike a plain tabwriter, it counts a Chinese character as two cells.
type ColumnWriter struct{ *tabwriter.Writer }

// NewColumnWriter returns a writer that aligns tab-separated cells when it is flushed.
func NewColumnWriter(w io.Writer) ColumnWriter {
	return ColumnWriter{tabwriter.NewWriter(fillerRemover{w}, 0, 0, 2, ' ', 0)}
}

// Write implements io.Writer.
func (w ColumnWriter) Write(p []byte) (int, error) {
	padded := make([]byte, 0, len(p))
	for rest := p; len(rest) > 0; {
		r, size := utf8.DecodeRune(rest)
		padded, rest = append(padded, rest[:size]...), rest[size:]
		if kind := width.LookupRune(r).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
			padded = append(padded, filler...)
		}
	}
	if _, err := w.Writer.Write(padded); err != nil {
		return 0, err
	}
	return len(p), nil
}

// fillerRemover relies on tabwriter writing each cell in one call.
type fillerRemover struct{ out io.Writer }

func (w fillerRemover) Write(p []byte) (int, error) {
	if _, err := w.out.Write(bytes.ReplaceAll(p, []byte(filler), nil)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Header prints tab-separated column titles in the selected language.
func Header(cmd *cobra.Command, w io.Writer, titles string) {
	var cells []any
	for title := range strings.SplitSeq(titles, "\t") {
		cells = append(cells, LocaleOf(cmd).Text(title))
	}
	Row(w, cells...)
}

// NextHeader starts a further table after an empty line.
func NextHeader(cmd *cobra.Command, w io.Writer, titles string) {
	fmt.Fprintln(w)
	Header(cmd, w, titles)
}

// Row prints one row of a table.
func Row(w io.Writer, cells ...any) {
	fmt.Fprintf(w, strings.Repeat("%v\t", len(cells)-1)+"%v\n", cells...)
}
