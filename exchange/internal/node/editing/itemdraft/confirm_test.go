package itemdraft

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange"
)

// citizen returns a synthetic citizen number.
func citizen(n int) string {
	digits := fmt.Sprintf("99010219750612%03d", n+1)
	sum := 1
	for i, digit := range digits {
		sum += int(digit-'0') << (17 - i)
	}
	return digits + string("10X98765432"[sum%11])
}

// peopleTable writes a line for each of the ends, after a person's name and number.
func peopleTable(header string, ends ...string) string {
	for i, end := range ends {
		header += fmt.Sprintf("\n测%c,%s,%s", '一'+i, citizen(i), end)
	}
	return header + "\n"
}

func tenants() string {
	ends := strings.Fields(strings.Repeat("500,在保, ", 12) + strings.Repeat("600,已退出, ", 5) + "700,暂停, 800,张三代住,")
	ends[0] += citizen(100)
	return peopleTable("承租人姓名,身份证号码,月租金（元）,保障状态,代办人身份证号", ends...)
}

func trialRequest(t *testing.T, register string, answers ...string) Request {
	r := newRequest(t, register)
	r.Trial = Trial{Requester: "zhujian", Placeholder: r.File}
	r.Answers = map[string][]string{}
	for _, answer := range answers {
		flag, value, _ := strings.Cut(answer, " ")
		r.Answers[flag] = []string{value}
	}
	return r
}

// terminal gives the replies in turn, and returns what was shown. All replies must be used.
func terminal(t *testing.T, r *Request, replies ...string) *[]string {
	var shown []string
	r.Prompt = func(question string) (string, error) {
		shown = append(shown, question)
		if len(shown) > len(replies) {
			return "", errors.New("unexpected: " + question)
		}
		return replies[len(shown)-1], nil
	}
	r.Confirm = r.Prompt
	t.Cleanup(func() {
		if len(shown) < len(replies) {
			t.Errorf("unused replies after %q", shown)
		}
	})
	return &shown
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

func TestOwnerAnswersAndConfirms(t *testing.T) {
	r := trialRequest(t, tenants(), "field 月租金（元）")
	shown := terminal(t, &r, "", "1", "已推出", "已退出,暂停,张三代住?", "12", "")
	result, err := r.Add(t.Context())
	check(t, err)
	wantAll(t, (*shown)[1], "That is not one of the answers", "column 保障状态: 在保, 已退出")
	wantAll(t, (*shown)[5], "Column 身份证号码 identifies whom", "name is in column 承租人姓名. A name in a request is checked",
		"Column 代办人身份证号 identifies somebody else", "Each subject has one row", "yue_zu_jin=月租金（元）",
		"Count: 在保 (12). Do not count: 已退出 (5), 暂停 (1). Undecided, so they get no answer:",
		"19 rows: 12 count, 6 do not count, and 1 are undecided")
	wantAll(t, snapshot(t, r)["node.yaml"], "confirmed: true", "not_in_force: [已退出, 暂停]", "not_subjects: [代办人身份证号]")
	name, _ := result.Entry.Field(result.Entry.NameField)
	if fmt.Sprint(name.Title, name.Modes) != "承租人姓名[compare]" {
		t.Errorf("%+v", result.Entry)
	}
}

func TestOwnerCorrectsTheSummary(t *testing.T) {
	r := trialRequest(t, tenants(), "field 月租金（元）")
	shown := terminal(t, &r, "none", "unknown", "99", "5", "已退出", "2", "none", "1", "身份证号码,代办人身份证号", "y")
	result, err := r.Add(t.Context())
	check(t, err)
	wantAll(t, strings.Join(*shown, "\n"), "That is not a line's number", "Column 代办人身份证号 identifies whom")
	wantAll(t, snapshot(t, r)["node.yaml"], "not_in_force: [已退出]", "other_subjects: [代办人身份证号]")
	if len(result.Entry.Fields) != 1 || result.Entry.NameField != "" || result.Report.NotInForce != 5 {
		t.Errorf("%+v", result)
	}
}

func TestOwnerEndsARowByItsRemark(t *testing.T) {
	r := trialRequest(t, peopleTable("姓名,身份证号,金额,备注", "1,", "2,", "3,换卡", "4,跟儿子走了，不回来"), "field 金额")
	shown := terminal(t, &r, "1", "跟儿子走了，不回来", "3", "")
	result, err := r.Add(t.Context())
	check(t, err)
	if result.Report.NotInForce != 1 || strings.Contains(snapshot(t, r)["node.yaml"], "儿子") {
		t.Errorf("%+v\n%s", result.Report, *shown)
	}
}

func TestStoppingWritesNothing(t *testing.T) {
	r := trialRequest(t, tenants())
	terminal(t, &r, "later", "later", "q")
	before := snapshot(t, r)
	if _, err := r.Add(t.Context()); err == nil || !maps.Equal(before, snapshot(t, r)) {
		t.Errorf("stopped with %v", err)
	}
}

func TestAcceptingProposalsAnswersNothingAboutRows(t *testing.T) {
	for _, accept := range []bool{false, true} {
		r := trialRequest(t, tenants(), "field rent=3")
		r.AcceptProposals = accept
		result, err := r.Add(t.Context())
		check(t, err)
		wantCounts(t, result.Report, "12 count, 0 do not, 7 undecided")
	}
}

func TestScriptKeepsItsFieldNames(t *testing.T) {
	r := trialRequest(t, tenants())
	result, err := r.Add(t.Context())
	check(t, err)
	wantAll(t, snapshot(t, r)["node.yaml"], "column_1: 承租人姓名", "column_4: 保障状态")
	if q := result.Report.Profile.Questions(); len(q) != 3 || result.Entry.NameField != "column_1" {
		t.Errorf("%v, %+v", q, result.Entry)
	}
}

func TestStatusThatTheRuleWithholdsIsAskedAbout(t *testing.T) {
	r := trialRequest(t, tenants(), "field rent=3,state=4", "allow rent")
	result, err := r.Add(t.Context())
	if err != nil || len(result.Report.Profile.Questions()) != 3 {
		t.Errorf("%+v, %v", result.Report.Profile, err)
	}
}

func TestSubjectNeedsAKnownTitle(t *testing.T) {
	for header, want := range map[string]string{"姓名,id_no,户号": "id_no", "xm,sfzh,hh": "sfzh", "逝者姓名,家属身份证号,火化证号": "",
		"逝者姓名,丧主身份证号,火化证号": "", "家属姓名,身份证号,火化证号": "", "姓名,c2,c3": ""} {
		r := trialRequest(t, peopleTable(header, "000000001", "000000002"))
		r.AcceptProposals = true
		result, err := r.Add(t.Context())
		if result.Subject != want || want == "" && !strings.Contains(fmt.Sprint(err), "--subject") {
			t.Errorf("%s: %q, %v", header, result.Subject, err)
		}
	}
}

func TestFewSubjectsWithSeveralRows(t *testing.T) {
	var plates []string
	for i := range 30 {
		plates = append(plates, fmt.Sprint("示A", i))
	}
	register := peopleTable("机动车所有人,身份证明号码,号牌号码", plates...) + "测一," + citizen(0) + ",示B1\n"
	r := trialRequest(t, register)
	result, err := r.Add(t.Context())
	if err != nil || result.ProposedRows != "column_3:20" || result.Entry.Rows != nil {
		t.Errorf("in a script: %+v, %v", result, err)
	}
	r = trialRequest(t, register)
	shown := terminal(t, &r, "30", "")
	result, err = r.Add(t.Context())
	check(t, err)
	wantAll(t, (*shown)[1], "They differ in 号牌号码")
	if !result.Report.Reliable() || result.Entry.NameField != "" {
		t.Errorf("on a terminal: %+v", result)
	}
}

func TestMatchTakesANameColumnForEachSubject(t *testing.T) {
	r := trialRequest(t, peopleTable("男方,男方身份证号,爱人,女方身份证号,登记员姓名", "乙,"+citizen(50)+",王登记"),
		"subject 2,4", "name-column 男方,爱人")
	r.Match = true
	r.Book.Baseline.Roles = append(r.Book.Baseline.Roles, r.Book.Baseline.Roles[0])
	r.Book.Baseline.Roles[len(r.Book.Baseline.Roles)-1].Code = "supervisor"
	_, err := r.Add(t.Context())
	check(t, err)
	wantAll(t, snapshot(t, r)["node.yaml"], "name: 男方 other_names: 女方身份证号: 爱人")
}

func TestDatabaseDraftCountsNobodyByName(t *testing.T) {
	d := &draft{Request: Request{Query: "SELECT * FROM payments"}, columns: newColumns([]string{"姓名", "状态"})}
	for range 4 { // as in a list, where names repeat
		d.columns[0].observe("测一", exchange.Synthetic)
		d.columns[1].observe("正常", exchange.Synthetic)
	}
	for column, refused := range map[string]bool{"1": true, "01": true, "2": false} {
		if err := d.refuseProbe(url.Values{"not-in-force-column": {column}}); (err != nil) != refused {
			t.Errorf("column %s: %v", column, err)
		}
	}
}

func TestNameColumnOfAnUnknownRoleNeedsManyNames(t *testing.T) {
	people := peopleTable("种植户姓名,身份证号,面积", strings.Fields(strings.Repeat("1.5 ", 8))...)
	official := regexp.MustCompile(`测.`).ReplaceAllString(strings.Replace(people, "种植户", "村主任", 1), "王主任")
	for register, want := range map[string]exchange.Field{people: "column_1", official: ""} {
		result, err := trialRequest(t, register).Add(t.Context())
		if err != nil || result.Entry.NameField != want {
			t.Errorf("%q, %v:\n%s", result.Entry.NameField, err, register)
		}
	}
}
