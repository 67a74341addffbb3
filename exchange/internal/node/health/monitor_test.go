package health

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange"
)

func inCity(t *testing.T, name string, test func(*testing.T, *city)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, startCity(t)) }) })
}

// wantFault checks that one member has a fault and the others none.
func (c *city) wantFault(t *testing.T, sick exchange.Dept, fault Fault) {
	t.Helper()
	want := map[exchange.Dept]Fault{sick: fault}
	for dept, m := range c.members {
		if got := m.Report().Fault; got != want[dept] {
			t.Errorf("%s reports %q, want %q", dept, got, want[dept])
		}
	}
}

func (c *city) wantResignations(t *testing.T, want int) {
	t.Helper()
	got := 0
	for _, m := range c.members {
		got += m.now().resignations
	}
	if got != want {
		t.Errorf("%d resignations, want %d", got, want)
	}
	c.wantTransfers(t)
}

func heal(m *member) {
	m.writeTime = 0
	m.skew = 0
	m.noKeys = false
	m.peerClosed = false
	m.raftClosed = false
}

func TestSickMember(t *testing.T) {
	for _, test := range []struct {
		name   string
		inject func(*member)
		want   Fault
	}{
		{"hung disk", func(m *member) { m.writeTime = 2 * time.Minute }, Disk},
		{"slow disk", func(m *member) { m.writeTime = 1200 * time.Millisecond }, Disk},
		{"keys", func(m *member) { m.noKeys = true }, Keys},
		{"peer port", func(m *member) { m.peerClosed = true }, PeerPort},
		{"both ports", func(m *member) { m.peerClosed, m.raftClosed = true, true }, PeerPort},
		{"clock ahead", func(m *member) { m.skew = 8 * time.Second }, Clock},
		{"clock behind", func(m *member) { m.skew = -time.Hour }, Clock},
	} {
		inCity(t, test.name+" at an idle member", func(t *testing.T, c *city) {
			c.change(func(m *member) { m.isIdle = true }, "dd")
			<-time.After(time.Minute)
			c.wantFault(t, "dd", "")
			c.change(test.inject, "dd")
			<-time.After(36 * time.Second)
			c.wantFault(t, "dd", test.want)
		})
		for sick, resignations := range map[exchange.Dept]int{"aa": 1, "cc": 0, "dd": 0} {
			inCity(t, test.name+" at "+string(sick), func(t *testing.T, c *city) {
				c.change(test.inject, sick)
				time.Sleep(10 * time.Second)
				c.wantResignations(t, resignations)
				time.Sleep(6 * time.Second)
				for range 60 {
					c.wantFault(t, sick, test.want)
					if !c.members[sick].now().abstains {
						t.Fatal("the sick member stands for election")
					}
					time.Sleep(time.Second)
				}
				c.change(heal, sick)
				time.Sleep(time.Minute)
				c.wantFault(t, sick, "")
				c.wantResignations(t, resignations)
				if c.members[sick].now().abstains {
					t.Error("the member still abstains")
				}
			})
		}
	}
}

func TestOtherFaults(t *testing.T) {
	inCity(t, "closed Raft port", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.raftClosed = true }, "cc")
		time.Sleep(10 * time.Second)
		c.wantFault(t, "cc", RaftPort)
		c.wantResignations(t, 0)
	})
	inCity(t, "closed peer port while a voter is down", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.mute = true }, "bb")
		c.change(func(m *member) { m.peerClosed = true }, "bb", "cc")
		time.Sleep(20 * time.Second)
		if got := c.members["cc"].Report().Fault; got != PeerPort {
			t.Errorf("got %q, want %q", got, PeerPort)
		}
	})
	inCity(t, "stalls only while it leads", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.stuck = true }, "aa")
		time.Sleep(11 * time.Second)
		c.wantResignations(t, 1)
		time.Sleep(10 * time.Second)
		if !c.members["aa"].now().abstains {
			t.Error("the old leader stands again at once")
		}
	})
	inCity(t, "cannot call the leader", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.mute = true }, "bb")
		time.Sleep(10 * time.Second)
		c.wantFault(t, "bb", LeaderLink)
	})
	inCity(t, "nobody else is elected", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.noKeys = true }, "cc")
		c.locked(func() { c.leader = "" })
		time.Sleep(10 * time.Second)
		if c.members["cc"].now().abstains {
			t.Error("a sick voter abstains although its log may be needed")
		}
	})
}

func TestNoElection(t *testing.T) {
	everyone := []exchange.Dept{"aa", "bb", "cc", "dd"}
	for _, test := range []struct {
		name   string
		inject func(*member)
		at     []exchange.Dept
	}{
		{"overload", func(m *member) {
			m.busy = true
			m.latency = 2500 * time.Millisecond
			m.writeTime = 700 * time.Millisecond
		}, everyone},
		{"every call times out", func(m *member) { m.latency = 4 * time.Second }, everyone},
		{"shared disk hangs", func(m *member) { m.writeTime = time.Hour }, everyone},
		{"shared disk is slow", func(m *member) { m.writeTime = 2 * time.Second }, everyone},
		{"one voter and a non-voter cannot call", func(m *member) { m.mute = true }, []exchange.Dept{"bb", "dd"}},
		{"one voter lies", func(m *member) {
			m.mute = true
			m.lie = `{"fault":"leader-link","leader":"bb","committed":999999,"time":"2031-01-01T00:00:00Z"}`
		}, []exchange.Dept{"bb"}},
	} {
		inCity(t, test.name, func(t *testing.T, c *city) {
			c.change(test.inject, test.at...)
			time.Sleep(2 * time.Minute)
			c.wantResignations(t, 0)
		})
	}
	inCity(t, "one slow write", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.writeTime = 3 * time.Second }, "aa")
		time.Sleep(2 * time.Second)
		c.change(heal, "aa")
		time.Sleep(time.Minute)
		c.wantResignations(t, 0)
	})
}

func TestTraffic(t *testing.T) {
	inCity(t, "at most a call per member and second", func(t *testing.T, c *city) {
		c.locked(func() { c.calls = 0 })
		time.Sleep(100 * time.Second)
		c.locked(func() {
			if c.calls > 100*len(c.members) {
				t.Errorf("%d calls in 100 s", c.calls)
			}
		})
	})
	inCity(t, "a peer's text is dropped", func(t *testing.T, c *city) {
		c.change(func(m *member) { m.lie = `{"fault":"\u001b[2J","leader":"<b>","added":1}` }, "bb")
		got, err := Query(t.Context(), c.members["aa"], "bb")
		if want := (Report{Fault: Stalled}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	})
}

func TestDiskProbe(t *testing.T) {
	probe := &diskProbe{dir: filepath.Join(t.TempDir(), "vault")}
	if !probe.passes(t.Context()) {
		t.Error("a directory that does not exist yet counts as a sick disk")
	}
	if err := os.Mkdir(probe.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if !probe.passes(t.Context()) {
		t.Error("a sound disk fails")
	}
	if files, err := os.ReadDir(probe.dir); err != nil || len(files) > 0 {
		t.Errorf("the probe leaves %v, %v", files, err)
	}
	probe.close()
	if probe.passes(t.Context()) {
		t.Error("a failed write passes")
	}
}
