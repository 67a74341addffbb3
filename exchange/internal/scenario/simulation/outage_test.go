//go:build long && !race

package simulation

// backUpAll is the nightly backup.
func (s *simulation) backUpAll(step) {
	for _, dept := range s.singleHosts() {
		s.saveBackup(dept)
	}
}

// stopMember begins an outage, which lasts until a step needs the member.
func (s *simulation) stopMember(step) {
	s.absent = oneOf(s.rand, centre, oneOf(s.rand, append(s.singleHosts(), centre)...))
	s.epoch++
	s.stop(s.absent)
	s.awaitReady()
}

// endOutage starts the member that is down, if there is one.
func (s *simulation) endOutage() {
	dept := s.absent
	if dept == "" {
		return
	}
	s.absent = ""
	s.start(dept)
	if dept == centre {
		s.forgetSessions()
	}
	s.awaitReady()
	s.catchUp()
}

// needVoters ends the outage of a voter, because the ledger needs two of them while a third recovers.
func (s *simulation) needVoters() {
	if s.absent != centre {
		s.endOutage()
	}
}
