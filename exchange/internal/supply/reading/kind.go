package reading

import (
	"cmp"
	"regexp"
	"strings"
)

// A Kind says what a column has to do with the question whether its row counts. It decides which cells are open
// questions while the owner has not answered.
type Kind int

// The kinds. The first three show a sign of ending rows.
const (
	Status    Kind = iota // every value is open, unless it is known to be harmless
	Remark                // the same, but a blank is harmless
	EndDate               // a date that has passed is open
	Describes             // it is assumed to describe its rows; a value that sounds like a status is open
	Fact                  // it is another status than the row's, as 婚姻状况; only a plain word such as 死亡 is open
	Harmless              // the same, and the owner need not be asked about it, as about 性别
)

// MayEndRows reports whether a column of this kind shows a sign of ending rows.
func (k Kind) MayEndRows() bool { return k <= EndDate }

// These match the result of headword.
var (
	operationTitle = regexp.MustCompile(`^(?:(?:cdc?|dml|data|sync|jh)?(?:op|oper|operation)(?:type|flag)?|` +
		`(?:数据)?(?:操作|增量|同步)(?:类型|标[志识记]))$`)
	eventTitle  = regexp.MustCompile(`(?:业务|变动|变更|异动|办理|增减)(?:类型|类别|事项|种类)$`)
	amountTitle = regexp.MustCompile(`[额数量率价费金]$`)
	statusTitle = regexp.MustCompile(`^是否|(?:状态|状况|情况|现状|标[志识记]位?|结[果论]|意见|有效性|去向|` +
		`status|state|flag|zt|zk)(?:代?码|名称|code)?$`)
	bareStatus  = regexp.MustCompile(`^(?:状态|status|state|zt)$`)
	remarkTitle = regexp.MustCompile(`(?:备注|说明|附[记注]|注释|批注|remarks?|notes?|memo|comments?)\d?$|^(?:bz|注|其[他它]|)$|` +
		`(?:变动|变更|异动|调整|增减)(?:情况|原因|内容|记录)?$`)
	// lienTitle matches a mortgage and the like, whose cancellation ends no row.
	lienTitle = regexp.MustCompile(`抵押|质押|查封|异议|限制|预告|mortgage|^(?:dy|cf)z[tk]$`)
	factTitle = regexp.MustCompile(`婚|marital|marriage|health|^(?:hy|jk)z[tk]$|` +
		`(?:健康|身体|残疾|自理|失能|共有|劳动能力|家庭|住房|经济|政治|教育|接种)(?:状况|情况)$|` +
		`^是否.*(?:党员|少数民族|独生|寄宿|住宿|户主|首[套次]|本[地市县]|农[村业]|重度|独居|留守|全日制|新能源|电梯)`)
	harmlessTitle = regexp.MustCompile(`(?:民族|籍贯|国籍|学[历位]|文化程度|面貌|关系|名称?|单位|部门|科室|机[关构]|行|` +
		`学校|院|[省市县区镇乡村组地点所处站]|街道|社区|区[域划]|[地住]址|坐落|位置|[人员者主]|[号码]|签[字章]|账户|` +
		`年[度份月限]|月份|季度|标准|[额数量率价费金龄]|人口|面积|收入|工资|补[贴助]|比例|[应实]发|[合小]计|电话|手机|币种|` +
		`sex|gender|ethnicity|nationality|name|district|city|county|town|region|area|office|` +
		`unit|dept|department|bank|year|month|amount|count|size|no|id|number|cert|` +
		`address|phone|currency|^xb|^mz|mc|xzqh)$`)
	harmlessMeans   = regexp.MustCompile(`(?:联系|发放|支付|取得)方式$|[性村乡]别$`)
	describingTitle = regexp.MustCompile(`(?:[类级户]别|学[段制科]|程度|能力|职[务称业位级]|岗位|[工险病品]种|专业|[年班等星]级|` +
		`[类户车房]型|[种分门]类|性质|档次?|用途|结构|材料|朝向|楼[层栋]|单元|品?牌|型号|颜色|项目|科目|行业|作物|来源|[方形]式|` +
		`渠道|途径|范围|[批胎]次|角色|身份|原因|诊断|[代编]码|` +
		`type|category|kind|class|level|grade|role|period|code|colou?r|brand|model|lx|lb|dm)$`)

	dateTitle = regexp.MustCompile(`日期|日$|时间|年月|月份|年[份度]|期[限间]?$|[至止起]$|` +
		`date|time|until|through|expiry|validto|ed(?:at|on)$|rq$|sj$|yxq`)
	endingTitle = regexp.MustCompile(endingWords + `|` + statusEndingWords + `|有效期|截[止至]|起止|末次|最后[发领享]|[至止]$|期限|` +
		`cancel|delet|revok|expir|terminat|suspend|stop|leav|left|death|exit|until|validto|^end|` +
		`^(?:zx|zz|tf|jz|sw)(?:rq|sj)|yxq`)
	startTitle = regexp.MustCompile(`[起自]$|始|from$`)
	// otherDeadline matches the end of something that a row outlives, such as a vehicle's inspection.
	otherDeadline = regexp.MustCompile(`检验|年[检审]|审验|[强业]险|身份证|土地使用|报废期|还款`)
	// harmlessDate matches the dates that begin a row or describe it.
	harmlessDate = regexp.MustCompile(`出生|[登发领办换补]证|登记|签[发订]|颁发|申[请报]|受理|审[核批]|批准|办理|生效|` +
		`入[职学住伍党]|参[加保]|纳入|成立|注册|购[买置]|取得|建[成档]|竣工|更新|修改|创建|录入|导出|同步|填[报表]|` +
		`(?:发放|缴[费存纳])[日时年月]|认定|评定|鉴定|月份$|年[份度]$|^年月$|birth|born|regist|issue|start|creat|updat|modif`)
)

// A titleClass is what a title leaves for the column's values to decide.
type titleClass int

const (
	settledTitle titleClass = iota
	namesTitle              // it names something harmless
	describesTitle
	datesTitle
	unknownTitle
)

// classify returns the kind that a column has by its title alone.
func classify(title string) (Kind, titleClass) {
	word := headword(title)
	flag := forceOfYes(title)
	switch {
	case title == MarkColumn:
		return Remark, settledTitle
	case title == SheetColumn, title == HeadingColumn:
		return Describes, describesTitle
	case operationTitle.MatchString(word):
		return Status, settledTitle
	case remarkTitle.MatchString(word):
		return Remark, settledTitle
	case lienTitle.MatchString(word), factTitle.MatchString(word):
		return Fact, settledTitle
	case statusTitle.MatchString(word):
		return Status, settledTitle
	case dateTitle.MatchString(word) && !amountTitle.MatchString(word):
		return classifyDates(word)
	case flag == Ended, endingWord.MatchString(word) && !HasNames(title) && !identifierWord.MatchString(word),
		strings.HasSuffix(word, "原因") && endingTitle.MatchString(word):
		return Remark, settledTitle
	case flag == InForce:
		return Describes, unknownTitle
	case describingTitle.MatchString(word) && !identifierWord.MatchString(word) && !harmlessMeans.MatchString(word):
		return Describes, describesTitle
	case harmlessTitle.MatchString(word), harmlessMeans.MatchString(word), HasNames(title),
		identifierWord.MatchString(word):
		return Harmless, namesTitle
	}
	return Describes, unknownTitle
}

func classifyDates(word string) (Kind, titleClass) {
	switch {
	case startTitle.MatchString(word):
		return Harmless, settledTitle
	case otherDeadline.MatchString(word):
		return Fact, settledTitle
	case endingTitle.MatchString(word):
		return EndDate, settledTitle
	case harmlessDate.MatchString(word):
		return Harmless, settledTitle
	}
	return Describes, datesTitle
}

// ClearerTitle returns the one of two titles of a column that says more about it, or else the first.
func ClearerTitle(first, second string) string {
	clarity := func(title string) (Kind, int) {
		kind, class := classify(title)
		switch {
		case class == unknownTitle:
			return kind, 1
		case bareStatus.MatchString(headword(title)): // of the row, or of a marriage?
			return kind, 2
		}
		return kind, 3
	}
	if first == "" || second == "" || first == second {
		return cmp.Or(first, second)
	}
	_, a := clarity(first)
	if kind, b := clarity(second); b > a && (a != 2 || kind == Fact || kind.MayEndRows()) {
		return second
	}
	return first
}

// IsOperation reports whether a title is that of the column which says, in a table of changes, what happened to a row.
func IsOperation(title string) bool { return operationTitle.MatchString(headword(title)) }

// IsEvent is also true of a title such as 业务类型. A row that such a column ends may end the subject's other rows too.
func IsEvent(title string) bool { return IsOperation(title) || eventTitle.MatchString(headword(title)) }

// validityTitle matches the further titles that only a licence's or a permit's end has.
var validityTitle = regexp.MustCompile(`^有效(?:日期|时间|年限)$|^expir`)

// IsEndDate reports whether a title is that of the date on which a row ends.
func IsEndDate(title string) bool {
	kind, _ := classify(title)
	return kind == EndDate || validityTitle.MatchString(headword(title))
}
