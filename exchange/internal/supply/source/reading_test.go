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
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/quality"
)

func day(h *Homes, offset int) string {
	return h.Clock.Read().In(exchange.Zone()).AddDate(0, 0, offset).Format(time.DateOnly)
}

func openQuestions(h *Homes) string { return fmt.Sprint(h.Reports()[0].Profile.OpenQuestions()) }

func summary(h *Homes) (text string) {
	for _, line := range h.Reports()[0].Profile.Reading.Summary() {
		text += line.Text.Error() + "\n"
	}
	return text
}

// answer returns the contract with which an owner gives one answer to all open questions about a column.
func answer(h *Homes, column string, counts bool) string {
	terms := map[quality.Setting][]string{}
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
	h := NewHomes(t)
	for _, c := range [][3]string{
		{"保障状态", "已退出", "在保"}, {"是否享受", "否", "是"}, {"c4", "甲", "正常"}, {"租户类型", "原租户", "现租户"},
		{"变动类型", "退出", "新增"}, {"停发日期", day(h, -40), ""}, {"挂起日期", day(h, -40), ""},
		{"有效期至", day(h, -40), day(h, 400)}, {"死亡日期", "1965-03-01", ""}, {"补贴期限", "2001.1-12", "长期"},
		{"注册有效期", day(h, -900) + "-" + day(h, -40), day(h, -900) + "-" + day(h, 400)},
		{"停发原因", "收入超标", ""}, {"备注", "去年死亡", ""}, {"备注", "录入错误 勿用", "正常"}, {"备注", "配偶去世", ""},
		{"村里反馈", "走了", ""}, {"姓名", "张三（已故）", "李四"}, {"姓名", "张三（自愿放弃）", "李四（户主）"},
		{"银行账号", "已销户", "6217"}, {"权属状态", "历史", "现势"}, {"is_deleted", "1", "0"}, {"DEL_FLAG", "2", "0"},
		{"是否有效", "否", "是"}, {"deleted_at", "2024-05-06", "1970-01-01 00:00:00"}, {"cd_operation", "D", "I"},
		{"类别", "作废", "住宅"}, {"救助类别", "转特困", "A类"}, {"现住址", "已搬去广东", "东街"}, {"领至", "2020.6", ""},
		{"末次发放月份", "202006", ""},
	} {
		register := WithColumn(c[0], c[1], c[2])
		for _, unanswered := range []string{"contract: {strict: true}", ""} {
			h.OpenExport(register, unanswered)
			h.WantTotal(IDA, NoHome, Incomplete)
			h.WantTotal(Numbered(1), NoHome, "false")
			h.WantTotal(IDNone, NoHome, "true")
		}
		if len(h.Reports()[0].Profile.Questions()) != 1 {
			t.Fatalf("%q has the questions %s", c, openQuestions(h))
		}
		for contract, want := range map[string]string{answer(h, c[0], true): "false", answer(h, c[0], false): "true"} {
			h.OpenExport(register, contract)
			h.WantTotal(IDA, NoHome, want)
			h.WantTotal(Numbered(1), NoHome, "false")
			if openQuestions(h) != "[]" {
				t.Errorf("%q with %s: %s", c, contract, openQuestions(h))
			}
		}
		h.OpenExport(WithColumn(c[0], c[2], c[2]), "")
		if r := h.Reports()[0]; !r.Reliable() || len(r.Profile.Questions()) > 0 {
			t.Errorf("%q: a clean register has %v", c, r.Profile.Questions())
		}
	}
}

func TestTheCommonestValueIsAQuestionToo(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, c := range [][3]string{
		{"审核结论", "予以保障", "不予保障"}, {"发放情况", "2", "1"}, {"c4", "B", "A"}, {"入住状态", "入住", "搬离"},
		{"本月", "√", ""}, {"退役时间", "", "1982年11月"}, {"有效期至", day(h, 400), day(h, -40)},
	} {
		h.OpenExport(WithColumn(c[0], c[1], c[2]), "")
		h.WantTotal(Numbered(1), NoHome, Incomplete)
		if r := h.Reports()[0]; r.NotInForce != 0 || slices.ContainsFunc(r.Profile.Questions(),
			func(q quality.Proposal) bool { return q.Proposed != "" }) {
			t.Errorf("%q: %+v", c, r.Profile.Proposals)
		}
	}
}

func TestDescribingColumnsRaiseNothing(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, c := range [][3]string{
		{"抵押状态", "已注销", "未抵押"}, {"婚姻状况", "丧偶", "已婚"}, {"性别", "女", "男"}, {"所属", "河东乡", "城关镇"},
		{"保障状态", "正常", "在保"}, {"登记日期", day(h, -40), ""}, {"办结日期", day(h, -50), day(h, -40)},
		{"停发日期", day(h, 400), ""}, {"备注", "无", ""}, {"对象类别", "病故军人遗属", "退役军人"}, {"护理", "0", "60"},
	} {
		h.OpenExport(WithColumn(c[0], c[1], c[2]), "")
		h.WantTotal(IDA, NoHome, "false")
		if openQuestions(h) != "[]" {
			t.Errorf("%q: %s", c, openQuestions(h))
		}
	}
	h.OpenExport(WithColumn("保障类别", "特困", "低保"), "")
	if !strings.Contains(summary(h), "The node assumes that column 保障类别 only describes a row") {
		t.Error(summary(h))
	}
}

func TestEarlierSettingStandsOnlyIfItsWordsAreKnown(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, c := range []struct{ title, own, others, terms, want string }{
		{"保障状态", "已退出", "在保", "in_force: [在保], not_in_force: [已退出]", "true"},
		{"是否有效", "否", "是", "in_force: [是], not_in_force: [否]", "true"},
		{"停发日期", day(h, -40), "", `not_in_force: ["(passed)"]`, "true"},
		{"审核结论", "不予保障", "正常", "in_force: [不予保障, 正常]", Incomplete},
		{"户口状态", "已注销", "正常", "in_force: [正常], not_in_force: [已注销]", Incomplete},
		{"人员状态", "退休", "在职", "in_force: [在职], not_in_force: [退休]", Incomplete},
		{"退役时间", day(h, -40), "", `not_in_force: ["(passed)"]`, Incomplete},
		{"死亡日期", day(h, -40), "", `not_in_force: ["(passed)"]`, Incomplete},
		{"备注", "存折注销", "", `not_in_force: ["*注销*"]`, Incomplete},
		{"保障状态", "已退出", "在保", "in_force: [在保], reader_decides: true", Incomplete},
	} {
		register := WithColumn(c.title, c.own, c.others)
		h.OpenExport(register, fmt.Sprintf("contract: {strict: true, columns: {%s: {%s}}}", c.title, c.terms))
		h.WantTotal(IDA, NoHome, c.want)
		h.WantTotal(Numbered(1), NoHome, "false")
		if asked := openQuestions(h) != "[]"; asked != (c.want == Incomplete) {
			t.Errorf("%+v: %s", c, openQuestions(h))
		}
	}
	h.OpenExport(WithColumn("保障状态", "在保", "在保"), "contract: {columns: {保障状态: {reader_decides: true}}}")
	if !strings.Contains(openQuestions(h), "reader_decides") {
		t.Error(openQuestions(h))
	}
}

func TestNewValueReopensTheQuestionForItsRows(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for terms, want := range map[string]string{"[甲]": Incomplete, `["*"]`: "false"} {
		h.OpenExport(WithColumn("状态", "甲", "甲"), "contract: {columns: {状态: {confirmed: true, in_force: "+terms+"}}}")
		h.WantTotal(IDA, NoHome, "false")
		h.Export(WithColumn("状态", "已注销", "甲"))
		h.WantTotal(IDA, NoHome, want)
		h.WantTotal(Numbered(1), NoHome, "false")
	}
}

func TestRareValueIsAskedAboutAndNotShown(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	register := WithColumn("保障状态", "张三代住", "在保")
	h.OpenExport(register, "")
	h.WantTotal(IDA, NoHome, Incomplete)
	r := h.Reports()[0]
	shown := fmt.Sprint(r, *r.Profile, *r.Profile.Reading, summary(h), openQuestions(h))
	if strings.Contains(shown, "张三") ||
		!strings.Contains(shown, "the same as on line 2") || !strings.Contains(shown, "no answer: rare values (1)") {
		t.Error(shown)
	}
	h.OpenExport(register, answer(h, "保障状态", false))
	h.WantTotal(IDA, NoHome, "true")
}

func TestEndDateIsComparedWithTheTimeOfTheData(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	register := WithColumn("有效期至", day(h, -3), "长期")
	h.OpenExport(register, `contract: {columns: {有效期至: {not_in_force: ["(passed)"]}}}`)
	for _, c := range []struct {
		age  int
		want string
	}{{5, "false"}, {2, "true"}, {3, "false"}} { // the same content each time
		modified := h.Clock.Read().AddDate(0, 0, -c.age)
		for _, name := range []string{"r.csv", "r.csv.sm3"} {
			h.Must(os.Chtimes(filepath.Join(h.Dir, name), time.Time{}, modified))
		}
		h.WantTotal(IDA, NoHome, c.want)
	}
	h.Export(WithColumn("有效期至", "待续签", "长期"))
	h.WantTotal(IDA, NoHome, Incomplete)
	if !strings.Contains(openQuestions(h), "the same as on line 2") {
		t.Errorf("a cell that is no date raises %s", openQuestions(h))
	}
}

func TestSharedColumnCannotHideAnEnd(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	for _, c := range [][3]string{{"保障状态", "已退出", "在保"}, {"备注", "去年死亡", ""}, {"姓名", "张三（已故）", "李四"},
		{"交回钥匙时间", day(h, -40), ""}} {
		h.Item.Fields[0] = exchange.CatalogueField{Name: "cert", Title: c[0], Type: "text"}
		h.OpenExport(fmt.Sprintf("%s%s,%s,50\n%s,%s,60\n", HomesHeader, IDA, c[1], Numbered(0), c[2]), "")
		h.Want(IDA, "area", Incomplete)
		h.Want(IDA, "cert", Incomplete)
		h.Want(Numbered(0), "area", "60")
		if len(h.Reports()[0].Profile.Questions()) != 1 {
			t.Errorf("%q: %s", c, openQuestions(h))
		}
	}
}

func TestWordDoesNotSettleARemarkAboutSomethingElse(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, c := range [][3]string{
		{"2020年3月去世", `not_in_force: ["*去世*"]`, "true"}, {"配偶张三去世", `not_in_force: ["*去世*"]`, Incomplete},
		{"未注销", `not_in_force: ["*注销*"]`, Incomplete}, {"配偶去世，独居", `not_in_force: ["*配偶去世*"]`, "true"},
		{"配偶张三去世", `not_in_force: ["*去世*"], real_values: [配偶张三去世]`, "false"},
		{"已换卡", `not_in_force: ["*去世*"], in_force: ["*"]`, Incomplete},
		{"独居", `not_in_force: ["*去世*"], in_force: ["*"]`, "false"},
	} {
		h.OpenExport(WithColumn("备注", c[0], ""), "contract: {columns: {备注: {confirmed: true, "+c[1]+"}}}")
		h.WantTotal(IDA, NoHome, c[2])
		h.WantTotal(Numbered(1), NoHome, "false")
	}
}

func TestColumnWithoutATitleOfItsOwnIsNamedByPosition(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, titles := range []string{",地址", "备注,备注"} {
		register := WithColumn(titles, "已故,", ",")
		h.OpenExport(register, "")
		h.WantTotal(IDA, NoHome, Incomplete)
		h.OpenExport(register, answer(h, "(column 4)", false))
		h.WantTotal(IDA, NoHome, "true")
		h.WantTotal(Numbered(1), NoHome, "false")
	}
}

func TestRowsBelowAHeading(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	for _, heading := range []string{"本年度减员", "二、本年度减员（2人）,,", ",,以下为减员"} {
		register := HomesHeader + OtherHomes(20, "") + heading + "\n" + IDA + ",A1,5\n河东乡,,\n" +
			Numbered(301) + ",C1,5\n本年新增,,\n" + Numbered(300) + ",B1,5\n"
		h.OpenExport(register, "")
		h.WantTotal(Numbered(301), NoHome, Incomplete)
		h.WantTotal(Numbered(300), NoHome, "false")
		if got := openQuestions(h); !strings.Contains(got, "below the heading 减员? (rows: 2)") {
			t.Errorf("%s: %s", heading, got)
		}
		h.OpenExport(register, answer(h, "(heading)", false))
		h.WantTotal(IDA, NoHome, "true")
		h.WantTotal(Numbered(1), NoHome, "false")
	}
}

func TestMarksAndTheirNotes(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	const legend = "注：标红人员已去世，自次月起停发\n"
	plain := WithColumn("姓名", "张三", "李四")
	red := func(cells string) string {
		return h.Workbook(plain+legend, func(f *excelize.File, sheet string) error {
			fill := excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{"FF0000"}}
			style, err := f.NewStyle(&excelize.Style{Fill: fill})
			return errors.Join(err, f.SetCellStyle(sheet, "A2", cells, style))
		})
	}
	for _, c := range []struct{ register, question string }{
		{red("D2"), "red fill? (rows: 1) The table says: “注：标红人员已去世"},
		{WithColumn("姓名", "△张三", "李四"), "the sign △"},
		{plain + "注：张三已于3月去世\n", "named in a note"},
		{"序号," + HomesHeader + "1," + IDA + ",A1,5\n2," + Numbered(1) + ",B1,5\n注：序号1已于12月死亡\n", "named in a note"},
		{h.Workbook(plain, func(f *excelize.File, sheet string) error {
			style, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
			return errors.Join(err, f.SetCellStyle(sheet, "D2", "D2", style))
		}), "strike-through in column 姓名"},
		{withSheet(h, plain, "12月减", "张三"), "on a sheet of those who have left"},
	} {
		h.OpenExport(c.register, "")
		h.WantTotal(IDA, NoHome, Incomplete)
		h.WantTotal(Numbered(1), NoHome, "false")
		if !strings.Contains(openQuestions(h), c.question) {
			t.Errorf("want %s: %s", c.question, openQuestions(h))
		}
		h.OpenExport(c.register, answer(h, "(mark)", false))
		h.WantTotal(IDA, NoHome, "true")
		h.WantTotal(Numbered(1), NoHome, "false")
	}
	h.OpenExport(plain+legend, "") // saved as CSV
	h.WantTotal(Numbered(1), NoHome, Incomplete)
	if !strings.Contains(openQuestions(h), "lost the colours") {
		t.Error(openQuestions(h))
	}
	h.OpenExport(strings.Replace(red("D12"), legend, "", 1), "") // all rows have it
	h.WantTotal(IDA, NoHome, "false")
}

// withSheet returns a workbook with a second sheet, which has one cell.
func withSheet(h *Homes, register, sheet, cell string) string {
	return h.Workbook(register, func(f *excelize.File, _ string) error {
		_, err := f.NewSheet(sheet)
		return errors.Join(err, f.SetCellStr(sheet, "A1", cell))
	})
}

func TestNewSheetOfLeaversWithholdsOnlyThem(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	register := WithColumn("姓名", "张三", "李四")
	h.OpenExport(register, "")
	h.Export(withSheet(h, register, "1月减员", IDA))
	h.Want(IDA, "area", Incomplete)
	h.Want(Numbered(1), "cert", "F2")
	if r := h.Reports()[0].Profile.Reading; r.Subjects != 10 || r.UndecidedSubjects != 1 {
		t.Errorf("%+v", r)
	}
}

func TestEventThatEndsARowMayEndAnEarlierOne(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	h.OpenExport(WithColumn("业务类型", "新增", "新增")+IDA+",A1,50,停发\n",
		"contract: {columns: {业务类型: {confirmed: true, in_force: [新增], not_in_force: [停发]}}}")
	h.Want(IDA, "area", string(exchange.DenyIdentity))
}

func TestRemarkRaisesAQuestionAboutItsHousehold(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	spouse, neighbour := Numbered(1), Numbered(2)
	for _, group := range [][4]string{{"序号", "1", "", "2"}, {"户号", "H1", "H1", "H2"}, {"与户主关系", "户主", "配偶", "户主"},
		{"家庭人口", "2", "", "1"}, {"家庭住址", "东街3号", "东街3号", "东街5号"}} {
		for _, remarks := range [][2]string{{"整户取消", ""}, {"", "整户取消"}} {
			register := fmt.Sprintf("%s,号码,证号,面积,备注\n%s,%s,A1,5,%s\n%s,%s,B1,5,%s\n%s,%s,C1,5,\n", group[0],
				group[1], IDA, remarks[0], group[2], spouse, remarks[1], group[3], neighbour)
			other := map[bool]string{true: IDA, false: spouse}[remarks[0] == ""]
			const ends = "confirmed: true, not_in_force: [整户取消]"
			for terms, want := range map[string]string{"": Incomplete, ends: Incomplete,
				ends + ", household_not_in_force: [整户取消]": "true", ends + ", household_in_force: [整户取消]": "false",
				"confirmed: true, in_force: [整户取消]": "false"} {
				h.OpenExport(register, "contract: {columns: {备注: {"+terms+"}}}")
				h.WantTotal(other, NoHome, want)
				h.WantTotal(neighbour, NoHome, "false")
				asked := strings.Contains(openQuestions(h), "other rows of that household")
				if asked != (terms == ends) {
					t.Errorf("%s, %s: %s", group[0], terms, openQuestions(h))
				}
			}
		}
	}
	// Where members have the household's number too, a row without one is not a member's.
	h.OpenExport(fmt.Sprintf("户号,号码,证号,面积,备注\nH1,%s,A1,5,整户取消\nH1,%s,B1,5,\n,%s,C1,5,\n", IDA, spouse, neighbour), "")
	h.WantTotal(neighbour, NoHome, "false")
	// People at one address may be neighbours.
	h.OpenExport(fmt.Sprintf("住址,号码,证号,面积,备注\n东街3号,%s,A1,5,去世\n东街3号,%s,B1,5,\n", IDA, neighbour), "")
	h.WantTotal(neighbour, NoHome, "false")
	// A member with a status of their own speaks for themselves.
	h.OpenExport(fmt.Sprintf("户号,号码,证号,面积,状态\nH1,%s,A1,5,已注销\nH1,%s,B1,5,正常\n", IDA, spouse), "")
	h.WantTotal(spouse, NoHome, "false")
}

func TestSubjectThatMayBeSomebodyElseGetsNoAnswer(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Export("家属身份证号,证号,面积\n" + OtherHomes(3, ""))
	for options, want := range map[string]string{"": Incomplete, "contract: {strict: true}": "false",
		"contract: {columns: {家属身份证号: {confirmed: true}}}": "false"} {
		h.Open("tables: {dir: %q, items: {%s: {about: person, file: r.csv, subject: 家属身份证号, "+
			"fields: {cert: 证号, area: 面积}, %s}}}", h.Dir, Marriage, options)
		h.WantTotal(Numbered(1), NoHome, want)
		if strings.Contains(openQuestions(h), "Does column 家属身份证号 identify") != (want == Incomplete) {
			t.Errorf("%s: %s", options, openQuestions(h))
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
		h.Export(c.header + "\n" + IDX + ",甲," + IDA + ",乙,王登记\n" + Numbered(0) + ",丙,,丁,王登记\n")
		h.WantPresence(IDA, "乙", exchange.PresenceFound)
		h.WantPresence(IDA, "王登记", exchange.PresenceOtherName)
		h.WantPresence(Numbered(0), "丙", exchange.PresenceFound)
		h.WantPresence(IDNone, "丁", exchange.PresenceUnsure)
	}
}

func TestMatchIsUnsureOfANameWithoutANumber(t *testing.T) {
	t.Parallel()
	h := newMatchHolder(t, exchange.Synthetic, "max_unidentified_percent: 1")
	h.Export("号码,姓名,面积\n" + OtherHomes(150, "") + ",甲·乙,1\n")
	h.WantPresence(IDA, "甲 • 乙", exchange.PresenceUnsure)
	h.WantPresence(IDA, "丙", exchange.PresenceAbsent)
}

// An earlier release read such cells, so its reference has their numbers.
func TestUnreadableFormatSpoilsOnlyItsOwnField(t *testing.T) {
	t.Parallel()
	h := NewHomes(t)
	h.Item.Rows = nil
	formatted := func(format string) string {
		return h.Workbook(HomesHeader+OtherHomes(40, ""), func(f *excelize.File, sheet string) error {
			style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
			for line := 2; line <= 41; line++ {
				err = errors.Join(err, f.SetCellInt(sheet, fmt.Sprint("C", line), int64(1000*line)))
			}
			return errors.Join(err, f.SetCellStyle(sheet, "C2", "C41", style))
		})
	}
	h.OpenExport(formatted("#,##0"), "")
	h.Want(Numbered(1), "area", "3000")
	h.Export(formatted("#,##0,"))
	h.Want(Numbered(1), "area", string(exchange.DenyBadValue))
	h.Want(Numbered(1), "cert", "F2")
}
