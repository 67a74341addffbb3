//go:build long && !race

package simulation

import (
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/testkit/wait"
)

func hostActions() []action {
	type s = simulation
	return []action{
		{"crash in a request", 1, (*s).crashInRequest, []string{"withdrawn meanwhile"}},
		{"crash in a case", 1, (*s).crashInCase, nil},
		{"crash in a withdrawal", 1, (*s).crashInWithdrawal, nil},
		{"renew", 1, (*s).renew, nil},
		{"renew by request", 1, (*s).renewByRequest, nil},
		{"promote", 1, (*s).promote, nil},
		{"archive", 1, (*s).archive, nil},
	}
}

// credentials are the files that a renewal replaces.
func credentials() []string { return []string{"keys.xq", "sign.pem", "enc.pem", "web.pem", "web.key"} }

// renewAround has renew give a department new keys and certificates. What was fetched before stays readable.
func (s *simulation) renewAround(st step, renew func(dept string)) {
	st = s.aboutRegister(st, s.rand.IntN(2))
	dept := oneOf(s.rand, requester, st.item.holder)
	b := s.register(st, "consent", longLife)
	s.ask(st, b)
	s.certifyUnder(b)

	renew(dept)
	renewed := s.Identity(s.t, exchange.Dept(s.active[dept])).Credentials.Load()
	check(s.keysOf(dept, "").Reload())
	check(s.keysOf(dept, "").Use(renewed.Sign.Key, renewed.Enc.Key))
	s.sync()
	for _, r := range filter(s.responses, func(r *response) bool { return r.basis == b }) {
		must(s.system(requester).Answer(s.ctx, r.id))
	}
	s.ask(st, b)
	s.certifyUnder(b)
	s.retryEnded(st)
}

func (s *simulation) renew(st step) { s.renewAround(st, s.replaceCertificates) }

// replaceCertificates renews as a member with a licensed CA does.
func (s *simulation) replaceCertificates(dept string) {
	dir := filepath.Dir(s.site(dept).Config)
	passphrase := must(os.ReadFile(filepath.Join(dir, "passphrase")))
	keys := must(keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun()))
	defer keys.Close()
	root := must(cert.DecodePEM(must(os.ReadFile(filepath.Join(s.Dir, "ca", "root.pem")))))
	ca := must(cert.OpenCA(root, s.keysOf("ca", "").TLSSigner()))
	sign := must(keys.AddSign(s.Now()))
	enc := must(keys.AddEnc(s.Now()))
	for name, r := range map[string]cert.Request{
		"sign.pem": {Usage: cert.Signing, Key: sign},
		"enc.pem":  {Usage: cert.Encryption, Key: enc},
	} {
		r.Dept = dept
		r.Hosts = []string{"127.0.0.1"}
		r.Lifetime = 300 * 24 * time.Hour
		writeFile(filepath.Join(dir, name), cert.EncodePEM(must(ca.Issue(r, s.Now()))))
	}
	if renewed := must(call(s.town, dept, admin.Renew, false)); !renewed.Changed {
		s.violate(recorded, "the ledger lacks the new certificates", renewed)
	}
}

// promote loses the active host after its standby. The standby has missed a request and its withdrawal.
func (s *simulation) promote(st step) {
	dept := s.paired
	st = s.aboutRegister(st, map[string]int{civil: 1}[dept])
	if _, err := s.promoteStandby(true); err == nil {
		s.violate(truthful, "a standby was promoted beside its active host", dept)
	}
	b := s.register(st, "consent", longLife)
	s.stop(s.standby)
	s.ask(st, b)
	must(s.system(requester).Withdraw(s.ctx, b.id, witnesses()[0], "requested"))
	b.withdrawn = true

	old := s.active[dept]
	s.stop(old)
	s.start(s.standby)
	wait.For(s.t, "the standby lists its losses", func() error {
		listed, err := s.promoteStandby(false)
		if listed.Promoted {
			s.violate(truthful, "a standby was promoted although nobody accepted the loss", listed)
		}
		return err
	})
	must(s.promoteStandby(true))
	s.called["admin.Promote"] = true
	s.loseSince(dept, s.step)
	s.active[dept] = s.standby
	s.standby = old
	s.start(old)
	s.awaitReady()

	s.ask(st, b)
	s.retryDecisions(st, dept)
	s.retryEnded(st)
	s.repair(dept)
}

func (s *simulation) promoteStandby(acceptLoss bool) (admin.Promotion, error) {
	socket := admin.NewClient(filepath.Join(s.NodeDir(exchange.Dept(s.standby)), "data"))
	return admin.Promote().Call(s.ctx, socket, acceptLoss)
}
