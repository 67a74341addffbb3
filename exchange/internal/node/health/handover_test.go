package health

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/exchange"
)

func TestSuccessor(t *testing.T) {
	able := offer{dept: "bb", reach: Reached, caughtUp: true, healthy: true}
	but := func(change func(*offer)) offer {
		o := able
		change(&o)
		return o
	}
	missed := func(voters ...offer) observation { return observation{own: Unreached, voters: voters} }
	always := func(voters ...offer) []observation { return slices.Repeat([]observation{missed(voters...)}, 4) }
	good := missed(able)
	other := but(func(o *offer) { o.dept = "cc" })
	blind := but(func(o *offer) { o.reach = Unreached })
	for _, c := range []struct {
		name   string
		rounds []observation
		want   exchange.Dept
	}{
		{"broken link", []observation{missed(), good, good, good}, "bb"},
		{"the second voter reaches it", always(blind, other), "cc"},
		{"too short", []observation{good, good, good}, ""},
		{"dead member", always(blind), ""},
		{"restarted member", []observation{missed(blind), missed(blind), missed(blind), good}, ""},
		{"the leader reaches it", []observation{good, good, good, {Reached, []offer{able}}}, ""},
		{"the leader does not know", []observation{{}, good, good, good}, ""},
		{"reach unknown", always(but(func(o *offer) { o.reach = ReachUnknown })), ""},
		{"a later release's value", always(but(func(o *offer) { o.reach = 9 })), ""},
		{"stale proof", []observation{good, good, good, good, missed()}, ""},
		{"voters take turns", []observation{good, good, missed(other), good}, ""},
		{"behind", always(but(func(o *offer) { o.caughtUp = false })), ""},
		{"briefly sick", []observation{good, good, missed(but(func(o *offer) { o.healthy = false })), good}, "bb"},
		{"sick", always(but(func(o *offer) { o.healthy = false })), ""},
	} {
		if got := successor(c.rounds); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func (c *city) wantTransfers(t *testing.T, want ...exchange.Dept) {
	t.Helper()
	c.locked(func() {
		if !slices.Equal(c.transfers, want) {
			t.Errorf("the leadership went to %v, want %v", c.transfers, want)
		}
	})
}

func (c *city) setCuts(cuts ...cut) {
	c.locked(func() {
		clear(c.cuts)
		for _, link := range cuts {
			c.cuts[link] = true
		}
	})
}

func apart(a, b exchange.Dept) []cut {
	return []cut{{a, b, false}, {a, b, true}, {b, a, false}, {b, a, true}}
}

func TestBrokenLink(t *testing.T) {
	for _, test := range []struct {
		name   string
		cuts   []cut
		change func(*member) // at bb
		want   []exchange.Dept
	}{
		{name: "a voter", cuts: apart("aa", "bb"), want: []exchange.Dept{"cc"}},
		{name: "a non-voter", cuts: apart("aa", "dd"), want: []exchange.Dept{"bb"}},
		{name: "only the Raft port", cuts: []cut{{"aa", "dd", true}}, want: []exchange.Dept{"bb"}},
		{name: "only the peer port", cuts: []cut{{"aa", "dd", false}}, want: []exchange.Dept{"bb"}},
		{name: "from two voters", cuts: append(apart("aa", "dd"), cut{"bb", "dd", true}), want: []exchange.Dept{"cc"}},
		{name: "only the member's calls", cuts: []cut{{"bb", "aa", false}, {"bb", "aa", true}}},
		{name: "between followers", cuts: apart("bb", "cc")},
		{name: "no voter reaches all voters", cuts: append(apart("aa", "dd"), apart("bb", "cc")...)},
		{name: "successor behind", cuts: apart("aa", "cc"), change: func(m *member) { m.behind = true }},
		{name: "sick successor", cuts: apart("aa", "cc"), change: func(m *member) { m.noKeys = true }},
		{name: "slow member", change: func(m *member) { m.latency = callTimeout + time.Millisecond }},
	} {
		inCity(t, test.name, func(t *testing.T, c *city) {
			c.setCuts(test.cuts...)
			if test.change != nil {
				c.change(test.change, "bb")
			}
			time.Sleep(40 * time.Second)
			c.wantTransfers(t, test.want...)
			time.Sleep(3 * time.Minute)
			c.wantTransfers(t, test.want...)
		})
	}
	inCity(t, "the old leader does not stand again at once", func(t *testing.T, c *city) {
		c.setCuts(apart("aa", "dd")...)
		for range 60 {
			if c.members["aa"].IsLeader() {
				time.Sleep(time.Second)
			}
		}
		time.Sleep(5 * time.Second)
		if c.members["aa"].Electable() {
			t.Error("it could win the election that follows a failed transfer")
		}
	})
	inCity(t, "a member restarts again and again", func(t *testing.T, c *city) {
		for down := time.Second; down < time.Minute; down += 3 * time.Second {
			c.change(func(m *member) { m.latency = time.Hour }, "dd")
			time.Sleep(down)
			c.change(func(m *member) { m.latency = 0 }, "dd")
			time.Sleep(7 * time.Second)
		}
		c.wantTransfers(t)
	})
	inCity(t, "once in an hour, whoever leads", func(t *testing.T, c *city) {
		c.setCuts(apart("aa", "dd")...)
		time.Sleep(time.Minute)
		c.setCuts(apart("bb", "dd")...)
		forget := &c.members["bb"].history // as in a restart
		forget.mu.Lock()
		clear(forget.latest)
		forget.mu.Unlock()
		time.Sleep(59 * time.Minute)
		c.wantTransfers(t, "bb")
		time.Sleep(2 * time.Minute)
		c.wantTransfers(t, "bb", "aa")
	})
	inCity(t, "a healed member is not cut off again", func(t *testing.T, c *city) {
		c.setCuts(apart("aa", "dd")...)
		time.Sleep(time.Minute)
		c.setCuts(append(apart("aa", "dd"), apart("bb", "cc")...)...)
		time.Sleep(5 * time.Minute)
		c.wantTransfers(t, "bb")
	})
}

func TestHistoryIsBounded(t *testing.T) {
	h := history{clock: time.Now}
	now := time.Now()
	h.merge(handovers{"future": now.Add(time.Hour).Unix(), "past": now.Add(-2 * time.Hour).Unix(), "<b>": now.Unix()})
	if got := h.recent(); len(got) > 0 {
		t.Errorf("kept %v", got)
	}
	for i := range 100 {
		h.merge(handovers{exchange.Dept(fmt.Sprintf("d%031d", i)): now.Unix()})
	}
	if text, err := json.Marshal(Report{Handovers: h.recent()}); err != nil || len(text) > 1<<10 || h.allows("aa") {
		t.Errorf("%s, %v", text, err)
	}
}
