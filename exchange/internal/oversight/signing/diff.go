package signing

import (
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"xinqiao/exchange/lang"
)

// A FileView is one file of a bundle, compared with its previous version.
type FileView struct {
	Name    string    `json:"name"`
	Removed bool      `json:"removed"`
	Diff    []Line    `json:"diff"`   // empty if the file is unchanged
	Text    lang.Text `json:"text"`   // the whole new file
	Roster  bool      `json:"roster"` // the lines are people
}

// A Line is a line of a diff.
type Line struct {
	Op   Op        `json:"op"`
	Text lang.Text `json:"text"`
}

// Op says what a diff does with a line.
type Op string

// The operations.
const (
	Added   Op = "added"
	Removed Op = "removed"
	Kept    Op = "kept"
	Gap     Op = "gap" // stands for unchanged lines that are left out
)

// compare lists every file of either version by name.
func compare(before, after map[string][]byte) (files []FileView) {
	for _, name := range keysOfBoth(before, after) {
		text, kept := after[name]
		files = append(files, FileView{Name: Visible(name), Removed: !kept, Text: literal(string(text)),
			Diff: diffLines(before[name], text)})
	}
	return files
}

// diffLines returns the changed lines, with three lines of context.
func diffLines(before, after []byte) (lines []Line) {
	const headerLines = 3
	ops := map[byte]Op{'+': Added, '-': Removed, ' ': Kept}
	unified := slices.Collect(strings.Lines(string(diff.Diff("old", before, "new", after))))
	for _, line := range unified[min(headerLines, len(unified)):] {
		if op, ok := ops[line[0]]; ok {
			text := strings.TrimSuffix(Visible(line[1:]), "\n")
			lines = append(lines, Line{op, lang.Text{ZH: text, EN: text}})
		} else if line[0] == '@' && len(lines) > 0 {
			lines = append(lines, Line{Op: Gap})
		}
	}
	return lines
}
