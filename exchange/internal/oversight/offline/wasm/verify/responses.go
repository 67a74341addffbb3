//go:build js

package main

import "xinqiao/ledger/verify"

// responses is what the page displays about a response certificate, above its report.
type responses struct {
	Count   int    `json:"count"`
	Omitted uint32 `json:"omitted"`
	// Retracted has the numbers, from 1, of the materials that were corrected or recalled.
	Retracted map[verify.Retraction][]int `json:"retracted"`
}

func responsesOf(c verify.ResponseCertificate) *responses {
	r := &responses{Count: len(c.Materials), Omitted: c.Omitted, Retracted: map[verify.Retraction][]int{}}
	for i, m := range c.Materials {
		if m.Retraction != "" {
			r.Retracted[m.Retraction] = append(r.Retracted[m.Retraction], i+1)
		}
	}
	return r
}
