package itemdraft

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/supply/source/quality"
)

// rentTable has so many tenants with each of two statuses.
func rentTable(title, first string, firstRows int, second string, secondRows int) string {
	return peopleTable("姓名,身份证号,月租金,"+title, slices.Concat(slices.Repeat([]string{"500," + first}, firstRows),
		slices.Repeat([]string{"600," + second}, secondRows))...)
}

type sheet struct {
	name     string
	from, to int // its people
}

// workbookRequest has a workbook with names, numbers and amounts. The first sheet is the main one.
func workbookRequest(t *testing.T, sheets ...sheet) Request {
	book := excelize.NewFile()
	defer book.Close()
	for _, s := range sheets {
		_, err := book.NewSheet(s.name)
		check(t, err, book.SetSheetRow(s.name, "A1", &[]string{"姓名", "身份证号", "金额"}))
		for i := s.from; i < s.to; i++ {
			row := []string{fmt.Sprintf("测%c", '一'+i), citizen(i), fmt.Sprint(100 + i)}
			check(t, book.SetSheetRow(s.name, fmt.Sprint("A", i-s.from+2), &row))
		}
	}
	r := trialRequest(t, "a placeholder", "field 金额")
	r.File = filepath.Join(filepath.Dir(r.File), "in.xlsx")
	r.Sheet = sheets[0].name
	check(t, book.SaveAs(r.File))
	return r
}

func wantCounts(t *testing.T, report quality.Report, want string) {
	t.Helper()
	r := report.Profile.Reading
	got := fmt.Sprintf("%d count, %d do not, %d undecided", r.Rows-r.NotInForce-r.Undecided, r.NotInForce, r.Undecided)
	if got != want {
		t.Errorf("%s, want %s; open: %v", got, want, report.Profile.OpenQuestions())
	}
}

// A wizard is an officer at the console's reading step.
type wizard struct {
	t       *testing.T
	form    *Form
	answers url.Values
	report  quality.Report
}

// newWizard shares the columns with these numbers.
func newWizard(t *testing.T, r Request, shared ...int) *wizard {
	form, err := NewForm(t.Context(), r, t.TempDir())
	check(t, err)
	return startWizard(t, form, shared...)
}

func startWizard(t *testing.T, form *Form, shared ...int) *wizard {
	w := &wizard{t: t, form: form}
	_, w.answers = form.Guess()
	for _, n := range shared {
		w.answers.Set(fmt.Sprint("shared-", n), "yes")
	}
	w.check()
	return w
}

func (w *wizard) check() {
	w.t.Helper()
	var err error
	w.report, err = w.form.Check(w.t.Context(), w.answers)
	check(w.t, err)
}

// answer gives each reply, written as on a terminal, to the first question that needs one.
func (w *wizard) answer(replies ...string) {
	w.t.Helper()
	open := func(q FormQuestion) bool { return !q.Answered && !q.Optional }
	for _, reply := range replies {
		w.answerAt(slices.IndexFunc(w.form.Questions, open), reply)
	}
}

// change replies to the question with a text.
func (w *wizard) change(text, reply string) {
	w.t.Helper()
	w.answerAt(slices.IndexFunc(w.form.Questions, func(q FormQuestion) bool {
		return strings.Contains(q.Text.Error(), text)
	}), reply)
}

func (w *wizard) answerAt(at int, reply string) {
	w.t.Helper()
	if at < 0 {
		w.t.Fatalf("no question for %q:\n%s", reply, w.shown())
	}
	q := w.form.Questions[at]
	if !q.accepts(q.parse(reply)) {
		w.t.Fatalf("%q does not answer %q:\n%s", reply, q.Text, w.shown())
	}
	w.answers[meaningField(q.Number)] = q.parse(reply)
	w.check()
}

func (w *wizard) shown() (text string) {
	for _, q := range w.form.Questions {
		text += q.Text.Error() + "\n"
		for _, c := range q.Choices {
			text += "  " + c.Text.Error() + "\n"
		}
	}
	return text
}

// answerBoth gives the same replies on a terminal and in the wizard, and returns both reports. The third column is
// shared, and the fourth if the request has it.
func answerBoth(t *testing.T, r Request, replies ...string) []quality.Report {
	t.Helper()
	w := newWizard(t, r, 3)
	if strings.Contains(r.Answers["field"][0], "4") {
		w.answers.Set("shared-4", "yes")
	}
	w.answer(replies...)
	if err := w.form.Unanswered(); err != nil {
		t.Fatalf("%v:\n%s", err, w.shown())
	}
	terminal(t, &r, append(replies, "")...)
	result, err := r.Add(t.Context())
	check(t, err)
	return []quality.Report{w.report, result.Report}
}

func TestOwnerSaysWhichRowsCount(t *testing.T) {
	households := peopleTable("姓名,身份证号,金额,户号,备注", "1,H1,整户取消", "2,H1,", "3,H2,本人死亡", "4,H2,", "5,H3,", "6,H3,")
	for _, c := range []struct{ name, register, fields, replies, want string }{
		{"a status that is shared", rentTable("保障状态", "在保", 18, "已退出", 6), "3,4", "1 已退出 18",
			"18 count, 6 do not, 0 undecided"},
		{"most have moved out", rentTable("入住状态", "入住", 5, "搬离", 7), "3", "1 搬离 5", "5 count, 7 do not, 0 undecided"},
		{"most have left", rentTable("状态", "在租", 5, "已退房", 7), "3", "1 已退房 5", "5 count, 7 do not, 0 undecided"},
		{"most are former", rentTable("status", "current", 5, "former", 7), "3", "1 former 5",
			"5 count, 7 do not, 0 undecided"},
		{"a kind of tenant", rentTable("租户类别", "现租户", 5, "原租户", 7), "3", "1 原租户 5", "5 count, 7 do not, 0 undecided"},
		{"most have ended", rentTable("合同状态", "履行中", 5, "已完结", 7), "3", "1 已完结 5", "5 count, 7 do not, 0 undecided"},
		{"later at once", rentTable("保障状态", "在保", 18, "已退出", 6), "3", "later later", "18 count, 0 do not, 6 undecided"},
		{"later about the values", rentTable("保障状态", "在保", 18, "已退出", 6), "3", "1 稍后 18",
			"18 count, 0 do not, 6 undecided"},
		{"later about a category", rentTable("保障类别", "低保", 18, "特困", 6), "3", "1 later later",
			"0 count, 0 do not, 24 undecided"},
		{"a no at the opening question", rentTable("保障状态", "在保", 18, "已退出", 6), "3", "no 已退出 18",
			"18 count, 6 do not, 0 undecided"},
		{"households", households, "3", "1 整户取消,本人死亡 整户取消 3", "3 count, 3 do not, 0 undecided"},
		{"households later", households, "3", "1 整户取消,本人死亡 later later", "2 count, 2 do not, 2 undecided"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := trialRequest(t, c.register, "field "+c.fields)
			for _, report := range answerBoth(t, r, strings.Fields(c.replies)...) {
				wantCounts(t, report, c.want)
			}
		})
	}
}

func TestSheetNameIsAStatus(t *testing.T) {
	r := workbookRequest(t, sheet{"在保", 0, 9}, sheet{"已退出", 9, 15})
	for _, report := range answerBoth(t, r, "yes", "1", "已退出", "9") {
		wantCounts(t, report, "9 count, 6 do not, 0 undecided")
		var summary string
		for _, line := range report.Profile.Reading.Summary() {
			summary += line.Text.Error()
		}
		wantAll(t, summary, "the sheet that a row is on", "Do not count: 已退出 (6)")
	}
}

func TestMonthSheetsBecomeAList(t *testing.T) {
	r := workbookRequest(t, sheet{"3月", 0, 12}, sheet{"2月", 0, 11}, sheet{"1月", 0, 10})
	for _, report := range answerBoth(t, r, "all", "none", "12") {
		wantCounts(t, report, "33 count, 0 do not, 0 undecided")
		if key := fmt.Sprint(report.Profile.Reading.Key); key != "[工作表]" || !report.Reliable() {
			t.Errorf("key %s: %+v", key, report)
		}
	}
}

func TestWizardTakesBackTheListWithTheSheets(t *testing.T) {
	w := newWizard(t, workbookRequest(t, sheet{"3月", 0, 12}, sheet{"2月", 0, 11}, sheet{"1月", 0, 10}), 3)
	w.answer("all", "none", "12")
	w.change("Other sheets", "none")
	if e := w.form.d.entry; e.Rows != nil || e.NameField == "" || len(e.Fields) != 2 || w.form.Unanswered() != nil {
		t.Errorf("%+v\n%s", e, w.shown())
	}
}

func TestDifferingTotalLeadsBackToTheQuestions(t *testing.T) {
	r := trialRequest(t, rentTable("保障状态", "在保", 18, "已退出", 6), "field 3")
	var progress strings.Builder
	r.Progress = &progress
	terminal(t, &r, "none", "18", "1", "已退出", "18人", "")
	result, err := r.Add(t.Context())
	check(t, err)
	wantAll(t, progress.String(), "You expect 18, but the node counts 24")
	wantCounts(t, result.Report, "18 count, 6 do not, 0 undecided")
}

func TestScriptGivesTheTotal(t *testing.T) {
	for total, refused := range map[string]bool{"18": false, "24": true, "many": true} {
		r := trialRequest(t, rentTable("保障状态", "在保", 18, "已退出", 6), "field rent=3", "not-in-force 保障状态:已退出",
			"expect-subjects "+total)
		_, err := r.Add(t.Context())
		if strings.Contains(fmt.Sprint(err), "--expect-subjects") != refused ||
			(snapshot(t, r)["node.yaml"] == testConfig) != refused {
			t.Errorf("%s: %v", total, err)
		}
	}
}

func TestWizardKeepsItsCountUntilTheTotalIsGiven(t *testing.T) {
	w := newWizard(t, newRequest(t, rentTable("保障状态", "在保", 18, "已退出", 6)), 3)
	w.answer("none")
	if w.form.Complete || strings.Contains(w.shown(), "18") {
		t.Errorf("before the total:\n%s", w.shown())
	}
	w.answer("18")
	wantAll(t, fmt.Sprint(w.form.Difference, w.form.Unanswered()), "the node counts 24", "total:")
	w.change("Which of these can mean", "1")
	w.answer("已退出")
	if err := w.form.Unanswered(); err != nil || !w.form.Complete {
		t.Errorf("%v:\n%s", err, w.shown())
	}

	w = newWizard(t, newRequest(t, rentTable("保障状态", "不予保障", 18, "", 0)), 3)
	w.answer("1")
	if strings.Contains(w.shown(), "18") {
		t.Errorf("with one value:\n%s", w.shown())
	}
}

func TestWizardRefusesOnlyTheQuestionsThatItHasShown(t *testing.T) {
	w := newWizard(t, newRequest(t, rentTable("保障状态", "在保", 18, "已退出", 6)), 3)
	opening := meaningField(w.form.Questions[0].Number)
	for _, c := range []struct{ keys, want string }{{"", "meaning"}, {"1 none", "contradiction"}, {"1", "<nil>"}} {
		w.answers[opening] = strings.Fields(c.keys)
		w.check()
		if got := fmt.Sprint(w.form.Skipped()); !strings.HasPrefix(got, c.want) {
			t.Errorf("%q: %s, want %s", c.keys, got, c.want)
		}
	}
}

// reviseContract opens the wizard on an item that has been written by hand, or by an earlier release.
func reviseContract(t *testing.T, register, contract string) *wizard {
	r := trialRequest(t, register, "field rent=3,state=4")
	_, err := r.Add(t.Context())
	check(t, err)
	config, _, _ := strings.Cut(snapshot(t, r)["node.yaml"], "          contract:")
	if contract != "" {
		config += "          contract: {columns: {" + contract + "}}\n"
	}
	check(t, os.WriteFile(r.ConfigPath, []byte(config), 0o600))
	reload(t, &r)
	form, err := NewRevisionForm(t.Context(), r, r.Book.Vocabulary.Items[0], r.Config.Sources["exports"], t.TempDir())
	check(t, err)
	return startWizard(t, form)
}

func TestRevisionSettlesAnEarlierContract(t *testing.T) {
	for _, contract := range []string{"", "审核结果: {in_force: [不予保障], not_in_force: [予以保障]}",
		"审核结果: {reader_decides: true}"} {
		w := reviseContract(t, rentTable("审核结果", "不予保障", 14, "予以保障", 6), contract)
		w.answer("later", "later")
		if open := w.report.Profile.OpenQuestions(); len(open) == 0 || w.report.Profile.Reading.Undecided < 14 ||
			strings.Contains(fmt.Sprint(open), "reader_decides") != strings.Contains(contract, "reader_decides") {
			t.Errorf("%s: after later: %v", contract, open)
		}
		w.change("Which of these can mean", "1")
		w.answer("不予保障")
		wantCounts(t, w.report, "6 count, 14 do not, 0 undecided")
		if open := w.report.Profile.OpenQuestions(); len(open) > 0 {
			t.Errorf("%s: %v", contract, open)
		}
	}
}

func TestOpeningQuestionTakesBackNoEarlierAnswer(t *testing.T) {
	w := reviseContract(t, rentTable("保障状态", "已退出", 6, "缓发", 5), "保障状态: {not_in_force: [已退出], confirmed: true}")
	w.answer("none", "later")
	wantAll(t, w.shown(), "已退出; so far, it does not count")
	wantCounts(t, w.report, "0 count, 6 do not, 5 undecided")
}

func TestRevisionConfirmsNoOtherGuess(t *testing.T) {
	ends := slices.Concat(slices.Repeat([]string{"1,不予保障,甲"}, 7), slices.Repeat([]string{"2,予以保障,乙"}, 6))
	w := reviseContract(t, peopleTable("姓名,身份证号,金额,审核结果,办理状态", ends...),
		"审核结果: {in_force: [不予保障]}, 办理状态: {in_force: [甲, 乙]}")
	w.answer("1,2?", "不予保障", "later")
	wantCounts(t, w.report, "0 count, 7 do not, 6 undecided")
}

func TestOwnerDecidesAboutRowsWithoutANumber(t *testing.T) {
	register := peopleTable("姓名,身份证号,金额", "1", "2", "3") + "测试,无,4\n"
	for reply, want := range map[string]string{"yes": "max_nobodys_percent: 28", "no": "max_unidentified_percent: 28",
		"later": ""} {
		r := trialRequest(t, register, "field 3")
		for _, report := range answerBoth(t, r, reply, "unknown") {
			if (report.Incomplete == "") != (want != "") || (len(report.Profile.Questions()) == 0) != (want != "") {
				t.Errorf("%s: %q, %v", reply, report.Incomplete, report.Profile.OpenQuestions())
			}
		}
		if config := snapshot(t, r)["node.yaml"]; !strings.Contains(config, want) {
			t.Errorf("%s: %s", reply, config)
		}
	}
	for flag, settles := range map[string]bool{"max-nobodys-percent 25": true, "max-nobodys-percent 24": false,
		"max-unidentified-percent 25": true, "max-unidentified-percent 25;name-column none": false} {
		r := trialRequest(t, register, append(strings.Split(flag, ";"), "field rent=3")...)
		result, err := r.Add(t.Context())
		if err != nil || (result.Report.Incomplete == "") != settles {
			t.Errorf("%s: %q, %v", flag, result.Report.Incomplete, err)
		}
	}
}
