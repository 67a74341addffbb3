//go:build long && !race

package simulation

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// This file has the certificates with which a requester proves what it was told.

// A certificate is a downloaded file, with what it proved then.
type certificate struct {
	verify.ResponseCertificate
	file string
}

// contents returns the page and its decoded proof.
func (c certificate) contents() string {
	page, proof, _ := strings.Cut(c.file, "<!-- xinqiao-response-certificate/1\n")
	proof, _, _ = strings.Cut(proof, "\n-->")
	return page + string(must(base64.StdEncoding.DecodeString(proof)))
}

// provenText returns the values that the verifier reports of the materials.
func provenText(materials []verify.CertifiedResponse) (text string) {
	for _, m := range materials {
		for _, row := range m.Rows {
			for _, f := range row.Fields {
				if f.Value != nil {
					text += *f.Value + "\n"
				}
			}
		}
	}
	return text
}

// checkFile verifies a certificate some years from now. It ends the step if the file is not proven.
func (s *simulation) checkFile(file string, years int) verify.ResponseCertificate {
	trust := must(os.ReadFile(filepath.Join(s.Dir, "trust.json")))
	report, err := rejudge.CheckWith(strings.NewReader(file), int64(len(file)), trust,
		verify.Options{Now: s.Now().AddDate(years, 0, 0)})
	if err != nil || !report.Proven {
		s.violate(truthful, "a response certificate is not proven", err)
		panic(nothingToDo{})
	}
	return *report.Responses
}

// prove checks what every certificate must say, and that its download is recorded. It keeps the file.
func (s *simulation) prove(file, dept, number string, p person) certificate {
	c := certificate{s.checkFile(file, 0), file}
	s.certificates = append(s.certificates, c)
	for _, m := range c.Materials {
		if string(c.Recipient) != dept || string(m.Case) != number || m.Subject != p.subject() {
			s.violate(truthful, "a certificate names another recipient, case or person", m)
		}
		for _, v := range s.valuesIn(provenText([]verify.CertifiedResponse{m})) {
			if v.record != (record{item{string(m.Item), string(m.Holder), v.item.kind}, p}) {
				s.violate(truthful, "a certificate has a value under another item, holder or person", *v)
			}
		}
	}
	contents := c.contents()
	if strings.Contains(contents, street) || !slices.Equal(s.valuesIn(contents), s.valuesIn(provenText(c.Materials))) {
		s.violate(entitled, "a certificate contains more than it shows", number)
	}
	s.sync()
	row := must(s.system(dept).Row(s.ctx, c.Download))
	if v := row.Viewing; v == nil || string(row.Author) != dept || v.Action != "export" || v.For["case"] != number {
		s.violate(recorded, "the download of a certificate is no audited read", row)
	}
	return c
}

// downloadCertificate takes a new response, and then two earlier ones, which other actions may have ended.
func (s *simulation) downloadCertificate(st step) {
	s.certifyResponse(s.newAccess(st))
	s.certifyResponse(recent(s.rand, s.responses))
	s.certifyResponse(oneOf(s.rand, s.responses...))
}

func (s *simulation) certifyUnder(b *basis) {
	for _, r := range filter(s.responses, func(r *response) bool { return r.basis == b }) {
		s.certifyResponse(r)
	}
}

// certifyResponse requires a certificate exactly if the response can be read.
func (s *simulation) certifyResponse(r *response) {
	s.dependOnRoster()
	s.sync()
	_, refusal := s.system(requester).Answer(s.ctx, r.id)
	file, err := s.system(requester).ResponseCertificate(s.ctx, r.id, oneOf(s.rand, "zh", "en"))
	if r.basis.withdrawn {
		s.requireNoCertificate(err, &prohibition{revoked, "the legal basis is withdrawn"})
		return
	}
	if refusal != nil {
		s.requireNoCertificate(err, &prohibition{entitled, "the response cannot be read"})
		return
	}
	check(err)
	c := s.prove(string(file), requester, r.basis.number, r.basis.person)
	s.observeStored(r, c.contents())
	m := c.Materials[0]
	if len(c.Materials) != 1 || m.Index != r.index || m.NoRecord == r.found ||
		!slices.Equal(s.valuesIn(provenText(c.Materials)), r.values) {
		s.violate(truthful, "a certificate differs from its response", c.Materials)
	}
	if r.corrected && m.Retraction != verify.Corrected || !s.corrected[r.basis.record] && m.Retraction != "" {
		s.violate(truthful, "a certificate is wrong about a correction", m)
	}
}

// requireNoCertificate checks the result of a download that is prohibited.
func (s *simulation) requireNoCertificate(err error, p *prohibition) {
	s.prohibited++
	if err == nil {
		s.violate(p.invariant, "a certificate is given although "+p.reason, s.current)
	}
	s.observeNone("a refusal", fmt.Sprint(err))
}

// downloadCaseCertificate takes a new case, and then an earlier one. It uses the API or the counter.
func (s *simulation) downloadCaseCertificate(st step) {
	atCounter := s.rand.IntN(2) == 0
	earlier := filter(s.cases, func(c *caseFile) bool { return c.atCounter == atCounter })
	st.clerk = oneOf(s.rand, filter(clerks(), func(name string) bool {
		return s.checkOperator(name, caseItems()[0]) == nil
	})...)
	if atCounter {
		s.counterCase(st)
		s.certifyAtCounter(s.cases[len(s.cases)-1], st.clerk)
		c := recent(s.rand, earlier)
		s.certifyAtCounter(c, oneOf(s.rand, c.clerk, oneOf(s.rand, clerks()...)))
		return
	}
	s.submitCase(st)
	s.certifyBySystem(s.cases[len(s.cases)-1])
	s.certifyBySystem(recent(s.rand, earlier))
}

func (s *simulation) certifyBySystem(c *caseFile) {
	system := s.system(requester)
	read := func() string {
		got, _ := system.Case(s.ctx, c.id) // it may be lost
		return caseText(got)
	}
	s.certifyCase(c, c.clerk, read, func() (string, error) {
		file, err := system.CaseCertificate(s.ctx, c.id, "en")
		return string(file), err
	})
}

func (s *simulation) certifyAtCounter(c *caseFile, viewer string) {
	clerk := s.clerk(viewer)
	s.certifyCase(c, viewer, func() string { return clerk.get(c.address()).body }, func() (string, error) {
		p := clerk.get(c.address() + "/certificate")
		if p.status == http.StatusInternalServerError {
			check(p)
		}
		if p.status != http.StatusOK {
			return "", p
		}
		return p.body, nil
	})
}

// certifyCase requires a certificate with the values that the case shows, and with no other one that is still in use.
// It reads the case before and after the download, because a response may arrive meanwhile.
func (s *simulation) certifyCase(c *caseFile, viewer string, read func() string, download func() (string, error)) {
	s.sync()
	before := s.observeCase(c, viewer, read())
	file, err := download()
	after := s.observeCase(c, viewer, read())
	want := filter(before, func(v *value) bool { return slices.Contains(after, v) })
	if c.closed && !c.lost {
		s.requireNoCertificate(err, &prohibition{revoked, "the case is closed"})
	}
	if err != nil && len(want) == 0 {
		s.observeNone("a refusal", err.Error())
		return
	}
	check(err)
	proven := s.prove(file, requester, c.number, c.person)
	got := s.observeCase(c, viewer, proven.contents())
	if slices.ContainsFunc(want, func(v *value) bool { return !slices.Contains(got, v) }) {
		s.violate(truthful, "a certificate lacks a material of its case", c.number)
	}
	inUse := filter(proven.Materials, func(m verify.CertifiedResponse) bool { return m.Retraction == "" })
	for _, v := range s.valuesIn(provenText(inUse)) {
		if !slices.Contains(before, v) && !slices.Contains(after, v) {
			s.violate(entitled, "a certificate has a value that its case does not show", *v)
		}
	}
}

// requireRetracted requires that a department can still prove a material, and that the file says what became of it.
func (s *simulation) requireRetracted(c *jointCase, p *part, want verify.Retraction) {
	file := must(s.system(p.dept).CaseCertificate(s.ctx, p.id, "en"))
	if got := s.prove(string(file), p.dept, c.number, c.person).Materials; got[0].Retraction != want {
		s.violate(truthful, "a certificate does not say that its material was "+string(want), got)
	}
}

// recheckCertificates requires that each file still proves the same when all periods and certificates have expired.
func (s *simulation) recheckCertificates() {
	for _, c := range s.certificates {
		if later := s.checkFile(c.file, 10); !reflect.DeepEqual(later, c.ResponseCertificate) {
			s.violate(truthful, "a certificate proves something else years later", later)
		}
	}
}
