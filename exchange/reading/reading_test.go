package reading_test

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/normalize"
	"xinqiao/exchange/reading"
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

// column takes a title and values such as 在保*20.
func column(text string) (c reading.Column) {
	fields := strings.Split(text, " ")
	c.Title = fields[0]
	for _, field := range fields[1:] {
		value, times, _ := strings.Cut(field, "*")
		n, _ := strconv.Atoi(times)
		for range max(n, 1) {
			c.Add(value, time.Date(2020, 6, 15, 0, 0, 0, 0, time.UTC))
		}
	}
	return c
}

func TestJudge(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		column         string
		kind           reading.Kind
		ended, unknown string
	}{
		{"保障状态 在保*20 已退出 已清退 暂停 停发 已注销 轮候", reading.Status, "停发 已注销 已清退 已退出 暂停", "轮候"},
		{"发放情况 按月*20 正常 挂起 未发放", reading.Status, "未发放", "挂起"},
		{"状态（1正常，2停发） 1*11 2*9", reading.Status, "", "2"},
		{"人员状态 死亡*20", reading.Status, "", "死亡"},
		{"账号状态 已禁用*12 正常*8", reading.Status, "已禁用", ""},
		{"是否在职 是*3 否*9", reading.Status, "否", ""},
		{"是否仍在供养 是*9 否", reading.Status, "否", ""},
		{"是否停发 *9 否 是", reading.Status, "是", ""},
		{"is_deleted 0*9 1", reading.Status, "1", ""},
		{"有效 Y*9 N", reading.Status, "N", ""},
		{"C7 正常*5 甲*6 乙", reading.Status, "", "乙"},
		{"停发原因 *20 - 收入超标", reading.Status, "*", ""},
		{"动态管理 甲*20 乙 *2", reading.UnknownKind, "", "乙"},
		{"是否挂起 否*20 是", reading.UnknownKind, "", "是"},
		{"变动类型 新增*9 调标*9 退出", reading.Describes, "退出", ""},
		{"对象类别 残疾军人*20 病故军人遗属 父母死亡 死亡抚恤", reading.Describes, "", "死亡抚恤"},
		{"注销类别 死亡*20 迁出", reading.Describes, "", ""},
		{"婚姻状况 已婚*20 离婚 丧偶", reading.Describes, "", ""},
		{"抵押状态 未抵押*20 已抵押 已注销", reading.Describes, "", ""},
		{"性别 男*20 女", reading.Describes, "", ""},
		{"取得方式 购买*20 转让", reading.Describes, "", ""},
		{"是否党员 否*20 是", reading.Describes, "", ""},
		{"归属 城关镇*20 河东乡", reading.Describes, "", ""},
		{"基本情况 甲 乙 丙 丁 戊", reading.Describes, "", ""},
		{"C8 甲*7 乙*7 丙*7", reading.Describes, "", ""},
		{"备注 *20 已核实 抵押已注销", reading.Describes, "", ""},
	} {
		v := reading.Judge(column(c.column))
		by := map[reading.Force][]string{}
		for _, value := range slices.Sorted(maps.Keys(v.Values)) {
			by[v.Values[value]] = append(by[v.Values[value]], value)
		}
		ended := strings.Join(by[reading.Ended], " ")
		unknown := strings.Join(by[reading.UnknownForce], " ")
		if v.Kind != c.kind || v.Dated || ended != c.ended || unknown != c.unknown {
			t.Errorf("%s: kind %d, ended %q, unknown %q", c.column, v.Kind, ended, unknown)
		}
	}
}

func TestJudgeDates(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]reading.Kind{
		"停发日期 *20 2020-03-01": reading.EndDate, "离职时间 *20": reading.EndDate, "死亡日期 /*20 202003": reading.EndDate,
		"有效期至 2024-01-01*20 2019-01-01": reading.EndDate, "挂起日期 *20 2020/3/1": reading.UnknownKind,
		"C9 *20 20200301": reading.UnknownKind, "死亡日期 2020-03-01*20 *1": reading.Describes,
		"缴费截止年月 201912*20": reading.Describes, "登记日期 *20 2020-03-01": reading.Describes,
		"注册有效期 2019.7.1-2024.6.30*20 2014.7.1-2019.6.30": reading.EndDate,
		"检验有效期止 2024-01-01*20 2019-01-01":                reading.Describes,
		"抵押注销日期 *20 2020-03-01":                          reading.Describes, "有效期起 *20 2020-03-01": reading.Describes,
	} {
		if v := reading.Judge(column(text)); v.Kind != want || v.Dated == (want == reading.Describes) {
			t.Errorf("%s: %+v", text, v)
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
		c := reading.Column{Title: title}
		c.Add(cell, time.Time{})
		reading.Judge(c)
		reading.EndingIn(cell)
		reading.EndingNote(cell)
		reading.ForceOfHeading(cell)
		reading.NewDeadline(title, normalize.Format{}).Force(cell, "2020-06-15")
	})
}

func TestEndingIn(t *testing.T) {
	t.Parallel()
	for remark, want := range map[string]string{"2020年3月死亡": "死亡", "已搬至外县": "搬至", "关系已转出": "已转出",
		"已于2020年3月离县": "已于", "不再享受": "不再享受", "已入狱": "入狱", "已走": "已走", "户口迁往外省": "迁往", "10月已火化": "火化",
		"人已不在": "已不在", "病故": "病故", "随子女迁出": "迁出", "配偶去世后停发": "停发",
		"配偶去世，本人迁出": "迁出", "配偶代领，去世": "去世", "配偶去世，独居": "", "2019年其子因病去世": "", "父母双亡": "",
		"儿子已迁往外地": "", "已核实": "", "已于2020年3月换证": "", "未注销": "", "低保户": "", "本人不在家": "",
		"病故军人遗属": "", "配偶已于2019年3月去世": "", "子宫癌去世": "去世"} {
		if got, force := reading.EndingIn(remark); got != want || (force == reading.InForce) != (want == "") {
			t.Errorf("%s: %q, %d", remark, got, force)
		}
	}
}

func TestIsAmbiguous(t *testing.T) {
	t.Parallel()
	for remark, want := range map[string]bool{"家属来电已去世": true, "配偶张三去世": true, "配偶去世": false,
		"配偶代领，本人去世": false, "家属代领": false} {
		if reading.IsAmbiguous(remark) != want {
			t.Errorf("%s: want %t", remark, want)
		}
	}
}

func TestEndingNote(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{"张三（已故）": "已故", "张三(2020年3月去世)": "去世", "A1（已注销）": "已注销",
		"疾病（自然死亡）": "", "吊销（未注销）": "", "张三（户主）": "", "死亡)": "", "已故": ""} {
		if got := reading.EndingNote(cell); got != want {
			t.Errorf("%s: %q", cell, got)
		}
	}
}

func TestForceOfHeading(t *testing.T) {
	t.Parallel()
	for want, headings := range map[reading.Force]string{
		reading.Ended:        "本年度减员 二、死亡人员（8人） 以下为已停发对象 2020年3月退出户 离任人员名单",
		reading.InForce:      "一、在册人员 本月新增",
		reading.UnknownForce: "城关镇 张三（已故） 退役军人 注：停发人员不在本表 清河县死亡人员登记表 人员",
	} {
		for text := range strings.FieldsSeq(headings) {
			if got := reading.ForceOfHeading(text); got != want {
				t.Errorf("%s: %d, want %d", text, got, want)
			}
		}
	}
}
