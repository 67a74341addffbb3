package itemdraft

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/table"
)

// Request describes the item to add. Exactly one of File, Query and Response is set.
type Request struct {
	Item       exchange.Item
	ConfigPath string
	Config     host.Config
	Book       governance.RuleBook
	Provider   string // the department's unified social credit code
	Clock      func() time.Time

	File, Sheet, Encoding string
	Query, URLFile        string
	RowSecurity           string // as in source.Query
	Response              string // a file with a service's response
	Replace               bool   // redraft an existing item
	Match                 bool   // the item is matched against rolls

	// Answers holds the values given for Questions, by flag.
	Answers map[string][]string
	// Trial is set if the node belongs to a trial.
	Trial Trial
	// Prompt asks the user for a missing answer. If it is nil, missing answers are an *InputError.
	Prompt func(question string) (string, error)
	// Confirm, if set beside Prompt, shows a person how the data is read once they have said which rows count, and
	// returns their reply. Fields then get names in pinyin where they would get numbers.
	Confirm func(summary string) (string, error)
	// AcceptProposals takes the proposed subjects, key and names as confirmed. It says nothing about which rows count.
	AcceptProposals bool
	// Translate, if set, words the questions, the problems and the progress.
	Translate func(error) string
	// Progress receives a line before each slow step.
	Progress io.Writer

	written *database.Query // in place of Query; see writtenQuery
}

// Result describes what Add has written.
type Result struct {
	Entry         exchange.CatalogueItem `json:"entry"`
	Subject       string                 `json:"subjectColumn"`
	OtherSubjects []string               `json:"otherSubjectColumns,omitempty"`
	Files         []string               `json:"files"`
	Report        quality.Report         `json:"source"`
	Diff          string                 `json:"diff,omitempty"` // of the files, after Replace
	// NamesUnchecked is true if the source has names, and the entry has no nameField.
	NamesUnchecked bool `json:"namesUnchecked,omitempty"`
	// NameColumn has the names that a match compares.
	NameColumn string `json:"nameColumn,omitempty"`
	// ProposedRows is an answer to the question rows whose key tells apart the rows that repeat a subject.
	ProposedRows string `json:"proposedRows,omitempty"`
}

// draft collects what is inferred and answered.
type draft struct {
	Request
	interview
	scratch   string                 // not the system's temporary directory: it will hold personal data
	old       exchange.CatalogueItem // that is replaced
	published *published             // that a Form revises; nil otherwise
	origin    origin
	columns   []*column
	subjectColumns
	nameColumns
	spellsNames bool // a field without a usual name gets one in pinyin
	fields      []*field
	dateOrder   string
	rows        *exchange.RowSpec
	params      []exchange.Param
	entry       exchange.CatalogueItem
	terms       ruleTerms
	contract    contract
	asked       map[int][]string // the answers of askOwner, by question
	// expectedTotal is the owner's answer to totalQuestion, or "".
	expectedTotal string
	// knownReloads needs no question. reloads also has the owner's answer to one.
	knownReloads, reloads reloads
	hidesRareValues       bool // the owner has not brought the data
}

// Add drafts the item and writes it to the node's files. On error the files are unchanged.
func (r Request) Add(ctx context.Context) (Result, error) {
	if !r.Item.Valid() {
		return Result{}, &InputError{[]string{fmt.Sprintf("item %q: use CLASS/NAME, as in civil/marriage-record",
			r.Item)}}
	}
	d := &draft{Request: r, scratch: filepath.Dir(r.ConfigPath), asked: map[int][]string{},
		interview: interview{answers: map[string][]string{}, prompt: r.Prompt, translate: r.Translate}}
	maps.Copy(d.answers, r.Answers)
	d.spellsNames = (r.Confirm != nil || r.AcceptProposals && d.given("field")) &&
		!strings.Contains(fmt.Sprint(r.Answers), "column_")
	if err := d.findOld(); err != nil {
		return Result{}, err
	}
	if err := d.checkMatchFlags(); err != nil {
		return Result{}, err
	}
	fmt.Fprintln(r.Progress, d.sprintf("reading the data"))
	if err := d.readAskingSheet(ctx); err != nil {
		return Result{}, err
	}
	if err := d.askSubject(); err != nil {
		return Result{}, err
	}
	if err := d.takeSheets(); err != nil {
		return Result{}, err
	}
	if d.Match {
		d.askMatch()
	} else {
		if d.inTrial() {
			d.assumeFields()
		}
		d.askFields()
		d.askRows()
		d.askNames()
	}
	if s, ok := d.origin.(*serviceOrigin); ok {
		s.askPaging(d)
	}
	if d.inTrial() {
		d.assumeDeclarations()
	}
	d.takeDeclaration()
	d.takeContract()
	d.askRule()
	d.askEntry()
	if err := d.interview.err(); err != nil {
		return Result{}, err
	}
	fmt.Fprintln(r.Progress, d.sprintf("checking the drafts"))
	return d.save(ctx)
}

// readAskingSheet asks for the main sheet of a workbook in which several have data.
func (d *draft) readAskingSheet(ctx context.Context) error {
	err := d.read(ctx)
	several, ok := errors.AsType[*table.SheetsError](err)
	if !ok || d.prompt == nil {
		return err
	}
	help := d.sprintf("several sheets have data. Which is the main one, or the newest? The others come later.")
	d.resolve("--sheet", help+"\n      "+strings.Join(several.Names, ", "), "", func(answer string) error {
		d.Sheet = answer
		return checkChoices(several.Names, answer)
	})
	if d.aborted != nil {
		return d.aborted
	}
	return d.read(ctx)
}

func (d *draft) read(ctx context.Context) (err error) {
	switch {
	case d.File != "":
		d.origin, d.columns, err = readExport(d.Request)
	case d.Response != "":
		d.origin, d.columns, err = d.readResponse()
	default:
		d.origin, d.columns, err = readQuery(ctx, d.Request)
		if err == nil {
			d.findReloads(ctx)
		}
	}
	return err
}
