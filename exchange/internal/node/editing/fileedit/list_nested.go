package fileedit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// AppendNested adds an entry, which is YAML in block style that begins with "- ", to a list in an entry of a top-level
// list. It creates the inner list if that is missing or empty. The caller must check what the result decodes to.
func AppendNested(text []byte, outer string, index int, inner, entry string) ([]byte, error) {
	path, err := yaml.PathString(fmt.Sprintf("$.%s[%d].%s", outer, index, inner))
	if err != nil {
		return nil, err
	}
	found, _ := path.ReadNode(strings.NewReader(string(forParser(string(text))))) // Set reports a broken document
	list, _ := found.(*ast.SequenceNode)
	if list == nil || len(list.Values) == 0 {
		const marker = "fileedit-new-list"
		edited, err := Set(text, []string{outer, fmt.Sprint(index), inner}, marker)
		before, after, _ := strings.Cut(string(edited), " "+marker)
		margin := strings.Repeat(" ", strings.LastIndex(before, inner)-strings.LastIndex(before, "\n")+1)
		added := "\n" + strings.TrimSuffix(Indent(entry, margin), "\n")
		return []byte(before + MatchLineEndings(added, before) + after), err
	}
	if list.IsFlowStyle {
		return nil, fmt.Errorf("cannot edit %s: write it as a list in block style, without anchors", inner)
	}
	whole := strings.TrimRight(string(text), "\r\n") + MatchLineEndings("\n", string(text))
	lines := strings.SplitAfter(whole, "\n")
	margin := strings.Repeat(" ", list.Start.Position.Column-1)
	end := lastLine(lines, list.Start.Position.Line, margin+" ", margin+"- ")
	return []byte(strings.Join(slices.Insert(lines, end, MatchLineEndings(Indent(entry, margin), whole)), "")), nil
}

// Indent puts a margin before each line.
func Indent(text, margin string) string {
	var indented strings.Builder
	for line := range strings.Lines(text) {
		indented.WriteString(margin + line)
	}
	return indented.String()
}
