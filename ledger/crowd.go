package ledger

import "time"

// crowd is whom the next frame waits for. Those whose entries one frame brought
// learn of it together and come back one by one: without patience the first of
// them would go alone and all others a whole round later, in half as many
// entries a frame and with twice the signatures. So a frame waits, for a part of
// the time that the last one took, until as many are there as the last one carried
// and found waiting behind it. A lone writer never waits, and writers that do not
// come back are waited for less and less.
type crowd struct {
	entries  int
	patience time.Duration
	missed   int // times in a row that they did not come

	peak    float64 // the largest recent number of entries; it decays with each frame
	backlog int     // rises with each small frame that left entries waiting, and falls with each other one
}

const (
	maxPatience = 4 * time.Millisecond
	maxMissed   = 4

	// From this backlog on, the load counts as sustained. A single burst, such as the requests of a case, stays below.
	sustainedBacklog     = 6
	maxSustainedPatience = 40 * time.Millisecond
	peakDecay            = 0.97
	// A frame of this size already shares its verifications well, and waiting would leave the CPU idle.
	largeFrame = 16
)

// update plans the next frame after one that carried some entries, took round, and left others waiting. Under
// sustained load the next frame waits longer: the CPU is then the limit, and fewer frames lower the latency.
func (c *crowd) update(carried, waiting int, round time.Duration) {
	c.expect(carried+waiting, round)
	c.peak = max(c.peak*peakDecay, float64(c.entries))
	if waiting == 0 || carried >= largeFrame {
		c.backlog = max(c.backlog-1, 0)
		return
	}
	if c.backlog = min(c.backlog+1, 2*sustainedBacklog); c.backlog >= sustainedBacklog {
		c.entries, c.patience = min(int(c.peak), largeFrame), min(2*round, maxSustainedPatience)
	}
}

// expect says how many entries are likely, after a round that took so long.
func (c *crowd) expect(entries int, round time.Duration) {
	c.entries, c.patience = min(entries, MaxFrameEntries), min(round/4, maxPatience)>>c.missed
}

// wait starts the time that the frame may wait.
func (c *crowd) wait() *time.Timer { return time.NewTimer(c.patience) }

// came notes that all were there before the time was over.
func (c *crowd) came(late *time.Timer) {
	if late.Stop() && c.entries > 1 {
		c.missed = 0
	}
}
