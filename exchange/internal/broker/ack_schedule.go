package broker

import (
	"time"

	"xinqiao/exchange/internal/core/local"
)

// Every node verifies and stores each acknowledgement entry, so a steady flow of responses gets one round of them per
// ackPause. A round comes sooner if a batch is full or the flow stops, and for the first ackBurst after a quiet time.
const (
	ackPause = 5 * time.Second
	ackQuiet = 2 // calls without a new response
	ackBurst = 5
	ackBatch = 256
)

// ackSchedule decides when to append the waiting acknowledgements.
type ackSchedule struct {
	rested  time.Time // when the rounds so far would have ended at the steady rate
	waiting int
	quiet   int // calls since waiting last changed
}

func (p *ackSchedule) allow(now time.Time, waiting int) bool {
	if p.quiet++; waiting != p.waiting {
		p.waiting, p.quiet = waiting, 0
	}
	if p.rested.Sub(now) > ackBurst*ackPause { // the clock was set back
		p.rested = now
	}
	if p.rested.Sub(now) <= (ackBurst-1)*ackPause {
		p.rested = local.Later(p.rested, now).Add(ackPause)
	} else if waiting < ackBatch && p.quiet < ackQuiet {
		return false
	}
	p.waiting = 0
	return true
}
