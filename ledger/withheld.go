package ledger

// A termReporter is a Replicator that elects its leaders.
type termReporter interface {
	// LeaderTerm returns the term of the current leader, or 0 if none is known.
	LeaderTerm() uint64
}

// A leaderWatch tells whether one leader had all of a wait to itself. Only then is a missing entry a reason to suspect
// that leader: the time of an election, and of its predecessor, is not its own.
type leaderWatch struct {
	terms termReporter // nil if the Replicator has no elections
	first uint64
}

func watchLeader(r Replicator) leaderWatch {
	terms, elects := r.(termReporter)
	if !elects {
		return leaderWatch{}
	}
	return leaderWatch{terms: terms, first: terms.LeaderTerm()}
}

func (w leaderWatch) unchanged() bool {
	return w.terms == nil || w.first != 0 && w.terms.LeaderTerm() == w.first
}

// countWithheld counts the entries of a batch that are still missing. The last attempt may have placed them.
func (l *Ledger) countWithheld(batch []*appending) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range batch {
		if _, known, err := l.state.placed(l.cfg.Self, a.id); !known && err == nil {
			l.stats.GivenUp++
		}
	}
}
