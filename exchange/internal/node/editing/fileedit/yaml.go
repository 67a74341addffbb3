package fileedit

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// Mapping is an ordered YAML mapping. Values are strings, lists of strings, mappings, numbers, booleans or Encoded.
type Mapping []Pair

// Encoded is a value that is YAML in flow style already.
type Encoded string

// Pair is a key and its value.
type Pair struct {
	Key   string
	Value any
}

var (
	plainScalar = regexp.MustCompile(`^[a-z\p{Han}][a-z0-9\p{Han}_./-]*$`)
	keyword     = regexp.MustCompile(`^(null|true|false|yes|no|on|off|y|n|inf|nan)$`)
	emptyValue  = regexp.MustCompile(`^([^:#]+:)[ \t]+(?:null|~|\{ *\})(\s|$)`)
)

// Scalar quotes text unless YAML can only read it as that text. Go's escapes are a subset of YAML's.
func Scalar(text string) string {
	if plainScalar.MatchString(text) && !keyword.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

// Sequence returns a list in flow style.
func Sequence(list []string) string {
	var parts []string
	for _, text := range list {
		parts = append(parts, Scalar(text))
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// Sorted returns the distinct values of a list, in order.
func Sorted[T ~string](list []T) (texts []string) {
	for _, v := range slices.Sorted(slices.Values(list)) {
		texts = append(texts, string(v))
	}
	return slices.Compact(texts)
}

// With appends a key unless its value is empty.
func (m Mapping) With(key, value string) Mapping {
	if value == "" {
		return m
	}
	return append(m, Pair{key, value})
}

// Flow returns the mapping on one line.
func (m Mapping) Flow() string {
	var parts []string
	for _, p := range m {
		parts = append(parts, Scalar(p.Key)+": "+flow(p.Value))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func flow(value any) string {
	switch value := value.(type) {
	case Mapping:
		return value.Flow()
	case string:
		return Scalar(value)
	case []string:
		return Sequence(value)
	}
	return fmt.Sprint(value)
}

func (m Mapping) block(indent int) (text string) {
	for _, p := range m {
		text += strings.Repeat(" ", indent) + Scalar(p.Key)
		if inner, _ := p.Value.(Mapping); len(inner) > 0 {
			text += ":\n" + inner.block(indent+2)
		} else {
			text += ": " + flow(p.Value) + "\n"
		}
	}
	return text
}

// decoded returns what the parser should make of a value.
func decoded(value any) (out any) {
	switch value := value.(type) {
	case string:
		return value
	case Mapping:
		object := map[string]any{}
		for _, p := range value {
			object[p.Key] = decoded(p.Value)
		}
		return object
	}
	_ = yaml.Unmarshal([]byte(flow(value)), &out) // if it fails, so does the edited document
	return out
}

// assign sets a key of a decoded document, or removes it if value is nil.
func assign(document any, path []string, value any) any {
	if len(path) == 0 {
		return decoded(value)
	}
	list, _ := document.([]any)
	if i, ok := listIndex(path, len(list)); ok {
		list[i] = assign(list[i], path[1:], value)
		return list
	}
	object, ok := document.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	if object[path[0]] = assign(object[path[0]], path[1:], value); len(path) == 1 && value == nil {
		delete(object, path[0])
	}
	return object
}

// listIndex reports whether a path leads into an entry of a list of that length.
func listIndex(path []string, length int) (int, bool) {
	i, err := strconv.Atoi(path[0])
	return i, err == nil && 0 <= i && i < length && len(path) > 1
}

func nest(path []string, value any) Mapping {
	if len(path) > 1 {
		value = nest(path[1:], value)
	}
	return Mapping{{path[0], value}}
}

// MatchLineEndings gives added text the line endings of the existing text.
func MatchLineEndings(added, existing string) string {
	if strings.Contains(existing, "\r\n") {
		return strings.ReplaceAll(added, "\n", "\r\n")
	}
	return added
}

// forParser removes what makes the parser miscount positions.
func forParser(text string) []byte {
	return []byte(strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n"))
}

// Insert adds a key that does not exist yet.
func Insert(text []byte, path []string, value any) ([]byte, error) {
	return change(text, path, value, false)
}

// Set adds or replaces a key. Comments inside a replaced value are kept above the key. A number in the path
// selects an entry of a list.
func Set(text []byte, path []string, value any) ([]byte, error) {
	return change(text, path, value, true)
}

// Remove deletes an existing key, but not its comments.
func Remove(text []byte, path []string) ([]byte, error) { return change(text, path, nil, true) }

// change edits the text, because encoding the document again would change the user's comments and layout, and then
// verifies that the result decodes to the old document with that one change.
func change(text []byte, path []string, value any, replace bool) ([]byte, error) {
	var before, after any
	if err := yaml.Unmarshal(forParser(string(text)), &before); err != nil {
		return nil, err
	}
	edited, err := splice(string(text), path, value, replace)
	if err != nil {
		return nil, err
	}
	if yaml.Unmarshal(forParser(edited), &after) != nil || !reflect.DeepEqual(assign(before, path, value), after) {
		return nil, fmt.Errorf("cannot edit %s without changing other settings: "+
			"write %s in block style, without anchors or document markers", strings.Join(path, "."), path[0])
	}
	return []byte(edited), nil
}

func splice(text string, path []string, value any, replace bool) (string, error) {
	if !strings.HasSuffix(text, "\n") {
		text += MatchLineEndings("\n", text)
	}
	parsed, err := parser.ParseBytes(forParser(text), 0)
	if err != nil || len(parsed.Docs) == 0 {
		return text, err
	}
	whole, inFlow := path, false
	var parent *ast.MappingValueNode
	object, _ := parsed.Docs[0].Body.(*ast.MappingNode)
	for object != nil {
		i := slices.IndexFunc(object.Values,
			func(v *ast.MappingValueNode) bool { return v.Key.GetToken().Value == path[0] })
		if i < 0 {
			break
		}
		if len(path) == 1 && replace {
			if value == nil && len(object.Values) == 1 && parent != nil {
				return splice(text, whole[:len(whole)-1], Mapping{}, true) // not null
			}
			return replaceKey(text, object, i, value), nil
		} else if len(path) == 1 {
			return "", fmt.Errorf("%s is already configured: remove it, or choose another name", path[0])
		}
		parent, path, inFlow = object.Values[i], path[1:], object.IsFlowStyle
		object, _ = parent.Value.(*ast.MappingNode)
		if list, ok := parent.Value.(*ast.SequenceNode); ok {
			if n, ok := listIndex(path, len(list.Values)); ok {
				object, _ = list.Values[n].(*ast.MappingNode)
				path = path[1:]
			}
		}
	}
	added, lines := nest(path, value), strings.SplitAfter(text, "\n")
	hasKeys := object != nil && len(object.Values) > 0
	switch {
	case object != nil && (hasKeys && object.IsFlowStyle || inFlow):
		at, inner := object.Start.Position, added.Flow()
		i := min(at.Line, len(lines)) - 1
		characters := strings.Split(lines[i], "")
		lines[i] = strings.Join(slices.Insert(characters, min(at.Column, len(characters)), inner[1:len(inner)-1]+", "),
			"")
	case parent == nil:
		lines = append(lines, MatchLineEndings("\n"+added.block(0), text))
	case hasKeys && parent.Value.Type() == ast.SequenceType:
		at := object.Values[0].Key.GetToken().Position
		end := lastLine(lines, min(at.Line, len(lines)), strings.Repeat(" ", at.Column-1))
		lines[end-1] += MatchLineEndings(added.block(at.Column-1), text)
	default:
		at := parent.Key.GetToken().Position
		i, indent := min(at.Line, len(lines))-1, at.Column+1
		if hasKeys {
			indent = object.Values[0].Key.GetToken().Position.Column - 1
		}
		lines[i] = emptyValue.ReplaceAllString(lines[i], "$1$2") + MatchLineEndings(added.block(indent), text)
	}
	return strings.Join(lines, ""), nil
}

// replaceKey replaces the i-th key of an object, or removes it if value is nil.
func replaceKey(text string, object *ast.MappingNode, i int, value any) string {
	lines, key := strings.SplitAfter(text, "\n"), object.Values[i].Key.GetToken()
	if object.IsFlowStyle {
		offset := func(t *token.Token) int {
			n := min(t.Position.Line, len(lines)) - 1
			characters := strings.Split(lines[n], "")
			return len(strings.Join(slices.Concat(lines[:n], characters[:min(t.Position.Column-1, len(characters))]),
				""))
		}
		end, added := object.End, Scalar(key.Value)+": "+flow(value)
		if i+1 < len(object.Values) {
			end, added = object.Values[i+1].Key.GetToken(), added+", "
		}
		if value == nil {
			added = ""
		}
		return text[:offset(key)] + added + text[offset(end):]
	}
	first, indent := min(key.Position.Line, len(lines))-1, key.Position.Column-1
	margin := strings.Repeat(" ", indent)
	end := lastLine(lines, first+1, margin+" ", margin+"- ")
	added := comments(strings.Join(lines[first:end], ""), margin)
	if strings.HasPrefix(strings.TrimSpace(lines[first]), "- ") { // the first key of a list's entry
		added = lines[first][:strings.Index(lines[first], "-")] + "-\n" + added
	}
	if value != nil {
		added += Mapping{{key.Value, value}}.block(indent)
	}
	return strings.Join(slices.Replace(lines, first, end, MatchLineEndings(added, text)), "")
}
