package database

import (
	"testing"
	"testing/synctest"
	"time"

	"xinqiao/exchange/internal/supply/source/internal/realtime"
)

func TestReplicaIsDatedByItsLastRest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const never = -1
		var watch restWatch
		for i, c := range []struct {
			after                  time.Duration
			server, read, executed string
			age, pause             time.Duration
		}{
			{0, "1", "10", "10", never, restGap},
			{restGap / 5, "1", "10", "10", never, restGap * 4 / 5}, // too soon, and it joins the wait
			{restGap, "1", "20", "20", never, 0},                   // a slow link delivers a backlog without any lag
			{restGap, "1", "35", "30", never, 0},                   // and stalls within a transaction
			{restGap, "1", "35", "30", never, 0},
			{restGap, "1", "40", "40", never, 0},
			{restGap, "2", "40", "40", never, 0}, // another replica
			{restGap, "1", "40", "40", 2 * restGap, 0},
			{waitInterval, "1", "50", "50", 2*restGap + waitInterval, 0},
			{time.Hour, "1", "50", "50", time.Hour, restGap}, // it may have been stopped meanwhile
			{restGap / 5, "1", "50", "50", time.Hour + restGap/5, 0},
			{restGap * 4 / 5, "1", "50", "50", restGap, 0},
		} {
			<-time.After(c.after)
			rest := watch.observe(c.server, replicaStatus{
				asked: realtime.Start(),
				names: []string{"Slave_IO_Running", "Seconds_Behind_Master", "Master_Log_File", "Relay_Master_Log_File",
					"Read_Master_Log_Pos", "Exec_Master_Log_Pos"},
				channels: [][]string{{"Yes", "0", "log.1", "log.1", c.read, c.executed}},
			})
			age := time.Duration(never)
			if rest.seen {
				age = rest.rested.Elapsed()
			}
			if pause := max(watch.pause(rest), 0); age != c.age || pause != c.pause {
				t.Errorf("reading %d: got the age %v and the pause %v, want %v and %v", i, age, pause, c.age, c.pause)
			}
		}
	})
}
