//go:build long && !race

package simulation

import (
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
)

// passTime moves the clock past the end of every emergency, by hours or by days.
func (s *simulation) passTime(st step) {
	hours := oneOf(s.rand, 3, 27, 51)
	if s.hour+hours > lastHour {
		hours = 3
	}
	if s.absent != "" {
		s.advance(hours)
		return
	}
	s.signProof(st)
	late := s.proofs[len(s.proofs)-1]
	s.advance(hours)
	s.sendProof(late, late.record)
	// Somebody follows a link that has expired.
	c := recent(s.rand, filter(s.cases, func(c *caseFile) bool { return len(c.files) > 0 }))
	s.dependOnRoster()
	s.observeCase(c, c.clerk, download(s.clerk(c.clerk), c))
}

func (s *simulation) advance(hours int) {
	s.Skew.Add(int64(time.Duration(hours) * time.Hour))
	s.hour += hours
	s.epoch++
	s.awaitReady()
	s.catchUp()
}

// catchUp does what time has made due, as far as the members are up. A third department reviews the emergencies.
func (s *simulation) catchUp() {
	if s.absent != requester {
		s.awaitCertificates()
	}
	for _, b := range s.bases {
		if b.kind == "emergency" && s.hour >= b.expires && !b.reviewed && s.absent != centre {
			b.reviewed = true
			must(call(s.town, centre, admin.ReviewEmergency,
				governance.ReviewAct{Emergency: b.id, Verdict: "justified", Text: "file seen"}))
		}
	}
}
