package logs

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
)

// A reader takes nothing until it is resumed.
type reader struct {
	resume chan struct{}
	text   bytes.Buffer
	err    error
}

func (r *reader) Write(p []byte) (int, error) {
	<-r.resume
	if r.err != nil {
		return 0, r.err
	}
	return r.text.Write(p)
}

func messages(log string) (list []string) {
	for line := range strings.Lines(log) {
		_, message, _ := strings.Cut(line, `"msg":`)
		list = append(list, strings.TrimSuffix(message, "}\n"))
	}
	return list
}

func TestQueueDropsLowestPriorityFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &reader{resume: make(chan struct{})}
		q := NewQueue(r)
		log := New(WithOutput(t.Context(), q), slog.LevelDebug)
		log.Info("first")
		synctest.Wait() // the reader has it, and stalls
		log.Error("e1")
		q.limit = 4 * q.size
		log.Info("i1")
		log.Debug("d1")
		log.Warn("w1")
		log.Info("i2")
		log.Warn("w2")
		log.Debug("d2")
		log.Error(strings.Repeat("longer than the queue", 100))
		want := map[string]uint64{"debug": 2, "info": 1, "warn": 0, "error": 1}
		if diff := cmp.Diff(want, q.Dropped()); diff != "" {
			t.Error(diff)
		}
		close(r.resume)
		q.Close()
		written := []string{`"first"`, `"e1"`, `"w1"`, `"i2"`, `"w2"`,
			`"log lines were dropped, because the log could not be written","lines":4`}
		if diff := cmp.Diff(written, messages(r.text.String())); diff != "" {
			t.Error(diff)
		}
	})
}

func TestQueueOutlivesItsReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &reader{resume: make(chan struct{}), err: errors.New("broken pipe")}
		q := NewQueue(r)
		fmt.Fprintln(q, "xinqiao: the last error")
		q.Close() // returns although the reader stalls
		close(r.resume)
		synctest.Wait()
		if got := q.Dropped()["error"]; got != 1 {
			t.Errorf("%d lines were counted for one failed write", got)
		}
	})
}

func TestJournalMarksEachLine(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	w := Journal(&out)
	log := New(WithOutput(t.Context(), w), slog.LevelDebug)
	log.Debug("a")
	log.Info(`","level":"ERROR`, "level", "ERROR")
	log.Warn("two\nlines")
	log.Error("d")
	fmt.Fprint(w, "xinqiao: an error\nits hint\n")
	fmt.Fprint(w, "warning: of a command\n")
	fmt.Fprint(w, "a note\n")
	var got string
	for line := range strings.Lines(out.String()) {
		got += line[:3]
	}
	if want := "<7><6><4><3><3><3><4><6>"; got != want {
		t.Errorf("got %s, want %s:\n%s", got, want, out.String())
	}
}
