package main

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/normalize"
)

// reading makes the value of a member of what was typed.
type reading func(cmd *cobra.Command, said []string) (any, error)

// once is a reading of what is said no more than once.
func once(read func(cmd *cobra.Command, text string) (any, error)) reading {
	return func(cmd *cobra.Command, said []string) (any, error) {
		if len(said) > 1 {
			return nil, errors.New("the flag may be given only once")
		}
		return read(cmd, said[0])
	}
}

func aText() reading {
	return once(func(_ *cobra.Command, text string) (any, error) { return text, nil })
}

func texts() reading {
	return func(_ *cobra.Command, said []string) (any, error) { return said, nil }
}

func aNumber() reading {
	return once(func(_ *cobra.Command, text string) (any, error) {
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			err = fmt.Errorf("%q is not a number", text)
		}
		return n, err
	})
}

func yesOrNo() reading {
	return once(func(_ *cobra.Command, text string) (any, error) {
		if text != "yes" && text != "no" {
			return nil, fmt.Errorf("%q: want yes or no", text)
		}
		return text == "yes", nil
	})
}

// aTime reads a time, or how long from now.
func aTime() reading {
	return once(func(_ *cobra.Command, text string) (any, error) {
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			return at, nil
		}
		if n, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
			return time.Now().Add(days(int(n))).UTC().Truncate(time.Second), nil
		}
		long, err := time.ParseDuration(text)
		if err != nil {
			return nil, fmt.Errorf("%q is neither a time (2027-01-31T18:00:00+08:00) nor a duration (2h, 30d)", text)
		}
		return time.Now().Add(long).UTC().Truncate(time.Second), nil
	})
}

// parts reads what has several members, with a colon between them. The last ones may be missing, down to
// as many as needed.
func parts(text string, needed int, names ...string) (map[string]string, error) {
	given := strings.SplitN(text, ":", len(names))
	if len(given) < needed {
		return nil, fmt.Errorf("%q: want %s", text, strings.ToUpper(strings.Join(names[:needed], ":")))
	}
	one := map[string]string{}
	for i, part := range given {
		one[names[i]] = part
	}
	return one, nil
}

// parseStatute reads ACT:ARTICLE:DUTY.
func parseStatute(text string) (map[string]string, error) {
	return parts(text, 3, "act", "article", "duty")
}

// parseView reads ITEM:FIELD, which shows the value unless a mode follows.
func parseView(text string) (map[string]string, error) {
	view, err := parts(text, 2, "item", "field", "mode", "predicate")
	if err == nil {
		view["mode"] = cmp.Or(view["mode"], exchange.Value.String())
	}
	return view, err
}

// hashes reads files of which the node only gets to know the SM3. Nobody could tell later that there was
// nothing in one: a scan that has failed, or standard input that another flag has read.
func hashes() reading {
	nothing := fmt.Sprintf("%x", gm.Emmansun().Sum(nil))
	return func(cmd *cobra.Command, said []string) (any, error) {
		var list []string
		for _, path := range said {
			hash, err := hashFile(cmd, path)
			if err == nil && hash == nothing {
				err = fmt.Errorf("evidence file %s is empty", path)
			}
			if err != nil {
				return nil, err
			}
			list = append(list, hash)
		}
		return list, nil
	}
}

// Flags of whom it is about.
const (
	subjectFlag      = "subject-file"
	organisationFlag = "organisation"
)

// aSubject reads somebody's identifier from a file, so that it stands in no command line or shell history.
func aSubject() reading {
	return once(func(cmd *cobra.Command, path string) (any, error) {
		id, err := readSubject(cmd, path)
		return typedSubject(id), err
	})
}

// typedSubject reads a person's identifier as normalize.ParseSubject does. The node, which knows its population,
// extends a 15-digit number.
func typedSubject(text string) exchange.Subject {
	return normalize.ParseSubject(text, exchange.Synthetic)
}

// whomItIsAbout is aSubject, who may be an organisation.
func whomItIsAbout() reading {
	read := aSubject()
	return func(cmd *cobra.Command, said []string) (any, error) {
		subject, err := read(cmd, said)
		if s, ok := subject.(exchange.Subject); ok && cmd.Flag(organisationFlag).Changed {
			s.Kind = exchange.Organisation
			subject = s
		}
		return subject, err
	}
}

// caseField is the case number.
func caseField() blank { return newField("case", "case `number`", "case", aText()) }

// cursorField is the start of a page.
func cursorField() blank {
	return newField("cursor", "`cursor` from the previous page", "cursor", aText())
}

// evidenceField is the hashes of evidence files.
func evidenceField(name string) blank {
	return newField("evidence", "evidence `file`, such as the signed form; only its SM3 hash is sent; repeatable", name, hashes())
}

// limitField is the size of a page.
func limitField() blank {
	return newField("limit", "`number` of rows, at most 200", "limit", aNumber())
}

// matterField is the government service matter.
func matterField() blank {
	return newField("matter", "`code` of the government service matter", "matter", aText())
}

// providerField is the department that holds the records.
func providerField() blank {
	return newField("provider", "`department` that holds the records", "provider", aText())
}

// subjectField is the person or organisation that a request is about.
func subjectField() blank {
	return newField(subjectFlag, "`file` with the subject's identifier, or - for standard input", "subject", whomItIsAbout())
}

// witnessesField is the witnessing officers.
func witnessesField(name string) blank {
	return newField("officer", "roster ID of a witnessing `operator`; two are required at a service counter", name, texts())
}
