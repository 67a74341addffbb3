package itemdraft

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/source"
)

// Request describes the item to add. Exactly one of File and Query is set.
type Request struct {
	Item       exchange.Item
	ConfigPath string
	Config     host.Config
	Book       governance.RuleBook
	Provider   string // the department's unified social credit code
	Now        time.Time

	File, Sheet, Encoding string
	Query, URLFile        string

	// Answers holds the values given for Questions, by flag.
	Answers map[string][]string
	// Trial is set if the node belongs to a trial.
	Trial Trial
	// Prompt asks the user for a missing answer. If it is nil, missing answers are an *InputError.
	Prompt func(question string) (string, error)
	// Progress receives a line before each slow step.
	Progress io.Writer
}

// Result describes what Add has written.
type Result struct {
	Entry         exchange.CatalogueItem `json:"entry"`
	Subject       string                 `json:"subjectColumn"`
	OtherSubjects []string               `json:"otherSubjectColumns,omitempty"`
	Files         []string               `json:"files"`
	Report        source.Report          `json:"source"`
}

// draft collects what is inferred and answered.
type draft struct {
	Request
	interview
	origin  origin
	columns []*column
	subjectColumns
	fields    []*field
	dateOrder string
	rows      *exchange.RowSpec
	params    []exchange.Param
	entry     exchange.CatalogueItem
	terms     ruleTerms
}

// Add drafts the item and writes it to the node's files. On error the files are unchanged.
func (r Request) Add(ctx context.Context) (Result, error) {
	if !r.Item.Valid() {
		return Result{}, &InputError{[]string{fmt.Sprintf("item %q: use CLASS/NAME, as in civil/marriage-record", r.Item)}}
	}
	if slices.ContainsFunc(r.Book.Words.Items, func(c exchange.CatalogueItem) bool { return c.Item == r.Item }) {
		return Result{}, fmt.Errorf("%s is already in %s: edit it there, or choose another name", r.Item, r.Config.Catalogue)
	}
	d := &draft{Request: r, interview: interview{answers: r.Answers, prompt: r.Prompt}}
	fmt.Fprintln(r.Progress, "reading the data")
	var err error
	if r.File != "" {
		d.origin, d.columns, err = readExport(r)
	} else {
		d.origin, d.columns, err = readQuery(ctx, r)
	}
	if err != nil {
		return Result{}, err
	}
	if err := d.askSubject(); err != nil {
		return Result{}, err
	}
	if d.inTrial() {
		d.assumeFields()
	}
	d.askFields()
	d.askRows()
	if d.inTrial() {
		d.assumeDeclarations()
	}
	d.askRule()
	d.askEntry()
	if err := d.interview.err(); err != nil {
		return Result{}, err
	}
	fmt.Fprintln(r.Progress, "checking the drafts")
	return d.save(ctx)
}
