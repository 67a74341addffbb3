package consent

import (
	"bytes"
	"context"
	"encoding/hex"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// CheckRevoked takes back what a revocation list contradicts, or what none confirms, and what the
// subject has taken back here before it was registered.
func (m *Manager) CheckRevoked(q decision.Request, r *decision.Reading) {
	if !r.Facts.Authority.OwnKey {
		return
	}
	err := m.notTakenBack(q.Authority.Key)
	if err == nil {
		err = m.cfg.PersonRevoked(r.Own.Chain, r.Own.Registered)
	}
	if err != nil {
		m.member.Log.Warn("rejected a digitally signed consent", "requester", string(r.Facts.Requester), "err", err)
		r.Facts.Authority.OwnKey = false
	}
}

// ToSign returns what a subject signs to give the consent with a key of their own, and to take
// it back. Who may not be asked is not.
func (m *Manager) ToSign(ctx context.Context, system string, f exchange.ConsentForm) (exchange.ToSign, error) {
	if err := m.mayAsk(ctx, system, f.Covered); err != nil {
		return exchange.ToSign{}, err
	}
	law, err := m.member.Law(ctx)
	if err == nil {
		_, err = m.cfg.Notices.CheckShown(law, f.Notice)
	}
	if err != nil {
		return exchange.ToSign{}, err
	}
	if f.NotBefore.IsZero() {
		f.NotBefore = m.member.Clock()
	}
	drawn := local.Nonce()
	s := exchange.ToSign{Nonce: hex.EncodeToString(drawn[:16]), NotBefore: f.NotBefore.UTC().Truncate(time.Second)}
	s.Consent = gm.Preimage(exchange.DomainConsent, f.Statement(m.member.Ledger.Origin(), m.member.Self, s.Nonce))
	s.Withdrawal = gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(m.member.Ledger.Origin(), s.Nonce))
	return s, nil
}

// ownID returns the id of the consent that a subject gives or takes back with a signature.
func (m *Manager) ownID(s exchange.OwnSignature) (ledger.ID, gm.PublicKey, error) {
	id, key, err := m.member.Reader.OwnID(s)
	if err != nil {
		return id, key, badSignature("broker.ownID", "the signature's nonce or certificate cannot be read: "+err.Error(), err)
	}
	return id, key, nil
}

func badSignature(op, msg string, err error) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: "/signature", Msg: msg, Err: err,
		Hint: "have the subject sign what POST /api/v1/authorities/statement returns, and send it with their certificate and those of its CAs, the root's last"}
}

// checkOwn refuses a signed consent that the holder would deny.
func (m *Manager) checkOwn(ctx context.Context, r authority.Record) error {
	base, err := m.member.Baseline(ctx)
	if err != nil {
		return err
	}
	if err := m.member.Reader.OwnSigned(base, r, m.member.Clock()); err != nil {
		return badSignature("broker.Register", "the subject's signature is invalid: "+err.Error(), err)
	}
	return nil
}

// WithdrawSigned is Withdraw on the word of the subject alone, signed with the key that gave the
// consent. Both parties can tell that it is that key, also one that has no record of the consent.
func (m *Manager) WithdrawSigned(ctx context.Context, system, id string, s exchange.OwnSignature) (exchange.AuthorityInfo, error) {
	own, key, err := m.ownID(s)
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	if own.String() != id {
		return exchange.AuthorityInfo{}, badSignature("broker.TakeBack",
			"the consent was signed with another key or nonce", nil)
	}
	sig, err := gm.ParseSignature(s.Value)
	if err != nil || !m.member.Engine.Verify(key, gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(m.member.Ledger.Origin(), s.Nonce)), sig) {
		return exchange.AuthorityInfo{}, badSignature("broker.TakeBack",
			"the signature does not match this withdrawal", err)
	}
	defer m.member.DB.Lock(ownLock(s.Nonce))()
	info, err := m.end(ctx, id, withdrawal{System: system, Reason: signedReason}, withoutWitness)
	if !exchange.Is(err, exchange.NotFound) {
		return info, err
	}
	if err := m.member.Mark(ctx, lifecycle.Mark{Topic: takenBackTopic, ID: ledger.ID(own)}); err != nil {
		return info, err
	}
	if err := m.withdrawals.Put(takenBackKey(id), withdrawal{System: system, Reason: signedReason}); err != nil {
		return info, err
	}
	return info, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.TakeBack",
		Msg:  "no such consent is registered; this department will refuse it from now on",
		Hint: "if the consent was signed less than a day ago, withdraw it at the other department too"}
}

// withoutWitness lets a withdrawal pass for which the person needs nobody's word.
func withoutWitness(exchange.AuthorityInfo) error { return nil }

// ownLock is held while a consent that its subject has signed is registered or taken back.
func ownLock(nonce string) string { return "own\x00" + nonce }

// A subject may think otherwise before the department that asks has registered the consent: the
// ledger cannot withdraw what it does not have, so this department remembers it.
func takenBackKey(id string) []byte { return []byte("taken back " + id) }

func (m *Manager) notTakenBack(id string) error {
	_, known, err := m.withdrawals.Get(takenBackKey(id))
	if err == nil && known {
		err = &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeStale, Op: "broker.Register",
			Msg: "the signer has withdrawn this consent", Hint: "have them sign a new consent"}
	}
	return err
}

// signedReason is kept of a withdrawal that the subject has signed.
const signedReason = "subject-key"

// sameOwn refuses a form that comes with the signature of another consent, which is registered: the
// answer would be how that one stands.
func (m *Manager) sameOwn(id ledger.ID, f exchange.ConsentForm, law profile.Profile) error {
	record, err := authority.FromConsent(id, m.member.Self, f, law, f.NotBefore) // it may have ended since
	if err != nil {
		return badSignature("broker.Register", err.Error(), err)
	}
	raw, err := record.Encode()
	if err != nil {
		return err
	}
	_, err = m.ownSalt(id, raw)
	return err
}

// ownSalt returns the salt for a signed consent or a court order: that of the first time,
// since what was appended then may still come.
func (m *Manager) ownSalt(id ledger.ID, record []byte) (gm.Digest, error) {
	before, known, err := m.authorities.Get([]byte(id.String()))
	switch {
	case err != nil || !known:
		return local.Nonce(), err
	case !bytes.Equal(before.Record, record):
		return gm.Digest{}, badSignature("broker.Register", "this nonce was used for another consent", nil)
	}
	return before.Salt, nil
}
