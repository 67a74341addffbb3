package reading

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// AnyValue stands in Verdict.Values for every filled cell of a column such as 停发原因.
const AnyValue = "*"

// A Kind says what a column has to do with the question whether its row is in force.
type Kind int

// The kinds.
const (
	// UnknownKind is a column whose title and values say nothing, but which is shaped like a status: it has one usual
	// value and a few others, or dates in a minority of the rows.
	UnknownKind Kind = iota
	Describes        // it has nothing to do with that, except for the values that are Ended
	Status           // its value says it
	EndDate          // its date may end the row; see Deadline
)

// A Column is what Judge needs to know of a column.
type Column struct {
	Title string
	Rows  int
	// Values has the rows by trimmed value, with "" for the blank cells. It is nil if there are too many values.
	Values map[string]int
	Blank  int
	Dates  Dates
}

// Add counts a trimmed cell. asOf is the time of the data.
func (c *Column) Add(cell string, asOf time.Time) {
	const maxValues = 256
	if c.Rows == 0 {
		c.Values = map[string]int{}
	}
	c.Rows++
	c.Dates.Add(cell, asOf)
	if cell == "" {
		c.Blank++
	}
	if c.Values != nil {
		c.Values[strings.Clone(cell)]++
	}
	if len(c.Values) > maxValues {
		c.Values = nil
	}
}

// A Verdict is what Judge proposes for a column.
type Verdict struct {
	Kind Kind
	// Dated is true if the column is read with a Deadline. Otherwise Values says what each of its values means.
	Dated  bool
	Values map[string]Force
}

// These match the result of headword.
var (
	statusTitle = regexp.MustCompile(`(?:状态|状况|情况|现状|标[志识记]位?|结[果论]|意见|有效性|status|state|flag|zt|zk)(?:代?码|名称)?$`)
	// otherStatusTitle matches a status that is a fact about the subject, or about something else than the row.
	otherStatusTitle = regexp.MustCompile(`婚|健康|身体|残疾|自理|失能|抵押|质押|查封|限制|异议|共有|就业|劳动能力|家庭|住房[状情]况|` +
		`收入|经济|财产|贫困|脱贫|政治|受?教育|接种|marital|marriage|health|mortgage|^(?:hy|jk|dy|cf)z[tk]$|` +
		`^是否.*(?:党员|少数民族|独生|寄宿|住宿|户主|首[套次]|本[地市县]|农[村业]|低保|特困|重度|独居|留守|全日制|新能源|电梯)`)
	describingTitle = regexp.MustCompile(`(?:[性类级户]别|民族|籍贯|国籍|学[历位段制科]|程度|面貌|职[务称业位级]|岗位|[工险病品]种|` +
		`专业|[年班等星]级|关系|[类户车房]型|[种分门]类|性质|档次?|用途|结构|朝向|楼[层栋]|单元|品?牌|型号|颜色|项目|科目|行业|` +
		`作物|来源|[方形]式|渠道|途径|名称?|单位|部门|科室|机[关构]|行|学校|院|[省市县区镇乡村组地点所处站]|街道|社区|区[域划]|` +
		`[地住]址|坐落|位置|范围|[人员者主]|[号码]|年[度份月限]?|月份?|季度|[批胎]次|周?期|标准|[额数量率价费金龄]|人口|面积|` +
		`收入|工资|补[贴助]|比例|角色|身份|电话|手机|币种|原因|诊断|备注|说明|附记|` +
		`sex|gender|ethnicity|nationality|type|category|kind|class|level|grade|name|district|city|county|town|region|` +
		`area|office|unit|dept|department|bank|role|year|month|period|amount|count|size|no|id|code|` +
		`colou?r|brand|model|address|phone|currency|remarks?|notes?|memo|comments?|^xb|^mz|^bz|lx|lb|mc|dm|xzqh)$`)

	dateTitle = regexp.MustCompile(`日期?|时间|年月|月份|期限?$|[至止]$|` +
		`date|time|until|through|expiry|ed(?:at|on)$|rq$|sj$|yxq`)
	endingTitle = regexp.MustCompile(endingWords + `|` + statusEndingWords + `|有效期|截[止至]|[至止]$|期限|` +
		`cancel|delet|revok|expir|terminat|suspend|stop|leav|left|death|exit|until|validto|^end|` +
		`^(?:zx|zz|tf|jz)(?:rq|sj)|yxq`)
	// otherDeadline matches the end of something that a row outlives, such as a vehicle's inspection.
	otherDeadline = regexp.MustCompile(`检验|年[检审]|审验|[强业]险|保险(?:终止|到期|有效)|认证|复[审查]|身份证|土地使用|报废期|还款`)
	// harmlessDate matches the dates that begin a row or describe it, and those of a mortgage and the like.
	harmlessDate = regexp.MustCompile(`出生|[登发领办换补]证|登记|签[发订]|颁发|申[请报]|受理|审[核批]|批准|办理|[开起]始|起$|生效|` +
		`入[职学住伍党]|参[加保]|纳入|享受起|成立|注册|购[买置]|取得|建[成档]|竣工|更新|修改|变更|创建|录入|导出|同步|填[报表]|发放|` +
		`缴[费存纳]|[复年][核审检]|认[证定]|评定|鉴定|婚|抵押|质押|查封|脱贫|birth|born|regist|issue|start|from|creat|updat|modif`)
	// deathBenefit matches a category that is named after a death, which may be somebody else's.
	deathBenefit = regexp.MustCompile(`(?:` + deathWords + `).*(?:抚恤|保险|赔偿|补[助贴偿]|待遇|救助)`)
	// plainValue matches amounts, and the names of places and organisations.
	plainValue = regexp.MustCompile(`^\d{3,}|^\d+\.\d|..(?:[省市县区镇乡村组局所院校行厅处委会站场园苑]|街道|公司|中心|[中小大]学)$`)
)

// Judge proposes whether a column says which rows are in force, and what its values then mean. The commonest value
// counts unless it is known to end a row. Every other value is unknown unless it is known to be harmless or to end one.
func Judge(c Column) Verdict {
	title := headword(c.Title)
	switch {
	case statusTitle.MatchString(title) || strings.HasPrefix(title, "是否") || c.isFlag(title):
		if otherStatusTitle.MatchString(title) {
			return Verdict{Kind: Describes}
		}
		return c.judgeStatus(title)
	case dateTitle.MatchString(title) || c.Dates.All > 0 && c.Dates.All == c.Rows-c.Blank:
		return c.judgeDates(title)
	case strings.HasSuffix(title, "原因") && endingTitle.MatchString(title) && !c.nearlyAll(c.Rows-c.emptyRows()):
		return c.judgeReasons()
	case describingTitle.MatchString(title) || HasNames(c.Title):
		return c.judgeDescription()
	case c.hasStatusWords():
		return c.judgeValues(Status)
	case c.isShapedLikeStatus():
		return c.judgeValues(UnknownKind)
	}
	return c.judgeDescription()
}

// IsOtherStatus reports whether a title names a fact about the subject, as 婚姻状况, or the status of something else
// than the row, as 抵押状态.
func IsOtherStatus(title string) bool { return otherStatusTitle.MatchString(headword(title)) }

// isFlag reports whether the title is itself a status, as 有效 or is_deleted, above values such as yes and no.
func (c Column) isFlag(title string) bool {
	for value := range c.Values {
		if word := fold(value); word != "" && !yesWord.MatchString(word) && !noWord.MatchString(word) {
			return false
		}
	}
	return c.Values != nil && c.Blank < c.Rows && !dateTitle.MatchString(title) && forceOfYes(c.Title) != UnknownForce
}

func (c Column) judgeStatus(title string) Verdict {
	if strings.HasPrefix(title, "是否") && forceOfYes(c.Title) == UnknownForce {
		return c.judgeValues(UnknownKind)
	}
	if c.isFreeText() {
		return c.judgeDescription()
	}
	return c.judgeValues(Status)
}

func (c Column) judgeValues(kind Kind) Verdict {
	v := Verdict{Kind: kind, Values: map[string]Force{}}
	for value := range c.Values {
		v.Values[value] = ForceOf(c.Title, value)
		if isEmpty(value) && value != "0" && (kind == UnknownKind || forceOfYes(c.Title) == Ended) {
			v.Values[value] = InForce
		}
	}
	switch usual := c.commonest(); {
	case len(c.Values) == 0:
	case v.Values[usual] != Ended:
		v.Values[usual] = InForce
	case c.nearlyAll(c.Values[usual]): // it may be a register of deaths or of cancellations
		v.Values[usual] = UnknownForce
	}
	return v
}

func (c Column) judgeDates(title string) Verdict {
	switch {
	case c.nearlyAll(c.Dates.Passed): // the register is a history, or is about that event
	case otherStatusTitle.MatchString(title), otherDeadline.MatchString(title):
	case endingTitle.MatchString(title) && !isStart(title):
		return Verdict{Kind: EndDate, Dated: true}
	case !harmlessDate.MatchString(title) && c.Dates.All > 0 && 2*c.Dates.All < c.Rows:
		return Verdict{Kind: UnknownKind, Dated: true}
	}
	return Verdict{Kind: Describes}
}

func isStart(title string) bool {
	return strings.HasSuffix(title, "起") || strings.HasSuffix(title, "自") || strings.Contains(title, "始")
}

func (c Column) judgeReasons() Verdict {
	v := Verdict{Kind: Status, Values: map[string]Force{"": InForce, AnyValue: Ended}}
	for value := range c.Values {
		if isEmpty(value) {
			v.Values[value] = InForce
		}
	}
	return v
}

// judgeDescription finds the values that end a row although their column is about something else, as 退出 does under
// 变动类型.
func (c Column) judgeDescription() Verdict {
	v := Verdict{Kind: Describes, Values: map[string]Force{}}
	ended := 0
	for value, rows := range c.Values {
		word := fold(WithoutKin(value))
		if !endingWord.MatchString(word) || forceOfWord(word) != Ended || otherStatusTitle.MatchString(word) {
			continue
		}
		v.Values[value] = Ended
		if deathBenefit.MatchString(word) || IsAmbiguous(value) {
			v.Values[value] = UnknownForce
		}
		ended += rows
	}
	if title := headword(c.Title); c.nearlyAll(ended) || strings.HasSuffix(title, "原因") {
		v.Values = nil
	}
	return v
}

const maxStatuses = 12

func (c Column) isFreeText() bool {
	const longestStatus, fewRows = 10, 4
	usual := c.commonest()
	allDiffer := c.Rows > fewRows && c.Values[usual] == 1
	wordy := len(c.Values) > maxStatuses || allDiffer || utf8.RuneCountInString(usual) > longestStatus
	return c.Values == nil || wordy && !c.hasStatusWords()
}

func (c Column) hasStatusWords() bool {
	known := 0
	for value, rows := range c.Values {
		if word := fold(value); currentWord.MatchString(word) || endingWord.MatchString(word) {
			known += rows
		}
	}
	return known > 0 && (len(c.Values) <= maxStatuses || 2*known > c.Rows)
}

func (c Column) isShapedLikeStatus() bool {
	const minRows, maxValues = 10, 6
	unusual := func(value string) bool { return !isEmpty(value) && !plainValue.MatchString(value) || value == "0" }
	return c.Rows >= minRows && len(c.Values) > 1 && len(c.Values) <= maxValues &&
		2*c.Values[c.commonest()] > c.Rows && slices.ContainsFunc(slices.Collect(maps.Keys(c.Values)), unusual)
}

// commonest prefers, among equally common values, one that is known to be in force.
func (c Column) commonest() string {
	values := slices.Sorted(maps.Keys(c.Values))
	if len(values) == 0 {
		return ""
	}
	rank := map[Force]int{InForce: 1, Ended: -1}
	return slices.MaxFunc(values, func(a, b string) int {
		return cmp.Or(c.Values[a]-c.Values[b], rank[ForceOf(c.Title, a)]-rank[ForceOf(c.Title, b)])
	})
}

func (c Column) emptyRows() (rows int) {
	for value, n := range c.Values {
		if value != "" && isEmpty(value) {
			rows += n
		}
	}
	return c.Blank + rows
}

func (c Column) nearlyAll(rows int) bool { return rows > 0 && 10*rows >= 9*c.Rows }
