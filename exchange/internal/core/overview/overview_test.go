package overview_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/core/overview/overviewtest"
	"xinqiao/exchange/lang"
)

const day = 24 * time.Hour

// collect returns what an honest node gathers, after change has edited the report of m01.
func collect(n *overviewtest.Network, change func(*overview.Report)) (c overview.Collected) {
	for _, dept := range n.Check.Trusted {
		r := n.Report(dept)
		if dept == "m01" && change != nil {
			change(&r)
		}
		c.Members = append(c.Members, overview.Gathered{Department: dept, Name: r.Name.ZH,
			Report: n.Sign(r, n.Keys[dept])})
	}
	return c
}

// expect compares the findings with want, and checks that each has complete texts in both languages.
func expect(t *testing.T, o overview.Overview, want ...string) {
	t.Helper()
	var got []string
	for _, f := range o.Findings {
		got = append(got, strings.TrimSpace(fmt.Sprint(f.Member, " ", f.Kind, " ", f.Detail)))
		for _, text := range []lang.Text{f.Problem(), f.Action()} {
			if text.EN == "" || text.ZH == text.EN || strings.ContainsAny(text.ZH+text.EN, "{%\x1b") {
				t.Errorf("%+v has the text %q", f, text)
			}
		}
	}
	if !slices.Equal(got, want) || o.Healthy() != (len(want) == 0) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCollectingNodeCannotMakeAMemberLookFine(t *testing.T) {
	n, stranger := overviewtest.New(t, 3), overviewtest.New(t, 2)
	replace := func(change func(*overview.Report), key overviewtest.Key) func(*overview.Collected) {
		return func(c *overview.Collected) {
			r := n.Report("m01")
			change(&r)
			c.Members[1].Report = n.Sign(r, key)
		}
	}
	same, own := func(*overview.Report) {}, n.Keys["m01"]
	for name, tc := range map[string]struct {
		tamper func(*overview.Collected)
		want   string
	}{
		"nothing": {func(*overview.Collected) {}, "backup never"},
		"dropped member": {func(c *overview.Collected) { c.Members = slices.Delete(c.Members, 1, 2) },
			"unknown withheld"},
		"dropped report": {func(c *overview.Collected) { c.Members[1].Report = nil }, "unknown withheld"},
		"swapped report": {func(c *overview.Collected) { c.Members[1].Report = c.Members[0].Report },
			"unknown bad-certificate"},
		"short signature": {func(c *overview.Collected) { c.Members[1].Report.Signature = []byte{1} },
			"unknown altered"},
		"altered": {func(c *overview.Collected) {
			c.Members[1].Report.Report = bytes.Replace(c.Members[1].Report.Report, []byte(`"backup",`), nil, 1)
		}, "unknown altered"},
		"own key":      {replace(same, n.Keys["m00"]), "unknown bad-certificate"},
		"another root": {replace(same, stranger.Keys["m01"]), "unknown bad-certificate"},
		"former key":   {replace(same, n.NewKey("m01")), "unknown replaced-key"},
		"replayed": {replace(func(r *overview.Report) { r.Challenge = overview.NewChallenge() }, own),
			"unknown replayed"},
		"other ledger": {replace(func(r *overview.Report) { r.Origin = "other" }, own), "unknown replayed"},
		"old":          {replace(func(r *overview.Report) { r.At = r.At.Add(-time.Hour) }, own), "unknown wrong-time"},
		"escape": {replace(func(r *overview.Report) { r.NotReady = []string{"\x1b[2J"} }, own),
			"unknown malformed"},
		"invented reason": {func(c *overview.Collected) {
			c.Members[1] = overview.Gathered{Department: "m01", Missing: "\x1b[2J"}
		}, "unknown withheld"},
	} {
		t.Run(name, func(t *testing.T) {
			c := collect(n, func(r *overview.Report) { r.LastBackup = time.Time{} })
			tc.tamper(&c)
			expect(t, overview.Verify(c, n.Check, overview.DefaultPeriod), "m01 "+tc.want)
		})
	}
}

func TestWhoCountsAsAMember(t *testing.T) {
	n := overviewtest.New(t, 3)
	c, check := collect(n, nil), n.Check
	expect(t, overview.Verify(overview.Collected{}, check, 0),
		"m00 unknown withheld", "m01 unknown withheld", "m02 unknown withheld")

	// The collecting node claims to be alone.
	alone := n.Report("m00")
	alone.Members = map[exchange.Dept]string{"m00": ""}
	only := overview.Collected{Members: []overview.Gathered{{Department: "m00", Report: n.Sign(alone, n.Keys["m00"])}}}
	expect(t, overview.Verify(only, check, 0), "m01 unknown withheld", "m02 unknown withheld")

	// The trust file has a department that was withdrawn, and lacks one that joined later.
	check.Trusted = []exchange.Dept{"m00", "m01", "withdrawn"}
	expect(t, overview.Verify(c, check, 0))
	expect(t, overview.Verify(overview.Collected{Members: c.Members[:2]}, check, 0), "m02 unknown withheld")

	c.Members[1].Name = "另一个局"
	o := overview.Verify(c, check, 0)
	if o.Name("m00").EN != "某局" || o.Name("m01").ZH != "m01" {
		t.Errorf("names: %v and, in doubt, %v", o.Name("m00"), o.Name("m01"))
	}
}

func TestFindingsComeMostUrgentFirst(t *testing.T) {
	n := overviewtest.New(t, 3)
	now := n.Check.Now
	var rules []overview.Dated
	for i := range 200 {
		rules = append(rules, overview.Dated{Kind: "rule", At: now.Add(36 * day), Count: 1,
			Names: []string{fmt.Sprint("r", i)}})
	}
	root := overview.Dated{Kind: "root", At: now.Add(50 * day), Count: 1, Authority: true}
	c := collect(n, func(r *overview.Report) {
		r.Version = "0.5.10"
		r.NotReady = []string{"leader"}
		r.LastBackup = now.Add(-27 * time.Hour)
		r.Determined = []overview.Part{overview.PartBackup, overview.PartItems, overview.PartExpiries}
		r.Calls.Asked = overview.Tally{Total: 2, Failed: 2}
		r.Calls.DeniedInARow = 10
		r.Calls.Answered = overview.Tally{Total: 9000, Failed: 10, InARow: 10}
		r.Items = []overview.Item{{Item: "aa/held", State: overview.ItemHeld}, {Item: "aa/new", State: "later"},
			{Item: "aa/down", State: overview.ItemFailing}, {Item: "aa/asks", State: overview.ItemServed, Questions: 2},
			{Item: "aa/old", State: overview.ItemTooOld, DataTime: now.Add(-200 * day)},
			{Item: "aa/stale", State: overview.ItemStale, DataTime: now.Add(-60 * day)}}
		r.Expiries = overview.ByDay(append(rules, root, overview.Dated{Kind: "https", At: now.Add(-day)},
			overview.Dated{Kind: "roster", At: now.Add(61 * day)}, overview.Dated{Kind: "crl", At: now.Add(20 * day)}))
		r.Overdue = []overview.Dated{{Kind: overview.OverdueCorrection, At: now.Add(-day), Count: 2}}
	})
	want := []string{"m01 not-ready", "m01 expired https", "m01 calls-failing denied",
		"m01 calls-failing holder", "m01 calls-failing requester",
		"m01 item-held", "m01 item-failing", "m01 item-stale too-old", "m01 item-stale stale", "m01 undetermined items",
		"m01 undetermined overdue", "m01 backup old", "m01 overdue correction", "m01 expiring rule",
		"authority expiring root", "m01 item-questions", "m01 old-version"}
	// The result is the same whether the collecting node gives the ledger's facts or drops them.
	for _, source := range []overview.Source{overview.FromReport, overview.FromLedger} {
		if source == overview.FromLedger {
			c.Members[1].Ledger.Expiries = overview.ByDay(rules)
			c.Authority.Expiries = []overview.Dated{root}
		}
		o := overview.Verify(c, n.Check, overview.DefaultPeriod)
		expect(t, o, want...)
		f := o.Findings[slices.Index(want, "m01 expiring rule")]
		if f.Source != source || f.Count != 200 || !strings.HasPrefix(f.Problem().EN,
			"Rule (r0, r1, r10, … 200 in all)") {
			t.Errorf("%+v: %s", f, f.Problem().EN)
		}
		if o.Members[0].State != overview.StateFine || o.Members[1].State != overview.StateAction {
			t.Errorf("states: %s and %s", o.Members[0].State, o.Members[1].State)
		}
	}
}

func TestOccasionalFailuresNeedNoAction(t *testing.T) {
	for _, tally := range []overview.Tally{{}, {Total: 10, Failed: 4, InARow: 4}, {Total: 1000, Failed: 49}} {
		if tally.Failing() {
			t.Errorf("%+v is failing", tally)
		}
	}
}
