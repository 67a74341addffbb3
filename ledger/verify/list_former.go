package verify

import (
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// A StatedFormer is a holder that was withdrawn during a list's period, and so gives no statement. Every member names
// it, so that the centre cannot pass it over.
type StatedFormer struct {
	Dept       exchange.Dept   `cbor:"1,keyasint"`
	Successors []exchange.Dept `cbor:"2,keyasint,omitempty"`
	// Tags are its tags of the person, as in ListStatement. Only a successor that keeps its keys can state them.
	Tags []ledger.Tag `cbor:"3,keyasint,omitempty"`
}

// A FormerMember is a holder that was withdrawn during a list's period.
type FormerMember struct {
	Dept exchange.Dept `json:"department"`
	// TagsBy is the successor that stated its tags, by which the ledger shows its accesses. If there is none, the list
	// has only those that their requesters state.
	TagsBy exchange.Dept `json:"tagsBy,omitempty"`
}

// formerMembers returns the withdrawn holders that any statement names, in order of name. It refuses tags from a member
// that another statement does not list as a successor.
func formerMembers(statements []ListStatement) ([]FormerMember, error) {
	stated := map[exchange.Dept][]StatedFormer{}
	for _, s := range statements {
		for _, f := range s.Former {
			stated[f.Dept] = append(stated[f.Dept], f)
		}
	}
	tagsBy := map[exchange.Dept]exchange.Dept{}
	for _, s := range statements {
		for _, f := range s.Former {
			if f.Tags == nil {
				continue
			}
			disputes := func(other StatedFormer) bool { return !slices.Contains(other.Successors, s.Dept) }
			if slices.ContainsFunc(stated[f.Dept], disputes) {
				return nil, fmt.Errorf("%s states the tags of %s, but is not its successor", s.Dept, f.Dept)
			}
			tagsBy[f.Dept] = s.Dept
		}
	}
	var list []FormerMember
	for _, dept := range slices.Sorted(maps.Keys(stated)) {
		list = append(list, FormerMember{Dept: dept, TagsBy: tagsBy[dept]})
	}
	return list, nil
}

// formerLines says what the list proves about each withdrawn holder.
func (l AccessList) formerLines(lang string, name func(...exchange.Dept) string) (lines []line) {
	n := namedList{l, lang, formerTexts()}
	for _, f := range l.Former {
		text := n.text("former unproven", name(f.Dept))
		if f.TagsBy != "" {
			text = n.text("former proven", name(f.Dept), name(f.TagsBy))
		}
		lines = append(lines, line{n.text("former"), visible(text)})
	}
	return lines
}

// formerTexts are part of the format, like listTexts.
func formerTexts() map[string]phrase {
	return map[string]phrase{
		"former": {"已退出的部门", "Former member"},
		"former proven": {"%s已退出。%s代其出具了查找标记，向其发起的查询已与台账核对；其回流的整表，以接收部门的答复为准。",
			"%s has left. %s has stated its tags, so the requests to it were checked against the ledger. A table " +
				"that it delivered appears only if the recipient states it."},
		"former unproven": {"%s已退出，不再答复。向其发起的查询以申请部门的答复为准；已列出的均有台账为证，但无法证明没有遗漏。",
			"%s has left and gives no statement. Requests to it appear if the department that asked states them. " +
				"Each one shown is proven, but it cannot be proven that none is missing."},
	}
}
