package itemdraft

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/policy"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

const (
	testConfig = `# Keep this comment.
department: minzheng   # and this one
population: synthetic
genesis: genesis.json
data: data
keyring: keys.xq
sign_cert: sign.pem
enc_cert: enc.pem
listen: {raft: "127.0.0.1:1", peer: "127.0.0.1:2", web: "127.0.0.1:3"}
web: {cert: web.pem, key: web.key}
rules: rules
catalogue: catalogue.json
vault: vault
`
	testRegister = "登记表\n身份证号,姓名,婚姻状况,登记日期,a: #b\n99010219900101001x,测一,20,2017/5/20,1.5\n" +
		"990102880808003,测二,10,,7\n"
	testAnswers = "field=姓名,婚姻状况,登记日期,no=5 codes=marital_status:10=未婚,20=已婚 allow=marital_status,no:compare " +
		"to=zhujian basis=consent title=婚姻 class=人口 updated=daily grade=general sensitive=no:financial " +
		"privacy-assessment=PIA-1 approval=1号 secrets=none"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// newRequest sets up a node's directory and returns a complete request for it.
func newRequest(t *testing.T, register string) Request {
	dir := t.TempDir()
	r := Request{Item: "civil/marriage", ConfigPath: filepath.Join(dir, "node.yaml"),
		File:     filepath.Join(dir, "in.csv"),
		Provider: "11990100MB1A000221", Clock: time.Now, Progress: io.Discard}
	check(t, os.WriteFile(r.ConfigPath, []byte(testConfig), 0o600), os.WriteFile(r.File, []byte(register), 0o600),
		os.WriteFile(filepath.Join(dir, "catalogue.json"), []byte("[\n// none [yet]\n]\n// end ]"), 0o600))
	vocabulary := rule.Vocabulary{Published: true,
		Depts: []policy.Term{{Code: "minzheng"}, {Code: "zhujian"}, {Code: "gongan"}}}
	tutorial, err := os.ReadFile("../../../../../deploy/docs/start.md")
	check(t, err)
	text := regexp.MustCompile(`(?s)\n(baseline: trial.*?)EOF`).FindSubmatch(tutorial)[1]
	law, err := profile.Text("cn")
	check(t, err)
	text = bytes.Replace(text, []byte("profile: cn"), []byte("profile: {name: cn, sm3: "+sm3(law)+"}"), 1)
	r.Book.Baseline, err = rule.ParseBaseline(rule.BaselineFile, text, vocabulary)
	check(t, err)
	vocabulary.Published = false
	r.Book.Vocabulary, r.Book.Baseline.Bases = vocabulary.WithBaseline(r.Book.Baseline), exchange.Bases()
	r.Answers = map[string][]string{"privacy-report": {r.File}}
	for answer := range strings.FieldsSeq(testAnswers) {
		flag, value, _ := strings.Cut(answer, "=")
		r.Answers[flag] = []string{value}
	}
	reload(t, &r)
	return r
}

func reload(t *testing.T, r *Request) {
	var err error
	r.Config, err = host.Load(r.ConfigPath)
	check(t, err)
	r.Book.Vocabulary.Items, _, err = governance.ReadCatalogue(r.Config.Catalogue, "minzheng")
	check(t, err)
}

// snapshot returns the contents of the node's directory by base name.
func snapshot(t *testing.T, r Request) map[string]string {
	files := map[string]string{}
	check(t, filepath.WalkDir(filepath.Dir(r.ConfigPath), func(path string, e fs.DirEntry, err error) error {
		content, _ := os.ReadFile(path) // empty for a directory
		files[e.Name()] += string(content)
		return err
	}))
	return files
}

func TestAdd(t *testing.T) {
	r := newRequest(t, testRegister)
	r.Clock = func() time.Time { return time.Date(2028, 2, 29, 0, 0, 0, 0, time.UTC) } // a year later has no such day
	exported := time.Now().AddDate(0, 0, -3).Truncate(time.Hour)
	check(t, os.Chtimes(r.File, exported, exported))
	r.Answers["statute"] = []string{"某法 第一条: #1"}
	for i, basis := range exchange.Bases() { // later items join the first one's source and file
		r.Item, r.Answers["basis"] = exchange.Item(fmt.Sprint("civil/item-", i)), []string{string(basis)}
		result, err := r.Add(t.Context())
		check(t, err)
		got := fmt.Sprint(result.Subject, result.Entry.About, result.Entry.NameField)
		for _, f := range result.Entry.Fields {
			got += fmt.Sprint(" ", f.Name, ":", f.Type, f.Values, f.Category)
		}
		if got != "身份证号[person]name name:text[] marital_status:code[未婚 已婚] registered_on:date[] no:number[]financial" {
			t.Error(got)
		}
		reload(t, &r)
	}
	reports, err := maintain.CheckSources(t.Context(), r.Config, nil)
	if err != nil || len(reports) != len(exchange.Bases()) || !reports[0].Reliable() || reports[0].Rows != 2 ||
		!reports[0].AsOf.Equal(exported) {
		t.Errorf("%+v, %v", reports, err)
	}
	files := snapshot(t, r)
	for name, want := range map[string]string{"node.yaml": testConfig, "catalogue.json": "// none [yet]\n",
		"civil-item-0-01.yaml": "name: never\n  marital_status: value\n  registered_on: never\n  \"no\": compare\n"} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %q:\n%s", name, want, files[name])
		}
	}
	if _, err := r.Add(t.Context()); err == nil || !strings.Contains(err.Error(), "already") {
		t.Errorf("added twice: %v", err)
	}
}

func TestAddNamesEverythingMissing(t *testing.T) {
	r := newRequest(t, "男方,女方,性别,登记日期\n990102198808080037,99010219900101001X,1,03/04/2017\n")
	r.Answers = map[string][]string{"field": {"性别", "登记日期"}, "grade": {"important"}, "to": {"nobody"}}
	_, err := r.Add(t.Context())
	got := strings.Join(regexp.MustCompile(`(?m)^  --[a-z-]+`).FindAllString(fmt.Sprint(err), -1), "")
	if strings.ReplaceAll(got, "  --", " ") != " subject codes date-order allow to basis title class updated sensitive"+
		" privacy-assessment privacy-report risk-assessment risk-report approval secrets" {
		t.Error(err)
	}
}

func TestAddPromptsUntilValid(t *testing.T) {
	r := newRequest(t, testRegister)
	delete(r.Answers, "codes")
	delete(r.Answers, "secrets")
	replies, asked := []string{"10=未婚", "10=未婚，20=已婚", "", "yes", "none"}, ""
	r.Prompt = func(question string) (reply string, _ error) {
		reply, replies, asked = replies[0], replies[1:], asked+question
		return reply, nil
	}
	result, err := r.Add(t.Context())
	if err != nil || len(replies) > 0 || !result.Entry.NoStateSecret || !strings.Contains(asked, "is given for 20") {
		t.Errorf("%v, unused replies %q, asked %s", err, replies, asked)
	}
}

func TestAddChangesNothingOnError(t *testing.T) {
	existing := func(name string) func(*Request) {
		return func(r *Request) {
			path := filepath.Join(filepath.Dir(r.ConfigPath), name)
			check(t, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("other"), 0o600))
		}
	}
	for want, change := range map[string]func(*Request){
		"secrecy mark": func(r *Request) { r.Answers["title"] = []string{"秘密★"} },
		"EOF": func(r *Request) {
			r.Answers, r.Prompt = nil,
				func(string) (string, error) { return "", io.EOF }
		},
		"--url-file": func(r *Request) { r.File, r.Query = "", "SELECT 1" },
		"remove the limit": func(r *Request) {
			r.File = ""
			r.Query = "SELECT * FROM homes LIMIT 100;"
		},
		"no column has":   existing("in.csv"),
		"other content":   existing("exports/in.csv"),
		"does not match":  existing("exports/in.csv.sm3"),
		"not a directory": existing("rules"), // the last write fails
	} {
		r := newRequest(t, testRegister)
		change(&r)
		before := snapshot(t, r)
		_, err := r.Add(t.Context())
		if diff := cmp.Diff(before, snapshot(t, r)); diff != "" || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("want %q, got %v\n%s", want, err, diff)
		}
	}
}

func TestColumnInference(t *testing.T) {
	for cells, want := range map[string]string{
		"日期|20170520|0000-00-00|2017年5月2日": "date", "编号|20170520": "code", "甲|1,450.00|-|0": "number",
		"甲|0571|1234": "code", "家庭人数|1|2": "number", "性别|1|0": "code coded", "甲|已婚": "text", "甲|": "text",
		"甲|91990100ma1a000220": "code organisation", "甲|990102198808080037": "code person",
		"甲|０５７１|１２３４": "code", "性别|１|２": "code coded",
	} {
		values := strings.Split(cells, "|")
		c := newColumns(values[:1])[0]
		for _, cell := range values[1:] {
			c.observe(cell, exchange.Synthetic)
		}
		got := c.fieldType()
		if c.coded() {
			got += " coded"
		}
		if c.identifies() {
			got += " " + string(c.kind())
		}
		if got != want {
			t.Errorf("%s: %s, want %s", cells, got, want)
		}
	}
}

func TestQueryQuotesColumns(t *testing.T) {
	q := query{sql: "SELECT * FROM t -- all", syntax: syntaxOf("postgres:")}
	f := &field{CatalogueField: exchange.CatalogueField{Name: "order"}, column: &column{name: `a"b`}}
	const scan = `SELECT "ID" AS subject_id, "a""b" AS "order" FROM (SELECT * FROM t -- all` + "\n) AS q"
	got := q.mapping(&draft{subjectColumns: subjectColumns{subject: &column{name: "ID"}}, fields: []*field{f}})
	if got[0] != (pair("sql", scan+` WHERE q."ID" = $1`)) || got[1] != (pair("scan", scan)) {
		t.Error(got)
	}
}

func TestNameField(t *testing.T) {
	for titles, want := range map[string]exchange.Field{
		"身份证号,姓名,配偶姓名":     "who",
		"身份证号,参保人姓名,经办人姓名": "who",
		"儿童身份证号,儿童姓名,姓名":   "who",
		"身份证号,申请人姓名,姓名":    "name",
		"身份证号,男方姓名,女方姓名":   "",
		"户主身份证号,姓名,备注":     "",
	} {
		r := newRequest(t, titles+"\n99010219900101001X,测一,测二\n")
		delete(r.Answers, "codes")
		r.Answers["subject"] = []string{"1"}
		r.Answers["field"] = []string{"who=2"}
		r.Answers["allow"] = []string{"who"}
		r.Answers["sensitive"] = []string{"none"}
		got, err := r.Add(t.Context())
		if err != nil || got.Entry.NameField != want || got.NamesUnchecked != (want == "") {
			t.Errorf("%s: nameField %q, unchecked %t, %v", titles, got.Entry.NameField, got.NamesUnchecked, err)
		}
	}
}

func TestNameIsComparedWithoutBeingShared(t *testing.T) {
	for answers, want := range map[string]string{
		"field=income=3 allow=income sensitive=none":                      "name [compare]",
		"field=income=3,who=2 allow=income,who:mask sensitive=who:other":  "who [compare mask]",
		"field=income=3,name=4 allow=income,name sensitive=none":          "column_2 [compare]",
		"field=income=3 allow=income sensitive=none name-column=none":     " []",
		"field=income=3,name=2 allow=income,name:compare sensitive=none ": "name [compare value]",
	} {
		r := newRequest(t, "身份证号,姓名,年收入,单位\n99010219900101001X,测一,52000,某厂\n")
		answer(r, "codes= "+answers)
		for _, r.Replace = range []bool{false, true} {
			got, err := r.Add(t.Context())
			check(t, err)
			name, _ := got.Entry.Field(got.Entry.NameField)
			if got := fmt.Sprint(name.Name, " ", name.Modes); got != want {
				t.Errorf("%s, replaced %t: the name field is %q, want %q", answers, r.Replace, got, want)
			}
			if rule := snapshot(t, r)["civil-marriage-01.yaml"]; name.Name == "column_2" &&
				!strings.Contains(rule, "column_2: never") {
				t.Errorf("the rule permits the name:\n%s", rule)
			}
			check(t, os.WriteFile(r.Config.Rules+"/restrictions.yaml",
				[]byte("restrictions: own-01\ndept: minzheng\n"), 0o600))
			reload(t, &r)
		}
	}
}
