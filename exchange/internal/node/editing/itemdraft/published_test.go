package itemdraft

import (
	"fmt"
	"maps"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/export"
)

// A revisedItem is a published item to which its operator has added what the form cannot express.
type revisedItem struct {
	t       *testing.T
	form    *Form
	filled  url.Values
	entry   exchange.CatalogueItem
	mapping export.Table
}

func newRevisedItem(t *testing.T) revisedItem {
	register := "身份证号,姓名,婚姻状况,登记日期,金额,状态\n"
	for i := range 12 {
		digits := fmt.Sprintf("99010219900101%03d", i+1)
		id := digits + "X"
		if exchange.CitizenCheck(digits) == 'X' {
			id = digits + "1"
		}
		register += fmt.Sprintf("%s,测%c,20,2017-05-20,%d,%s\n", id, '一'+rune(i), 100+i, []string{"有效", "暂停"}[i%2])
	}
	r := newRequest(t, register)
	r.Answers["in-force"] = []string{"状态:有效,暂停"}
	r.Answers["no-end"] = []string{"登记日期:长期"}
	r.Answers["max-age-days"] = []string{"30"}
	_, err := r.Add(t.Context())
	check(t, err)
	edited := strings.Replace(snapshot(t, r)["node.yaml"], "about: person", "about: person\n          zone: UTC", 1)
	check(t, os.WriteFile(r.ConfigPath, []byte(edited), 0o600))
	reload(t, &r)
	entry := r.Book.Vocabulary.Items[0]
	entry.MaterialType = "lease"
	entry.Fields[1].Pattern = ".+婚"
	entry.Fields[3].Unit = "元"
	entry.Fields[3].Predicates = []string{">=100"}
	entry.Fields[3].Modes = append(entry.Fields[3].Modes, exchange.Predicate)
	config := r.Config.Sources["exports"]
	form, err := NewRevisionForm(t.Context(), r, entry, config, t.TempDir())
	check(t, err)
	_, filled := form.Guess()
	return revisedItem{t, form, filled, entry, config.Tables.Items[entry.Item]}
}

// revise changes some of the answers. An empty one is removed.
func (r revisedItem) revise(change string) (exchange.CatalogueItem, export.Table, error) {
	answers := maps.Clone(r.filled)
	changed, _ := url.ParseQuery(change)
	maps.Copy(answers, changed)
	maps.DeleteFunc(answers, func(name string, _ []string) bool { return answers.Get(name) == "" })
	if _, err := r.form.Check(r.t.Context(), answers); err != nil {
		return exchange.CatalogueItem{}, export.Table{}, err
	}
	declarations := r.form.Declarations()
	declarations.Set("noStateSecret", "yes")
	entry, config, err := r.form.Revise(declarations)
	return entry, config.Tables.Items[entry.Item], err
}

func (r revisedItem) want(change string, entry exchange.CatalogueItem, mapping export.Table) {
	r.t.Helper()
	gotEntry, gotMapping, err := r.revise(change)
	check(r.t, err)
	if diff := cmp.Diff([]any{entry, mapping}, []any{gotEntry, gotMapping}, cmpopts.EquateEmpty()); diff != "" {
		r.t.Errorf("after %q:\n%s", change, diff)
	}
}

func TestRevisionChangesOnlyWhatTheOfficerChanges(t *testing.T) {
	r := newRevisedItem(t)
	r.want("", r.entry, r.mapping)
	r.want("name-3=other", r.entry, r.mapping)
	if _, _, err := r.revise("measure-5=万元"); !strings.Contains(fmt.Sprint(err), "measure") {
		t.Errorf("another unit: %v", err)
	}

	entry := r.entry
	entry.Version++
	entry.Fields = entry.Fields[:3]
	mapping := r.mapping
	mapping.Fields = maps.Clone(mapping.Fields)
	delete(mapping.Fields, "no")
	r.want("shared-5=", entry, mapping)

	status := r.mapping.Options.Contract.Columns["状态"]
	status.InForce = []source.Literal{"有效"}
	status.NotInForce = []source.Literal{"暂停"}
	contract := *r.mapping.Options.Contract
	contract.Columns = map[string]source.ColumnContract{"状态": status}
	mapping = r.mapping
	mapping.Options = new(*mapping.Options)
	mapping.Options.Contract = &contract
	r.want(meaningField(QuestionNumber("状态", "有效\x00暂停"))+"=2&no-end=&no-end-column=", r.entry, mapping)
}

func TestRevisionCannotLookForOnePerson(t *testing.T) {
	r := newRevisedItem(t)
	for _, change := range []string{"not-in-force-column=2&not-in-force=测一", "groups-column=1&groups=1"} {
		if _, _, err := r.revise(change); !strings.HasPrefix(fmt.Sprint(err), "personal") {
			t.Errorf("%s: %v", change, err)
		}
	}
}

func TestParseDrafted(t *testing.T) {
	const scan = `SELECT "i""d" AS subject_id, "额" AS "amount", "zt" AS "_zt" FROM (SELECT * FROM (t) AS q) AS q`
	const lookup = `SELECT "i""d" AS subject_id, "额" AS "amount" FROM (SELECT * FROM (t) AS q) AS q WHERE q."i""d" = $1`
	inner, columns := ParseDrafted(database.Query{SQL: lookup, Scan: scan})
	if got := fmt.Sprint(inner, columns); got != `SELECT * FROM (t) AS qmap[_zt:zt amount:额 subject_id:i"d]` {
		t.Error(got)
	}
	for _, q := range []database.Query{{SQL: lookup}, {SQL: lookup + " AND q.zt = 1", Scan: scan},
		{SQL: strings.Replace(lookup, `"额"`, `round("额")`, 1), Scan: scan}} {
		if _, columns := ParseDrafted(q); columns != nil {
			t.Errorf("%s is taken for a drafted query", q.SQL)
		}
	}
}
