package roll

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/matches"
)

// payroll has eight people with a usual value in one further column, and then 李四 on line 10.
func payroll(title, usual, last string) string {
	text := "身份证号,姓名," + title + "\n"
	for i := range 8 {
		text += number(fmt.Sprintf("9901011950010%d001", i+1)) + ",张三," + usual + "\n"
	}
	return text + second + ",李四," + last + "\n"
}

// wantQuestion checks that only the row of 李四 is open, and that either answer settles it.
func wantQuestion(t *testing.T, data []byte, asked, answer string) {
	t.Helper()
	column, _, _ := strings.Cut(answer, ":")
	for _, c := range []struct {
		layout matches.Layout
		cause  matches.Cause
	}{
		{matches.Layout{}, matches.OpenQuestion},
		{matches.Layout{NotInForce: []string{answer}}, matches.NotInForce},
		{matches.Layout{InForce: []string{answer}}, ""},
		{matches.Layout{InForce: []string{column + ":*"}}, ""},
	} {
		r, err := Read(data, c.layout, exchange.Real, today, noPause)
		var cause matches.Cause
		for _, bad := range r.Bad {
			cause += bad.Cause
		}
		warnings := fmt.Sprint(r.Warnings)
		if err != nil || cause != c.cause || strings.Contains(string(r.File), second) != (cause == "") ||
			strings.Contains(warnings, asked) != (cause == matches.OpenQuestion) || strings.Contains(warnings, "李四") {
			t.Errorf("%s with %+v: got %v and %s: %v", answer, c.layout, r.Bad, warnings, err)
		}
	}
}

func TestRowsThatMayNotCountAreNotSent(t *testing.T) {
	plain := payroll("金额", "100", "100")
	for _, c := range []struct{ text, asked, answer string }{
		{payroll("发放状态", "正常", "已停发"), "'发放状态:已停发', as line 10", "发放状态:已停发"},
		{payroll("发放状态", "正常", ""), "'发放状态:'", "发放状态:"},
		{payroll("待遇", "正常", "挂起"), "column 待遇 what line 10", "待遇:挂起"},
		{payroll("备注", "", "李四之子称其已搬走"), "column 备注 what line 10", "备注:李四之子称其已搬走"},
		{payroll("停发日期", "2027-01-01", "2026-08-01"), "'停发日期:(passed)'", "停发日期:(passed)"},
		{strings.Replace(plain, "李四", "李四（已故）", 1), "'姓名:*已故*'", "姓名:*已故*"},
		{strings.Replace(plain, second, "已停发人员\n"+second, 1), "'(heading):已停发'", "(heading):已停发"},
		{plain + "注：李四已于八月去世\n", "'(mark):named in a note'", "(mark):named in a note"},
	} {
		wantQuestion(t, []byte(c.text), c.asked, c.answer)
	}
}

func TestRedRowIsNotSent(t *testing.T) {
	f := excelize.NewFile()
	red, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Color: "FF0000"}})
	err = errors.Join(err, f.SetSheetCol("Sheet1", "A1", &[]string{"身份证号", first, second}),
		f.SetSheetCol("Sheet1", "B1", &[]string{"姓名", "张三", "李四"}), f.SetCellStyle("Sheet1", "A3", "B3", red))
	data, writeErr := f.WriteToBuffer()
	if err := errors.Join(err, writeErr); err != nil {
		t.Fatal(err)
	}
	wantQuestion(t, data.Bytes(), "'(mark):red text'", "(mark):red text")
}

func TestHarmlessColumnsRaiseNoQuestion(t *testing.T) {
	r, err := read(payroll("性别,乡镇,出生日期,养老金,联系电话,险种,备注", "男,城关镇,1950-01-01,1200.50,13800000000,城乡居民,",
		"女,河东乡,1952-03-04,980,,企业职工,"))
	if err != nil || len(r.Lines) != 9 || r.Warnings != nil {
		t.Errorf("got %v and %v: %v", r.Bad, r.Warnings, err)
	}
}

func TestOneAnswerLeavesOtherValuesOpen(t *testing.T) {
	want := []matches.BadLine{{Line: 10, Cause: matches.OpenQuestion}}
	for _, title := range []string{"备注", "险种"} {
		layout := matches.Layout{InForce: []string{title + "：甲类"}}
		r, err := Read([]byte(payroll(title, "甲类", "乙类")), layout, exchange.Real, today, noPause)
		if err != nil || !slices.Equal(r.Bad, want) {
			t.Errorf("%s: got %v: %v", title, r.Bad, err)
		}
	}
}

func TestRefusalsAboutAnswers(t *testing.T) {
	for want, layout := range map[string]matches.Layout{
		"'状态:1', as line 2 does? Lines not checked until you answer: 8\ndoes a row count that has '状态:2'": {},
		`"状况:1" must be`: {InForce: []string{"状况:1"}},
		`"状态" must be`:   {NotInForce: []string{"状态"}},
		`"3:1" must be`:  {InForce: []string{"3:1"}, NotInForce: []string{"状态:1,2"}},
	} {
		_, err := Read([]byte(payroll("状态", "1", "2")), layout, exchange.Real, today, noPause)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
