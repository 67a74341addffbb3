package main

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

// columnWriter aligns tab-separated cells. Unlike a plain tabwriter, it counts a Chinese character as two cells.
type columnWriter struct{ *tabwriter.Writer }

func newColumnWriter(w io.Writer) columnWriter {
	return columnWriter{tabwriter.NewWriter(fillerRemover{w}, 0, 0, 2, ' ', 0)}
}

func (w columnWriter) Write(p []byte) (int, error) {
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

// printHeader prints tab-separated column titles in the selected language.
func printHeader(cmd *cobra.Command, w io.Writer, titles string) {
	fmt.Fprintln(w, mapParts(titles, "\t", localeOf(cmd).text))
}

// nextHeader starts a further table after an empty line.
func nextHeader(cmd *cobra.Command, w io.Writer, titles string) {
	fmt.Fprintln(w)
	printHeader(cmd, w, titles)
}

// printRow prints one row of a table.
func printRow(w io.Writer, cells ...any) {
	fmt.Fprintf(w, strings.Repeat("%v\t", len(cells)-1)+"%v\n", cells...)
}
