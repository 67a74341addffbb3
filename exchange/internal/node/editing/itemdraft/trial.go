package itemdraft

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// Trial makes Add answer the department's decisions itself: it shares every column with one requester, and declares
// placeholders for the paperwork. Answers that were given still count.
type Trial struct {
	Requester   exchange.Dept
	Placeholder string // the file that stands for assessment reports
}

func (d *draft) inTrial() bool { return d.Trial != Trial{} }

// assume supplies an answer that was not given.
func (d *draft) assume(flag string, answer ...string) {
	if !d.given(flag) {
		d.answers[flag] = answer
	}
}

// assumeFields selects every column with a title of its own but a sole subject's.
// One with no usable name is named by its position.
func (d *draft) assumeFields() {
	var specs []string
	var taken []exchange.Field
	for i, c := range d.columns {
		if _, unnamed := d.column(c.title()); c == d.subject && len(d.otherSubjects) == 0 || unnamed != nil {
			continue
		}
		name := d.defaultName(c)
		if !usableName(name) || slices.Contains(taken, name) {
			name = exchange.Field(fmt.Sprintf("column_%d", i+1))
		}
		taken, specs = append(taken, name), append(specs, fmt.Sprintf("%s=%d", name, i+1))
	}
	d.assume("field", specs...)
}

func (d *draft) assumeDeclarations() {
	var names []string
	for _, f := range d.fields {
		names = append(names, string(f.Name))
	}
	vocabulary := d.Book.Vocabulary // a matter adds codes after the trial's own
	for flag, answer := range map[string]string{
		"purpose": vocabulary.Purposes[0].Code, "matter": vocabulary.Matters[0].Code, "role": vocabulary.Roles[0].Code,
		"basis": "consent",
		"allow": strings.Join(names, ","), "to": string(d.Trial.Requester), "title": "试用 " + path.Base(string(d.Item)),
		"class": "试用", "updated": "irregular", "grade": "general", "sensitive": "none",
		"privacy-assessment": "TRIAL", "privacy-report": d.Trial.Placeholder, "approval": "TRIAL", "secrets": "none",
	} {
		d.assume(flag, answer)
	}
}
