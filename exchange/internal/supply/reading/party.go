package reading

import (
	"regexp"
	"slices"
)

// A Party says whose identifier a column holds.
type Party int

// The parties.
const (
	UnknownParty Party = iota // the title does not say: a person must
	Own                       // the one whom the row is about
	Joint                     // one of several whom the row is about, such as a co-owner
	Other                     // somebody else, such as a relative or an agent
)

// These match folded titles. A role is what is left of a title without its words for an identifier or a name.
var (
	identifierWord = regexp.MustCompile(`的?(?:(?:公民|居民|有效)?(?:身份(?:证[件明]?)?|证件)(?:[号代编]码?号?)?|` +
		`社会保障卡?号码?|社保卡?号码?|(?:统一)?(?:社会)?信用代码证?号?|(?:组织)?机构代码证?号?|纳税人识别号|税号|号码)|` +
		`(?:(?:gm|jm)?sfz?j?(?:mh|h|hm|mhm)|sfz|zjhm?|zjbh|shbzhm?|tyshxydm|shxydm|xydm|zzjgdm|` +
		`nsrsbh|aac002|aac147|uscc?|(?:unified)?(?:social)?creditcode|` +
		`(?:national|citizen|identity|identification)?(?:id|identity|identifier)(?:card)?` +
		`(?:no|num|number|code)?|(?:cert|certificate|card|citizen|document)(?:no|num|number)|number|^subject)$`)
	nameWord  = regexp.MustCompile(`的?(?:姓名|名字)|(?:xm|aac003|(?:full|real)?name)$`)
	titleNote = regexp.MustCompile(`1[58]位|必填|文本格式|文本|或者?|[和及]|^(?:data|result|record|row)`)

	otherRole = regexp.MustCompile(`家属|亲属|家长|监护|代[理领办表缴]|[委受]托|[经承]办|联系人|担保|保证人|[见公]证|证明人|` +
		`父|母|子女|法人|负责人|责任人|[登审录操填核][记核批入作报查][人员]|帮扶|照[料护]|护理|赡养|医[生师]|民警|干部|网格员|` +
		`工作人员|[办受]理人|核查人|继承|受益|房东|出租[人方]|^[原前曾]|guardian|agent|parent|father|mother|relative|contact|proxy|clerk|operator|` +
		`representative|^(?:jhr|dlr|jbr|lxr|fr|fddbr)$`)
	agentRole  = regexp.MustCompile(`监护|家长|家属|代[理领办缴]|[经承]办|受托|联系人|guardian|agent|proxy`)
	jointRole  = regexp.MustCompile(`^(?:[男女夫妻]方|丈夫|妻子|.{0,4}共[有同](?:权利?|申请|承租)?人\d?|husband|wife|coowner)$`)
	spouseRole = regexp.MustCompile(`配偶|spouse|^po$`)
	ownRole    = regexp.MustCompile(`(?:本人|个人|人员|对象|[居公村]民|职工|员工|[学考]生|学员|教师|[患死逝亡]者|[车业]主|老年?人|` +
		`儿童|孤儿|成员|[农用客住]户|会员|军人|驾驶[人员]|经营者|承包方|(?:参保|持证|缴存|缴费|纳税|权利|死亡|所有权?|产权|承租|` +
		`享受|保障|[救受补]助|补贴|残疾|被执行|被保险|使用权|购房|借款)人)$|` +
		`^(?:subject|citizen|person|personal|resident|holder|owner|employee|staff|child|student|patient|tenant|` +
		`insured|deceased|member|user|customer|recipient|qlr|cbr|ry)$`)
	// standInRole is the subject of some registers, and stands beside the subject in others.
	standInRole = regexp.MustCompile(`(?:户主|申请人|申报人|当事人|单位|企业|公司|机构|主体)$|` +
		`^(?:applicant|company|org|organi[sz]ation|enterprise|employer|hz|sqr)$`)
	applicantRole = regexp.MustCompile(`^(?:申请人|申报人|当事人|applicant|sqr)$`)
)

// Whose says whose identifier a column holds, by the titles of the table's columns.
func Whose(titles []string, column int) Party {
	role, titled := identifierRole(titles[column])
	switch {
	case jointRole.MatchString(role):
		return Joint
	case otherRole.MatchString(role):
		return Other
	case !titled:
		return UnknownParty
	case role == "":
		return whosePlain(titles, column)
	case isOwn(role), standInRole.MatchString(role) && !namesSomebodyElse(titles, role):
		return Own
	case applicantRole.MatchString(role) && column > 0 && isPlainName(titles[column-1]):
		return Own
	}
	return UnknownParty
}

// IsAgent reports whether a title names somebody who acts for the subject. A row is never about them, whereas it may be
// about another Other, as a birth is about the mother.
func IsAgent(title string) bool { return agentRole.MatchString(fold(title)) }

// whosePlain judges a title that names no role. It may belong to the name before it, as in 家属姓名, 身份证号.
func whosePlain(titles []string, column int) Party {
	if next := column + 1; next < len(titles) && isPlainName(titles[next]) {
		return Own
	}
	for _, title := range slices.Backward(titles[:column]) {
		role, named := nameRole(title)
		switch {
		case !named:
		case isThirdParty(role), standInRole.MatchString(role) && namesSomebodyElse(titles, role):
			return UnknownParty
		default:
			return Own
		}
	}
	return Own
}

// namesSomebodyElse reports whether a table has the name of a likely subject in another role.
func namesSomebodyElse(titles []string, role string) bool {
	return slices.ContainsFunc(titles, func(title string) bool {
		other, named := nameRole(title)
		return named && other != role && (other == "" || isOwn(other))
	})
}

// NameColumn returns the column with the name of the person whose identifier is in the given column. It reports false
// if the titles do not single one out.
func NameColumn(titles []string, identifier int) (int, bool) {
	own, titled := identifierRole(titles[identifier])
	if !titled && !isThirdParty(own) {
		own = ""
	}
	tests := []func(role string, adjacent bool) bool{
		func(role string, _ bool) bool { return role == own },
		func(role string, adjacent bool) bool { return role == own && adjacent },
	}
	if own == "" || Whose(titles, identifier) == Own {
		tests = append(tests,
			func(role string, _ bool) bool { return role == "" },
			func(role string, _ bool) bool { return own == "" && isOwn(role) },
			func(role string, _ bool) bool {
				return own == "" && isStandIn(role) && !namesSomebodyElse(titles, role)
			},
			func(role string, adjacent bool) bool { return own == "" && adjacent && !isThirdParty(role) })
	}
	for _, fits := range tests {
		var found []int
		for i, title := range titles {
			if role, named := nameRole(title); named && i != identifier && fits(role, i == identifier-1) {
				found = append(found, i)
			}
		}
		if len(found) == 1 {
			return found[0], true
		}
	}
	return 0, false
}

// HasNames reports whether a title is that of a column with anybody's names.
func HasNames(title string) bool {
	_, named := nameRole(title)
	return named
}

// identifierRole keeps the parents of a service's path, because /guardian/id is not the subject's.
func identifierRole(title string) (role string, titled bool) {
	whole := fold(title)
	if isThirdParty(whole) && lastName(title) != title {
		return whole, false
	}
	title = titleNote.ReplaceAllString(fold(lastName(title)), "")
	role = identifierWord.ReplaceAllString(title, "")
	return role, role != title
}

// nameRole also takes a title that is only a role, such as 权利人.
func nameRole(title string) (role string, named bool) {
	if whole := fold(title); isThirdParty(whole) && lastName(title) != title {
		return whole, nameWord.MatchString(whole)
	}
	title = titleNote.ReplaceAllString(fold(lastName(title)), "")
	if role = nameWord.ReplaceAllString(title, ""); role != title {
		return role, !thingName.MatchString(role)
	}
	return role, bareRole.MatchString(role) && (isOwn(role) || isStandIn(role) || isThirdParty(role))
}

var (
	// bareRole matches the roles that are people. 家属电话 and 单位 are not.
	bareRole = regexp.MustCompile(`^[^是].{0,6}(?:[人员者主方生师警属长亲偶夫妻]|对象|儿童|职工|妻子)\d?$`)
	// thingName matches the English titles that end in "name" without naming a person.
	thingName = regexp.MustCompile(`^(?:file|bank|dept|department|org|company|unit|district|city|town|village|` +
		`project|item|school|user|login|type|status|first|last|given|family|nick)$`)
)

func isPlainName(title string) bool {
	role, named := nameRole(title)
	return named && role == ""
}

func isOwn(role string) bool     { return ownRole.MatchString(role) && !isThirdParty(role) }
func isStandIn(role string) bool { return standInRole.MatchString(role) && !isThirdParty(role) }

func isThirdParty(role string) bool {
	return otherRole.MatchString(role) || jointRole.MatchString(role) || spouseRole.MatchString(role)
}
