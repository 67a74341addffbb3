package broker

import (
	"context"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
)

func (w *world) wantUndecided(err error) {
	w.t.Helper()
	if entries := w.accesses(asker); !exchange.Is(err, exchange.Unavailable) || len(entries) > 0 {
		w.t.Fatalf("got %v and %d entries, want a retryable error and none", err, len(entries))
	}
}

// tagsAway is a keyring whose agent does not answer for the names of quota counters.
type tagsAway struct{ local.Keys }

func (k tagsAway) LocalTag(purpose string, data []byte) (gm.Digest, error) {
	if purpose != "use" {
		return k.Keys.LocalTag(purpose, data)
	}
	return gm.Digest{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeKeys}
}

func TestNodeThatIsBehindDecidesNothing(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	t.Run("behind the requester", func(t *testing.T) {
		c.play(t, func(t *testing.T, w *world) {
			w.hold(holder, true)
			q := question(w.consent(1))
			_, err := w.askWith("k", q)
			w.wantUndecided(err)
			w.hold(holder, false)
			if got := must[exchange.Answer](t)(w.askWith("k", q)); got.Outcome != exchange.Allowed {
				t.Errorf("the same key: %s for %v", got.Outcome, got.Reasons)
			}
		})
	})
	t.Run("claimed entries do not exist", func(t *testing.T) {
		c.play(t, func(t *testing.T, w *world) {
			q := question(w.consent(1))
			_, key, err := w.sites[asker].broker.member.Signer("test")
			w.ok(err)
			inflated := w.request(q)
			inflated.Seen = 1 << 60
			msg := must[[]byte](t)(local.Sign(key, decision.DomainRequest, inflated))
			_, err = w.sites[holder].broker.Answer(t.Context(), asker, msg)
			w.wantUndecided(err)
			if got := must[exchange.Answer](t)(w.askWith("k", q)); got.Outcome != exchange.Allowed {
				t.Errorf("the next request: %s for %v", got.Outcome, got.Reasons)
			}
		})
	})
	t.Run("cut off for lack of its keys", func(t *testing.T) {
		c.play(t, func(t *testing.T, w *world) {
			q := question(w.consent(1))
			w.sites[holder].reconfigure(func(cfg *siteConfig) {
				cfg.Keys = tagsAway{cfg.Keys}
				cfg.CatchUp = func(context.Context) error {
					return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum}
				}
			})
			_, err := w.askWith("k", q)
			if w.wantUndecided(err); exchange.AsError(err).Code != exchange.CodeKeys {
				t.Errorf("got %v, want %s", err, exchange.CodeKeys)
			}
		})
	})
	t.Run("both behind the leader", func(t *testing.T) {
		c.play(t, func(t *testing.T, w *world) {
			unknown := question(w.consent(1))
			unknown.Item = "civil/published-a-moment-ago"
			for _, s := range w.sites {
				s.broker.member.CatchUp = func(context.Context) error {
					return &exchange.Error{Kind: exchange.Unavailable}
				}
			}
			for key, q := range map[string]exchange.Question{"denied": question(""), "not found": unknown} {
				_, err := w.askWith(key, q)
				w.wantUndecided(err)
			}
		})
	})
}
