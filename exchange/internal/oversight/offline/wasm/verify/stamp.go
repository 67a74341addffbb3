//go:build js

package main

import (
	"errors"
	"syscall/js"
	"time"

	"xinqiao/crypto/rfc3161"
	"xinqiao/exchange/internal/oversight/offline/wasm/bridge"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
)

// dating is what the page displays about a stamp file.
type dating struct {
	Verdict string    `json:"verdict"`
	Summary lang.Text `json:"summary"`
}

// withDate adds the check of a stamp file to a verdict. rootFiles is an array of certificate files.
func withDate(v verdict, r verify.Report, stamp, rootFiles js.Value) (verdict, error) {
	var files [][]byte
	for i := range rootFiles.Length() {
		files = append(files, bridge.Bytes(rootFiles.Index(i)))
	}
	roots, err := rfc3161.ParseRoots(files...)
	if err != nil {
		return verdict{}, errors.New("not-root")
	}
	d := r.Date(bridge.Bytes(stamp), roots, time.Now())
	v.Stamp = &dating{Verdict: d.Verdict, Summary: lang.Text{ZH: d.Summary("zh"), EN: d.Summary("en")}}
	v.Report = lang.Text{ZH: d.Text("zh") + v.Report.ZH, EN: d.Text("en") + v.Report.EN}
	return v, nil
}
