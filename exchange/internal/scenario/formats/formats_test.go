package formats

import (
	"go/constant"
	"go/types"
	"maps"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/ledger/store"
)

// The functions at which the survey starts. They are named by package and not by path, so that packages may move.
var (
	// encoders take the encoded value in a parameter of an interface type.
	encoders = map[string]*encoding{
		"canon.Marshal": asCBOR, "canon.MustMarshal": asCBOR, "canon.Unmarshal": asCBOR, "canon.UnmarshalFirst": asCBOR,
		"gob.Encode": asGob, "gob.Decode": asGob,
		"json.Marshal": asJSON, "json.MarshalIndent": asJSON, "json.Unmarshal": asJSON, "json.Encode": asJSON,
		"json.Decode":  asJSON,
		"yaml.Marshal": asYAML, "yaml.MarshalWithOptions": asYAML, "yaml.Unmarshal": asYAML,
		"yaml.UnmarshalWithOptions": asYAML, "yaml.Decode": asYAML,
	}
	hashing = regexp.MustCompile(`^(gm\.(Preimage|Commit|HMAC|Derive|Sum)|sha256\.Sum256|keyring\.(Sign|Tag)|` +
		`\w+\.(SealLocal|OpenLocal|LocalTag))$`)
	storing = regexp.MustCompile(`^(records\.(Get|Set|Put|Unset|Delete|EachFrom|Derive|NewTimers)|` +
		`bbolt\.(Get|Put|Bucket))$`)
	tables = regexp.MustCompile(`^records\.New(Table|Timed|Plain)$`)
	// domain matches the name of a signature domain, a key's purpose or a file format.
	domain = regexp.MustCompile(`^xinqiao[-./][\w./-]*[/-]v?\d|^xinqiao-v\d`)
)

func nameOf(f *types.Func) string {
	if f == nil {
		return ""
	}
	return f.Pkg().Name() + "." + f.Name()
}

// A survey collects the lines of the golden files.
type survey struct {
	*program
	files   map[string]map[string][]string // by file and line, the places that have it
	visited map[[2]any]bool
	tabled  map[string]bool // the kinds of record that have a table
}

func (s *survey) add(file, line, place string) {
	if s.files[file] == nil {
		s.files[file] = map[string][]string{}
	}
	s.files[file][line] = append(s.files[file][line], place)
}

// first reports whether the survey has not been at x with this encoding before.
func (s *survey) first(enc *encoding, x any) bool {
	key := [2]any{enc, x}
	seen := s.visited[key]
	s.visited[key] = true
	return !seen
}

func (s *survey) call(call term) {
	f := call.callee()
	arguments := call.arguments()
	name := nameOf(f)
	if enc := encoders[name]; enc != nil {
		for i := range min(len(arguments), f.Signature().Params().Len()) {
			if types.IsInterface(f.Signature().Params().At(i).Type()) {
				s.encoded(enc, arguments[i])
			}
		}
	}
	if tables.MatchString(name) {
		s.table(call)
	}
	if to := destination(call); hashing.MatchString(name) || to != nil && to.Type().String() == "hash.Hash" {
		s.text(call)
	}
	if storing.MatchString(name) {
		for _, argument := range arguments {
			if isText(argument.typ()) {
				s.text(argument)
			}
		}
	}
}

// table lists a table's kind, its framing and the shape of its values.
func (s *survey) table(call term) {
	arguments := call.arguments()
	format := strings.TrimPrefix(call.callee().Name(), "New")
	if codec := arguments[2].callee(); codec != nil {
		format += " " + codec.Name()
	} else {
		format += " " + s.shape(asCBOR, call.typ().(*types.Named).TypeArgs().At(0), call.place(), nil)
	}
	for _, kind := range s.constantsOf(arguments[1]) {
		s.add("records", kind+" "+format, call.place())
		s.tabled[kind] = true
	}
}

func (s *survey) constantsOf(e term) (values []string) {
	if value := e.constant(); value != nil {
		return []string{constant.StringVal(value)}
	}
	for _, source := range s.sources(e) {
		values = append(values, s.constantsOf(source)...)
	}
	return values
}

// TestFormats compares what the source stores, signs and hashes with the golden files.
func TestFormats(t *testing.T) {
	debug.SetGCPercent(400) // nearly all that the type checker allocates stays in use
	s := &survey{program: load(t, "../../../.."), files: map[string]map[string][]string{}, visited: map[[2]any]bool{},
		tabled: map[string]bool{}}
	for _, call := range s.calls {
		s.call(call)
	}
	for _, literal := range s.literals {
		value := literal.constant()
		if value != nil && value.Kind() == constant.String && domain.MatchString(constant.StringVal(value)) {
			s.add("domains", value.ExactString(), literal.place())
		}
	}
	for _, kind := range store.Kinds() {
		if !s.tabled[kind] {
			s.add("records", kind+" without a table", "store.Kinds")
		}
	}
	for _, name := range []string{"records", "structs", "constants", "go-names", "domains", "texts"} {
		t.Run(name, func(t *testing.T) { compare(t, "testdata/"+name+".txt", s.files[name]) })
	}
}

// comment separates a line from the places that had it when the file was written. They are not compared.
const comment = "\t// "

func compare(t *testing.T, file string, found map[string][]string) {
	var lines []string
	for _, line := range slices.Sorted(maps.Keys(found)) {
		slices.Sort(found[line])
		lines = append(lines, line+comment+strings.Join(slices.Compact(found[line]), " ")+"\n")
	}
	if golden.Rewriting() {
		check(t, os.WriteFile(file, []byte(strings.Join(lines, "")), 0o644))
	}
	text, err := os.ReadFile(file)
	check(t, err)
	pinned := map[string]bool{}
	for whole := range strings.Lines(string(text)) {
		line, _, _ := strings.Cut(whole, comment)
		pinned[line] = true
		if found[line] == nil {
			t.Errorf("changed or gone: %s", whole)
		}
	}
	for _, whole := range lines {
		if line, _, _ := strings.Cut(whole, comment); !pinned[line] {
			t.Errorf("not in %s: %s", file, whole)
		}
	}
	if t.Failed() {
		t.Log("If old data stays readable and old signatures valid, run this test with XINQIAO_GOLDEN=rewrite.")
	}
}
