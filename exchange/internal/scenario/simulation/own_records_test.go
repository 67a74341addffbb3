//go:build long && !race

package simulation

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger/verify"
)

const recordsPath = "/api/v1/records"

func (it item) recordForm() map[string]any {
	return map[string]any{"holder": it.holder, "item": it.name}
}

// fetch sends a record request, with a fresh proof if the person at the browser has a key.
func (s *simulation) fetch(portal *browser, by person, form map[string]any) page {
	if s.hasKey(by) {
		maps.Copy(form, s.answerChallenge(portal, recordsPath, form, by).credentials)
	}
	return portal.postJSON(recordsPath, form)
}

type fetched struct {
	Access uint64 `json:",string"`
	Found  bool
}

// requireRecord ends the step if a permitted fetch has failed. That is right only for a licence that is not in force.
func (s *simulation) requireRecord(r record, p page) {
	s.dependOn(r.item.holder, "item:"+r.item.name)
	if strings.Contains(p.body, string(exchange.DenyMaterial)) && len(s.valuesOf(r, "valid")) == 0 {
		s.observeNone("a refusal", p.body)
		panic(nothingToDo{})
	}
	p.ok()
}

// checkFetched compares the response to a permitted fetch with the model.
func (s *simulation) checkFetched(r record, p page) fetched {
	s.requireRecord(r, p)
	var got struct{ Data fetched }
	p.decode(&got)
	s.checkTrue(r, p.body)
	if got.Data.Found != (len(s.valuesIn(p.body)) > 0) {
		s.violate(truthful, "found contradicts the values", p)
	}
	s.accesses[access{record: r, index: got.Data.Access}] = true
	return got.Data
}

// checkRefused requires that the portal has denied something, and has not just failed.
func (s *simulation) checkRefused(p page, why *prohibition) {
	s.prohibited++
	switch p.status {
	case http.StatusOK:
		s.violate(why.invariant, why.reason, p)
	case http.StatusForbidden:
		s.observeNone("a refusal", p.body)
	default:
		check(p)
	}
}

// ownRecord chooses a record to fetch, often one that has just changed.
func (s *simulation) ownRecord(st step) record {
	changed := recent(s.rand, filter(s.values, func(v *value) bool {
		return slices.Contains(ownItems(), v.item) && s.families[v.person] == nil
	}))
	return oneOf(s.rand, changed.record, record{oneOf(s.rand, ownItems()...), st.person})
}

func (s *simulation) fetchOwn(st step) {
	r := s.ownRecord(st)
	portal := s.portalOf(r.person)
	portal.get(recordsPath).ok().first("(" + r.item.name + ")")
	if s.hasKey(r.person) {
		s.checkRefused(portal.postJSON(recordsPath, r.item.recordForm()),
			&prohibition{entitled, "a session is no proof"})
	}
	p := s.fetch(portal, r.person, r.item.recordForm())
	got := s.checkFetched(r, p)
	if got.Found && r.item == items()[0] {
		p.first("(" + street + ")")
	}
	s.sync()
	auditor := s.officer(centre, string(exchange.AuditAdmin)).logIn()
	s.observeNone("the centre's entry page", auditor.get(fmt.Sprint("/console/entries/", got.Access)).ok().body)
}

// signProof signs for a fetch, which a later step makes.
func (s *simulation) signProof(step) {
	r := record{oneOf(s.rand, itemsOf(registerItem)...), oneOf(s.rand, filter(people(), s.hasKey)...)}
	p := s.answerChallenge(s.portalOf(r.person), recordsPath, r.item.recordForm(), r.person)
	p.record = r
	s.proofs = append(s.proofs, p)
}

// useProof sends a valid proof for another person and another item, which does not spend it, and then for its record.
func (s *simulation) useProof(st step) {
	p := recent(s.rand, filter(s.proofs, func(p *proof) bool { return checkProof(p, p.record, s.Now().Unix()) == nil }))
	s.sendProof(p, record{p.item, st.other})
	s.sendProof(p, record{otherItem(p.item), p.person})
	for range st.attempts() {
		s.sendProof(p, p.record)
	}
}

// otherItem returns another item of the same holder.
func otherItem(it item) item {
	return filter(ownItems(), func(other item) bool { return other.holder == it.holder && other != it })[0]
}

func (s *simulation) sendProof(p *proof, r record) {
	form := r.item.recordForm()
	maps.Copy(form, p.credentials)
	prohibited := checkProof(p, r, s.Now().Unix())
	got := s.portalOf(r.person).postJSON(recordsPath, form)
	switch {
	case r.item == s.unlisted && got.status == http.StatusNotFound:
		s.observeNone("a refusal", got.body)
	case prohibited != nil:
		s.checkRefused(got, prohibited)
	case got.status == http.StatusOK || !p.doubtful && s.Now().Unix() < p.expires:
		p.used = got.status == http.StatusOK
		p.doubtful = true
		s.checkFetched(r, got)
	}
}

// replayProofs sends each used proof that has not expired.
func (s *simulation) replayProofs() {
	for _, p := range filter(s.proofs, func(p *proof) bool { return p.used && s.Now().Unix() < p.expires }) {
		s.sendProof(p, p.record)
	}
}

func (s *simulation) verifyCertificate(file string, at time.Time) (*verify.CertifiedRecord, error) {
	report, err := verify.Check(strings.NewReader(file), int64(len(file)), s.trust(), verify.Options{Now: at})
	if err != nil {
		return nil, err
	}
	return report.Certificate, nil
}

// certify downloads a certificate, which a landlord checks as it is, after an edit, and after its last day.
func (s *simulation) certify(st step) {
	r := s.ownRecord(st)
	form := r.item.recordForm()
	form["fields"] = []string{"value"}
	form["purpose"] = "a lease"
	form["until"] = s.Now().In(exchange.Zone()).AddDate(0, 0, 7).Format(time.DateOnly)
	file := s.fetch(s.portalOf(r.person), r.person, form)
	s.requireRecord(r, file)
	c := must(s.verifyCertificate(file.body, s.Now()))
	s.checkTrue(r, fmt.Sprint(c.Rows))
	if c.Subject != r.person.subject() || string(c.Holder) != r.item.holder || strings.Contains(file.body, street) {
		s.violate(truthful, "the certificate has another person, holder or field", *c)
	}
	edited := oneOf(s.rand, append(valuePattern.FindAllString(file.body, 1), r.person.id)...)
	if _, err := s.verifyCertificate(strings.Replace(file.body, edited, "other", 1), s.Now()); err == nil {
		s.violate(truthful, "an edited certificate verifies", edited)
	}
	if _, err := s.verifyCertificate(file.body, s.Now().AddDate(0, 0, 8)); err == nil {
		s.violate(truthful, "an expired certificate verifies", *c)
	}
	s.sync()
	rows := s.search(r.item.holder, exchange.LedgerQuery{Subject: r.person.id})
	if i := slices.IndexFunc(rows, func(row exchange.LedgerRow) bool { return row.Entry == c.Entry }); i < 0 {
		s.violate(recorded, "the certificate names no access", *c)
	} else {
		s.accesses[access{record: r, index: rows[i].Index}] = true
	}
}
