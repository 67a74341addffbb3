package catalogue_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/policy/catalogue"
)

func law() exchange.LegalBasis {
	return exchange.LegalBasis{Kind: "law", Title: "中华人民共和国税收征收管理法", Number: "中华人民共和国主席令第四十九号", Article: "第八条"}
}

// deny makes an item one that is not shared.
func deny(c *exchange.CatalogueItem, basis ...exchange.LegalBasis) {
	c.Sharing, c.Conditions, c.Denial = exchange.NotShared, nil, &exchange.Denial{Reason: "法律规定不得提供", Basis: basis}
}

// TestCheck: an item of the demo may be published; with one thing changed, exactly the
// members are named that are then wrong.
func TestCheck(t *testing.T) {
	t.Parallel()
	type change func(c *exchange.CatalogueItem)
	purposes := func(n int) change {
		return func(c *exchange.CatalogueItem) {
			c.Conditions.Purposes = nil
			for i := range n {
				c.Conditions.Purposes = append(c.Conditions.Purposes, exchange.Purpose(fmt.Sprint("purpose-", i)))
			}
		}
	}
	local := exchange.LegalBasis{Kind: "local-rule", Title: "某省大数据条例", Number: "浙江省人民代表大会常务委员会公告第44号", Article: "第十条"}
	for name, c := range map[string]struct {
		change change
		want   []string
	}{
		"as it is":                {func(*exchange.CatalogueItem) {}, nil},
		"most purposes":           {purposes(catalogue.MaxPurposes), nil},
		"too many purposes":       {purposes(catalogue.MaxPurposes + 1), []string{"/conditions/purposes"}},
		"no name":                 {func(c *exchange.CatalogueItem) { c.Item = "Marriage" }, []string{"/item"}},
		"a name to compare":       {func(c *exchange.CatalogueItem) { c.NameField = "holder_name" }, nil},
		"a name that is no field": {func(c *exchange.CatalogueItem) { c.NameField = "alias" }, []string{"/nameField"}},
		"a name that is a code":   {func(c *exchange.CatalogueItem) { c.NameField = "record_no" }, []string{"/nameField"}},
		"a name not to be compared": {func(c *exchange.CatalogueItem) {
			c.Fields[4].Modes = []exchange.Mode{exchange.Exists}
		}, []string{"/nameField"}},
		"no title":           {func(c *exchange.CatalogueItem) { c.Title = "" }, []string{"/title"}},
		"a title that hides": {func(c *exchange.CatalogueItem) { c.TitleEN = "Marriage\u202e record" }, []string{"/titleEn"}},
		"no version":         {func(c *exchange.CatalogueItem) { c.Version = 0 }, []string{"/version"}},
		"a unit of a text":   {func(c *exchange.CatalogueItem) { c.Fields[0].Unit = "元" }, []string{"/fields/0/unit"}},
		"a key without a list": {func(c *exchange.CatalogueItem) {
			c.Fields[0].KeyPart = true
		}, []string{"/fields/0/keyPart"}},
		"bad keywords": {func(c *exchange.CatalogueItem) {
			c.Keywords = []string{"红本", "", "a\nb", strings.Repeat("字", 21)}
		}, []string{"/keywords/1", "/keywords/2", "/keywords/3"}},
		"no providing unit":         {func(c *exchange.CatalogueItem) { c.Provider = "民政局" }, []string{"/provider"}},
		"no source department":      {func(c *exchange.CatalogueItem) { c.Source = "" }, []string{"/sourceDepartment"}},
		"unknown format":            {func(c *exchange.CatalogueItem) { c.Format = "paper" }, []string{"/format"}},
		"no update frequency":       {func(c *exchange.CatalogueItem) { c.Updated = "" }, []string{"/updated"}},
		"no method":                 {func(c *exchange.CatalogueItem) { c.Methods = nil }, []string{"/methods"}},
		"unknown method":            {func(c *exchange.CatalogueItem) { c.Methods = []string{"interface", "fax"} }, []string{"/methods/1"}},
		"about nobody":              {func(c *exchange.CatalogueItem) { c.About = nil }, []string{"/about"}},
		"no classification":         {func(c *exchange.CatalogueItem) { c.Class = "" }, []string{"/class"}},
		"no grade":                  {func(c *exchange.CatalogueItem) { c.Grade = "" }, []string{"/grade"}},
		"core data":                 {func(c *exchange.CatalogueItem) { c.Grade = "core" }, []string{"/grade"}},
		"important data unassessed": {func(c *exchange.CatalogueItem) { c.Grade = "important" }, []string{"/riskAssessment"}},
		"important data assessed":   {func(c *exchange.CatalogueItem) { c.Grade, c.Risk = "important", c.Privacy }, nil},
		"personal and unassessed":   {func(c *exchange.CatalogueItem) { c.Privacy = nil }, []string{"/privacyAssessment"}},
		"organisations, and sensitive": {func(c *exchange.CatalogueItem) {
			c.About, c.Privacy = []exchange.SubjectKind{exchange.Organisation}, nil
		},
			[]string{"/privacyAssessment"}},
		"organisations alone": {func(c *exchange.CatalogueItem) {
			c.About, c.Privacy = []exchange.SubjectKind{exchange.Organisation}, nil
			c.Fields = slices.DeleteFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Sensitive })
		}, nil},
		"an assessment of nothing": {func(c *exchange.CatalogueItem) { c.Privacy.Hash = strings.Repeat("0", 64) }, []string{"/privacyAssessment/sm3"}},
		"a state secret":           {func(c *exchange.CatalogueItem) { c.NoStateSecret = false }, []string{"/noStateSecret"}},
		"a work secret":            {func(c *exchange.CatalogueItem) { c.NoWorkSecret = false }, []string{"/noWorkSecret"}},
		"a secrecy mark":           {func(c *exchange.CatalogueItem) { c.Fields[1].Title = "婚姻状况 秘密★10年" }, []string{"/fields/1/title"}},
		"nobody agreed":            {func(c *exchange.CatalogueItem) { c.Approval = "" }, []string{"/approval"}},
		"no field":                 {func(c *exchange.CatalogueItem) { c.Fields = nil }, []string{"/fields", "/nameField"}},
		"a field twice":            {func(c *exchange.CatalogueItem) { c.Fields[2].Name = c.Fields[0].Name }, []string{"/fields/2/name"}},
		"a field of no type":       {func(c *exchange.CatalogueItem) { c.Fields[0].Type = "blob" }, []string{"/fields/0/type"}},
		"a category of nothing":    {func(c *exchange.CatalogueItem) { c.Fields[0].Sensitive, c.Fields[0].Category = true, "secret" }, []string{"/fields/0/category"}},
		"not sensitive, medical":   {func(c *exchange.CatalogueItem) { c.Fields[0].Sensitive, c.Fields[0].Category = false, "medical" }, []string{"/fields/0/category"}},
		"a field in no mode":       {func(c *exchange.CatalogueItem) { c.Fields[0].Modes = nil }, []string{"/fields/0/modes"}},
		"a field never shown":      {func(c *exchange.CatalogueItem) { c.Fields[0].Modes = []exchange.Mode{exchange.Never} }, []string{"/fields/0/modes"}},
		"modes out of order": {func(c *exchange.CatalogueItem) { c.Fields[0].Modes = []exchange.Mode{exchange.Value, exchange.Exists} },
			[]string{"/fields/0/modes"}},
		"a predicate that is none": {func(c *exchange.CatalogueItem) { c.Fields[0].Modes = []exchange.Mode{exchange.Predicate} }, []string{"/fields/0/predicates"}},
		"shared somehow":           {func(c *exchange.CatalogueItem) { c.Sharing = "" }, []string{"/sharing", "/conditions"}},
		"conditional on nothing":   {func(c *exchange.CatalogueItem) { c.Conditions = nil }, []string{"/conditions"}},
		"conditions without scope": {func(c *exchange.CatalogueItem) { c.Conditions.Scope = nil }, []string{"/conditions/scope"}},
		"conditions for no purpose": {func(c *exchange.CatalogueItem) { c.Conditions.Purposes = []exchange.Purpose{""} },
			[]string{"/conditions/purposes/0"}},
		"a term of the law": {func(c *exchange.CatalogueItem) { c.Conditions.Terms = []exchange.Term{{Text: "保密", Basis: law()}} }, nil},
		"a term of one's own": {func(c *exchange.CatalogueItem) {
			c.Conditions.Terms = []exchange.Term{{Text: "经本局领导批准", Basis: local}}
		}, []string{"/conditions/terms/0/basis/kind"}},
		"unconditional, but":      {func(c *exchange.CatalogueItem) { c.Sharing = exchange.Unconditional }, []string{"/conditions"}},
		"denied by law":           {func(c *exchange.CatalogueItem) { deny(c, law()) }, nil},
		"denied by nothing":       {func(c *exchange.CatalogueItem) { deny(c) }, []string{"/denial/basis"}},
		"denied without a reason": {func(c *exchange.CatalogueItem) { deny(c, law()); c.Denial.Reason = "" }, []string{"/denial/reason"}},
		"denied by a local rule":  {func(c *exchange.CatalogueItem) { deny(c, local) }, []string{"/denial/basis/0/kind"}},
		"denied by a local rule called a law": {func(c *exchange.CatalogueItem) { b := local; b.Kind = "law"; deny(c, b) },
			[]string{"/denial/basis/0/document"}},
		"denied by a regulation": {func(c *exchange.CatalogueItem) {
			deny(c, exchange.LegalBasis{Kind: "administrative-regulation", Title: "征信业管理条例", Number: "国务院令第631号", Article: "第十四条"})
		}, nil},
		"denied by a decision of a province": {func(c *exchange.CatalogueItem) {
			deny(c, exchange.LegalBasis{Kind: "state-council-decision", Title: "通知", Number: "浙政发〔2020〕1号", Article: "一"})
		}, []string{"/denial/basis/0/document"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			item := sample(t, "marriage")
			c.change(&item)
			var got []string
			for _, e := range catalogue.Check(item) {
				got = append(got, e.Pointer)
				if e.Kind != exchange.Invalid || e.Hint == "" || !strings.Contains(e.Msg, string(item.Item)) {
					t.Errorf("%s: the message does not say which item and what to do: %+v", e.Pointer, e)
				}
			}
			if d := cmp.Diff(c.want, got); d != "" {
				t.Error(d)
			}
			if item.Sharing == exchange.NotShared && catalogue.Open(item) {
				t.Error("a denied item can be asked for")
			}
		})
	}
}

// TestOffers: nobody is offered more than the catalogue says, and the zero item nothing.
func TestOffers(t *testing.T) {
	t.Parallel()
	item := sample(t, "household")
	item.Fields[0].Modes = []exchange.Mode{exchange.Compare}
	const purpose = "housing-eligibility"
	view := func(f exchange.Field, m exchange.Mode, p string) []exchange.View {
		return []exchange.View{{Field: "sex", Mode: exchange.Value}, {Field: f, Mode: m, Predicate: p}}
	}
	name, adult := view("name", exchange.Compare, ""), view("birth_date", exchange.Predicate, "age>=18")
	for what, c := range map[string]struct {
		change  func(c *exchange.CatalogueItem)
		about   exchange.SubjectKind
		purpose exchange.Purpose
		views   []exchange.View
		want    bool
	}{
		"as listed":            {nil, exchange.Person, purpose, name, true},
		"a listed predicate":   {nil, exchange.Person, purpose, adult, true},
		"another mode":         {nil, exchange.Person, purpose, view("name", exchange.Value, ""), false},
		"another field":        {nil, exchange.Person, purpose, view("salary", exchange.Compare, ""), false},
		"another purpose":      {nil, exchange.Person, "licence-check", name, false},
		"an organisation":      {nil, exchange.Organisation, purpose, name, false},
		"denied":               {func(c *exchange.CatalogueItem) { deny(c, law()) }, exchange.Person, purpose, name, false},
		"as files alone":       {func(c *exchange.CatalogueItem) { c.Methods = []string{"file"} }, exchange.Person, purpose, name, false},
		"nothing said of it":   {func(c *exchange.CatalogueItem) { *c = exchange.CatalogueItem{} }, exchange.Person, purpose, name, false},
		"for whatever purpose": {func(c *exchange.CatalogueItem) { c.Sharing, c.Conditions = exchange.Unconditional, nil }, exchange.Person, "licence-check", name, true},
	} {
		item := item
		if c.change != nil {
			c.change(&item)
		}
		if got := catalogue.Offers(item, c.about, c.purpose, c.views); got != c.want {
			t.Errorf("%s: %v", what, got)
		}
	}
	bare := item
	bare.Fields = slices.Clone(item.Fields)
	bare.Fields[2].Predicates = nil
	bare.Fields[2].Modes = []exchange.Mode{exchange.Predicate}
	if catalogue.Offers(bare, exchange.Person, purpose, adult) {
		t.Error("a predicate that is not listed is offered")
	}
}

// TestHostileItem: what a member publishes makes no node's memory grow by much more than
// itself, whatever is wrong with it.
func TestHostileItem(t *testing.T) {
	t.Parallel()
	const size = 24 << 10
	long := strings.Repeat("\x00", size)
	for name, change := range map[string]func(c *exchange.CatalogueItem){
		"a long name": func(c *exchange.CatalogueItem) {
			c.Item, c.Fields[0].Predicates = exchange.Item(long[:size/2]), make([]string, size/2)
		},
		"many predicates": func(c *exchange.CatalogueItem) { c.Fields[0].Predicates = make([]string, size) },
		"many fields":     func(c *exchange.CatalogueItem) { c.Fields = make([]exchange.CatalogueField, size/14) },
		"fields of many": func(c *exchange.CatalogueItem) {
			for i := range c.Fields {
				c.Fields[i].Predicates = make([]string, size/len(c.Fields))
			}
		},
		"long values": func(c *exchange.CatalogueItem) {
			c.Format, c.Methods, c.Fields[0].Name, c.Conditions.Purposes = long, []string{long}, exchange.Field(long), []exchange.Purpose{exchange.Purpose(long)}
		},
		"many conditions": func(c *exchange.CatalogueItem) {
			c.Conditions.Scope, c.Conditions.Terms = make([]string, size), make([]exchange.Term, size)
		},
		"many bases": func(c *exchange.CatalogueItem) { deny(c, make([]exchange.LegalBasis, size)...) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			item := sample(t, "marriage")
			change(&item)
			said, found := 0, catalogue.Check(item)
			for _, e := range found {
				said += len(e.Msg) + len(e.Hint) + len(e.Pointer)
			}
			if len(found) == 0 || said > 2*size {
				t.Errorf("%d errors of %d bytes in all", len(found), said)
			}
		})
	}
}

// TestManyMistakes: who has made a great many is told of the first hundred one by one, and
// that there are more.
func TestManyMistakes(t *testing.T) {
	t.Parallel()
	item := sample(t, "marriage")
	item.Fields = make([]exchange.CatalogueField, 60)
	found := catalogue.Check(item)
	if len(found) != 101 || found[99].Msg == found[100].Msg || found[100].Hint == found[99].Hint {
		t.Errorf("%d errors, the last two %+v", len(found), found[max(0, len(found)-2):])
	}
}

// sample returns an item of testdata that may be published.
func sample(t testing.TB, name string) (item exchange.CatalogueItem) {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".json")
	if err == nil {
		err = json.Unmarshal(text, &item)
	}
	if err != nil {
		t.Fatal(err)
	}
	return item
}
