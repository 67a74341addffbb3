package jobs

import "time"

// Tick returns a channel that receives after d, or up to a second sooner: on a whole second, or on a multiple of d if
// that is shorter. All periodic work of a process thus shares one wake-up, which costs more CPU than most of that work.
func Tick(d time.Duration) <-chan time.Time {
	return time.After(d - time.Duration(time.Now().UnixNano())%min(d, time.Second))
}
