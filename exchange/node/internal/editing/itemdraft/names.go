package itemdraft

import (
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange"
)

// In the first two, the group says whose name or identifier a column has.
var (
	nameTitle       = regexp.MustCompile(`(?i)^(.*?)(?:姓名|名字|^xm|^(?:full_?)?name)$`)
	identifierTitle = regexp.MustCompile(`^(.*?)(?:公民|居民)?(?:身份|证件|社会保障)`)
	ownRole         = regexp.MustCompile(`^(?:本人|人员|居民|职工|员工|学生|患者|死者|逝者|车主|(?:参保|申请|持证|缴存|纳税|当事|权利|死亡|服刑|所有)人员?)$`)
	companyTitle    = regexp.MustCompile(`^(?:企业|单位|机构|公司|纳税人)名称$`)
)

// nameRank says how clearly a column has the subject's own name: 0 for a name that may be another's, -1 for no name.
func (d *draft) nameRank(c *column) int {
	title := strings.Join(strings.Fields(c.title()), "")
	if d.subject.kind() != exchange.Person {
		if companyTitle.MatchString(title) {
			return 1
		}
		return -1
	}
	owner := ""
	if m := identifierTitle.FindStringSubmatch(d.subject.title()); m != nil {
		owner = m[1]
	}
	switch m := nameTitle.FindStringSubmatch(title); {
	case m == nil:
		return -1
	case owner == "" && otherParty.MatchString(d.subject.name):
		return 0
	case m[1] == owner:
		return 2
	case m[1] == "" && ownRole.MatchString(owner), owner == "" && ownRole.MatchString(m[1]):
		return 1
	}
	return 0
}

// isOwnName reports whether a column has the subject's name more clearly than any other.
func (d *draft) isOwnName(c *column) bool {
	rank := d.nameRank(c)
	rival := func(other *column) bool { return other != c && d.nameRank(other) >= rank }
	return rank > 0 && !slices.ContainsFunc(d.columns, rival)
}

// namesUnchecked reports whether the source has names, and the entry cannot check them.
func (d *draft) namesUnchecked() bool {
	return !d.Match && d.entry.NameField == "" &&
		slices.ContainsFunc(d.columns, func(c *column) bool { return d.nameRank(c) >= 0 })
}
