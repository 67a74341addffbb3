//go:build js

// Command verify is the program in the verify page. It runs the same check as xqverify.
package main

import (
	"bytes"
	"errors"
	"syscall/js"
	"time"

	"xinqiao/exchange/internal/oversight/offline/wasm/bridge"
	"xinqiao/exchange/lang"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// verdict is the result that the page displays.
type verdict struct {
	Proven      bool          `json:"proven"`
	Partial     bool          `json:"partial"`
	Fork        bool          `json:"fork"`
	Certificate string        `json:"certificate"` // its ledger entry; empty for other evidence
	Responses   *responses    `json:"responses,omitempty"`
	Reason      verify.Reason `json:"reason"`
	Cosigners   int           `json:"cosigners"`
	Report      lang.Text     `json:"report"`
	Stamp       *dating       `json:"stamp,omitempty"`
}

func main() {
	bridge.Serve(map[string]bridge.Func{"check": check})
}

// check takes an evidence file, a trust file, whether to show ID numbers in full, and optionally a stamp
// file and the roots for it.
func check(args []js.Value) (any, error) {
	file := bridge.Bytes(args[0])
	r, err := rejudge.CheckWith(bytes.NewReader(file), int64(len(file)), bridge.Bytes(args[1]),
		verify.Options{FullNumbers: args[2].Truthy(), Now: time.Now()})
	if errors.Is(err, verify.ErrNotZip) {
		return nil, errors.New("not-evidence")
	}
	v := verdict{Proven: err == nil, Fork: r.Fork != nil, Reason: r.Reason, Cosigners: len(r.Cosigners),
		Report: lang.Text{ZH: rejudge.Text(r, "zh"), EN: rejudge.Text(r, "en")}}
	v.Partial = !r.Partial.IsZero()
	if r.Certificate != nil {
		v.Certificate = r.Certificate.Entry
	}
	if r.Responses != nil {
		v.Responses = responsesOf(*r.Responses)
	}
	if v.Proven && args[3].Truthy() {
		return withDate(v, r, args[3], args[4])
	}
	return v, nil
}
