package fileedit

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// An Entry is an element of a list. Its lines count from 1.
type Entry struct{ Index, FirstLine, LastLine int }

// EditList removes entries from the list under a top-level key, but not their comments. It adds the new ones in place
// of the first that it removes, or else at the end. A list in flow style gets one entry on each line.
func EditList(text []byte, key string, remove func(Entry) bool, add ...Mapping) ([]byte, error) {
	return editList(text, key, remove, add, func(m Mapping, _ int) string { return m.Flow() + "\n" })
}

// AppendBlock adds an entry with one key on each line to the list under a top-level key.
func AppendBlock(text []byte, key string, entry Mapping) ([]byte, error) {
	return editList(text, key, nil, []Mapping{entry},
		func(m Mapping, indent int) string { return m.block(indent)[indent:] })
}

func editList(text []byte, key string, remove func(Entry) bool, add []Mapping,
	encode func(m Mapping, indent int) string) ([]byte, error) {
	var nodes map[string]ast.Node
	var before, after map[string]any
	for _, into := range []any{&nodes, &before} {
		if err := yaml.Unmarshal(forParser(string(text)), into); err != nil {
			return nil, err
		}
	}
	list, _ := nodes[key].(*ast.SequenceNode)
	old, _ := before[key].([]any)
	unsupported := fmt.Errorf("cannot edit %s: write it as a list in block style, without anchors", key)
	if before == nil || list == nil && before[key] != nil || list != nil && len(list.Entries) != len(old) {
		return nil, unsupported
	}
	lines := strings.SplitAfter(strings.TrimRight(string(text), "\r\n")+MatchLineEndings("\n", string(text)), "\n")
	block, margin := list != nil && !list.IsFlowStyle, "  "
	if block {
		margin = strings.Repeat(" ", list.Start.Position.Column-1)
	}
	var want []any
	var entries strings.Builder
	flush := func() {
		for _, m := range add {
			want = append(want, decoded(m))
			entries.WriteString(margin + "- " + encode(m, len(margin)+2))
		}
		add = nil
	}
	end := 0 // of the previous entry
	for i, value := range old {
		first := list.Values[i].GetToken().Position.Line
		e, source := Entry{i, first, first}, margin+"- "+strings.TrimSpace(list.Values[i].String())+"\n"
		if block {
			e.FirstLine = min(max(list.Entries[i].Start.Position.Line, end+1), len(lines))
			e.LastLine = lastLine(lines, e.FirstLine, margin+" ")
			entries.WriteString(strings.Join(lines[min(end, e.FirstLine-1):e.FirstLine-1], ""))
			source, end = strings.Join(lines[e.FirstLine-1:e.LastLine], ""), e.LastLine
		}
		if remove == nil || !remove(e) {
			want = append(want, value)
			entries.WriteString(source)
			continue
		}
		entries.WriteString(comments(source, margin))
		flush()
	}
	if flush(); len(want) == 0 {
		return Set(text, []string{key}, Encoded("[]"))
	}
	body := strings.ReplaceAll(entries.String(), "\r\n", "\n")
	edited := MatchLineEndings(body, string(text)) + strings.Join(lines[end:], "")
	if !block {
		const placeholder = "xinqiao-list-placeholder"
		set, err := Set(text, []string{key}, placeholder)
		if err != nil {
			return nil, err
		}
		edited = strings.Replace(string(set), " "+placeholder,
			MatchLineEndings("\n"+strings.TrimSuffix(body, "\n"), string(text)), 1)
	}
	if yaml.Unmarshal(forParser(edited), &after) != nil || !reflect.DeepEqual(after[key], want) ||
		!reflect.DeepEqual(assign(before, []string{key}, nil), assign(after, []string{key}, nil)) {
		return nil, unsupported
	}
	return []byte(edited), nil
}

// lastLine returns the last line of a value that starts on line first, and whose other lines have one of the prefixes.
func lastLine(lines []string, first int, prefixes ...string) int {
	last := first
	for n := first; n < len(lines); n++ {
		if code := strings.TrimSpace(lines[n]); code == "" || code[0] == '#' {
			continue
		} else if !slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(lines[n], p) }) {
			break
		}
		last = n + 1
	}
	return last
}

// comments returns the comments in a piece of YAML, one on each line.
func comments(source, margin string) (text string) {
	for _, t := range lexer.Tokenize(string(forParser(source))) {
		if t.Type == token.CommentType {
			text += margin + "#" + t.Value + "\n"
		}
	}
	return text
}
