package accesslist

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger/verify"
)

// maxActs is how many of the latest acts by or for the person a statement lists.
const maxActs = 200

// actsIn lists the acts among the viewings of a person.
func actsIn(rows []exchange.LedgerRow) (acts []verify.StatedAct) {
	for _, row := range rows {
		if act, ok := viewlog.ActOf(row.Viewing); ok && len(acts) < maxActs {
			acts = append(acts, verify.StatedAct{At: row.Time.UnixMilli(), Department: act.At, Kind: act.Kind,
				Login: act.Login, By: act.By, For: act.For})
		}
	}
	return acts
}

// omitLocations takes out of a representative's statement what could tell where the person lives. The number of a case
// or an order often has the code of a district, a school or a court.
func omitLocations(s *verify.ListStatement) {
	for _, a := range s.Accesses {
		d := a.Detail
		if d == nil {
			continue
		}
		d.Case = citizen.Withheld
		d.Laws = nil
		if d.Area != "" {
			d.Area = citizen.Withheld
		}
	}
}
