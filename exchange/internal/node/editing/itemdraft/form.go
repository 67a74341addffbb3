package itemdraft

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/lang"
	"xinqiao/policy/catalogue"
)

// sensitiveTitle names its groups after the categories that they suggest.
var sensitiveTitle = regexp.MustCompile(`(?P<financial>收入|工资|余额|[账帐卡]号)|(?P<medical>病|诊断|残疾|健康)|(?P<belief>宗教)`)

var contactTitle = regexp.MustCompile(`(?i)电话|手机|联系方式|邮箱|phone|mobile|e-?mail`)

// A Form drafts an item without a rule from the console's forms. It is not safe for concurrent use.
type Form struct {
	d draft
	// Questions are those that the last Check has reached, answered or not.
	Questions []FormQuestion
	// Complete is true if all of them are answered, so that the reading may be shown.
	Complete bool
	// Difference says how the node's count was reached, if the officer expects another.
	Difference *exchange.Message

	shown []FormQuestion // by the Check before the last
}

// NewForm reads the request's data. scratch is a directory for personal data.
func NewForm(ctx context.Context, r Request, scratch string) (*Form, error) {
	f := &Form{d: draft{Request: r, scratch: scratch, spellsNames: true, hidesRareValues: r.File == ""}}
	if err := f.d.read(ctx); err != nil {
		return nil, err
	}
	if len(f.d.columns) > 256 { // the form would be too large to submit
		return nil, offer.Refuse("wide", "")
	} else if !slices.ContainsFunc(f.d.columns, func(c *column) bool { return c.filled > 0 }) {
		return nil, offer.Refuse("no-rows", "")
	} else if f.d.askSubject() != nil {
		return nil, offer.Refuse("no-identifiers", "")
	}
	return f, nil
}

// Guess returns the columns, and the answers that the data suggests. It leaves open whom a doubtful column is about.
// It shares no column: the officer chooses each. For a published item, the answers are its present definition.
func (f *Form) Guess() (columns []offer.Column, answers url.Values) {
	d, answers := f.d, url.Values{}
	for i, c := range d.columns {
		if c.title() == "" {
			continue
		}
		set := func(name string, values ...string) { answers[fmt.Sprint(name, "-", i+1)] = values }
		shown := offer.Column{Number: i + 1, Title: c.fieldTitle(), Identifiers: c.hasIdentifiers(),
			Numeric: c.fieldType() == "number"}
		switch {
		case !shown.Identifiers:
			d.fields = append(d.fields, &field{column: c,
				CatalogueField: exchange.CatalogueField{Name: exchange.Field(strconv.Itoa(i + 1)),
					Title: c.title(), Type: c.fieldType()}})
		case c == d.subject && d.problems == nil, d.whose(c) == reading.Joint:
			set("role", "subject")
		case d.whose(c) == reading.Other, d.problems == nil && c.isMostlyIn(d.subject):
			set("role", "other")
		}
		if c.coded() {
			shown.Codes = (&field{column: c}).unmapped()
		}
		set("modes", "compare", "value")
		if m := sensitiveTitle.FindStringSubmatch(c.name); m != nil {
			set("modes", "compare")
			set("category", sensitiveTitle.SubexpNames()[1+slices.Index(m[1:], m[0])])
		} else if shown.Identifiers {
			set("modes", "compare")
			set("category", "other")
		} else if contactTitle.MatchString(c.name) {
			set("modes", "compare")
		}
		set("label", c.fieldTitle())
		set("type", c.fieldType())
		columns = append(columns, shown)
	}
	if c := d.ownName(); c != nil && d.problems == nil {
		answers.Set("name-column", strconv.Itoa(slices.Index(d.columns, c)+1))
	}
	r := d.countRepeats()
	if proposal := d.proposeRows(r); r.looksLikeList() ||
		r.several > 0 && d.isDocumentNumber(proposal) {
		key, most := cutColon(proposal)
		parts := strings.Split(key, "+")
		answers["key"] = parts[:1]
		answers["key-parts"] = parts[1:]
		answers.Set("most", most)
	}
	if d.published != nil {
		answers = d.published.fillIn(&d, columns, answers)
	}
	return columns, answers
}

// Check reads all data with a mapping.
func (f *Form) Check(ctx context.Context, answers url.Values) (quality.Report, error) {
	d := &f.d
	mapColumns := d.mapColumns
	if d.published != nil {
		mapColumns = func(answers url.Values) error { return d.published.mapColumns(d, answers) }
	}
	if err := mapColumns(answers); err != nil {
		return quality.Report{}, err
	}
	if err := d.mapContract(answers); err != nil {
		return quality.Report{}, err
	}
	d.startEntry()
	d.entry.IssuedCodes = nil
	if codes := strings.TrimSpace(answers.Get("issuedCodes")); codes != "" {
		d.entry.IssuedCodes = splitList(strings.ToUpper(codes))
	}
	f.fillEntry()
	for _, e := range catalogue.Check(d.entry) { // the declarations are still missing
		var i int
		if n, _ := fmt.Sscanf(e.Pointer, "/fields/%d", &i); n == 1 {
			return quality.Report{}, d.refuseColumn(d.fields[i].column, "label", "column")
		} else if name := strings.Split(e.Pointer, "/")[1]; name == "fields" || name == "params" ||
			name == "issuedCodes" {
			return quality.Report{}, offer.Refuse(name, "")
		}
	}
	return f.readAll(ctx, answers)
}

func (f *Form) fillEntry() {
	f.d.addFields()
	if f.d.published != nil {
		f.d.entry = f.d.published.keepEntry(&f.d)
	}
}

// mapColumns takes the subjects, the fields, the key and the name column.
func (d *draft) mapColumns(answers url.Values) error {
	d.subjectColumns, d.fields, d.rows, d.params = subjectColumns{}, nil, nil, nil
	if d.dateOrder = answers.Get("date-order"); checkChoices([]string{"", "dmy", "mdy"}, d.dateOrder) != nil {
		return offer.Invalid("date-order")
	}
	for i := range d.columns {
		if err := d.mapColumn(i, answers); err != nil {
			return err
		}
	}
	if d.subject == nil {
		return offer.Refuse("no-subject", "")
	} else if len(d.fields) == 0 {
		return offer.Refuse("fields", "")
	} else if err := d.mapRows(answers); err != nil {
		return err
	}
	return d.mapName(answers)
}

func (d *draft) mapColumn(i int, answers url.Values) error {
	c, n := d.columns[i], fmt.Sprint("-", i+1)
	role, shared := answers.Get("role"+n), answers.Has("shared"+n)
	switch _, err := d.column(c.title()); {
	case err != nil && (shared || role != ""):
		return d.refuseColumn(c, "shared", "twice")
	case role == "subject" && d.subject == nil && c.identifies():
		d.subject = c
	case role == "subject":
		d.otherSubjects = append(d.otherSubjects, c)
	case role == "other":
		d.notSubjects = append(d.notSubjects, c)
	case c.hasIdentifiers() && c.title() != "":
		return d.refuseColumn(c, "role", "role")
	}
	if !shared {
		return nil
	}
	f := &field{column: c}
	named := exchange.Field(strings.TrimSpace(answers.Get("name" + n)))
	f.Name = cmp.Or(named, d.defaultName(c))
	f.Title, f.Type = strings.TrimSpace(answers.Get("label"+n)), answers.Get("type"+n)
	if usableName(f.Name) && !slices.ContainsFunc(d.fields, func(other *field) bool { return other.Name == f.Name }) {
		f.TitleEN = englishTitleOf(f)
	} else if named != "" {
		return d.refuseColumn(c, "name", "name")
	} else {
		f.Name, f.TitleEN = exchange.Field(fmt.Sprint("column_", i+1)), f.Title
	}
	if f.Type == "number" {
		f.Unit = strings.TrimSpace(answers.Get("measure" + n))
	}
	f.Category = answers.Get("category" + n)
	f.Sensitive, d.fields = f.Category != "", append(d.fields, f)
	for _, name := range answers["modes"+n] {
		mode, _ := exchange.ParseMode(name) // the catalogue's check refuses the zero value
		f.Modes = append(f.Modes, mode)
	}
	switch codes := strings.TrimSpace(strings.ReplaceAll(answers.Get("codes"+n), "＝", "=")); {
	case checkChoices([]string{"text", "code", "number", "date"}, f.Type) != nil:
		return d.refuseColumn(c, "type", "column")
	case codes != "" && f.setCodes(codes) != nil:
		return d.refuseColumn(c, "codes", "codes")
	case f.Type == "date" && c.ambiguousDate && d.dateOrder == "":
		return offer.Refuse("date-order", c.title())
	}
	return nil
}

// mapName takes the column with the subject's name, or "none". Without an answer, the titles decide.
func (d *draft) mapName(answers url.Values) error {
	d.nameColumns = nameColumns{}
	answer := answers.Get("name-column")
	if number, _ := strconv.Atoi(answer); number >= 1 && number <= len(d.columns) {
		answer = d.columns[number-1].title()
	}
	if answer != "" && d.canCheckNames() && d.setNames(answer) != nil {
		return offer.Invalid("name-column")
	}
	d.offerName()
	return nil
}

func (d *draft) refuseColumn(c *column, field, reason string) error {
	return &offer.Refusal{Reason: reason, Field: fmt.Sprint(field, "-", slices.Index(d.columns, c)+1),
		Detail: lang.Text{ZH: c.title(), EN: c.title()}}
}

// mapRows passes the answers about a list to the interview's own checks.
func (d *draft) mapRows(answers url.Values) error {
	names := map[string]string{} // by the column's number
	for _, f := range d.fields {
		names[strconv.Itoa(slices.Index(d.columns, f.column)+1)] = string(f.Name)
	}
	key := names[answers.Get("key")]
	wholeKey := key
	for _, part := range answers["key-parts"] {
		if names[part] == "" {
			return offer.Invalid("key-parts")
		}
		wholeKey += "+" + names[part]
	}
	for _, step := range []struct {
		field, answer string
		accept        func(string) error
	}{
		{"key", wholeKey + ":" + cmp.Or(answers.Get("most"), "20"), d.setRows},
		{"period", answers.Get("unit") + ":" + names[answers.Get("period")], d.setParams},
		{"count", "count(" + key + ")<=" + answers.Get("count"), d.allowTotal},
		{"sum", "sum(" + names[answers.Get("sum")] + ")>=" + answers.Get("least"), d.allowTotal},
	} {
		if answers.Get(step.field) != "" && step.accept(step.answer) != nil {
			return offer.Invalid(step.field)
		}
	}
	return nil
}

// Declare completes the entry that Check has accepted last, and returns the files to write. The answers are named as
// the entry's JSON fields.
func (f *Form) Declare(answers url.Values) (exchange.CatalogueItem, []fileedit.File, error) {
	d := f.d
	d.declare(answers)
	if err := refuseEntry(d.entry); err != nil {
		return d.entry, nil, err
	}
	files, err := d.files()
	return d.entry, files, err
}

func (d *draft) declare(answers url.Values) {
	text := func(name string) string { return strings.TrimSpace(answers.Get(name)) }
	assessment := func(kind string) *exchange.Assessment {
		if a := (exchange.Assessment{Number: text(kind + "Assessment"), Hash: text(kind + "Sum")}); a.Number != "" {
			return &a
		}
		return nil
	}
	e := &d.entry
	e.Title, e.TitleEN, e.Class = text("title"), cmp.Or(text("titleEn"), text("title")), text("class")
	e.Updated, e.Grade, e.Approval = text("updated"), text("grade"), text("approval")
	e.Privacy, e.Risk, e.Conditions = assessment("privacy"), assessment("risk"), d.conditions(answers["conditions"])
	e.Keywords = SplitKeywords(text("keywords"))
	e.NoStateSecret, e.NoWorkSecret = answers.Has("noStateSecret"), answers.Has("noStateSecret")
}

// refuseEntry names the first declaration that the catalogue does not accept.
func refuseEntry(e exchange.CatalogueItem) error {
	problems := catalogue.Check(e)
	if len(problems) == 0 {
		return nil
	}
	pointer := strings.Replace(problems[0].Pointer, "Assessment/sm3", "Report", 1)
	return offer.Invalid(strings.Split(pointer, "/")[1])
}

// SplitKeywords reads the search words that an officer has typed.
func SplitKeywords(typed string) []string {
	typed = strings.NewReplacer("、", ",", "；", ",", ";", ",").Replace(typed)
	return slices.DeleteFunc(splitList(typed), func(word string) bool { return word == "" })
}
