package maintain

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestEachOpenQuestionIsAWarning(t *testing.T) {
	t.Parallel()
	sent, err := json.Marshal(quality.Report{Source: "s", Item: "a/b", Scanned: true, Profile: &quality.Profile{
		Proposals: []quality.Proposal{{Column: "状态", Value: "停保", Rows: 7, Yes: quality.SetInForce,
			No: quality.SetNotInForce}},
		Doubts: []*exchange.Message{exchange.Messagef("rare values (%d)", 2)}}})
	var r quality.Report
	if err != nil || json.Unmarshal(sent, &r) != nil {
		t.Fatal(err)
	}
	var got string
	for _, f := range sourceFindings(r) {
		got += fmt.Sprintln(f.State, f.Value)
	}
	const want = `warn a/b: Does a row count if column 状态 says 停保? (rows: 7) In the item's contract, list "停保" ` +
		`under in_force for yes, or under not_in_force for no, and set "confirmed: true" for 状态.` +
		"\nwarn a/b: rare values (2)\n"
	if got != want {
		t.Error(got)
	}
}

func TestSearchByNameIsAWarning(t *testing.T) {
	t.Parallel()
	found := sourceFindings(quality.Report{Source: "s", Item: "a/b", Warning: service.WrongNameWarning})
	if len(found) != 1 || found[0].State != FindingWarn || found[0].Reason != ReasonSourceByName {
		t.Errorf("%+v", found)
	}
}

func TestAgeingDataIsAWarningBeforeTheUpgradeToo(t *testing.T) {
	t.Parallel()
	asOf := time.Date(2026, 11, 1, 4, 0, 0, 0, exchange.Zone())
	loaded := []quality.Report{{Source: "s", Item: "a/b", Scanned: true}}
	upgradeFindings(loaded, []quality.Report{{Item: "a/b", AsOf: asOf, Expires: asOf.AddDate(0, 0, 21)}})
	found := sourceFindings(loaded[0])
	if f := found[len(found)-1]; f.State != FindingWarn || f.Reason != ReasonSourceAgeing ||
		f.Value != "a/b: the data is of 2026-11-01, and is served only until 2026-11-22" {
		t.Errorf("%+v", found)
	}
}

func TestEachOpenCheckIsAFinding(t *testing.T) {
	t.Parallel()
	r := quality.Report{Source: "s", Item: "a/b", Scanned: true, Checks: []quality.Check{
		{Result: quality.CheckFine, Detail: "fine"}, {Result: quality.CheckNotFine, Detail: "some rows"},
		{Result: quality.CheckUnknown, Withholds: quality.WithholdsAbsences, Detail: "withheld"}}}
	var got string
	for _, f := range sourceFindings(r) {
		got += fmt.Sprintln(f.State, f.Reason, f.Value)
	}
	if got != "warn source-unchecked a/b: some rows\nfail source-unchecked a/b: withheld\n" {
		t.Error(got)
	}
}

func TestUpgradeFindings(t *testing.T) {
	t.Parallel()
	masked := quality.Finding{Kind: quality.BadCell, Line: 2, Column: "phone", Cause: "masked", Remedy: "unmask"}
	doubtful := quality.Finding{Kind: quality.Doubtful, Line: 5, Cause: "in a remark", Remedy: "declare"}
	const denials = "a/b: after the upgrade, rows that cause denials: "
	for _, c := range []struct {
		now, next quality.Report
		want      string
	}{
		{next: quality.Report{Incomplete: "short"}, want: `a/b: after the upgrade it gives no "no record": short`},
		{now: quality.Report{Incomplete: "short"}, next: quality.Report{Incomplete: "short"}},
		{now: quality.Report{Incomplete: "unidentified"}, next: quality.Report{Held: true, Incomplete: "round"},
			want: `a/b: after the upgrade it is held, and gives no "no record", list, total, table or match: round`},
		{now: quality.Report{Held: true, Incomplete: "round"}, next: quality.Report{Held: true, Incomplete: "round"}},
		{next: quality.Report{Error: "too large"}, want: "a/b: after the upgrade it cannot be read: too large"},
		{next: quality.Report{BadCells: 2, Findings: []quality.Finding{masked, masked}},
			want: denials + "2, first at line 2, column phone: masked; unmask"},
		{now: quality.Report{BadCells: 1}, next: quality.Report{BadCells: 1, Findings: []quality.Finding{masked}}},
		{next: quality.Report{Doubtful: 1, Findings: []quality.Finding{doubtful}},
			want: denials + "1, first at line 5: in a remark; declare"},
		{next: quality.Report{Repaired: 1, Findings: []quality.Finding{{Kind: quality.Repaired}}}},
		{next: quality.Report{Checks: []quality.Check{{Result: quality.CheckUnknown, Detail: "lag"}}},
			want: "a/b: after the upgrade: lag"},
		{next: quality.Report{Uncovered: []*exchange.Message{exchange.Messagef("2025")}},
			want: "a/b: after the upgrade: 2025"},
		{now: quality.Report{Scanned: true, NotInForce: 3}, next: quality.Report{Scanned: true, NotInForce: 1},
			want: "a/b: after the upgrade, not_in_force leaves out 1 rows instead of 3"},
	} {
		c.now.Item = "a/b"
		c.next.Item = "a/b"
		var got string
		for _, f := range upgradeFindings([]quality.Report{c.now}, []quality.Report{c.next}) {
			got += f.Value
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestUpgradeSeparatesPresentAndComingChecks(t *testing.T) {
	t.Parallel()
	noted := quality.Check{Name: "lag", Result: quality.CheckUnknown, Detail: "keeps responding"}
	lag := quality.Check{Name: "lag", Result: quality.CheckUnknown, Withholds: quality.WithholdsAll, Detail: "lag"}
	limit := quality.Check{Name: "row_limit", Result: quality.CheckNotFine, Withholds: quality.WithholdsAbsences,
		Detail: "limit"}
	loaded := []quality.Report{{Item: "a/b", Scanned: true, Checks: []quality.Check{noted, limit}}}
	found := upgradeFindings(loaded,
		[]quality.Report{{Item: "a/b", Scanned: true, Checks: []quality.Check{lag, limit}}})
	var got string
	for _, f := range append(found, sourceFindings(loaded[0])...) {
		got += fmt.Sprintln(f.State, f.Reason, f.Value)
	}
	if got != "warn upgrade-data a/b: after the upgrade: lag\nfail source-unchecked a/b: limit\n" {
		t.Error(got)
	}
}
