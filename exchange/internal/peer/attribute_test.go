package peer

import (
	"context"
	"errors"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

func TestErrorsNameTheOtherNode(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind     exchange.Kind
		code     exchange.Code
		wantKind exchange.Kind
		wantCode exchange.Code
	}{
		{exchange.Integrity, exchange.CodeLedgerBroken, exchange.Unavailable, exchange.CodePeerFault},
		{exchange.Internal, exchange.CodeInternal, exchange.Unavailable, exchange.CodePeerFault},
		{exchange.Unavailable, exchange.CodeKeys, exchange.Unavailable, exchange.CodeKeys},
		{exchange.Unavailable, exchange.CodeNoQuorum, exchange.Unavailable, exchange.CodeNoQuorum},
		{exchange.Integrity, exchange.DenyBadValue, exchange.Integrity, exchange.DenyBadValue},
		{exchange.Forged, exchange.CodeSignature, exchange.Forged, exchange.CodeSignature},
	} {
		h := serve(t, &backend{}, func(cfg *ServerConfig) {
			cfg.Services = func() (*ServerConfig, error) {
				return nil, &exchange.Error{Kind: c.kind, Code: c.code, Msg: "this node fails", Hint: "check this node"}
			}
		})
		for _, path := range []string{pathAsk, pathPiece, pathCorrection, pathDetails, pathJoint, pathVerdict,
			pathBatch, pathEmergency, pathCitizen, pathWatch, pathRoll} {
			_, err := h.client.call(t.Context(), "test", "minzheng", path, nil)
			e := exchange.AsError(err)
			if e.Kind != c.wantKind || e.Code != c.wantCode || e.Peer != "minzheng" ||
				!strings.Contains(e.Msg, "minzheng") || strings.Contains(e.Error()+e.Hint, "this node") {
				t.Errorf("%s on %s: %#v", c.code, path, e)
			}
		}
	}
}

func TestFaultsKeepTheirMeaningForTheLedger(t *testing.T) {
	t.Parallel()
	h := serve(t, &backend{propose: func(context.Context, []byte) error { panic("after proposing") }}, nil)
	if err := h.client.Forward(t.Context(), "minzheng", nil); !errors.Is(err, ledger.ErrUndetermined) {
		t.Errorf("the leader fails: %v", err)
	}
	e := attribute(&exchange.Error{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken,
		Msg: "this node has another root"}, "minzheng", pathCosign)
	if e.Kind != exchange.Integrity || e.Msg != "the node of minzheng reports: that node has another root" {
		t.Errorf("a fork: %#v", e)
	}
}
