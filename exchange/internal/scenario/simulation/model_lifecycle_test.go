//go:build long && !race

package simulation

import "slices"

// This file is the model of erasures, disposals and data contracts.

const (
	certifyWithin = 24  // hours between a disposal and its certificate, at most
	lastHour      = 600 // until which days may pass at once; retention periods and quotas last 720
	classes       = 4   // of the rows of an item with a contract
)

// A disposal is one that the requester's node has acknowledged.
type disposal struct {
	step, hour int
	knownTo    []string // the parties that cannot have lost it
	certified  bool     // the ledger has its certificate
}

// dispose notes a disposal, which the parties that are up learn of.
func (m *model) dispose(r *response, parties []string) {
	r.disposal = &disposal{step: m.step, hour: m.hour, knownTo: parties}
	m.end(r)
}

// erase notes an erasure, which also deletes the signatures of a verdict.
func (m *model) erase(r *response) {
	m.erased[r.index] = true
	m.verdicts = filter(m.verdicts, func(v verdict) bool { return v.index != r.index })
	m.end(r)
}

func (m *model) end(r *response) {
	isOther := func(other *response) bool { return other != r }
	m.responses = filter(m.responses, isOther)
	m.ended = append(filter(m.ended, isOther), r)
}

func (r *response) parties() []string { return []string{requester, r.basis.item.holder} }

// checkEnded says whether a response must stay unreadable. A disposal that both parties may have lost has to be
// repeated, unless the ledger has its certificate.
func (m *model) checkEnded(r *response) *prohibition {
	switch d := r.disposal; {
	case m.erased[r.index]:
		return &prohibition{erased, "the access is erased"}
	case d != nil && (d.certified || len(d.knownTo) > 0):
		return &prohibition{erased, "the response is disposed of"}
	}
	return nil
}

// awaitsCertificate reports whether the ledger must have a certificate by now that the model has not seen.
func (m *model) awaitsCertificate(r *response) bool {
	d := r.disposal
	return d != nil && !d.certified && !m.erased[r.index] && slices.Contains(d.knownTo, requester) &&
		m.hour >= d.hour+certifyWithin
}

// loseResponses is the part of loseSince about responses and their disposals.
func (m *model) loseResponses(dept string, step int) {
	for _, r := range slices.Concat(m.responses, m.ended) {
		if dept == requester && r.stored >= step {
			r.lost = true
		}
		if d := r.disposal; d != nil && d.step >= step {
			d.knownTo = filter(d.knownTo, func(party string) bool { return party != dept })
		}
	}
}

func classOf(p person) int { return slices.Index(people(), p) % classes }

// exclude notes a contract under which all rows count but those of one class.
func (m *model) exclude(it item, class int) {
	m.excluded[it] = class
	for _, v := range filter(m.values, func(v *value) bool { return v.item == it }) {
		v.state = "valid"
		if classOf(v.person) == class {
			v.state = "excluded"
		}
	}
}
