//go:build long && !race

package simulation

import (
	"cmp"
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

func (s *simulation) citizen(credentials any) *browser {
	b := s.browse(s.Portal)
	var session struct{ Data struct{ Token string } }
	b.postJSON("/api/v1/login", credentials).decode(&session)
	b.token = session.Data.Token
	return b
}

type listedConsent struct{ ID, State, Provider, Case string }

func (s *simulation) activeConsents(portal *browser) []listedConsent {
	var list struct {
		Data struct{ Consents []listedConsent }
	}
	portal.get("/api/v1/consents").decode(&list)
	return filter(list.Data.Consents, func(c listedConsent) bool { return c.State == "active" })
}

func (s *simulation) withdraw(portal *browser, consent listedConsent) error {
	if p := portal.postJSON("/api/v1/consents/"+consent.ID+"/withdrawal", struct{}{}); p.status != http.StatusOK {
		return p
	}
	for _, b := range filter(s.bases, func(b *basis) bool { return b.id == consent.ID }) {
		b.withdrawn = true
	}
	for _, c := range filter(s.cases, func(c *caseFile) bool { return c.number == consent.Case }) {
		c.withdrawn[consent.Provider] = true
	}
	return nil
}

func (s *simulation) withdrawInPortal(st step) {
	portal := s.portalOf(st.person)
	s.observeNone("the portal", portal.get("/api/v1/cases").ok().body)
	s.observe(portal.get("/api/v1/deposits").ok().body, func(v *value) *prohibition {
		if v.person != st.person {
			return &prohibition{entitled, "the deposit is another person's"}
		}
		return nil
	})
	consent := oneOf(s.rand, s.activeConsents(portal)...)
	if st.slip != "other person" {
		check(s.withdraw(portal, consent))
	} else if s.withdraw(s.portalOf(st.other), consent) == nil {
		s.violate(entitled, "a stranger has withdrawn a consent", consent)
	}
}

// search returns every row of an officer's search.
func (s *simulation) search(dept string, q exchange.LedgerQuery) []exchange.LedgerRow {
	return must(searchAll(s.ctx, s.system(dept), q))
}

func searchAll(ctx context.Context, system *client.Client, q exchange.LedgerQuery) ([]exchange.LedgerRow, error) {
	var all []exchange.LedgerRow
	q.Page.Limit = 200
	for {
		rows, next, err := system.Search(ctx, q)
		all = append(all, rows...)
		if err != nil || next == "" {
			return all, err
		}
		q.Page.Cursor = next
	}
}

func (s *simulation) trust() verify.Trust {
	return must(verify.ParseTrust(must(os.ReadFile(filepath.Join(s.Dir, "trust.json")))))
}

// provenList returns the accesses that the portal shows a person, and that their download proves.
func (s *simulation) provenList(p person) []exchange.LedgerRow {
	portal := s.portalOf(p)
	var list struct {
		Data struct {
			Accesses []exchange.LedgerRow
			Acts     []listedAct
		}
	}
	shown := portal.get("/api/v1/accesses")
	shown.decode(&list)
	s.observeNone("the portal", shown.body)
	s.checkActs(p, list.Data.Acts)
	report, err := verify.Run([]byte(portal.get("/api/v1/my-accesses.zip").ok().body), s.trust(), rejudge.New())
	if err != nil {
		s.violate(recorded, "a person's list is not proven", err)
		return list.Data.Accesses
	}
	proven := map[uint64]bool{}
	for _, a := range report.List.Accesses {
		proven[a.Index] = true
	}
	return filter(list.Data.Accesses, func(r exchange.LedgerRow) bool { return proven[r.Index] })
}

func (a access) in(rows []exchange.LedgerRow) bool {
	return slices.ContainsFunc(rows, func(r exchange.LedgerRow) bool {
		return string(r.Item) == a.item.name && (a.number == "" || string(r.Case) == a.number) &&
			(a.index == 0 || a.index == r.Index)
	})
}

func (a access) kind() string {
	return cmp.Or(map[itemKind]string{tableItem: "a table", matchItem: "a match"}[a.item.kind], "an access")
}

// audit has a person, and the officers of each party, look for every access to that person's data.
func (s *simulation) audit(st step) {
	s.sync()
	for _, dept := range append(voters(), centre) {
		s.checkSearch(dept, st.person, s.search(dept, exchange.LedgerQuery{Subject: st.person.id}))
	}
	// The searches have waited for any recovery, during which the list may be partial.
	listed := s.provenList(st.person)
	s.checkListedMatches(st.person, listed)
	for a := range s.accesses {
		hasDetail := func(r exchange.LedgerRow) bool { return r.Index == a.index && r.Item != "" }
		switch deferred := s.hour < s.deferred[a.index]; {
		case a.person != st.person:
		case s.erased[a.index]:
			if slices.ContainsFunc(listed, hasDetail) {
				s.violate(erased, "a person's list has an erased detail", a)
			}
		case deferred && a.in(listed):
			s.violate(entitled, "a deferred access is on the person's list", a)
		case !deferred && !a.in(listed):
			s.violate(recorded, a.kind()+" is missing from the person's list", a)
		}
	}
}

// finalAudit audits everybody, and searches what the nodes have written for values.
func (s *simulation) finalAudit(st step) {
	s.tryTokens(st)
	s.checkWatches()
	for _, r := range s.ended {
		s.tryEnded(r)
	}
	for _, p := range residents() {
		s.audit(step{person: p})
	}
	for _, dept := range append(voters(), centre) {
		system := s.browse(s.site(dept).URL)
		system.token = s.site(dept).Token
		for events := (exchange.EventPage{More: true}); events.More; {
			p := system.get("/api/v1/events?limit=200&cursor=" + events.Next)
			p.decode(&events)
			s.observeNone("an event", p.body)
		}
	}
	s.observeNone("the log", string(s.Log.Bytes()))
	for host := range s.running {
		for path, content := range nodetest.Files(s.t, filepath.Join(s.Dir, host)) {
			s.observeNone(filepath.Base(path), string(content))
		}
	}
	s.recheckCertificates()
}
