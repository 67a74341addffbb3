package signing

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/policy/rule"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type officer struct {
	exchange.Administrator
	keys *keyring.Keyring
}

func newOfficer(id string) officer {
	keys := must(keyring.Generate(gm.Emmansun()))
	key := rule.AdminKey(keys.SignPublic())
	return officer{exchange.Administrator{ID: id, Role: exchange.OwnerAdmin, Key: key}, keys}
}

func TestRequestLife(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := NewRequests(gm.Emmansun(), "origin", time.Now)
		alice, bob := newOfficer("a"), newOfficer("b")
		var result error
		runs := 0
		request := NewStatementRequest(Statement{}, "/back", func(_ context.Context, s Signed) (string, error) {
			if runs++; s.Signer != "a" || s.Verify(gm.Emmansun()) != nil {
				t.Errorf("the action gets %+v", s)
			}
			return "/next", result
		})
		sign := func(by, with officer, id string, want State, wantRuns int) error {
			t.Helper()
			sig := must(with.keys.Sign(Domain, request.Body))
			reply, err := q.Handle(t.Context(), by.Administrator, Command{Verb: VerbSign, ID: id, Signature: sig[:]})
			if reply != (Receipt{want}) || runs != wantRuns {
				t.Errorf("got %v after %d runs, want %s after %d", reply, runs, want, wantRuns)
			}
			return err
		}
		replaced, id := q.Add("a", request), q.Add("a", request)
		_ = sign(alice, alice, replaced, Unknown, 0)
		_ = sign(bob, bob, id, Unknown, 0)
		if err := sign(alice, bob, id, Waiting, 0); !errors.Is(err, errCommand) {
			t.Errorf("another key's signature: %v", err)
		}
		result = &exchange.Error{Kind: exchange.Unavailable}
		_ = sign(alice, alice, id, Waiting, 1)
		result = nil
		_ = sign(alice, alice, id, Done, 2)
		_ = sign(alice, alice, id, Done, 2)
		if q.Decline("a", id) != Done || q.Status("a", id).Next != "/next" {
			t.Errorf("status %+v", q.Status("a", id))
		}

		result, id = errors.New("failed"), q.Add("a", request)
		_ = sign(alice, alice, id, Failed, 3)
		_ = sign(alice, alice, id, Failed, 3)
		id = q.Add("a", request)
		q.Decline("a", id)
		_ = sign(alice, alice, id, Declined, 3)
		id = q.Add("a", request)
		time.Sleep(Lifetime)
		_ = sign(alice, alice, id, Expired, 3)
	})
}

func TestWaitReturnsAtOwnRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := NewRequests(gm.Emmansun(), "origin", time.Now)
		time.AfterFunc(time.Second, func() { q.Add("b", Request{}) })
		time.AfterFunc(2*time.Second, func() { q.Add("a", Request{}) })
		shown := ""
		for _, want := range []time.Duration{2 * time.Second, MaxWait} {
			start := time.Now()
			reply := must(q.Handle(t.Context(), exchange.Administrator{ID: "a"}, Command{Verb: VerbWait, ID: shown}))
			if shown = reply.(Inbox).ID; shown == "" || time.Since(start) != want {
				t.Errorf("request %q after %v, want one after %v", shown, time.Since(start), want)
			}
		}
	})
}
