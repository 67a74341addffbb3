package verify

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"

	"xinqiao/ledger/checkpoint"
)

// A printable statement is a page, followed by a comment with the evidence file from which the page was written.
const (
	formatPrintable = "xinqiao-printable/1"
	proofStart      = "<!-- " + formatPrintable + "\n"
	proofEnd        = "\n-->\n"
	printableHead   = `<!DOCTYPE html>
<html lang="%s">
<head>
<meta charset="utf-8">
<meta name="generator" content="` + formatPrintable + `">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%s</title>
<style>
body{font:1em/1.5 sans-serif;max-width:48em;margin:1em auto;padding:0 .8em;overflow-wrap:anywhere}
h1{font-size:1.5em}h2{font-size:1.1em;margin:1.5em 0 .5em;break-after:avoid}
table{border:1px solid #777;border-collapse:collapse;width:100%%;margin:0 0 .7em;break-inside:avoid}
th,td{padding:.15em .5em;text-align:left;vertical-align:top}th{width:7em;font-weight:normal;color:#444}
@media print{body{font-size:11pt;max-width:none}section+section{break-before:page}}
</style>
</head>
<body>
<main>
`
	printableFoot = "</main>\n</body>\n</html>\n"
)

// listPage returns the page of a list that has names.
func (d Evidence) listPage(langs ...string) []byte {
	page := fmt.Sprintf(printableHead, langs[0], d.List.named(langs[0]).text("title"))
	for _, lang := range langs {
		n := d.List.named(lang)
		page += htmlSection(lang, n.text("title"), n.text("claim"), d.sections(labelsOf(lang)))
	}
	return []byte(page + printableFoot)
}

func (d Evidence) printable(lang string, file []byte) []byte {
	return slices.Concat(d.listPage(lang), base64.StdEncoding.AppendEncode([]byte(proofStart), file), []byte(proofEnd))
}

// Printable turns the evidence file of an access list with names into one HTML file, in Chinese ("zh") or English
// ("en"). Check accepts that file, and checks its page too. Printable itself verifies nothing.
func Printable(file []byte, lang string) ([]byte, error) {
	a, err := openZip(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, err
	}
	var m Manifest
	head, err := checkpoint.Parse(a.files[fileCheckpoint])
	if err := errors.Join(err, strictJSON(a.files[fileManifest], &m)); err != nil {
		return nil, err
	}
	d, err := describe(a.files, m, head, nil)
	if err != nil || !d.hasNames() {
		return nil, errors.Join(errors.New("the file has no access list with names"), err)
	}
	return d.printable(phrase{"zh", "en"}.in(lang), file), nil
}

func (d Evidence) hasNames() bool { return d.List != nil && d.List.Names != nil }

// openFile opens an evidence file, or the one inside a printable statement.
func (v *verifier) openFile(file io.ReaderAt, size int64) (err error) {
	if v.archive, err = openZip(file, size); !errors.Is(err, ErrNotZip) || size > maxArchive {
		return err
	}
	page, readErr := io.ReadAll(io.NewSectionReader(file, 0, size))
	if readErr != nil || !bytes.Contains(page, []byte(formatPrintable)) {
		return errors.Join(err, readErr)
	}
	v.page = withPlainLineEnds(page)
	if v.embedded, err = proofIn(v.page, proofStart); err == nil {
		v.archive, err = openZip(bytes.NewReader(v.embedded), int64(len(v.embedded)))
	}
	if err != nil {
		return fail(ReasonContainer, "", "the page's proof is missing or damaged; use the original download")
	}
	return nil
}

// withPlainLineEnds undoes what mail programs do to the line ends of a text attachment. A browser shows the same page.
func withPlainLineEnds(page []byte) []byte {
	return append(bytes.TrimRight(bytes.ReplaceAll(page, []byte("\r\n"), []byte("\n")), " \n"), '\n')
}

// proofIn decodes the comment that begins with start.
func proofIn(page []byte, start string) ([]byte, error) {
	_, encoded, _ := bytes.Cut(page, []byte(start))
	encoded, _, _ = bytes.Cut(encoded, []byte(proofEnd))
	return base64.StdEncoding.AppendDecode(nil, encoded)
}

// checkPrintable compares every byte of a printable statement with the one that its proven evidence gives.
func (v *verifier) checkPrintable(d Evidence) error {
	matches := func(lang string) bool { return bytes.Equal(v.page, d.printable(lang, v.embedded)) }
	if v.page == nil || d.hasNames() && (matches("zh") || matches("en")) {
		return nil
	}
	return fail(ReasonReport, "", "the page was edited or saved again; use the original download")
}
