package source_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"xinqiao/exchange"
	"xinqiao/exchange/source"
)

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

// answer returns the contract with which an owner gives one answer to all open questions about a column.
func (h *homes) answer(column string, counts bool) string {
	terms := map[source.Setting][]string{}
	for _, p := range h.Reports()[0].Profile.Proposals {
		setting := cmp.Or(p.No, p.Proposed)
		if counts {
			setting = cmp.Or(p.Yes, p.Proposed)
		}
		terms[setting] = append(terms[setting], p.Value)
	}
	yaml := "confirmed: true"
	for setting, values := range terms {
		yaml += fmt.Sprintf(`, %s: ["%s"]`, setting, strings.Join(values, `", "`))
	}
	return fmt.Sprintf("contract: {columns: {%q: {%s}}}", column, yaml)
}

func TestValuesThatMayEndARowAreQuestions(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"保障状态", "已退出", "在保"}, {"是否享受", "否", "是"}, {"c4", "甲", "正常"}, {"租户类型", "原租户", "现租户"},
		{"变动类型", "退出", "新增"}, {"停发日期", h.day(-40), ""}, {"挂起日期", h.day(-40), ""},
		{"有效期至", h.day(-40), h.day(400)}, {"死亡日期", "1965-03-01", ""}, {"补贴期限", "2001.1-12", "长期"},
		{"注册有效期", h.day(-900) + "-" + h.day(-40), h.day(-900) + "-" + h.day(400)},
		{"停发原因", "收入超标", ""}, {"备注", "去年死亡", ""}, {"备注", "录入错误 勿用", "正常"}, {"备注", "配偶去世", ""},
		{"村里反馈", "走了", ""}, {"姓名", "张三（已故）", "李四"}, {"姓名", "张三（自愿放弃）", "李四（户主）"},
		{"银行账号", "已销户", "6217"}, {"权属状态", "历史", "现势"}, {"is_deleted", "1", "0"}, {"DEL_FLAG", "2", "0"},
		{"是否有效", "否", "是"}, {"deleted_at", "2024-05-06", "1970-01-01 00:00:00"}, {"cd_operation", "D", "I"},
		{"类别", "作废", "住宅"}, {"救助类别", "转特困", "A类"}, {"现住址", "已搬去广东", "东街"}, {"领至", "2020.6", ""},
		{"末次发放月份", "202006", ""},
	} {
		register := withColumn(c[0], c[1], c[2])
		for _, unanswered := range []string{"contract: {strict: true}", ""} {
			h.openExport(register, unanswered)
			h.wantTotal(idA, noHome, incomplete)
			h.wantTotal(numbered(1), noHome, "false")
			h.wantTotal(idNone, noHome, "true")
		}
		if len(h.Reports()[0].Profile.Questions()) != 1 {
			t.Fatalf("%q has the questions %s", c, h.openQuestions())
		}
		for contract, want := range map[string]string{h.answer(c[0], true): "false", h.answer(c[0], false): "true"} {
			h.openExport(register, contract)
			h.wantTotal(idA, noHome, want)
			h.wantTotal(numbered(1), noHome, "false")
			if h.openQuestions() != "[]" {
				t.Errorf("%q with %s: %s", c, contract, h.openQuestions())
			}
		}
		h.openExport(withColumn(c[0], c[2], c[2]), "")
		if r := h.Reports()[0]; !r.Reliable() || len(r.Profile.Questions()) > 0 {
			t.Errorf("%q: a clean register has %v", c, r.Profile.Questions())
		}
	}
}

func TestTheCommonestValueIsAQuestionToo(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"审核结论", "予以保障", "不予保障"}, {"发放情况", "2", "1"}, {"c4", "B", "A"}, {"入住状态", "入住", "搬离"},
		{"本月", "√", ""}, {"退役时间", "", "1982年11月"}, {"有效期至", h.day(400), h.day(-40)},
	} {
		h.openExport(withColumn(c[0], c[1], c[2]), "")
		h.wantTotal(numbered(1), noHome, incomplete)
		if r := h.Reports()[0]; r.NotInForce != 0 || slices.ContainsFunc(r.Profile.Questions(),
			func(q source.Proposal) bool { return q.Proposed != "" }) {
			t.Errorf("%q: %+v", c, r.Profile.Proposals)
		}
	}
}

func TestDescribingColumnsRaiseNothing(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"抵押状态", "已注销", "未抵押"}, {"婚姻状况", "丧偶", "已婚"}, {"性别", "女", "男"}, {"所属", "河东乡", "城关镇"},
		{"保障状态", "正常", "在保"}, {"登记日期", h.day(-40), ""}, {"办结日期", h.day(-50), h.day(-40)},
		{"停发日期", h.day(400), ""}, {"备注", "无", ""}, {"对象类别", "病故军人遗属", "退役军人"}, {"护理", "0", "60"},
	} {
		h.openExport(withColumn(c[0], c[1], c[2]), "")
		h.wantTotal(idA, noHome, "false")
		if h.openQuestions() != "[]" {
			t.Errorf("%q: %s", c, h.openQuestions())
		}
	}
	h.openExport(withColumn("保障类别", "特困", "低保"), "")
	if !strings.Contains(h.summary(), "The node assumes that column 保障类别 only describes a row") {
		t.Error(h.summary())
	}
}

func TestEarlierSettingStandsOnlyIfItsWordsAreKnown(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range []struct{ title, own, others, terms, want string }{
		{"保障状态", "已退出", "在保", "in_force: [在保], not_in_force: [已退出]", "true"},
		{"是否有效", "否", "是", "in_force: [是], not_in_force: [否]", "true"},
		{"停发日期", h.day(-40), "", `not_in_force: ["(passed)"]`, "true"},
		{"审核结论", "不予保障", "正常", "in_force: [不予保障, 正常]", incomplete},
		{"户口状态", "已注销", "正常", "in_force: [正常], not_in_force: [已注销]", incomplete},
		{"人员状态", "退休", "在职", "in_force: [在职], not_in_force: [退休]", incomplete},
		{"退役时间", h.day(-40), "", `not_in_force: ["(passed)"]`, incomplete},
		{"死亡日期", h.day(-40), "", `not_in_force: ["(passed)"]`, incomplete},
		{"备注", "存折注销", "", `not_in_force: ["*注销*"]`, incomplete},
		{"保障状态", "已退出", "在保", "in_force: [在保], reader_decides: true", incomplete},
	} {
		register := withColumn(c.title, c.own, c.others)
		h.openExport(register, fmt.Sprintf("contract: {strict: true, columns: {%s: {%s}}}", c.title, c.terms))
		h.wantTotal(idA, noHome, c.want)
		h.wantTotal(numbered(1), noHome, "false")
		if asked := h.openQuestions() != "[]"; asked != (c.want == incomplete) {
			t.Errorf("%+v: %s", c, h.openQuestions())
		}
	}
	h.openExport(withColumn("保障状态", "在保", "在保"), "contract: {columns: {保障状态: {reader_decides: true}}}")
	if !strings.Contains(h.openQuestions(), "reader_decides") {
		t.Error(h.openQuestions())
	}
}

func TestNewValueReopensTheQuestionForItsRows(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for terms, want := range map[string]string{"[甲]": incomplete, `["*"]`: "false"} {
		h.openExport(withColumn("状态", "甲", "甲"), "contract: {columns: {状态: {confirmed: true, in_force: "+terms+"}}}")
		h.wantTotal(idA, noHome, "false")
		h.export(withColumn("状态", "已注销", "甲"))
		h.wantTotal(idA, noHome, want)
		h.wantTotal(numbered(1), noHome, "false")
	}
}

func TestRareValueIsAskedAboutAndNotShown(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	register := withColumn("保障状态", "张三代住", "在保")
	h.openExport(register, "")
	h.wantTotal(idA, noHome, incomplete)
	r := h.Reports()[0]
	shown := fmt.Sprint(r, *r.Profile, *r.Profile.Reading, h.summary(), h.openQuestions())
	if strings.Contains(shown, "张三") ||
		!strings.Contains(shown, "the same as on line 2") || !strings.Contains(shown, "no answer: rare values (1)") {
		t.Error(shown)
	}
	h.openExport(register, h.answer("保障状态", false))
	h.wantTotal(idA, noHome, "true")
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
	if !strings.Contains(h.openQuestions(), "the same as on line 2") {
		t.Errorf("a cell that is no date raises %s", h.openQuestions())
	}
}

func TestSharedColumnCannotHideAnEnd(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	for _, c := range [][3]string{{"保障状态", "已退出", "在保"}, {"备注", "去年死亡", ""}, {"姓名", "张三（已故）", "李四"},
		{"交回钥匙时间", h.day(-40), ""}} {
		h.item.Fields[0] = exchange.CatalogueField{Name: "cert", Title: c[0], Type: "text"}
		h.openExport(fmt.Sprintf("%s%s,%s,50\n%s,%s,60\n", homesHeader, idA, c[1], numbered(0), c[2]), "")
		h.want(idA, "area", incomplete)
		h.want(idA, "cert", incomplete)
		h.want(numbered(0), "area", "60")
		if len(h.Reports()[0].Profile.Questions()) != 1 {
			t.Errorf("%q: %s", c, h.openQuestions())
		}
	}
}

func TestWordDoesNotSettleARemarkAboutSomethingElse(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, c := range [][3]string{
		{"2020年3月去世", `not_in_force: ["*去世*"]`, "true"}, {"配偶张三去世", `not_in_force: ["*去世*"]`, incomplete},
		{"未注销", `not_in_force: ["*注销*"]`, incomplete}, {"配偶去世，独居", `not_in_force: ["*配偶去世*"]`, "true"},
		{"配偶张三去世", `not_in_force: ["*去世*"], real_values: [配偶张三去世]`, "false"},
		{"已换卡", `not_in_force: ["*去世*"], in_force: ["*"]`, incomplete},
		{"独居", `not_in_force: ["*去世*"], in_force: ["*"]`, "false"},
	} {
		h.openExport(withColumn("备注", c[0], ""), "contract: {columns: {备注: {confirmed: true, "+c[1]+"}}}")
		h.wantTotal(idA, noHome, c[2])
		h.wantTotal(numbered(1), noHome, "false")
	}
}

func TestColumnWithoutATitleOfItsOwnIsNamedByPosition(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, titles := range []string{",地址", "备注,备注"} {
		register := withColumn(titles, "已故,", ",")
		h.openExport(register, "")
		h.wantTotal(idA, noHome, incomplete)
		h.openExport(register, h.answer("(column 4)", false))
		h.wantTotal(idA, noHome, "true")
		h.wantTotal(numbered(1), noHome, "false")
	}
}

func TestRowsBelowAHeading(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	for _, heading := range []string{"本年度减员", "二、本年度减员（2人）,,", ",,以下为减员"} {
		register := homesHeader + otherHomes(20, "") + heading + "\n" + idA + ",A1,5\n河东乡,,\n" +
			numbered(301) + ",C1,5\n本年新增,,\n" + numbered(300) + ",B1,5\n"
		h.openExport(register, "")
		h.wantTotal(numbered(301), noHome, incomplete)
		h.wantTotal(numbered(300), noHome, "false")
		if got := h.openQuestions(); !strings.Contains(got, "below the heading 减员? (rows: 2)") {
			t.Errorf("%s: %s", heading, got)
		}
		h.openExport(register, h.answer("(heading)", false))
		h.wantTotal(idA, noHome, "true")
		h.wantTotal(numbered(1), noHome, "false")
	}
}

func TestMarksAndTheirNotes(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	const legend = "注：标红人员已去世，自次月起停发\n"
	plain := withColumn("姓名", "张三", "李四")
	red := func(cells string) string {
		return h.workbook(plain+legend, func(f *excelize.File, sheet string) error {
			fill := excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{"FF0000"}}
			style, err := f.NewStyle(&excelize.Style{Fill: fill})
			return errors.Join(err, f.SetCellStyle(sheet, "A2", cells, style))
		})
	}
	for _, c := range []struct{ register, question string }{
		{red("D2"), "red fill? (rows: 1) The table says: “注：标红人员已去世"},
		{withColumn("姓名", "△张三", "李四"), "the sign △"},
		{plain + "注：张三已于3月去世\n", "named in a note"},
		{"序号," + homesHeader + "1," + idA + ",A1,5\n2," + numbered(1) + ",B1,5\n注：序号1已于12月死亡\n", "named in a note"},
		{h.workbook(plain, func(f *excelize.File, sheet string) error {
			style, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
			return errors.Join(err, f.SetCellStyle(sheet, "D2", "D2", style))
		}), "strike-through in column 姓名"},
		{h.withSheet(plain, "12月减", "张三"), "on a sheet of those who have left"},
	} {
		h.openExport(c.register, "")
		h.wantTotal(idA, noHome, incomplete)
		h.wantTotal(numbered(1), noHome, "false")
		if !strings.Contains(h.openQuestions(), c.question) {
			t.Errorf("want %s: %s", c.question, h.openQuestions())
		}
		h.openExport(c.register, h.answer("(mark)", false))
		h.wantTotal(idA, noHome, "true")
		h.wantTotal(numbered(1), noHome, "false")
	}
	h.openExport(plain+legend, "") // saved as CSV
	h.wantTotal(numbered(1), noHome, incomplete)
	if !strings.Contains(h.openQuestions(), "lost the colours") {
		t.Error(h.openQuestions())
	}
	h.openExport(strings.Replace(red("D12"), legend, "", 1), "") // all rows have it
	h.wantTotal(idA, noHome, "false")
}

// withSheet returns a workbook with a second sheet, which has one cell.
func (h *homes) withSheet(register, sheet, cell string) string {
	return h.workbook(register, func(f *excelize.File, _ string) error {
		_, err := f.NewSheet(sheet)
		return errors.Join(err, f.SetCellStr(sheet, "A1", cell))
	})
}

func TestNewSheetOfLeaversWithholdsOnlyThem(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	register := withColumn("姓名", "张三", "李四")
	h.openExport(register, "")
	h.export(h.withSheet(register, "1月减员", idA))
	h.want(idA, "area", incomplete)
	h.want(numbered(1), "cert", "F2")
	if r := h.Reports()[0].Profile.Reading; r.Subjects != 10 || r.UndecidedSubjects != 1 {
		t.Errorf("%+v", r)
	}
}

func TestEventThatEndsARowMayEndAnEarlierOne(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.item.Rows = nil
	h.openExport(withColumn("业务类型", "新增", "新增")+idA+",A1,50,停发\n",
		"contract: {columns: {业务类型: {confirmed: true, in_force: [新增], not_in_force: [停发]}}}")
	h.want(idA, "area", string(exchange.DenyIdentity))
}

func TestRemarkRaisesAQuestionAboutItsHousehold(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	spouse, neighbour := numbered(1), numbered(2)
	for _, group := range [][4]string{{"序号", "1", "", "2"}, {"户号", "H1", "H1", "H2"}, {"与户主关系", "户主", "配偶", "户主"},
		{"家庭人口", "2", "", "1"}, {"家庭住址", "东街3号", "东街3号", "东街5号"}} {
		for _, remarks := range [][2]string{{"整户取消", ""}, {"", "整户取消"}} {
			register := fmt.Sprintf("%s,号码,证号,面积,备注\n%s,%s,A1,5,%s\n%s,%s,B1,5,%s\n%s,%s,C1,5,\n", group[0],
				group[1], idA, remarks[0], group[2], spouse, remarks[1], group[3], neighbour)
			other := map[bool]string{true: idA, false: spouse}[remarks[0] == ""]
			const ends = "confirmed: true, not_in_force: [整户取消]"
			for terms, want := range map[string]string{"": incomplete, ends: incomplete,
				ends + ", household_not_in_force: [整户取消]": "true", ends + ", household_in_force: [整户取消]": "false",
				"confirmed: true, in_force: [整户取消]": "false"} {
				h.openExport(register, "contract: {columns: {备注: {"+terms+"}}}")
				h.wantTotal(other, noHome, want)
				h.wantTotal(neighbour, noHome, "false")
				asked := strings.Contains(h.openQuestions(), "other rows of that household")
				if asked != (terms == ends) {
					t.Errorf("%s, %s: %s", group[0], terms, h.openQuestions())
				}
			}
		}
	}
	// Where members have the household's number too, a row without one is not a member's.
	h.openExport(fmt.Sprintf("户号,号码,证号,面积,备注\nH1,%s,A1,5,整户取消\nH1,%s,B1,5,\n,%s,C1,5,\n", idA, spouse, neighbour), "")
	h.wantTotal(neighbour, noHome, "false")
	// People at one address may be neighbours.
	h.openExport(fmt.Sprintf("住址,号码,证号,面积,备注\n东街3号,%s,A1,5,去世\n东街3号,%s,B1,5,\n", idA, neighbour), "")
	h.wantTotal(neighbour, noHome, "false")
	// A member with a status of their own speaks for themselves.
	h.openExport(fmt.Sprintf("户号,号码,证号,面积,状态\nH1,%s,A1,5,已注销\nH1,%s,B1,5,正常\n", idA, spouse), "")
	h.wantTotal(spouse, noHome, "false")
}

func TestSubjectThatMayBeSomebodyElseGetsNoAnswer(t *testing.T) {
	t.Parallel()
	h := newHomes(t)
	h.export("家属身份证号,证号,面积\n" + otherHomes(3, ""))
	for options, want := range map[string]string{"": incomplete, "contract: {strict: true}": "false",
		"contract: {columns: {家属身份证号: {confirmed: true}}}": "false"} {
		h.open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 家属身份证号, "+
			"fields: {cert: 证号, area: 面积}, %s}}}", h.dir, marriage, options)
		h.wantTotal(numbered(1), noHome, want)
		if strings.Contains(h.openQuestions(), "Does column 家属身份证号 identify") != (want == incomplete) {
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
		h := newMatchHolder(t, exchange.Synthetic, "max_unidentified_percent: 50, other_subjects: [女方身份证号]"+c.options)
		h.export(c.header + "\n" + idX + ",甲," + idA + ",乙,王登记\n" + numbered(0) + ",丙,,丁,王登记\n")
		h.wantPresence(idA, "乙", exchange.PresenceFound)
		h.wantPresence(idA, "王登记", exchange.PresenceOtherName)
		h.wantPresence(numbered(0), "丙", exchange.PresenceFound)
		h.wantPresence(idNone, "丁", exchange.PresenceUnsure)
	}
}

func TestMatchIsUnsureOfANameWithoutANumber(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "max_unidentified_percent: 1")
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
