package verify

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
)

// A StatedAct is an occasion on which somebody acted for the person, or the person for somebody.
type StatedAct struct {
	At         int64         `json:"unixMs" cbor:"1,keyasint"`
	Department exchange.Dept `json:"department" cbor:"2,keyasint"`
	Kind       string        `json:"kind" cbor:"3,keyasint"` // "portal", or a legal basis
	Login      string        `json:"login,omitempty" cbor:"4,keyasint,omitempty"`
	// One of these has the other person's masked identifier.
	By  string `json:"by,omitempty" cbor:"5,keyasint,omitempty"`
	For string `json:"for,omitempty" cbor:"6,keyasint,omitempty"`
}

// mergeActs lists the members' acts, newest first. Every member records one in the portal; it is listed once.
func mergeActs(statements []ListStatement) (all []StatedAct) {
	seen := map[StatedAct]bool{}
	for _, s := range statements {
		for _, act := range s.Acts {
			key := act
			if act.Login != "" {
				key.At = 0
			}
			if !seen[key] {
				all = append(all, act)
			}
			seen[key] = true
		}
	}
	slices.SortStableFunc(all, func(a, b StatedAct) int { return cmp.Compare(b.At, a.At) })
	return all
}

// actSections returns the section about acts, or none if there are no acts.
func (n namedList) actSections() []section {
	if len(n.Acts) == 0 {
		return nil
	}
	acts := section{title: n.text("acts")}
	for _, act := range n.Acts {
		who := n.text("acted for", act.For)
		if act.By != "" {
			who = n.text("acted by", act.By)
		}
		text := n.text("act", who, n.text("act "+act.Kind), n.departments(act.Department))
		acts.lines = append(acts.lines, line{beijingTime(time.UnixMilli(act.At)), visible(text)})
	}
	return []section{acts}
}

// actTexts returns the further texts of a list with a representative. Like the others, they never change.
func actTexts() map[string]phrase {
	return map[string]phrase{
		"acts": {"代办记录", "Who acted for whom"}, "act": {"%s：%s（%s）", "%s: %s (%s)"},
		"acted by": {"%s 代您办理", "%s acted for you"}, "acted for": {"您代 %s 办理", "You acted for %s"},
		"act portal": {"使用群众门户", "used the portal"}, "act consent": {"作出同意", "gave a consent"},
		"act deceased":  {"以近亲属身份申请", "applied as a near relative"},
		"actor":         {"代办人", "Representative"},
		"check":         {"只问 %s 能否代您办理", "Only whether %s may act for you"},
		"check allowed": {"可以代办", "May act"}, "check denied": {"未能确认", "Not confirmed"},
		"represented consent":         {"代办人的同意", "A representative's consent"},
		"represented subject_request": {"代办人申请", "A representative's request"},
		"represented deceased":        {"近亲属申请", "A near relative's request"},
	}
}
