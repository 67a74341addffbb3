package rule

import (
	"bytes"
	"time"

	"github.com/goccy/go-yaml/ast"

	"xinqiao/exchange"
)

// A Node is a place in a signed YAML file of another form than a rule. Such files get the limits and messages of
// rules. Reading an absent node yields zero values. Problems accumulate in the file: see Err.
type Node struct{ n node }

// ParseDocument reads one YAML document and returns its root.
func ParseDocument(name string, src []byte) (Node, error) {
	if bad := exchange.CheckUTF8(src); bad == nil || !bad.UTF16 {
		src = bytes.ReplaceAll(src, []byte("\r\n"), []byte("\n")) // the parser miscounts lines that end in CRLF
		if i := bytes.IndexByte(src, '\r'); i >= 0 {
			return Node{}, &Error{File: name, Line: 1 + bytes.Count(src[:i], []byte("\n")), Column: 1,
				Msg: "a line ends in CR alone: save the file with Windows or Unix line ends"}
		}
	}
	root, err := parse(name, src)
	return Node{root}, err
}

// Err returns the problems of the whole file so far, each an *Error.
func (n Node) Err() error { return n.n.doc.err() }

// Fail records a problem at the node.
func (n Node) Fail(format string, args ...any) { n.n.fail(format, args...) }

// Present reports whether the file has the node.
func (n Node) Present() bool { return n.n.at != nil }

// Line returns the node's line, or 0 if it is absent.
func (n Node) Line() int {
	if !n.Present() {
		return 0
	}
	return n.n.at.GetToken().Position.Line
}

// Object reads a mapping with the given keys. A key that ends in "!" is required.
func (n Node) Object(keys ...string) map[string]Node {
	out := map[string]Node{}
	for key, value := range n.n.object(keys...) {
		out[key] = Node{value}
	}
	return out
}

// Pairs calls fn for each entry of a mapping with any keys, in the order of the file.
func (n Node) Pairs(fn func(key string, value Node)) {
	for _, p := range n.n.pairs() {
		fn(p.key, Node{p.value})
	}
}

// List reads a list that is not empty.
func (n Node) List() (out []Node) {
	for _, e := range n.n.list() {
		out = append(out, Node{e})
	}
	return out
}

// Text reads a scalar as it is written.
func (n Node) Text() string { return n.n.text() }

// Word reads one of the known words; what names them in the error.
func (n Node) Word(what string, known ...string) string { return code[string](n.n, what, known) }

// Date reads a date, which begins at midnight in Beijing.
func (n Node) Date() time.Time { return n.n.date() }

// Bool reads true or false.
func (n Node) Bool() bool {
	b, ok := n.n.at.(*ast.BoolNode)
	if n.Present() && !ok {
		n.Fail("want true or false")
	}
	return ok && b.Value
}

// Views reads the modes of a field as rules state them.
func (n Node) Views(f exchange.Field) []exchange.View {
	return views(n.n, exchange.CatalogueField{Name: f, Predicates: predicates(n.n)})
}
