//go:build long && !race

package simulation

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/testkit/wait"
)

// browsePages has an auditor and a calling system read the lists of a node. None shows a value, and a clerk may open
// none of the auditor's.
func (s *simulation) browsePages(step) {
	dept := oneOf(s.rand, voters()...)
	s.dependOnRoster()
	system := s.browse(s.site(dept).URL)
	system.token = s.site(dept).Token
	for list := range strings.FieldsSeq(`cases catalogue ledger/entries ledger/feed reviews notices confirmations
		watches disposals licences/lapsed matches`) {
		s.observeNone(list, system.get("/api/v1/"+list).ok().body)
	}
	auditor := s.officer(dept, string(exchange.AuditAdmin)).logIn()
	clerk := s.officer(requester, "witness").logIn()
	for list := range strings.FieldsSeq(`adminlog catalogue emergencies flags grants ledger members operators
		report reviews roster rules sample`) {
		s.observeNone(list, auditor.get("/console/"+list).ok().body)
		if p := clerk.get("/console/" + list); p.status != http.StatusForbidden {
			s.violate(entitled, "a clerk can open an auditor's page", p)
		}
	}
	clerk.post("/console/logout", nil).ok()
}

// review has two of the requester's officers sign a verdict on an access, and waits until its holder shows that.
func (s *simulation) review(st step) {
	r := recent(s.rand, filter(s.responses, func(r *response) bool { return !s.reviewed[r.index] }))
	s.reviewed[r.index] = true
	s.dependOnRoster()
	s.sync()
	v := verdict{holder: r.basis.item.holder, result: oneOf(s.rand, "misuse", "misuse", "justified"), index: r.index}
	officer := s.officer(requester, string(exchange.AuditAdmin)).logIn()
	opened := officer.post("/console/reviews", url.Values{"entry": {fmt.Sprint(r.index)}}).ok()
	v.review = path.Base(opened.path)
	signStep := func(action exchange.ReviewAction) error {
		seen := len(must(s.system(requester).Review(s.ctx, v.review)).Steps)
		result, done := officer.collect(officer.post(opened.path, url.Values{"action": {string(action)},
			"verdict": {v.result}, "text": {"checked"}, "seen": {fmt.Sprint(seen)}}))
		if !done {
			return result
		}
		return nil
	}
	check(signStep(exchange.StepProposed))
	if st.slip != "one officer" {
		officer = s.officer(requester, string(exchange.SecurityAdmin)).logIn()
	}
	s.requireTwo(st, signStep(exchange.StepConfirmed))
	atHolder := s.officer(v.holder, string(exchange.AuditAdmin)).logIn()
	wait.Until(s.t, "the holder shows the verdict", func() bool {
		return slices.Contains(s.signedVerdicts(atHolder, v.index), v.result)
	})
	s.verdicts = append(s.verdicts, v)
}

// signedVerdicts returns the verdicts that an entry's page shows without marking them as unverified.
func (s *simulation) signedVerdicts(officer *browser, index uint64) (list []string) {
	p := officer.get(fmt.Sprint("/console/entries/", index)).ok()
	s.observeNone("an entry's page", p.body)
	for _, row := range p.find(`(?s)<li>(.*?)</li>`) {
		if !strings.Contains(strings.ToLower(row), "unverified") {
			list = append(list, page{body: row}.find(`verdict-(\w+)`)...)
		}
	}
	return list
}

func (s *simulation) flags(dept string) []exchange.Flag {
	return must(s.system(dept).Flags(s.ctx, exchange.FlagQuery{Page: exchange.Page{Limit: 200}})).Flags
}

func awaitsConfirmation(f exchange.Flag) bool {
	return f.State == exchange.FlagOpen &&
		slices.ContainsFunc(f.Batches, func(b exchange.FlagBatch) bool { return b.Confirmed.IsZero() })
}

// confirmBatch has the supervisor sign for flagged requests that name them.
func (s *simulation) confirmBatch(step) {
	s.dependOnRoster()
	f := oneOf(s.rand, filter(s.flags(requester), awaitsConfirmation)...)
	officer := s.clerk(supervisor)
	if result, done := officer.collect(officer.post("/console/batches/"+f.ID, nil)); !done {
		check(result)
	}
	for _, index := range must(s.system(requester).Flag(s.ctx, f.ID)).Entries {
		s.confirmed[index] = true
	}
}

// sendNotice has the requester's node, without any officer, tell a holder of a confirmation or a verdict. Whoever
// operates a node can send these messages.
func (s *simulation) sendNotice(st step) {
	if s.rand.IntN(2) == 0 {
		s.claimConfirmation(st.item.holder)
		return
	}
	v := recent(s.rand, s.verdicts)
	s.sendAsRequester(v.holder, "verdict", map[int]any{1: oneOf(s.rand, v.review, client.NewKey()),
		2: []uint64{v.index}, 3: []map[int]any{{1: exchange.StepConfirmed, 3: s.Now().UnixMilli(), 5: "false_alarm"}}})
	shown := s.signedVerdicts(s.officer(v.holder, string(exchange.AuditAdmin)).logIn(), v.index)
	if !slices.Contains(shown, v.result) {
		s.violate(twoSign, "an unsigned verdict has replaced a signed one", shown)
	}
	if slices.Contains(shown, "false_alarm") {
		s.violate(twoSign, "an unsigned verdict is shown like a signed one", shown)
	}
}

func (s *simulation) claimConfirmation(holder string) {
	f := oneOf(s.rand, filter(s.flags(holder), awaitsConfirmation)...)
	s.sendAsRequester(holder, "batch", map[int]any{1: supervisor, 2: f.Entries, 3: s.Now().UnixMilli()})
	f = must(s.system(holder).Flag(s.ctx, f.ID))
	shown := 0
	for _, b := range filter(f.Batches, func(b exchange.FlagBatch) bool { return !b.Confirmed.IsZero() }) {
		shown += b.Entries
	}
	if shown > len(filter(f.Entries, func(index uint64) bool { return s.confirmed[index] })) {
		s.violate(twoSign, "the holder shows a confirmation that the supervisor has not signed", f.Batches)
	}
}

// sendAsRequester calls a holder's peer route with the keys of the requester's node. The holder may refuse.
func (s *simulation) sendAsRequester(holder, route string, message any) {
	certificate := func(dir, name string) []byte {
		return must(cert.DecodePEM(must(os.ReadFile(filepath.Join(s.Dir, dir, name)))))
	}
	keys := s.keysOf(requester, "")
	endpoint := must(channel.New(channel.Config{Root: certificate("ca", "root.pem"), Mode: channel.TLS13, Clock: s.Now,
		Admit: func(cert.Identity) error { return nil },
		Credentials: channel.Credentials{SignCert: certificate(requester, "sign.pem"),
			EncCert: certificate(requester, "enc.pem"), Signer: keys.TLSSigner(), Decrypter: keys.TLSDecrypter(),
			Sign: keys.Sign}}))
	peer := http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return endpoint.Dial(ctx, address, holder)
		}}}
	must(readPage(peer.Post("http://"+s.config(holder).Listen.Peer+"/peer/v1/"+route, "application/cbor",
		bytes.NewReader(canon.MustMarshal(message)))))
}
