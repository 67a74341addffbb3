package source

import (
	"cmp"
	"fmt"
)

// Each item of a source has its own bounds, so that one that is slow takes neither the
// source's connections nor this node's time from the others.
const (
	defaultRunning = 4   // others use the source as well
	defaultWaiting = 128 // so that half of all places hold the 64 requests that one department can send at once
	maxRunning     = 256
	maxWaiting     = 4096
)

// Concurrency bounds the lookups of one item. A lookup beyond the bounds is refused at once.
type Concurrency struct {
	// Running is how many lookups the source gets at once. The default is 4.
	Running *int `yaml:"running,omitempty"`
	// Waiting is how many more may wait. The default is 128, or three times Running if that is more.
	Waiting *int `yaml:"waiting,omitempty"`
	// PerRequester is how many of them all may be one department's. The default is half.
	PerRequester *int `yaml:"per_requester,omitempty"`
}

// Limits is a Concurrency with its defaults.
type Limits struct{ Running, Waiting, PerRequester int }

// Limits validates c, which may be nil.
func (c *Concurrency) Limits() (b Limits, err error) {
	c = cmp.Or(c, &Concurrency{})
	b.Running = *cmp.Or(c.Running, new(defaultRunning))
	b.Waiting = *cmp.Or(c.Waiting, new(max(defaultWaiting, 3*b.Running)))
	all := b.Running + b.Waiting
	b.PerRequester = *cmp.Or(c.PerRequester, new((all+1)/2))
	switch {
	case b.Running < 1 || b.Running > maxRunning:
		return b, fmt.Errorf("concurrency.running must be between 1 and %d", maxRunning)
	case b.Waiting < 0 || b.Waiting > maxWaiting:
		return b, fmt.Errorf("concurrency.waiting must be between 0 and %d", maxWaiting)
	case b.PerRequester < 1 || b.PerRequester > all:
		return b, fmt.Errorf("concurrency.per_requester must be between 1 and %d, the sum of running and waiting", all)
	}
	return b, nil
}

// RunningLookups returns how many lookups of the items may run at once.
func RunningLookups(items []*Mapping) (n int) {
	for _, item := range items {
		n += item.Limits.Running
	}
	return n
}
