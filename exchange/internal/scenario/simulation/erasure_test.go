//go:build long && !race

package simulation

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// eraseAccess has either party erase the details of an access. No run lasts as long as a retention period.
func (s *simulation) eraseAccess(st step) {
	r := recent(s.rand, slices.Concat(s.ended, s.responses))
	dept := oneOf(s.rand, s.present(r.parties()...)...)
	reason := oneOf(s.rand, ledger.EraseRequest, ledger.EraseCourt, ledger.EraseError)
	s.sync()
	if st.slip == "one officer" {
		s.eraseAlone(dept, r.index, reason)
		return
	}
	wasOwed := s.owesNotice(r)
	request := s.approvedErasure(dept, r.index, reason)
	for range st.attempts() {
		must(call(s.town, dept, admin.Erase, request))
	}
	s.erase(r)
	s.sync()
	s.tryEnded(r)
	if wasOwed {
		s.deliverErased(r)
	}
}

// approvedErasure returns a request that both administrators of a department have signed.
func (s *simulation) approvedErasure(dept string, index uint64, reason ledger.EraseReason) admin.EraseRequest {
	return admin.EraseRequest{Entry: fmt.Sprint(index), Reason: reason,
		Approval: s.signErasure(dept, index, reason, exchange.OwnerAdmin, exchange.SecurityAdmin)}
}

func (s *simulation) signErasure(dept string, index uint64, reason ledger.EraseReason,
	by ...exchange.AdminRole) []byte {
	signed := must(governance.NewErasure(gm.Emmansun(), s.standing(dept).Origin, exchange.Dept(dept),
		governance.ErasureForm{Entry: index, Reason: reason}, s.Now())).Bundle
	for _, role := range by {
		check(signed.Sign(s.keysOf(dept, string(role))))
	}
	return must(signed.Encode())
}

// eraseAlone has an operator try without an approval, with half of one, and with that of another access.
func (s *simulation) eraseAlone(dept string, index uint64, reason ledger.EraseReason) {
	for _, approval := range [][]byte{
		nil,
		s.signErasure(dept, index, reason, oneOf(s.rand, exchange.OwnerAdmin, exchange.SecurityAdmin)),
		s.approvedErasure(dept, index+1, reason).Approval,
	} {
		request := admin.EraseRequest{Entry: fmt.Sprint(index), Reason: reason, Approval: approval}
		if _, err := call(s.town, dept, admin.Erase, request); !exchange.Is(err, exchange.Denied) {
			s.violate(twoSign, "one person has erased an access within its retention period", err)
		}
	}
}

// owesNotice reports whether the requester is up, and lists the notice of a response as due.
func (s *simulation) owesNotice(r *response) bool {
	if s.absent == requester || s.unrepaired[requester] {
		return false
	}
	return slices.ContainsFunc(s.checkNotices(), func(n exchange.OwedNotice) bool { return n.ID == r.id })
}

// deliverErased requires that the notice of an erased access is still due, and that its delivery deletes it.
func (s *simulation) deliverErased(r *response) {
	if !s.owesNotice(r) {
		s.violate(recorded, "an erasure has taken a notice that was due", *r)
	}
	delivery := exchange.Delivery{Channel: "sms", At: s.Now()}
	s.checkNotice(must(s.system(requester).DeliverNotice(s.ctx, r.id, delivery)))
	_, err := s.system(requester).DeliverNotice(s.ctx, r.id, delivery)
	s.requireError(err, exchange.CodeNotFound, prohibition{erased, "an erased access keeps its delivered notice"})
}

// disposeOf has the requester certify that it has destroyed a response, mostly one that it could still read.
func (s *simulation) disposeOf(st step) {
	if s.absent == requester {
		panic(nothingToDo{})
	}
	candidates := filter(slices.Concat(s.ended, s.responses), func(r *response) bool {
		return r.found && s.checkEnded(r) == nil
	})
	readable := filter(candidates, func(r *response) bool {
		return !r.lost && s.checkRequest(r.operator, r.basis, r.basis.record) == nil
	})
	if len(readable) > 0 && s.rand.IntN(4) > 0 {
		candidates = readable
	}
	r := recent(s.rand, candidates)
	form := exchange.DisposalForm{Accesses: []uint64{r.index}, How: exchange.Destroyed}
	byAdministrator := s.turn(st)%2 == 0
	for range st.attempts() {
		if byAdministrator {
			must(call(s.town, requester, admin.Dispose, form))
		} else {
			must(s.system(requester).Dispose(s.ctx, form))
		}
	}
	s.dispose(r, s.present(r.parties()...))
	s.tryEnded(r)
}

// awaitCertificates waits until the ledger has the certificates whose day is over.
func (s *simulation) awaitCertificates() {
	for _, r := range filter(s.ended, s.awaitsCertificate) {
		wait.Until(s.t, "the ledger has the disposal's certificate", func() bool {
			return must(s.system(requester).Row(s.ctx, r.index)).Disposed != nil
		})
		r.disposal.certified = true
	}
}

// tryEnded looks for the values of a response that is erased or disposed of, and for its details if it is erased.
func (s *simulation) tryEnded(r *response) {
	prohibited := s.checkEnded(r)
	if prohibited == nil {
		return
	}
	s.prohibited++
	if s.absent != requester {
		s.observe(s.readAgain(r), func(*value) *prohibition { return prohibited })
		_, err := s.system(requester).Once().ResponseCertificate(s.ctx, r.id, "en")
		s.requireNoCertificate(err, prohibited)
	}
	if !s.erased[r.index] {
		return
	}
	for _, dept := range s.present(r.parties()...) {
		shown := s.readDetails(dept, r.index)
		for _, detail := range []string{r.basis.number, r.basis.person.id, r.basis.item.name} {
			if strings.Contains(shown, detail) {
				s.violate(erased, "an officer sees an erased detail", fmt.Sprint(dept, " ", r.index, " ", detail))
			}
		}
	}
}

// readAgain returns what the calling system gets of a response by its ID, by its idempotency key and as a file.
func (s *simulation) readAgain(r *response) string {
	system := s.system(requester)
	if s.absent == r.basis.item.holder { // a restored requester may wait for it
		system = system.Once()
	}
	a, err := system.Answer(s.ctx, r.id)
	check(context.Cause(s.ctx))
	shown := fmt.Sprint(a, err)
	if !r.lost && s.hour < r.basis.expires { // otherwise, it could be a new request
		shown += s.resend[r]()
	}
	if r.basis.item.kind == depositItem {
		var file bytes.Buffer
		_, err = system.Once().File(s.ctx, r.id, exchange.InRow("scan", 1), 0, &file)
		shown += fmt.Sprint(unpack(file.String()), err)
	}
	return shown
}

// readDetails returns what a department shows of an access: its row, its page and its evidence.
func (s *simulation) readDetails(dept string, index uint64) string {
	row := must(s.system(dept).Row(s.ctx, index))
	if row.Open || row.Erasure == nil {
		s.violate(erased, "an erased access is not marked", row)
	}
	shown := s.officer(dept, string(exchange.AuditAdmin)).logIn().get(fmt.Sprint("/console/entries/", index)).body
	evidence, err := s.system(dept).Once().Evidence(s.ctx, index)
	shown += fmt.Sprint(row, err) + unpack(string(evidence))
	s.observeNone("an erased access", shown)
	return shown
}

// unpack returns the files in an archive, and any other text as it is.
func unpack(text string) string {
	archive, err := zip.NewReader(strings.NewReader(text), int64(len(text)))
	if err != nil {
		return text
	}
	var files bytes.Buffer
	for _, f := range archive.File {
		must(io.Copy(&files, must(f.Open())))
	}
	return files.String()
}
