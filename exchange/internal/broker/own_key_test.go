package broker

import (
	"crypto/rand"
	"encoding/hex"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// people has the revocation lists of people's CAs for every node.
type people struct {
	clock func() time.Time
	lists atomic.Pointer[cert.PersonLists]
}

func (p *people) revoked(chain []byte, relied time.Time) error {
	lists := p.lists.Load()
	if lists == nil {
		lists = &cert.PersonLists{}
	}
	return lists.Check(chain, relied, p.clock())
}

// citizens is a CA that certifies people's own keys.
type citizens struct {
	*cert.CA
	w *world
	n uint64 // of its last revocation list
}

func (w *world) citizens() *citizens {
	w.t.Helper()
	ca, _, err := cert.NewCA("citizens", gm.NewSigner(w.engine, must[*gm.PrivateKey](w.t)(gm.GenerateKey(rand.Reader))), w.base.Add(-time.Hour), 5*365*24*time.Hour)
	w.ok(err)
	return &citizens{CA: ca, w: w}
}

// trust has the authority name the CA in its baseline.
func (c *citizens) trust() {
	root := c.w.engine.Sum(c.Root().DER())
	c.w.baseline("forbid:", "certifiers: [{code: citizens, zh: 公民证书, en: Citizens, root: "+hex.EncodeToString(root[:])+"}]\nforbid:")
}

// baseline has the authority publish the usual one with something else in it.
func (w *world) baseline(replace ...string) {
	w.t.Helper()
	text := strings.NewReplacer(replace...).Replace(baselineText)
	w.decree(ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Set,
		Content:  must[[]byte](w.t)(rule.EncodeBundle(map[string][]byte{rule.BaselineFile: []byte(text)})),
		Replaces: w.factRef(ledger.FactBaseline, string(exchange.Authority)).Version})
}

// revoke publishes the CA's next list, for a month.
func (c *citizens) revoke(gone ...cert.Revoked) {
	c.w.t.Helper()
	c.n++
	list := must[[]byte](c.w.t)(c.IssueRevocations(gone, c.n, c.w.now(), c.w.now().Add(30*24*time.Hour)))
	c.w.people.lists.Store(must[*cert.PersonLists](c.w.t)(cert.ReadPersonLists(cert.EncodeRevocations(list))))
}

// holderOfKey is somebody with an SM2 key of their own.
type holderOfKey struct {
	w     *world
	key   *gm.PrivateKey
	chain []byte
}

func (c *citizens) certify(s exchange.Subject, life time.Duration) holderOfKey {
	c.w.t.Helper()
	h := holderOfKey{w: c.w, key: must[*gm.PrivateKey](c.w.t)(gm.GenerateKey(rand.Reader))}
	h.chain = must[[]byte](c.w.t)(c.IssuePerson(cert.Person{ID: s.ID, Key: h.key.Public()}, c.w.now(), life))
	return h
}

func (h holderOfKey) sign(nonce string, signed []byte) *exchange.OwnSignature {
	h.w.t.Helper()
	sig := must[gm.Signature](h.w.t)(h.w.engine.Sign(h.key, signed))
	return &exchange.OwnSignature{Certificate: h.chain, Nonce: nonce, Value: sig.ASN1()}
}

// ownForm is the wife's consent, to be signed by herself.
func (w *world) ownForm(reads uint32) exchange.ConsentForm {
	f := w.form(reads)
	f.Channel, f.Evidence, f.Officers = "subject_key", nil, nil
	return f
}

// consent returns the form with its signature, and what takes it back.
func (h holderOfKey) consent(f exchange.ConsentForm) (exchange.ConsentForm, exchange.OwnSignature) {
	h.w.t.Helper()
	s := must[exchange.ToSign](h.w.t)(h.w.sites[asker].broker.consents.ToSign(h.w.t.Context(), "counter", f))
	f.NotBefore, f.Signature = s.NotBefore, h.sign(s.Nonce, s.Consent)
	return f, *h.sign(s.Nonce, s.Withdrawal)
}

func (w *world) register(key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	return w.sites[asker].broker.consents.Register(w.t.Context(), "counter", key, f)
}

// TestOwnKey: what a person has signed themselves opens what they have signed, also where the
// holder wants to hear from them; it is registered once, and ended by the same key at either party.
func TestOwnKey(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca := w.citizens()
		ca.trust()
		ca.revoke()
		w.publishRule("onward: deny", "onward: deny\nassurance: [C1]\nconfirm: required")
		w.wantCodes(w.refused(w.consent(5)), exchange.DenyAssurance, exchange.DenyUnconfirmed)
		her := ca.certify(wife(), 24*time.Hour)
		for _, at := range []exchange.Dept{asker, holder} {
			form, back := her.consent(w.ownForm(5))
			info := must[exchange.AuthorityInfo](t)(w.register("own"+string(at), form))
			if info.State != string(policy.StateActive) {
				t.Errorf("registered, it is %s", info.State)
			}
			w.wantCodes(w.refused(info.ID))
			again, err := w.register("again"+string(at), form)
			if err != nil || again.ID != info.ID || again.Reads != 1 {
				t.Errorf("the same signature under another key: %+v, %v", again, err)
			}
			if _, err := w.sites[at].broker.consents.WithdrawSigned(t.Context(), "app", info.ID, *form.Signature); !exchange.Is(err, exchange.Invalid) {
				t.Errorf("%s takes the consent itself for its withdrawal: %v", at, err)
			}
			if _, err := w.sites[asker].broker.consents.Narrow(t.Context(), "counter", info.ID, atWindow, exchange.Narrowing{MaxReads: 4}); !exchange.Is(err, exchange.Conflict) {
				t.Errorf("the department changes what she has signed: %v", err)
			}
			mallory := ca.certify(stranger(), time.Hour)
			if _, err := w.sites[at].broker.consents.WithdrawSigned(t.Context(), "app", info.ID, *mallory.sign(back.Nonce, gm.Preimage(exchange.DomainWithdrawal, exchange.Withdrawal(origin, back.Nonce)))); !exchange.Is(err, exchange.Invalid) {
				t.Errorf("%s lets somebody else withdraw it: %v", at, err)
			}
			w.wantCodes(w.refused(info.ID))
			if gone, err := w.sites[at].broker.consents.WithdrawSigned(t.Context(), "app", info.ID, back); err != nil || gone.State != string(policy.StateWithdrawn) {
				t.Errorf("%s: %+v, %v", at, gone, err)
			}
			w.wantCodes(w.refused(info.ID), exchange.DenyWithdrawn)
			wider := form
			wider.MaxReads++
			if other, err := w.register("wider"+string(at), wider); !exchange.Is(err, exchange.Invalid) {
				t.Errorf("the signature of another consent: %+v, %v", other, err)
			}
			// What was taken back does not come again, whoever has kept the signature.
			if after, err := w.register("later"+string(at), form); err != nil || after.State != string(policy.StateWithdrawn) {
				t.Errorf("registered after its end: %+v, %v", after, err)
			}
		}
	})
}

// TestOwnKeyRefused: the requester's node refuses a signature that the holder would not take.
func TestOwnKeyRefused(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca := w.citizens()
		her := ca.certify(wife(), 24*time.Hour)
		form, _ := her.consent(w.ownForm(5))
		if _, err := w.register("unnamed", form); exchange.AsError(err).Pointer != "/signature" {
			t.Errorf("by a CA that the authority does not name: %v", err)
		}
		ca.trust()
		for name, change := range map[string]func(f *exchange.ConsentForm){
			"another case": func(f *exchange.ConsentForm) { f.Case = "ZJ-2026-0999" },
			"a wider view": func(f *exchange.ConsentForm) {
				f.Views = append(slices.Clip(f.Views), exchange.ItemView{Item: marriage, View: value("registered_on")})
			},
			"more reads":        func(f *exchange.ConsentForm) { f.MaxReads++ },
			"for longer":        func(f *exchange.ConsentForm) { f.NotAfter = f.NotAfter.Add(time.Second) },
			"another notice":    func(f *exchange.ConsentForm) { f.Notice.Hash = strings.Repeat("5b", 32) },
			"another person":    func(f *exchange.ConsentForm) { f.Subject = stranger() },
			"another nonce":     func(f *exchange.ConsentForm) { f.Signature.Nonce = strings.Repeat("5b", 16) },
			"somebody else's":   func(f *exchange.ConsentForm) { *f, _ = ca.certify(stranger(), time.Hour).consent(w.ownForm(5)) },
			"garbage for a key": func(f *exchange.ConsentForm) { f.Signature.Certificate = []byte{0x30, 0} },
			"kept for later": func(f *exchange.ConsentForm) {
				*f = w.ownForm(5)
				f.NotBefore = w.now().Add(time.Hour)
				*f, _ = her.consent(*f)
			},
			"no beginning":   func(f *exchange.ConsentForm) { f.NotBefore = time.Time{} },
			"with witnesses": func(f *exchange.ConsentForm) { f.Officers = []exchange.Operator{handler, reviewer} },
			"at a window":    func(f *exchange.ConsentForm) { f.Channel = "window" },
		} {
			f, _ := her.consent(w.ownForm(5))
			change(&f)
			if _, err := w.register(rand.Text(), f); !exchange.Is(err, exchange.Invalid) {
				t.Errorf("%s: %v", name, err)
			}
		}
		if _, authorities := w.pairFacts(); authorities != 0 {
			t.Errorf("%d consents came onto the ledger", authorities)
		}
	})
}

// lie puts a record on the ledger as a requester's node could that runs a program of its own.
func (w *world) lie(form exchange.ConsentForm, change func(r *authority.Record)) string {
	w.t.Helper()
	b := w.sites[asker].broker
	own, _, err := b.member.Reader.OwnID(*form.Signature)
	w.ok(err)
	r := must[authority.Record](w.t)(authority.FromConsent(own, asker, form, profile.CN(), w.now()))
	change(&r)
	return w.sites[asker].forgeBasis(r)
}

// TestOwnKeyForged: a requester that lies gets nothing on what nobody has signed, nor on what was
// signed for something else, too long ago, or with a key that does not count.
func TestOwnKeyForged(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca, unknown := w.citizens(), w.citizens()
		ca.trust()
		ca.revoke()
		her := ca.certify(wife(), 40*24*time.Hour)
		ask := func(form exchange.ConsentForm, change func(r *authority.Record)) []exchange.Code {
			t.Helper()
			id := w.lie(form, change)
			q := question(id)
			if r, _, err := w.sites[asker].broker.consents.Record(t.Context(), id); err == nil {
				q.Case = r.Case
			}
			return codesIn(must[exchange.Answer](t)(w.askWith(rand.Text(), q)).Reasons)
		}
		signed := func(h holderOfKey) exchange.ConsentForm { f, _ := h.consent(w.ownForm(5)); return f }
		same := func(*authority.Record) {}
		w.wantCodes(ask(signed(her), same)) // the negative control
		for name, test := range map[string]struct {
			form   exchange.ConsentForm
			change func(r *authority.Record)
		}{
			"replayed for another case": {signed(her), func(r *authority.Record) { r.Case = "ZJ-2026-0999" }},
			"with more reads":           {signed(her), func(r *authority.Record) { r.Use.MaxReads = 10 }},
			"for longer":                {signed(her), func(r *authority.Record) { r.NotAfter += 3600 }},
			"with a wider view": {signed(her), func(r *authority.Record) {
				r.Views = append(slices.Clip(r.Views), exchange.ItemView{Item: marriage, View: value("registered_on")})
			}},
			"under another id":                {signed(her), func(r *authority.Record) { r.ID = ledger.NewID() }},
			"signed by another person":        {signed(ca.certify(stranger(), time.Hour)), same},
			"by a CA of their own":            {signed(unknown.certify(wife(), time.Hour)), same},
			"with a signature of nothing":     {signed(her), func(r *authority.Record) { r.Collection.Own.Signature = gm.Signature{1} }},
			"with the key's certificate only": {signed(her), func(r *authority.Record) { r.Collection.Own.Chain = cert.Leaf(r.Collection.Own.Chain) }},
		} {
			if got := ask(test.form, test.change); !slices.Equal(got, []exchange.Code{exchange.DenySubjectKey}) {
				t.Errorf("%s: denied because of %v", name, got)
			}
		}
		// Another department asks on what was signed for this one.
		elsewhere := signed(her)
		b := w.sites[other].broker
		r := must[authority.Record](t)(authority.FromConsent(must[ledger.ID](t)(firstOf(b.member.Reader.OwnID(*elsewhere.Signature))), other, elsewhere, profile.CN(), w.now()))
		forged := w.sites[other].forgeBasis(r)
		w.wantCodes(codesIn(must[exchange.Answer](t)(b.Ask(t.Context(), "counter", "elsewhere", question(forged))).Reasons), exchange.DenySubjectKey)

		old, short := signed(her), signed(ca.certify(wife(), time.Hour))
		w.pass(exchange.SignedWithin + time.Minute)
		w.wantCodes(ask(old, same), exchange.DenySubjectKey)
		w.wantCodes(ask(short, func(r *authority.Record) { r.NotBefore = w.now().Unix() }), exchange.DenySubjectKey)
		if n := w.sites[holder].source.opened(); n != 1 {
			t.Errorf("the source was opened %d times", n)
		}
	})
}

func firstOf[A, B any](a A, _ B, err error) (A, error) { return a, err }

// TestOwnKeyRevoked: a stolen key ends what it has signed, and while nobody can tell whether one
// was, the holder gives nothing. What was decided before can still be judged.
func TestOwnKeyRevoked(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca := w.citizens()
		ca.trust()
		her := ca.certify(wife(), 24*time.Hour)
		form, _ := her.consent(w.ownForm(9))
		id := must[exchange.AuthorityInfo](t)(w.register("own", form)).ID
		w.wantCodes(w.refused(id), exchange.DenySubjectKey)
		ca.revoke()
		w.wantCodes(w.refused(id))
		who, _, err := cert.InspectLicensed(her.chain[:len(her.chain)-len(ca.Root().DER())], cert.Signing)
		w.ok(err)
		w.pass(time.Minute)
		ca.revoke(cert.Revoked{Serial: who.Serial, At: w.now(), Reason: cert.Superseded})
		w.wantCodes(w.refused(id)) // a card that was replaced
		ca.revoke(cert.Revoked{Serial: who.Serial, At: w.now(), Reason: cert.KeyCompromise})
		w.wantCodes(w.refused(id), exchange.DenySubjectKey)
		w.wantRejudged(w.draft(holder, "onward: deny", "onward: deny\nassurance: [C2]"), "subject-key", "allowed -> assurance", "allowed -> assurance", "subject-key")
	})
}

// TestOwnKeyNarrowed: a requester that has its consent cover less than was signed gets nothing on it,
// whatever it has shown the holder before: others would find the holder's decision wrong.
func TestOwnKeyNarrowed(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca := w.citizens()
		ca.trust()
		ca.revoke()
		form, _ := ca.certify(wife(), time.Hour).consent(w.ownForm(5))
		id := must[exchange.AuthorityInfo](t)(w.register("own", form)).ID
		wide := w.request(question(id)).Authority
		r := must[authority.Record](t)(authority.Decode(wide.Record))
		r.Use.MaxReads = 4
		w.sites[asker].forgeNarrowing(id, r)
		signed := w.request(question(id))
		signed.Authority = wide
		w.denial(must[[]byte](t)(w.sites[holder].broker.Answer(t.Context(), asker, w.signed(w.members[asker], signed))))
		w.wantCodes(w.refused(id), exchange.DenySubjectKey)
	})
}

// TestOwnKeyTakenBackBefore: who thinks otherwise before their consent is registered has it ended
// for good, at whichever department they say so.
func TestOwnKeyTakenBackBefore(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		ca := w.citizens()
		ca.trust()
		ca.revoke()
		her := ca.certify(wife(), 24*time.Hour)
		for _, at := range []exchange.Dept{asker, holder} {
			form, back := her.consent(w.ownForm(5))
			own, _, err := w.sites[at].broker.member.Reader.OwnID(*form.Signature)
			w.ok(err)
			if _, err := w.sites[at].broker.consents.WithdrawSigned(t.Context(), "app", own.String(), back); !exchange.Is(err, exchange.NotFound) {
				t.Errorf("taken back at %s before there is one: %v", at, err)
			}
			w.sites[at].restart()
			info, err := w.register("kept"+string(at), form)
			if at == asker {
				if !exchange.Is(err, exchange.Conflict) {
					t.Errorf("registered after that: %+v, %v", info, err)
				}
				continue
			}
			w.ok(err) // the one that asks has not heard of it
			w.wantCodes(w.refused(info.ID), exchange.DenySubjectKey)
		}
	})
}
