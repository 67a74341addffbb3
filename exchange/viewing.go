package exchange

import "strings"

// Sight says how it is known who looks at the ledger.
type Sight string

// The kinds of sight.
const (
	ByOfficer Sight = "officer" // an administrator, by the key with which they have logged in to the pages
	BySystem  Sight = "system"  // one of the department's systems, by its credentials; who sat before it only the system knows
	ByUser    Sight = "user"    // a user of the machine on which the node runs, by its operating system
)

// Viewing is one act of looking at what the ledger says of people and cases. Action and Entries
// are for everybody to see; the rest only the node at which it was knows, and only until the time
// for which such records are kept is over.
type Viewing struct {
	Action  string `json:"action"`  // search | show | export
	Entries int    `json:"entries"` // how many were shown at first
	Sight   Sight  `json:"sight,omitempty"`
	By      string `json:"by,omitempty"` // "" where nobody could tell
	// For is what was looked for, by name: the conditions of a search, the entry that was opened,
	// the range that was exported. A person stands there as a mark, which is the same each time at
	// the same node and tells nobody else whom it means. LookedFor and LookedBy are two of the names.
	For map[string]string `json:"for,omitempty"`
}

// Names in Viewing.For that searches go by.
const (
	LookedFor = "person"  // the person's mark
	LookedBy  = "officer" // who was at the window, as the system says
)

// Names returns those by which a viewing is found: of whoever has looked, of the officer at the
// window, and of both users where one has acted as another, "li (root)".
func (v Viewing) Names() (names []Operator) {
	by := []string{v.By}
	if v.Sight == ByUser {
		by = strings.FieldsFunc(v.By, func(r rune) bool { return r == ' ' || r == '(' || r == ')' })
	}
	for _, name := range append(by, v.For[LookedBy]) {
		if name != "" {
			names = append(names, Operator(name))
		}
	}
	return names
}

// Looked returns what a search asks for, but for the person and the page.
func (q LedgerQuery) Looked() map[string]string {
	looked := map[string]string{"department": string(q.Dept), "kind": q.Kind, "item": string(q.Item), "purpose": string(q.Purpose), "case": string(q.Case),
		"operator": string(q.Operator), "unit": string(q.Unit), "authority": q.Authority, "reason": string(q.Reason),
		"requester": string(q.Requester), "holder": string(q.Holder), "about": q.About}
	if q.Outcome != Undecided {
		looked["outcome"] = q.Outcome.String()
	}
	if q.NoCase {
		looked["cases"] = "none"
	}
	if !q.From.IsZero() {
		looked["from"] = q.From.UTC().Format("2006-01-02T15:04:05Z")
	}
	if !q.To.IsZero() {
		looked["to"] = q.To.UTC().Format("2006-01-02T15:04:05Z")
	}
	for name, value := range looked {
		if value == "" {
			delete(looked, name)
		}
	}
	return looked
}
