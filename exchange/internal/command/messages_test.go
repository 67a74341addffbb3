package command

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/lang"
)

// sharedCatalogue has the keys that several packages use, and those of the packages in foreignSources.
const sharedCatalogue = "i18n"

// foreignSources are the packages outside this program whose messages it translates.
var foreignSources = []string{"exchange", "exchange/internal/admin", "exchange/internal/broker", "exchange/internal/core/governance",
	"exchange/internal/casework", "exchange/internal/casework/casefile", "exchange/internal/casework/counter",
	"exchange/internal/casework/joint",
	"exchange/internal/citizen/complaint", "exchange/internal/privacy/correction/recall",
	"exchange/internal/readable/stamp", "exchange/internal/core/seal", "exchange/internal/peer/feature",
	"exchange/internal/core/renewal",
	"exchange/internal/node", "exchange/internal/node/*",
	"exchange/internal/node/editing/*", "exchange/internal/core/normalize",
	"exchange/internal/supply/source", "exchange/internal/supply/source/*", "exchange/internal/supply/source/database/internal/dialect",
	"exchange/internal/supply/source/internal/profile", "exchange/internal/supply/table",
	"exchange/internal/supply/loads", "exchange/internal/supply/match", "exchange/internal/supply/roll",
	"exchange/matches", "ledger", "policy/catalogue", "policy/matter/matterfile"}

// keyArgument gives the position of the key for each function that takes one.
var keyArgument = map[string]int{"errors.New": 0, "exchange.Errorf": 0, "exchange.Messagef": 0, "line": 0,
	"l.Text": 0, "Sprintf": 1, "Notef": 1, "Outf": 1, "Usagef": 1, "Hint": 1, "Hintf": 1, "countArgs": 1, "Printf": 2,
	"Showf": 2, "On": 2,
	"Header": 2, "NextHeader": 2, "d.sprintf": 0, "v.sprintf": 0}

// TestMessagesAreTranslated reads the commands' source, because no test runs every branch that prints something.
func TestMessagesAreTranslated(t *testing.T) {
	t.Parallel()
	m := messageSet{t, helpKeys(), map[string]bool{}}
	own, _ := filepath.Glob("internal/*") // the patterns are valid
	groups, _ := filepath.Glob("*")
	for _, dir := range slices.Concat([]string{"."}, own, groups) {
		m.scan(dir)
	}
	for _, pattern := range foreignSources {
		dirs, _ := filepath.Glob("../../../" + pattern)
		for _, dir := range dirs {
			m.scan(dir)
		}
	}
	for _, kind := range []exchange.SubjectKind{exchange.Person, exchange.Organisation} {
		m.required["the cell is not a valid "+string(kind)+" identifier"] = "exchange/internal/core/normalize"
	}
	all, err := messages.All()
	if err != nil {
		t.Fatalf("%v (a key that several packages use belongs in %s)", err, sharedCatalogue)
	}
	for key, where := range m.required {
		if !messages.Has(key) && hasWords(key) {
			t.Errorf("%s: no zh-CN.json has %q", where, key)
		}
	}
	shared := lang.Load(os.DirFS(sharedCatalogue), source.Translations())
	for key := range all {
		if m.required[key] == "" && !m.exists(key, shared.Has(key)) {
			t.Errorf("a zh-CN.json has %q, which nothing uses", key)
		}
	}
}

// helpKeys returns the keys in the help, each with a command that has it.
func helpKeys() map[string]string {
	keys, root := map[string]string{}, newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	numberedCommands := regexp.MustCompile(`^( +\d\. xinqiao .*\n?)+$`)
	for _, cmd := range commandTree(root) {
		add := func(text string) { keys[strings.Join(strings.Fields(text), " ")] = cmd.CommandPath() }
		add(cmd.Short)
		if strings.HasPrefix(cmd.CommandPath(), "xinqiao completion") {
			add(strings.Split(cmd.Long, "\n\n")[0])
			continue // the rest of cobra's own help stays in English
		} else if cmd.Name() == "help" {
			continue
		}
		for _, group := range cmd.Groups() {
			add(group.Title)
		}
		for paragraph := range strings.SplitSeq(cmd.Long, "\n\n") {
			if !numberedCommands.MatchString(paragraph) {
				add(paragraph)
			}
		}
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			_, usage := pflag.UnquoteUsage(f)
			add(usage)
		})
	}
	return keys
}

// messageSet collects the texts in source code.
type messageSet struct {
	t         *testing.T
	required  map[string]string // keys that need a translation, each with a place that uses it
	constants map[string]bool   // all constant strings
}

// exists reports whether the source has a key. A node reports a problem with its keys as "message: hint".
func (m messageSet) exists(key string, shared bool) bool {
	message, hint, _ := strings.Cut(key, ": ")
	return m.constants[key] || shared && m.constants[message] && m.constants[hint]
}

func (m messageSet) scan(dir string) {
	names, _ := filepath.Glob(dir + "/*.go") // the pattern is valid
	positions, files, named := token.NewFileSet(), map[string]*ast.File{}, namedStrings{}
	for _, name := range slices.DeleteFunc(names,
		func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			m.t.Fatal(err)
		}
		files[name] = file
		named.add(file)
	}
	// Packages that know nothing of the command line report in English, unless they give an error a key.
	command := false
	for _, file := range files {
		command = command || slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool {
			return strings.HasSuffix(i.Path.Value, `/internal/cli"`) || strings.HasSuffix(i.Path.Value, `/cobra"`)
		})
	}
	for name, file := range files {
		named.add(file) // its own constants take precedence
		for n := range ast.Preorder(file) {
			if e, ok := n.(ast.Expr); ok {
				m.constants[named.value(e)] = true
			}
			call, ok := n.(*ast.CallExpr)
			// Benchmark reports are in English, like logs.
			if ok && !strings.HasPrefix(filepath.Base(name), "bench") &&
				(command || isKeyed(name, types.ExprString(call.Fun))) {
				m.checkCall(call, named, positions.Position(n.Pos()).String())
			}
		}
	}
}

// isKeyed reports whether a function gives its text a key, outside the commands' own packages.
func isKeyed(file, function string) bool {
	return slices.Contains([]string{"exchange.Errorf", "d.sprintf", "v.sprintf"}, function) ||
		function == "exchange.Messagef" && keyedFiles.MatchString(file)
}

// keyedFiles give a key only to what people read.
var keyedFiles = regexp.MustCompile(`source/(survey_(reading|column)|quality/(reading|summary|checks)|` +
	`database/(verdict|checker|mariadb_|internal/dialect))`)

func (m messageSet) checkCall(call *ast.CallExpr, named namedStrings, where string) {
	name := strings.TrimPrefix(types.ExprString(call.Fun), "cli.")
	i, takesKey := keyArgument[name]
	switch {
	case name == "fmt.Errorf" && named.value(call.Args[0]) != computed:
		m.t.Errorf("%s: use exchange.Errorf, which keeps the key", where)
	case strings.HasPrefix(name, "fmt.Fprint") && len(call.Args) > 1 && hasWords(named.value(call.Args[1])):
		m.t.Errorf("%s: print with cli.Printf, cli.Notef or cli.Header, which translate", where)
	case takesKey && strings.HasSuffix(name, "Header"):
		for title := range strings.SplitSeq(named.value(call.Args[i]), "\t") {
			m.required[title] = where
		}
	case takesKey:
		m.required[named.value(call.Args[i])] = where
	}
}

// computed stands for what is known only at run time. No catalogue has it, so a key with such a part is reported.
const computed = "<?>"

// namedStrings holds the values of a package's constants.
type namedStrings map[string]string

func (c namedStrings) add(file *ast.File) {
	for n := range ast.Preorder(file) {
		if decl, ok := n.(*ast.GenDecl); ok && decl.Tok == token.CONST {
			for _, spec := range decl.Specs {
				for i, value := range spec.(*ast.ValueSpec).Values {
					c[spec.(*ast.ValueSpec).Names[i].Name] = c.value(value)
				}
			}
		}
	}
}

func (c namedStrings) value(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // empty for a number
		return text
	case *ast.BinaryExpr:
		return c.value(e.X) + c.value(e.Y)
	case *ast.Ident:
		return cmp.Or(c[e.Name], computed)
	case *ast.CallExpr:
		if types.ExprString(e.Fun) == "fmt.Sprintf" {
			return c.value(e.Args[0]) + computed
		}
	}
	return computed
}

var (
	untranslatable = regexp.MustCompile(`%[-+.*\d]*[a-z]|--[\w-]+|xinqiao`)
	englishWord    = regexp.MustCompile(`[A-Za-z]{2}`)
)

func hasWords(format string) bool {
	return englishWord.MatchString(untranslatable.ReplaceAllString(format, ""))
}
