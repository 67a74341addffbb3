package casework

import (
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
)

func reportName(r *casefile.Record, party string, l lang.Language) *cases.NameCheck {
	name := r.NameOf(party)
	out := &cases.NameCheck{State: name.State, Holder: name.Holder, Reason: name.Reason,
		Confirmable: confirmable(r, party)}
	for _, t := range name.Officers {
		out.Officers = append(out.Officers, t.Operator)
	}
	if name.At != 0 {
		out.At = time.Unix(name.At, 0).UTC()
	}
	switch {
	case r.State == cases.Closed:
	case r.State == cases.Draft && name.State == cases.NameUnchecked:
		out.Remedy = messages.Format(l, "name-unchecked-in-draft")
	case r.HeldByLead(party):
		out.Remedy = messages.Format(l, "name-with-lead")
	default:
		out.Remedy = messages.Lookup("name." + string(name.State)).In(l)
	}
	return out
}
