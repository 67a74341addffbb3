package source_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

const strictContract = "contract: {strict: true}"

func (h *homes) day(offset int) string {
	return h.clock.read().In(exchange.Zone()).AddDate(0, 0, offset).Format(time.DateOnly)
}

func (h *homes) openQuestions() string { return fmt.Sprint(h.Reports()[0].Profile.OpenQuestions()) }

func (h *homes) summary() (text string) {
	for _, line := range h.Reports()[0].Profile.Reading.Summary() {
		text += line.Text.Error() + "\n"
	}
	return text
}

func TestValuesThatMayEndARowAreQuestions(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"保障状态", "已退出", "在保"}, {"发放情况", "2", "1"}, {"是否享受", "否", "是"}, {"c4", "B", "A"},
		{"变动类型", "退出", "新增"}, {"停发日期", h.day(-40), ""}, {"挂起日期", h.day(-40), ""},
		{"有效期至", h.day(-40), h.day(400)},
		{"注册有效期", h.day(-900) + "-" + h.day(-40), h.day(-900) + "-" + h.day(400)},
		{"停发原因", "收入超标", ""}, {"备注", "去年死亡", ""}, {"备注", "已搬至外县", "已核实"},
		{"备注", "户口迁往外省", ""}, {"姓名", "张三（已故）", "李四"},
	} {
		register := withColumn(c[0], c[1], c[2])
		for _, earlier := range []string{"", "contract: {}"} {
			h.openExport(register, earlier)
			h.wantTotal(idA, noHome, "false")
			if !h.Reports()[0].Reliable() || len(h.Reports()[0].Profile.Questions()) != 1 {
				t.Fatalf("%q: an earlier item has the questions %s", c, h.openQuestions())
			}
		}
		h.openExport(register, strictContract)
		h.wantTotal(idA, noHome, incomplete)
		h.wantTotal(numbered(1), noHome, "false")
		h.wantTotal(idNone, noHome, "true")
		q := h.Reports()[0].Profile.Questions()[0]
		for setting, want := range map[source.Setting]string{q.Yes: "false", q.No: "true"} {
			terms := map[source.Setting][]string{setting: {q.Value}}
			for _, p := range h.Reports()[0].Profile.Proposals {
				if p.Yes == "" {
					terms[p.Proposed] = append(terms[p.Proposed], p.Value)
				}
			}
			var yaml string
			for setting, values := range terms {
				yaml += fmt.Sprintf(`%s: ["%s"], `, setting, strings.Join(values, `", "`))
			}
			h.openExport(register, "contract: {strict: true, columns: {"+c[0]+": {"+yaml+"}}}")
			h.wantTotal(idA, noHome, want)
			h.wantTotal(numbered(1), noHome, "false")
			if h.openQuestions() != "[]" {
				t.Errorf("%q with %s: %s", c, yaml, h.openQuestions())
			}
			h.openExport(register, strictContract)
		}
	}
}

func TestDescribingColumnsRaiseNothing(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"抵押状态", "已注销", "未抵押"}, {"婚姻状况", "丧偶", "已婚"}, {"性别", "女", "男"}, {"所属", "河东乡", "城关镇"},
		{"保障状态", "正常", "在保"}, {"登记日期", h.day(-40), ""}, {"死亡日期", h.day(-50), h.day(-40)},
		{"停发日期", h.day(400), ""}, {"备注", "抵押已注销", "已核实"}, {"备注", "配偶去世，独居", ""},
	} {
		h.openExport(withColumn(c[0], c[1], c[2]), strictContract)
		h.wantTotal(idA, noHome, "false")
		if h.openQuestions() != "[]" {
			t.Errorf("%q: %s", c, h.openQuestions())
		}
	}
}

func TestRareValueIsAskedAboutAndNotShown(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, contract := range []string{strictContract, "contract: {strict: true, columns: {保障状态: {in_force: [在保]}}}"} {
		h.openExport(withColumn("保障状态", "张三代住", "在保"), contract)
		h.wantTotal(idA, noHome, incomplete)
		r := h.Reports()[0]
		if shown := fmt.Sprint(r, *r.Profile, h.summary(), h.openQuestions()); strings.Contains(shown, "张三") ||
			!strings.Contains(shown, "too rare") || !strings.Contains(shown, "no answer: rare values (1)") {
			t.Error(shown)
		}
	}
}

func TestEndDateIsComparedWithTheTimeOfTheData(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	register := withColumn("有效期至", h.day(-3), "长期")
	h.openExport(register, `contract: {columns: {有效期至: {not_in_force: ["(passed)"]}}}`)
	for _, c := range []struct {
		age  int
		want string
	}{{5, "false"}, {2, "true"}, {3, "false"}} { // the same content each time
		modified := h.clock.read().AddDate(0, 0, -c.age)
		for _, name := range []string{"r.csv", "r.csv.sm3"} {
			h.must(os.Chtimes(filepath.Join(h.dir, name), time.Time{}, modified))
		}
		h.wantTotal(idA, noHome, c.want)
	}
	h.export(withColumn("有效期至", "待续签", "长期"))
	h.wantTotal(idA, noHome, incomplete)
	if !strings.Contains(h.openQuestions(), "too rare") {
		t.Errorf("a cell that is no date raises %s", h.openQuestions())
	}
}

func TestSharedStatusIsLeftToItsReader(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.item.Fields[0] = exchange.CatalogueField{Name: "cert", Title: "保障状态", Type: "text"}
	register := homesHeader + idA + ",已退出,50\n" + numbered(0) + ",在保,60\n" + numbered(1) + ",在保,70\n"
	h.openExport(register, strictContract)
	got := fmt.Sprint(h.Reports()[0].Profile.Proposals)
	if got != "[{证号 在保 2 in_force  } {证号 true 0 reader_decides  }]" {
		t.Error(got)
	}
	h.openExport(register, "contract: {strict: true, columns: {证号: {in_force: [在保], reader_decides: true}}}")
	h.twin = nil // a match has no reader
	h.want(idA, "cert", "已退出")
	h.want(idA, "area", incomplete)
	h.want(numbered(0), "area", "60")
	if !h.Reports()[0].Reliable() || h.openQuestions() != "[]" {
		t.Errorf("%+v", h.Reports()[0])
	}
}

func TestSharedColumnCannotHideAnEnd(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.twin = nil // a match has no reader
	share := func(title, cell, contract string) {
		h.item.Fields[0] = exchange.CatalogueField{Name: "cert", Title: title, Type: "text"}
		h.openExport(homesHeader+idA+","+cell+",50\n"+numbered(0)+",,60\n"+numbered(1)+",,70\n", contract)
	}
	for _, c := range [][2]string{{"备注", "去年死亡"}, {"备注", "已注销"}, {"姓名", "张三（已故）"}} {
		share(c[0], c[1], "contract: {}")
		h.want(idA, "area", "50")
		share(c[0], c[1], strictContract)
		h.want(idA, "area", incomplete)
		h.want(numbered(0), "area", "60")
		if len(h.Reports()[0].Profile.Questions()) != 1 {
			t.Errorf("%q: %s", c, h.openQuestions())
		}
	}
	share("交回钥匙时间", h.day(-40), strictContract)
	if got := fmt.Sprint(h.Reports()[0].Profile.Proposals); !strings.Contains(got, "reader_decides") {
		t.Errorf("an unknown date has the proposals %s", got)
	}
	share("保障状态", "张三代住", `contract: {strict: true, columns: {证号: {in_force: [""], reader_decides: true}}}`)
	if got := h.summary(); !strings.Contains(got, "to its reader: rare values (1)") {
		t.Error(got)
	}
}

func TestRelativesDeathEndsNoRow(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for pattern, want := range map[string]string{"*去世*": "false", "*配偶去世*": "true"} {
		h.openExport(withColumn("备注", "配偶去世，独居", ""), `contract: {columns: {备注: {not_in_force: ["`+pattern+`"]}}}`)
		h.wantTotal(idA, noHome, want)
		if told := strings.Contains(h.summary(), "does not understand some remarks"); told != (want == "false") {
			t.Errorf("%s: %s", pattern, h.summary())
		}
	}
}

func TestOwnerSettlesAnAmbiguousRemark(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for terms, want := range map[string]string{`{}`: incomplete, `{not_in_force: ["*去世*"]}`: incomplete,
		`{not_in_force: [配偶张三去世]}`: "true", `{not_in_force: ["*去世*"], real_values: [配偶张三去世]}`: "false"} {
		h.openExport(withColumn("备注", "配偶张三去世", ""), "contract: {strict: true, columns: {备注: "+terms+"}}")
		h.wantTotal(idA, noHome, want)
		shown := h.openQuestions()
		if strings.Contains(shown, "too rare") != (want == incomplete) || strings.Contains(shown, "张三") {
			t.Errorf("%s: %s", terms, shown)
		}
	}
	h.openExport(withColumn("备注", "家属来电已去世", ""), `contract: {columns: {备注: {not_in_force: ["*去世*"]}}}`)
	h.wantTotal(idA, noHome, "true") // an earlier item keeps its answer
}

func TestRowsBelowAHeadingThatEndsThem(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, heading := range []string{"本年度减员", "本年度减员,,"} {
		register := homesHeader + otherHomes(250, "") + heading + "\n" + idA + ",A1,5\n" +
			numbered(301) + ",C1,5\n本年新增,,\n" + numbered(300) + ",B1,5\n"
		for contract, want := range map[string]string{"contract: {}": "false", strictContract: incomplete} {
			h.openExport(register, contract)
			h.wantTotal(idA, noHome, want)
			h.wantTotal(numbered(300), noHome, "false")
			got := h.openQuestions()
			if !strings.Contains(got, "heading on line 252") || !strings.Contains(got, "rows: 2") {
				t.Errorf("%s, %s: %s", heading, contract, got)
			}
		}
	}
}

func TestEarlierItemReportsAnUnclearSubject(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.export("家属身份证号,证号,面积\n" + otherHomes(3, ""))
	for options, asked := range map[string]bool{"": true, "contract: {}": true, strictContract: false} {
		h.open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 家属身份证号, "+
			"fields: {cert: 证号, area: 面积}, %s}}}", h.dir, marriage, options)
		h.wantTotal(numbered(1), noHome, "false")
		if strings.Contains(h.openQuestions(), "Does column 家属身份证号 identify") != asked {
			t.Errorf("%s: %s", options, h.openQuestions())
		}
	}
}

func TestMatchFindsPeopleOnlyByTheirOwnName(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ header, options string }{
		{"号码,姓名,女方身份证号,女方姓名,登记员姓名", ""},
		{"号码,姓名,女方身份证号,爱人,登记员姓名", ", other_names: {女方身份证号: 爱人}"},
	} {
		h := newMatchHolder(t, exchange.Synthetic, "other_subjects: [女方身份证号]"+c.options)
		h.export(c.header + "\n" + idX + ",甲," + idA + ",乙,王登记\n" + numbered(0) + ",丙,,丁,王登记\n")
		h.wantPresence(idA, "乙", exchange.PresenceFound)
		h.wantPresence(idA, "王登记", exchange.PresenceOtherName)
		h.wantPresence(numbered(0), "丙", exchange.PresenceFound)
		h.wantPresence(idNone, "丁", exchange.PresenceUnsure)
	}
}

func TestMatchIsUnsureOfANameWithoutANumber(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "")
	h.export("号码,姓名,面积\n" + otherHomes(150, "") + ",甲·乙,1\n")
	h.wantPresence(idA, "甲 • 乙", exchange.PresenceUnsure)
	h.wantPresence(idA, "丙", exchange.PresenceAbsent)
}

// An earlier release read such cells, so its reference has their numbers.
func TestUnreadableFormatSpoilsOnlyItsOwnField(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	formatted := func(format string) string {
		return h.workbook(homesHeader+otherHomes(40, ""), func(f *excelize.File, sheet string) error {
			style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
			for line := 2; line <= 41; line++ {
				err = errors.Join(err, f.SetCellInt(sheet, fmt.Sprint("C", line), int64(1000*line)))
			}
			return errors.Join(err, f.SetCellStyle(sheet, "C2", "C41", style))
		})
	}
	h.openExport(formatted("#,##0"), "")
	h.want(numbered(1), "area", "3000")
	h.export(formatted("#,##0,"))
	h.want(numbered(1), "area", string(exchange.DenyBadValue))
	h.want(numbered(1), "cert", "F2")
}
