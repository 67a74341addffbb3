package detect

import (
	"slices"
	"testing"

	"xinqiao/policy/misuse"
)

func TestSummaries(t *testing.T) {
	s := newSite(t).start()
	s.read(9)
	s.wants("open case-subjects 9")
	list := slices.Collect(s.start().Summaries)
	if len(list) != 1 || list[0].Entries != 9 || list[0].Reasons[0].Rule != misuse.CaseSubjects {
		t.Errorf("after a restart: %+v", list)
	}
}
