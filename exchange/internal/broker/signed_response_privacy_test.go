package broker

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
)

// keeps lists the kinds of record that contain a text, as they are stored and after decryption.
func (s *site) keeps(text []byte) (inTheClear, encrypted []string) {
	for _, kind := range slices.Sorted(maps.Keys(s.store.rows)) {
		s.w.ok(s.store.Each(kind, func(key, raw []byte) error {
			if bytes.Contains(raw, text) {
				inTheClear = append(inTheClear, kind)
			}
			if plain, err := s.keys.OpenLocal(kind, key, raw); err == nil && bytes.Contains(plain, text) {
				encrypted = append(encrypted, kind)
			}
			return nil
		}))
	}
	return inTheClear, encrypted
}

func TestSignedResponseIsEncryptedUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, end := range map[string]func(*world, exchange.Answer){
		"disposal": func(w *world, a exchange.Answer) {
			form := exchange.DisposalForm{Accesses: []uint64{a.Receipt.Index}, How: exchange.Destroyed}
			must[exchange.Certified](w.t)(w.sites[asker].broker.Dispose(w.t.Context(), "counter", form))
		},
		"erasure": func(w *world, a exchange.Answer) {
			w.erase(holder, entryOf(w.t, a))
			w.ok(w.sites[asker].broker.Forget(holder, entryOf(w.t, a)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				a := w.asks(asker, testCase)
				responses := SignedResponsesOf(w.sites[asker].broker)
				kept := must[SignedResponse](t)(responses.Get(t.Context(), "counter", a.ID)).Signed
				inTheClear, encrypted := w.sites[asker].keeps(kept)
				if len(inTheClear) > 0 || !slices.Equal(encrypted, []string{store.KindSigned}) {
					t.Errorf("it is in the clear in %v, and encrypted in %v", inTheClear, encrypted)
				}
				end(w, a)
				if inTheClear, encrypted := w.sites[asker].keeps(kept); len(inTheClear)+len(encrypted) > 0 {
					t.Errorf("it is still in %v and %v", inTheClear, encrypted)
				}
				if _, err := responses.Get(t.Context(), "counter", a.ID); !exchange.Is(err, exchange.NotFound) {
					t.Errorf("got %v, want no response", err)
				}
			})
		})
	}
}

// keyRecorder notes the content keys that it unwraps.
type keyRecorder struct {
	envelope.Unwrapper
	keys [][]byte
}

func (r *keyRecorder) Unwrap(ciphertext []byte) ([]byte, error) {
	key, err := r.Unwrapper.Unwrap(ciphertext)
	r.keys = append(r.keys, bytes.Clone(key))
	return key, err
}

// The signed response and the detail are the only parts of a certificate that arrive encrypted.
func TestSignedResponseHasNoContentKey(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		var sent reply
		honest := w.ask
		w.ask = func(ctx context.Context, from, to exchange.Dept, msg []byte) ([]byte, error) {
			raw, err := honest(ctx, from, to, msg)
			if err != nil {
				return nil, err
			}
			return raw, canon.Unmarshal(raw, &sent)
		}
		a := w.asks(asker, testCase)
		b := w.sites[asker].broker
		got := must[SignedResponse](t)(SignedResponsesOf(b).Get(t.Context(), "counter", a.ID))
		_, entry, err := b.member.Access(holder, sent.Entry)
		w.ok(err)

		opener := b.member.Openers()[0]
		recorder := &keyRecorder{Unwrapper: opener.Unwrapper}
		open := func(context, sealed []byte) []byte {
			return must[[]byte](t)(envelope.Open(gm.Emmansun(), opener.ID, recorder, context, sealed))
		}
		if !bytes.Equal(open(sealContext(entry.Access.Request, entry.ID), sent.Sealed), got.Signed) {
			t.Error("the node keeps something other than the decrypted response")
		}
		detail := open(ledger.BodyContext(entry.ID), sent.Body)
		for _, key := range recorder.keys {
			if bytes.Contains(got.Signed, key) || bytes.Contains(detail, key) {
				t.Error("a content key would be in the certificate")
			}
		}
	})
}
