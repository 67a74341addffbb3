package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"xinqiao/exchange/lang"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/buildinfo"
	"xinqiao/ledger/verify"
)

// Exit codes.
const (
	exitProven    = 0
	exitUsage     = 2
	exitNotProven = 3
)

// call is what the command line asks for.
type call struct {
	file, trust, output, lang string
	stamp                     string
	stampRoots                []string
	version, fullNumbers      bool
	language                  lang.Language // of the messages: without a choice, only the report is in Chinese
}

// run is the program; main only hands it the process's streams and the language of the environment, or "".
func run(name string, args []string, language string, stdout, stderr io.Writer) int {
	c, err := parse(name, args, language, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return exitUsage
	}
	if err != nil {
		fmt.Fprint(stderr, c.text("%s: %v\nusage: %s %s\n", name, err, name, synopsis))
		return exitUsage
	}
	if c.version {
		fmt.Fprintln(stdout, "xqverify", buildinfo.Read())
		return 0
	}
	file, err := open(c.file)
	if err != nil {
		fmt.Fprintf(stderr, "%s: %s\n", name, c.cause(err))
		return exitUsage
	}
	defer file.Close()
	trustFile, err := os.ReadFile(c.trust)
	if err != nil {
		fmt.Fprint(stderr, c.text("%s: read the trust file: %s\n", name, c.cause(err)))
		return exitUsage
	}
	stamp, roots, err := readStamp(c)
	if err != nil {
		fmt.Fprintf(stderr, "%s: %s\n", name, c.cause(err))
		return exitUsage
	}
	progress := verify.ProgressAs(stderr, name+": ", c.text(verify.ProgressFormat), time.Now)
	report, err := rejudge.CheckWith(file, file.size, trustFile, verify.Options{FullNumbers: c.fullNumbers,
		Now: time.Now(), Progress: progress})
	if errors.Is(err, verify.ErrNotZip) {
		fmt.Fprintf(stderr, "%s: %s: %s\n", name, c.file, c.text(notEvidence))
		return exitUsage
	}
	if err == nil && c.stamp != "" {
		report.Timestamp = report.Date(stamp, roots, time.Now())
	}
	if printErr := show(c, report, stdout); printErr != nil {
		fmt.Fprint(stderr, c.text("%s: write the result: %v\n", name, printErr))
		return exitUsage
	}
	if err != nil || c.stamp != "" && !report.Timestamp.Valid() {
		return exitNotProven
	}
	return exitProven
}

// parse reads the command line; flags may stand on either side of FILE.
func parse(name string, args []string, language string, stderr io.Writer) (call, error) {
	c := call{language: messageLanguage(language)}
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	f.SetOutput(io.Discard) // run reports errors
	f.StringVar(&c.trust, "trust", "", "trust file, obtained from the sharing authority")
	f.StringVar(&c.output, "o", "text", "output format: text or json")
	f.StringVar(&c.lang, "lang", "zh", "report language: zh or en")
	f.BoolVar(&c.fullNumbers, "full-numbers", false, "show the subjects' ID numbers in full instead of masked")
	c.addStampFlags(f)
	f.BoolVar(&c.version, "version", false, "print the version and commit")
	helpRequested := false
	var files []string
	for rest := args; ; {
		if err := f.Parse(rest); errors.Is(err, flag.ErrHelp) {
			helpRequested, rest = true, f.Args() // --lang may follow
			continue
		} else if err != nil {
			return c, err
		}
		if f.NArg() == 0 {
			break
		}
		files, rest = append(files, f.Arg(0)), f.Args()[1:]
	}
	f.Visit(func(given *flag.Flag) {
		if given.Name == "lang" {
			language = c.lang
			c.language = messageLanguage(language)
		}
	})
	if language == "en" {
		c.lang = language
	}
	switch {
	case helpRequested:
		c.printHelp(stderr, f)
		return c, flag.ErrHelp
	case c.version:
		return c, nil
	case len(files) != 1:
		return c, errors.New(c.text("want one evidence file, got %d", len(files)))
	case c.trust == "":
		return c, errors.New(c.text("--trust is required"))
	case (c.stamp == "") != (len(c.stampRoots) == 0):
		return c, errors.New(c.text("--stamp and --stamp-root must be given together"))
	case c.output != "text" && c.output != "json":
		return c, errors.New(c.text("-o %q: want text or json", c.output))
	case c.lang != "zh" && c.lang != "en":
		return c, fmt.Errorf("--lang %q: want zh or en", c.lang)
	}
	c.file = files[0]
	return c, nil
}

// input is a file of which any part can be read.
type input struct {
	io.ReaderAt
	io.Closer
	size int64
}

// maxPiped is how much comes through a pipe at most, in bytes.
const maxPiped = 256 << 20

// open opens a file. What comes through a pipe can be read once, so it is kept in memory.
func open(path string) (input, error) {
	f, err := os.Open(path)
	if err != nil {
		return input{}, err
	}
	info, err := f.Stat()
	if err == nil && info.Mode().IsRegular() {
		return input{f, f, info.Size()}, nil
	}
	if err != nil {
		return input{}, errors.Join(err, f.Close())
	}
	b, err := io.ReadAll(io.LimitReader(f, maxPiped+1))
	if err == nil && len(b) > maxPiped {
		err = fmt.Errorf("read %s: piped input exceeds 256 MiB; save it to a file first", path)
	}
	if err != nil {
		return input{}, errors.Join(err, f.Close())
	}
	return input{bytes.NewReader(b), f, int64(len(b))}, nil
}

func show(c call, r verify.Report, w io.Writer) error {
	if c.output != "json" {
		warning := r.Partial.Text(c.lang) // it precedes the time-stamp's verdict too
		report := strings.TrimPrefix(rejudge.Text(r, c.lang), warning)
		_, err := io.WriteString(w, warning+r.Timestamp.Text(c.lang)+report)
		return err
	}
	b, err := json.MarshalIndent(r, "", "  ")
	if err == nil {
		_, err = w.Write(append(escaped(b), '\n'))
	}
	return err
}

// escaped writes what is not seen in JSON, or speaks to a terminal, by its number: encoding/json does so
// only below U+0020.
func escaped(text []byte) (out []byte) {
	for _, r := range string(text) {
		if r < 0x7f || unicode.IsPrint(r) {
			out = utf8.AppendRune(out, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}
