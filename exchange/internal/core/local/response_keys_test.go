package local

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

func TestResponsesShareAKeyForAShortTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var counts gm.Counts
		e := gm.Count(gm.Emmansun(), &counts)
		newRequester := func() (*Member, envelope.Recipient) {
			keys, err := keyring.Generate(e)
			if err != nil {
				t.Fatal(err)
			}
			to := envelope.Recipient{ID: envelope.KeyID(e, keys.EncPublic()), Key: keys.EncPublic()}
			return &Member{Config: Config{Engine: e, Openers: func() []Opener { return []Opener{{to.ID, keys}} }}}, to
		}
		holder := &Member{Config: Config{Engine: e}}
		requester, toRequester := newRequester()
		other, toOther := newRequester()
		exchange := func(p *Member, to envelope.Recipient, context string) (sealed []byte) {
			sealed, err := holder.SealResponse(to, []byte(context), []byte("married"))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := p.UnsealResponse([]byte(context), sealed); err != nil || string(got) != "married" {
				t.Fatalf("response %s: %q, %v", context, got, err)
			}
			return sealed
		}
		wrapped, unwrapped := counts.Encrypted.Load(), counts.Decrypted.Load()
		wantKeys := func(n uint64) {
			t.Helper()
			if w, u := counts.Encrypted.Load()-wrapped, counts.Decrypted.Load()-unwrapped; w != n || u != n {
				t.Errorf("%d keys were wrapped and %d unwrapped, want %d", w, u, n)
			}
		}

		exchange(requester, toRequester, "1")
		second := exchange(requester, toRequester, "2")
		wantKeys(1)
		if _, err := requester.UnsealResponse([]byte("1"), second); !errors.Is(err, envelope.ErrOpen) {
			t.Errorf("one response opens as another: %v", err)
		}
		if _, err := other.UnsealResponse([]byte("2"), second); !errors.Is(err, envelope.ErrNotRecipient) {
			t.Errorf("another department opens the response: %v", err)
		}
		exchange(other, toOther, "3")
		wantKeys(2)

		time.Sleep(responseKeyLife)
		synctest.Wait()
		if kept := len(holder.responseKeys.sealers) + len(requester.responseKeys.unwrapped); kept > 0 {
			t.Errorf("idle nodes keep %d keys", kept)
		}
		exchange(requester, toRequester, "4")
		wantKeys(3)
		if _, err := requester.Unseal([]byte("2"), second); err != nil { // as earlier versions open it
			t.Errorf("a response does not open by itself: %v", err)
		}
	})
}
