package command

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange/internal/command/internal/rostertable"
)

// staffTable has ten people with a usual value in further columns, and then 李四 on line 12.
func staffTable(title, usual, last string) string {
	text := "工号,姓名,角色," + title + "\n"
	for i := range 10 {
		text += fmt.Sprintf("a%d,张三,经办人,%s\n", i, usual)
	}
	return text + "z,李四,经办人," + last + "\n"
}

// fateOfZ returns "enrolled", "left out" or the refusal.
func fateOfZ(data string, columns rostertable.Columns) string {
	im := staffImport()
	im.Columns = columns
	switch got, _, err := im.Merge(quietCommand(), []byte(data), nil); {
	case err != nil:
		return err.Error()
	case len(got) == 0:
		return "nobody is enrolled"
	case got[len(got)-1].ID == "z":
		return "enrolled"
	}
	return "left out"
}

// wantRosterQuestion checks that the refusal names one answer, and that either flag settles it.
func wantRosterQuestion(t *testing.T, data, answer string) {
	t.Helper()
	got := fateOfZ(data, rostertable.Columns{})
	if !strings.Contains(got, "open questions: 1\n") || !strings.Contains(got, "'"+answer+"'") {
		t.Errorf("%s, unanswered: %s", answer, got)
	}
	if got := fateOfZ(data, rostertable.Columns{InForce: []string{answer}}); got != "enrolled" {
		t.Errorf("--in-force %s: %s", answer, got)
	}
	if got := fateOfZ(data, rostertable.Columns{NotInForce: []string{answer}}); got != "left out" {
		t.Errorf("--not-in-force %s: %s", answer, got)
	}
}

func TestRosterTableAsksAboutLeavers(t *testing.T) {
	t.Parallel()
	past := time.Now().AddDate(0, -2, 0).Format(time.DateOnly)
	future := time.Now().AddDate(1, 0, 0).Format(time.DateOnly)
	const left, asks = "left out", "open questions"
	for _, c := range []struct{ title, usual, last, term, asStatus string }{
		{"离职日期", "", past, "(passed)", left}, {"调出时间", "-", past, "(passed)", left},
		{"合同到期日期", future, past, "(passed)", left}, {"账号状态", "正常", "已禁用", "已禁用", left},
		{"是否离职", "否", "是", "是", left}, {"是否启用", "1", "0", "0", left}, {"是否在编", "是", "否", "否", left},
		{"账号状态", "正常", "挂起", "挂起", asks}, {"状态", "在职", "", "", asks}, {"状态", "在职", "退休返聘", "退休返聘", asks},
		{"离职原因", "", "个人原因", "个人原因", asks}, {"去向", "在岗", "外派", "外派", asks},
		{"备注", "", "2026年8月已调离", "2026年8月已调离", asks}, {"编制", "在编", "借用", "借用", asks},
	} {
		text := staffTable(c.title, c.usual, c.last)
		wantRosterQuestion(t, text, c.title+":"+c.term)
		if got := fateOfZ(text, rostertable.Columns{Unrelated: []string{c.title}}); got != "enrolled" {
			t.Errorf("%+v, ignored: %s", c, got)
		}
		if got := fateOfZ(text, rostertable.Columns{Status: c.title}); !strings.Contains(got, c.asStatus) {
			t.Errorf("%+v, as the status: %s", c, got)
		}
	}
	plain := staffTable("部门", "办公室", "办公室")
	wantRosterQuestion(t, strings.Replace(plain, "李四", "李四（已调离）", 1), "姓名:*已调离*")
	wantRosterQuestion(t, strings.Replace(plain, "z,", "已离职人员,,,\nz,", 1), "(heading):已离职")
	wantRosterQuestion(t, plain+"注：李四已于八月调离\n", "(mark):named in a note")
}

func TestRosterTableTakesAnswers(t *testing.T) {
	t.Parallel()
	type columns = rostertable.Columns
	remarks := staffTable("备注", "窗口", "已调离")
	for _, c := range []struct {
		text    string
		columns columns
		want    string
	}{
		{staffTable("部门,职务,入职日期,学历,政治面貌,手机", "办公室,科员,2015-07-01,本科,中共党员,13800000000",
			"退役军人科,副科长,2020-09-01,大专,群众,"), columns{}, "enrolled"},
		{staffTable("状态,备注", "在职,", "离职,去向不明"), columns{}, "left out"},
		{staffTable("状态", "", "退休"), columns{}, "left out"},
		{staffTable("状态", "在职", "退休"), columns{InForce: []string{"状态:退休"}}, "enrolled"},
		{staffTable("状态", "在职", "试用"), columns{NotInForce: []string{"状态:试用"}}, "left out"},
		{staffTable("状态", "在职", "离职"), columns{Status: "-"}, "enrolled"},
		{remarks, columns{Status: "-"}, "open questions: 2"},
		{remarks, columns{InForce: []string{"备注:窗口"}, NotInForce: []string{"备注:已调离"}}, "left out"},
		{remarks, columns{InForce: []string{"说明:窗口"}}, "must be COLUMN:VALUES"},
		{staffTable("备注", "", `"调离,待办"`), columns{}, "'备注:(text "},
	} {
		if got := fateOfZ(c.text, c.columns); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s, want %s, for\n%s", c.columns, got, c.want, c.text)
		}
	}
}

func TestRosterTableAsksAboutMarkedRows(t *testing.T) {
	t.Parallel()
	for mark, font := range map[string]excelize.Font{"red text": {Color: "FF0000"}, "struck through": {Strike: true},
		"hidden": {}} {
		book := excelize.NewFile()
		style, err := book.NewStyle(&excelize.Style{Font: &font})
		err = errors.Join(err, book.SetSheetCol("Sheet1", "A1", &[]string{"工号", "a", "z"}),
			book.SetSheetCol("Sheet1", "B1", &[]string{"角色", "经办人", "经办人"}),
			book.SetCellStyle("Sheet1", "A3", "B3", style), book.SetRowVisible("Sheet1", 3, mark != "hidden"))
		data, writeErr := book.WriteToBuffer()
		if err := errors.Join(err, writeErr); err != nil {
			t.Fatal(err)
		}
		wantRosterQuestion(t, data.String(), "(mark):"+mark)
	}
}
