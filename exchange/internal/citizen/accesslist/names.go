package accesslist

import (
	"strings"

	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/ledger/verify"
)

// namesOf returns the published names of the codes in a member's accesses. The member signs them and the centre
// compares them with its own, so neither can misname anything alone. All versions must therefore agree on them.
func namesOf(accesses []verify.StatedAccess, found entries, g glossary.Glossary) verify.ListNames {
	names := verify.ListNames{}
	for _, stated := range accesses {
		a := found[stated.Index].Entry.Access
		addName(names, g.Departments, "department", string(a.Holder))
		addName(names, g.Departments, "department", string(a.Requester))
		if d := stated.Detail; d != nil {
			addName(names, g.Item(a.Holder, d.Item), "item", string(a.Holder), string(d.Item))
			addName(names, g.Purposes, "purpose", string(d.Purpose))
			addName(names, g.Matters, "matter", string(d.Matter))
			fields := g.Fields(a.Holder, d.Item)
			for _, v := range d.Views {
				addName(names, fields, "field", string(a.Holder), string(d.Item), string(v.Field))
			}
		}
	}
	return names
}

// addName adds the name of the code with which key ends.
func addName(to verify.ListNames, from glossary.Names, key ...string) {
	name := from[key[len(key)-1]]
	to[strings.Join(key, " ")] = verify.ListName{ZH: singleSpaced(name.ZH), EN: singleSpaced(name.EN)}
}

// singleSpaced replaces wide and repeated spaces, which a report would show as invalid characters.
func singleSpaced(s string) string { return strings.Join(strings.Fields(s), " ") }
