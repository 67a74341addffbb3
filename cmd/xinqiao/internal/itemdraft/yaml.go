package itemdraft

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
)

// mapping is an ordered YAML mapping. Values are strings, lists of strings or mappings, and for flow also encoded.
type mapping []pair

// encoded is a value that is YAML in flow style already.
type encoded string

type pair struct {
	key   string
	value any
}

var (
	plainScalar = regexp.MustCompile(`^[a-z\p{Han}][a-z0-9\p{Han}_./-]*$`)
	keyword     = regexp.MustCompile(`^(null|true|false|yes|no|on|off|y|n|inf|nan)$`)
	emptyValue  = regexp.MustCompile(`^([^:#]+:)[ \t]+(?:null|~|\{ *\})(\s|$)`)
)

// scalar quotes text unless YAML can only read it as that text. Go's escapes are a subset of YAML's.
func scalar(text string) string {
	if plainScalar.MatchString(text) && !keyword.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

func sequence(list []string) string {
	var parts []string
	for _, text := range list {
		parts = append(parts, scalar(text))
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// with appends a key unless its value is empty.
func (m mapping) with(key, value string) mapping {
	if value == "" {
		return m
	}
	return append(m, pair{key, value})
}

func (m mapping) flow() string {
	var parts []string
	for _, p := range m {
		switch value := p.value.(type) {
		case mapping:
			parts = append(parts, scalar(p.key)+": "+value.flow())
		case string:
			parts = append(parts, scalar(p.key)+": "+scalar(value))
		case []string:
			parts = append(parts, scalar(p.key)+": "+sequence(value))
		case encoded:
			parts = append(parts, scalar(p.key)+": "+string(value))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func (m mapping) block(indent int) (text string) {
	for _, p := range m {
		text += strings.Repeat(" ", indent) + scalar(p.key)
		switch value := p.value.(type) {
		case mapping:
			text += ":\n" + value.block(indent+2)
		case string:
			text += ": " + scalar(value) + "\n"
		case []string:
			text += ": " + sequence(value) + "\n"
		}
	}
	return text
}

// mergeInto adds m to a decoded document.
func (m mapping) mergeInto(document any) any {
	object, ok := document.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	for _, p := range m {
		if inner, ok := p.value.(mapping); ok {
			p.value = inner.mergeInto(object[p.key])
		} else if list, ok := p.value.([]string); ok {
			decoded := make([]any, len(list))
			for i, text := range list {
				decoded[i] = text
			}
			p.value = decoded
		}
		object[p.key] = p.value
	}
	return object
}

func nest(path []string, m mapping) mapping {
	for _, key := range slices.Backward(path) {
		m = mapping{{key, m}}
	}
	return m
}

func matchLineEndings(added, existing string) string {
	if strings.Contains(existing, "\r\n") {
		return strings.ReplaceAll(added, "\n", "\r\n")
	}
	return added
}

// forParser removes what makes the parser miscount positions.
func forParser(text string) []byte {
	return []byte(strings.ReplaceAll(strings.TrimPrefix(text, "\ufeff"), "\r\n", "\n"))
}

// insertYAML adds a new key at path. It edits the text, because encoding the document again would change the user's
// comments and layout, and then verifies that the result decodes to the old document plus the new key.
func insertYAML(text []byte, path []string, value mapping) ([]byte, error) {
	var before, after any
	if err := yaml.Unmarshal(forParser(string(text)), &before); err != nil {
		return nil, err
	}
	edited, err := splice(string(text), path, value)
	if err != nil {
		return nil, err
	}
	if yaml.Unmarshal(forParser(edited), &after) != nil || !reflect.DeepEqual(nest(path, value).mergeInto(before), after) {
		return nil, fmt.Errorf("cannot add %s without changing other settings: "+
			"write %s in block style, without anchors or document markers", strings.Join(path, "."), path[0])
	}
	return []byte(edited), nil
}

func splice(text string, path []string, value mapping) (string, error) {
	parsed, err := parser.ParseBytes(forParser(text), 0)
	if err != nil || len(parsed.Docs) == 0 {
		return text, err
	}
	var parent *ast.MappingValueNode
	object, _ := parsed.Docs[0].Body.(*ast.MappingNode)
	for object != nil {
		i := slices.IndexFunc(object.Values, func(v *ast.MappingValueNode) bool { return v.Key.GetToken().Value == path[0] })
		if i < 0 {
			break
		}
		if len(path) == 1 {
			return "", fmt.Errorf("%s is already configured: remove it, or choose another name", path[0])
		}
		parent, path = object.Values[i], path[1:]
		object, _ = parent.Value.(*ast.MappingNode)
	}
	if !strings.HasSuffix(text, "\n") {
		text += matchLineEndings("\n", text)
	}
	added, lines := nest(path, value), strings.SplitAfter(text, "\n")
	hasKeys := object != nil && len(object.Values) > 0
	switch {
	case hasKeys && object.IsFlowStyle:
		at, inner := object.Start.Position, added.flow()
		i := min(at.Line, len(lines)) - 1
		characters := strings.Split(lines[i], "")
		lines[i] = strings.Join(slices.Insert(characters, min(at.Column, len(characters)), inner[1:len(inner)-1]+", "), "")
	case parent == nil:
		lines = append(lines, matchLineEndings("\n"+added.block(0), text))
	default:
		at := parent.Key.GetToken().Position
		i, indent := min(at.Line, len(lines))-1, at.Column+1
		if hasKeys {
			indent = object.Values[0].Key.GetToken().Position.Column - 1
		}
		lines[i] = emptyValue.ReplaceAllString(lines[i], "$1$2") + matchLineEndings(added.block(indent), text)
	}
	return strings.Join(lines, ""), nil
}
