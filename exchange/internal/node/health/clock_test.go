package health

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
)

// clocks says how far each member's clock is ahead. A member with the offset down does not respond.
type clocks map[exchange.Dept]time.Duration

const down = -1

func (c clocks) Health(_ context.Context, dept exchange.Dept, _ []byte) ([]byte, error) {
	if c[dept] == down {
		return nil, errors.New("unreachable")
	}
	return json.Marshal(Report{Time: time.Now().Add(c[dept])})
}

func TestClockNeedsTheMembersAfterEachJump(t *testing.T) {
	const year = 365 * 24 * time.Hour
	synctest.Test(t, func(t *testing.T) {
		others := clocks{}
		var own time.Duration
		c := &ClockCheck{Peers: others, Log: slog.New(slog.DiscardHandler),
			Members: func() []exchange.Dept { return slices.Collect(maps.Keys(others)) },
			Clock:   func() time.Time { return time.Now().Add(own) }}
		for _, step := range []struct {
			name      string
			own, a, b time.Duration
			want      bool
		}{
			{"a start without the members", 0, down, down, false},
			{"a start with a wrong clock", year, 0, 0, false},
			{"one member responds", 0, 0, down, true},
			{"a day in isolation", 0, down, down, true},
			{"a jump in isolation", year, down, down, false},
			{"a jump that nobody shares", year, 0, 0, false},
			{"a jump that half of them share", year, year, 0, false},
			{"the clock is corrected", 0, down, down, true},
			{"a clock that is behind", -year, 0, 0, true},
			{"all clocks have moved", year, year, year, true},
		} {
			<-time.After(24 * time.Hour)
			own, others["a"], others["b"] = step.own, step.a, step.b
			if got := c.Agreed(t.Context()); got != step.want {
				t.Errorf("%s: got %v", step.name, got)
			}
		}
	})
}
