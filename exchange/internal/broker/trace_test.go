package broker

import (
	"bytes"
	"context"
	"encoding/hex"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/tracing"
)

func TestUnreachableHolderLeavesTheExchangeID(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		q := question(w.consent(1))
		var sent []byte // as the requester has stored it
		w.ask = func(_ context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
			sent = msg
			return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy}
		}
		trace := tracing.New()
		_, err := w.sites[asker].broker.Ask(tracing.With(t.Context(), trace), "counter", "key", q)
		id := must[decision.Request](t)(local.ReadUnverified(sent)).ID.String()
		if err == nil || trace.Exchange() != id {
			t.Errorf("the trace has exchange %q, want %s: %v", trace.Exchange(), id, err)
		}
		raw := must[[]byte](t)(hex.DecodeString(trace.ID()))
		if bytes.Contains(sent, []byte(trace.ID())) || bytes.Contains(sent, raw) {
			t.Error("the signed request has the trace id")
		}
		_, err = w.askWith("key", q) // without a trace, as a background job asks
		log := w.logs.String()
		if err == nil || !strings.Contains(log, "exchange request sent") || !strings.Contains(log, id) {
			t.Errorf("%v, and the log has %s", err, log)
		}
	})
}
