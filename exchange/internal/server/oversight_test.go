package server_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/server"
)

// everyField returns flags and reviews with all fields set, which rig.call holds against the contract.
type everyField struct{ query exchange.FlagQuery }

func (*everyField) Flag(context.Context, string, string) (exchange.Flag, error) {
	return exchange.Flag{ID: someID, Rule: "bulk-reads", State: exchange.FlagMuted, Department: "zhujian",
		Operator: "zj-1",
		Unit:     "城关镇", Officer: "audit", Entries: []uint64{7}, Raised: noon, Updated: noon, Review: someID,
		First: noon,
		Last:  noon, Truncated: true,
		Reasons: []exchange.FlagReason{{Rule: "bulk-reads", Variant: "hour", Observed: 2, Threshold: 1, Base: 1}},
		Mutes:   []exchange.FlagMute{{By: "audit", At: noon, Until: noon, Reason: "a batch", LiftedBy: "audit"}}}, nil
}

func (e *everyField) Flags(ctx context.Context, _ string, q exchange.FlagQuery) ([]exchange.Flag, string, error) {
	e.query = q
	f, err := e.Flag(ctx, "", "")
	return []exchange.Flag{f}, someID, err
}

func (*everyField) Review(context.Context, string, string) (exchange.Review, error) {
	return exchange.Review{ID: someID, State: exchange.ReviewClosed, Flag: someID, Rule: "bulk-reads",
		Operators: []exchange.ReviewedOperator{{Department: "zhujian", Operator: "zj-1"}}, Viewers: []string{"audit"},
		Entries: []uint64{7}, Opened: noon, Updated: noon, Due: noon, Justification: "why",
		Verdict: exchange.VerdictMisuse,
		Reason:  "because", Commitment: &exchange.VerdictCommitment{State: exchange.CommitmentVerified, Entry: 9,
			Digest: leaf, Salt: []byte{1}, Signed: []byte{2}},
		Steps: []exchange.ReviewStep{{Action: exchange.StepSuspended, By: "audit", At: noon, Text: "stop",
			Verdict: exchange.VerdictMisuse, Due: noon, Operator: "zj-1"}}}, nil
}

func (*everyField) Reviews(context.Context, string, exchange.ReviewQuery) ([]exchange.Review, string, error) {
	return nil, "", nil
}

func TestFlagsAndReviews(t *testing.T) {
	t.Parallel()
	backend := &everyField{}
	r := newRig(t, func(c *server.Config) { c.Oversight = backend })
	const list = "/api/v1/flags?state=open&rule=bulk-reads&since=2026-01-02T03:04:05Z"
	var page api.FlagPage
	if err := json.Unmarshal(r.call(t, "GET", list, "").Body.Bytes(), &page); err != nil || !page.AsOf.Before(noon) {
		t.Fatalf("got %+v, %v", page, err)
	}
	r.call(t, "GET", list+"&limit=3&cursor="+page.Next, "")
	if want := (exchange.FlagQuery{State: exchange.FlagOpen, Rule: "bulk-reads",
		Page:  exchange.Page{Cursor: someID, Limit: 3},
		Since: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}); backend.query != want {
		t.Errorf("got the query %+v, want %+v", backend.query, want)
	}
	r.call(t, "GET", "/api/v1/flags?since=2026-01-02", "")
	if want := time.Date(2026, 1, 1, 16, 0, 0, 0, time.UTC); !backend.query.Since.Equal(want) {
		t.Errorf("a date begins at %v, want %v", backend.query.Since, want)
	}
	for target, want := range map[string]int{
		"/api/v1/flags/" + someID:           http.StatusOK,
		"/api/v1/reviews":                   http.StatusOK,
		"/api/v1/reviews/" + someID:         http.StatusOK,
		"/api/v1/reviews/7":                 http.StatusBadRequest,
		"/api/v1/reviews?since=today":       http.StatusBadRequest,
		"/api/v1/reviews?rule=bulk-reads":   http.StatusBadRequest,
		"/api/v1/flags?cursor=" + page.Next: http.StatusBadRequest, // of other conditions
	} {
		if w := r.call(t, "GET", target, ""); w.Code != want {
			t.Errorf("%s: got %d, want %d", target, w.Code, want)
		}
		if w := r.call(t, "GET", target, "", "Authorization", "Bearer "+narrow); w.Code != http.StatusForbidden {
			t.Errorf("%s without the scope: got %d", target, w.Code)
		}
	}
	if w := newRig(t).call(t, "GET", "/api/v1/flags", ""); w.Code != http.StatusNotFound {
		t.Errorf("without a backend: got %d", w.Code)
	}
}
