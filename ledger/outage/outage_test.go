package outage

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func newLog() (*Log, *strings.Builder) {
	out := &strings.Builder{}
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	return New(slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{ReplaceAttr: withoutTime}))), out
}

func TestOutageCostsALineAndSummaries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, out := newLog()
		l.Recovered("aa", "back")
		for range 15 * 60 {
			l.Failed(slog.LevelWarn, "aa", "down", "dept", "aa")
			time.Sleep(time.Second)
		}
		l.Failed(slog.LevelWarn, "bb", "down", "dept", "bb")
		l.Recovered("aa", "back")
		l.Recovered("aa", "back")
		l.Failed(slog.LevelWarn, "aa", "again")
		const want = `level=WARN msg=down dept=aa
level=WARN msg=down dept=aa suppressed=599
level=WARN msg=down dept=bb
level=INFO msg=back suppressed=299
level=WARN msg=again
`
		if out.String() != want {
			t.Errorf("got:\n%swant:\n%s", out, want)
		}
	})
}

func TestFlappingIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, out := newLog()
		for range 100 {
			l.Failed(slog.LevelWarn, "aa", "down")
			l.Recovered("aa", "back")
		}
		if got := strings.Count(out.String(), "\n"); got != 2*maxBeginnings {
			t.Errorf("%d lines, want %d", got, 2*maxBeginnings)
		}
		time.Sleep(summaryEvery)
		l.Failed(slog.LevelWarn, "aa", "down")
		if !strings.HasSuffix(out.String(), "msg=down suppressed=95\n") {
			t.Errorf("no summary in:\n%s", out)
		}
	})
}
