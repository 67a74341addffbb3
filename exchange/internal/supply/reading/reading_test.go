package reading_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
)

// header splits titles at spaces. The identifier's is marked with >, and its name's with <.
func header(text string) (titles []string, identifier, name int) {
	name = -1
	for i, title := range strings.Fields(text) {
		if title[0] == '>' {
			identifier = i
		} else if title[0] == '<' {
			name = i
		}
		titles = append(titles, strings.TrimLeft(title, "<>"))
	}
	return titles, identifier, name
}

func TestWhoseNumberAndName(t *testing.T) {
	t.Parallel()
	for want, headers := range map[reading.Party][]string{
		reading.Own: {"<姓名 >身份证号", ">id_no <name", ">sfzh <xm", ">GMSFHM", ">citizen_id", ">/data/idCardNo", ">号码",
			"户号 <姓名 >公民身份号码", "<所有人 >身份证明号码", "<机动车所有人 号牌 >证件号码（18位）", "<户主姓名 >身份证号",
			"<权利人 >权利人证件号 共有人", "<承租人姓名 >身份证号码 经办人", "户主姓名 <姓名 >身份证号", ">统一社会信用代码",
			"户主姓名 <成员姓名 >身份证号", "<申请人 >申请人身份证号 配偶姓名", "<姓名 >参保人身份证号", "<种植户姓名 >身份证号",
			"<学生姓名 户主姓名 >学生身份证号", ">身份证号 登记员姓名", "经办人 >身份证号 <姓名", ">身份证号/统一社会信用代码",
			"<姓名 >身份证号 姓名 身份证号", ">holder_id file_name", "<姓名 >申请人身份证号"},
		reading.Joint: {"男方姓名 男方身份证号 <女方姓名 >女方身份证号 登记员姓名", "权利人 <共有人 >共有人证件号", "姓名 >女方身份证号"},
		reading.Other: {"逝者姓名 >家属身份证号", "姓名 >代领人身份证号", "姓名 <监护人 >监护人身份证号", "姓名 >身份证号(家属)",
			">/guardian/id /name", ">法定代表人身份证号", "权利人 >原权利人证件号", "name >agent_id"},
		reading.UnknownParty: {"逝者姓名 >申请人身份证号", "姓名 >户主身份证号", "逝者姓名 >丧主身份证号", "姓名 >领取人身份证号",
			"姓名 <配偶姓名 >配偶身份证号", "<逝者姓名 家属姓名 关系 >身份证号", "<姓名 >户号", "姓名 死亡日期 >申请人身份证号",
			">jssfzh", ">c3", "姓名 >单位信用代码"},
	} {
		for _, text := range headers {
			titles, identifier, wantName := header(text)
			if got := reading.Whose(titles, identifier); got != want {
				t.Errorf("%s: party %d, want %d", text, got, want)
			}
			name, found := reading.NameColumn(titles, identifier)
			if found != (wantName >= 0) || found && name != wantName {
				t.Errorf("%s: name column %d, %t; want %d", text, name, found, wantName)
			}
		}
	}
}

// tally takes a title and values such as 在保*20, and reads them as a load does.
func tally(text string) *reading.Tally {
	fields := strings.Split(text, " ")
	read := func(rule reading.Rule) *reading.Tally {
		t := reading.NewTally(rule, "2020-06-15")
		for _, field := range fields[1:] {
			value, times, _ := strings.Cut(field, "*")
			n, _ := strconv.Atoi(times)
			for range max(n, 1) {
				t.Add(value, 1)
			}
		}
		return t
	}
	first := read(reading.NewRule(fields[0], reading.Answers{}, normalize.Format{}))
	kind, _ := first.KindByValues()
	return read(first.Proven(kind))
}

func TestOpenValuesOfAnUnansweredColumn(t *testing.T) {
	t.Parallel()
	for column, want := range map[string]string{
		"保障状态 在保*20 已退出 轮候": "已退出 轮候", "审核结论 不予保障*20 予以保障": "不予保障 予以保障", "人员状态 死亡*20": "死亡",
		"状态（1正常，2停发） 1*11 2*9": "1 2", "是否在职 是*3 否*9": "否", "是否停发 *9 否 是": "是", "is_deleted 0*9 1": "1",
		"有效 Y*9 N": "N", "C7 正常*5 甲*6": "甲", "C8 甲*7 乙*7": "乙 甲", "是否挂起 否*20 是": "否 是", "cd_operation I U D": "D",
		"停发原因 *20 - 收入超标": "收入超标", "备注 *20 正常 已核实": "已核实", "反馈 *20 走了": "走了", "本月 √*9 *3": " √",
		"变动类型 新增*9 调标*9 退出": "退出", "类别 current*5 former*7": "former", "合同类型 履行中*5 已完结*7": "已完结",
		"姓名 张三（已故） 李四（户主） 王五（自愿放弃） 曾国强": "*已故* *自愿放弃*", "健康状况 良好*9 死亡": "死亡",
		"姓名 张三 【李四】 故王五":      "【李四】 故王五",
		"停发日期 *20 2020-03-01": "(passed)", "死亡日期 2020-03-01*20": "(passed)", "退役时间 1962年11月*20": "(passed)",
		"C9 *20 20200301": "(passed)", "协议日 2024-01-01*20 2019-01-01": "(passed)", "有效期至 44259 长期": "44259",

		"状况 已婚*9 未婚": "", "对象类别 残疾军人*20 病故军人遗属": "", "婚姻状况 已婚*20 离婚 丧偶": "", "抵押状态 未抵押*20 已注销": "",
		"性别 男*20 女":     "",
		"取得方式 购买*20 转让": "", "是否党员 否*20 是": "", "归属 城关镇*20 河东乡": "", "户口性质 农业*9 非农业": "",
		"1月 0*9 60*9 80": "", "登记日期 *20 2020-03-01": "", "办结日期 2020-03-01*20": "", "有效期起 *20 2020-03-01": "",
		"检验有效期止 2024-01-01*20 2019-01-01": "", "抵押注销日期 *20 2020-03-01": "",
	} {
		var open []string
		for _, term := range tally(column).Terms() {
			if term.Force == reading.Ended {
				t.Errorf("%s: %q ends a row although nobody has said so", column, term.Term)
			}
			if term.Force == reading.UnknownForce {
				open = append(open, term.Term)
			}
		}
		slices.Sort(open)
		if got := strings.Join(open, " "); got != want {
			t.Errorf("%s: %q are open, want %q", column, got, want)
		}
	}
}

func TestManyOpenValuesAreCounted(t *testing.T) {
	t.Parallel()
	column := reading.NewTally(reading.NewRule("备注", reading.Answers{}, normalize.Format{}), "2020-06-15")
	const rows = 2000
	for i := range rows {
		if column.Add("第"+strconv.Itoa(i)+"条", i).Force != reading.UnknownForce {
			t.Fatalf("remark %d is not open", i)
		}
	}
	if listed := len(column.Terms()); listed+column.Unlisted != rows || column.Unlisted == 0 {
		t.Errorf("%d listed and %d unlisted", listed, column.Unlisted)
	}
}

// A load spares most serial numbers the patterns. That must hide neither a majority of dates, nor the one date that has
// not passed in a column of dates.
func TestDatesAfterManySerialNumbers(t *testing.T) {
	t.Parallel()
	const serials = 5000
	for _, c := range []struct {
		title, date string
		dates       int
		want        reading.Kind
	}{
		{"C9", "2031年7月", 0, reading.Describes},
		{"C9", "2031年7月", serials + 300, reading.EndDate},
		{"C9", "2031-07-01 10:00:00", serials + 1, reading.EndDate},
		{"协议日", "2031年7月", 1, reading.EndDate},
	} {
		column := reading.NewTally(reading.NewRule(c.title, reading.Answers{}, normalize.Format{}), "2020-06-15")
		for i := range serials {
			column.Add("2019A"+strconv.Itoa(10_000+i), i)
		}
		for i := range c.dates {
			column.Add(c.date, serials+i)
		}
		if got, _ := column.KindByValues(); got != c.want {
			t.Errorf("%s with %d times %s: kind %d, want %d", c.title, c.dates, c.date, got, c.want)
		}
	}
}

func TestDeadline(t *testing.T) {
	t.Parallel()
	const in, ended, unknown = reading.InForce, reading.Ended, reading.UnknownForce
	for cell, want := range map[string][2]reading.Force{
		"": {in, in}, "-": {in, in}, "长期": {in, in}, "1900-01-01": {in, in}, "2020/6/16": {in, in},
		"2020-06-15": {ended, in}, "2020年6月": {ended, in}, "202007": {in, in}, "20200614": {ended, ended},
		"2010-01-01至2019-12-31": {ended, ended}, "2010-01-01 ~ 长期": {in, in}, "已停": {unknown, unknown},
		"2010.7.1-2020.6.14": {ended, ended}, "2010-07-01-2030-06-30": {in, in}, "20100701—20191231": {ended, ended},
		"自2010年7月1日起至2020年5月31日止": {ended, ended}, "2010.07-2020.05": {ended, ended}, "2020-06-14 10:00": {ended, ended},
		"2010年1月1日至2020年6月15日": {ended, in}, "2020-06-15T16:00:00Z": {in, in}, "2010-01-01至2019-13-01": {unknown, unknown},
		"03/04/2020": {unknown, unknown}, "2020.1": {unknown, unknown},
	} {
		for i, title := range []string{"停发日期", "有效期至"} {
			if got := reading.NewDeadline(title, normalize.Format{}).Force(cell, "2020-06-15"); got != want[i] {
				t.Errorf("%s %q: %d, want %d", title, cell, got, want[i])
			}
		}
	}
}

func FuzzTitlesAndCells(f *testing.F) {
	f.Add("家属身份证号", "2020年6月")
	f.Add("是否", "未未未")
	f.Fuzz(func(t *testing.T, title, cell string) {
		titles := []string{cell, title}
		reading.Whose(titles, 1)
		if name, found := reading.NameColumn(titles, 1); found && name != 0 {
			t.Errorf("the identifier is its own name")
		}
		column := reading.NewTally(reading.NewRule(title, reading.Answers{}, normalize.Format{}), "2020-06-15")
		if column.Add(cell, 1).Force == reading.Ended {
			t.Errorf("a row ends although nobody has said so")
		}
		column.KindByValues()
		reading.Heading(cell)
		reading.Stands(title, cell, reading.Ended)
		reading.NewDeadline(title, normalize.Format{}).Force(cell, "2020-06-15")
	})
}

func TestHeading(t *testing.T) {
	t.Parallel()
	const none = "(no heading)"
	for text, want := range map[string]string{"本年度减员": "减员", "二、死亡人员（8人）": "死亡", "以下为已停发对象": "已停发",
		"2020年3月退出户": "退出", "一、在册人员": "在册", "三、分散供养": "分散供养", "城关镇": "",
		"以下人员自12月起不再享受": "以下人员自12月起不再享受", "张三（已故）": none, "张三": none} {
		got, ok := reading.Heading(text)
		if !ok {
			got = none
		}
		if got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
