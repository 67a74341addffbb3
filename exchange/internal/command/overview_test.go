//go:build long

package command

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/testkit/wait"
)

func midnight(t time.Time) time.Time {
	year, month, day := t.In(exchange.Zone()).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, exchange.Zone())
}

// overviewShows waits until the overview at the witness has each finding, given as "member kind detail source days".
// days counts from now to the finding's date, and may be left out.
func (s *agingSite) overviewShows(want ...string) {
	s.Helper()
	wait.For(s, "the overview has the findings", func() error {
		out, err := s.try("overview --config witness/node.yaml -o json")
		if cli.ExitCode(err) != cli.ExitFailed {
			return fmt.Errorf("got %v, want the exit code 1", err)
		}
		var o overview.Overview
		s.check(json.Unmarshal([]byte(out), &o))
		var got []string
		for _, f := range o.Findings {
			days := midnight(f.At).Sub(midnight(s.now())) / (24 * time.Hour)
			got = append(got, fmt.Sprintf("%s %s %s %s %d ", f.Member, f.Kind, f.Detail, f.Source, days))
		}
		for _, finding := range want {
			if !slices.ContainsFunc(got, func(g string) bool { return strings.HasPrefix(g, finding+" ") }) {
				return fmt.Errorf("no finding %q in:\n%s", finding, strings.Join(got, "\n"))
			}
		}
		if strings.Contains(out, agingSubject) || strings.Contains(out, s.dir) || strings.Contains(out, "op-1") {
			s.Fatalf("the overview has a person, an operator or a path:\n%s", out)
		}
		return nil
	})
}

// deliver gives the holder an export with data of a time.
func (s *agingSite) deliver(rows string, at time.Time) {
	s.Helper()
	const file = "holder/exports/marriages.csv"
	s.write(file, "id,status\n"+rows)
	s.check(os.Chtimes(s.path(file), at, at))
	s.write(file+".sm3", s.run("sm hash "+file))
	if s.nodes["holder"] != nil {
		_, err := admin.ProbeSources().Call(s.Context(), admin.NewClient(s.path("holder/data")), admin.None{})
		s.check(err)
	}
}

// TestOverviewShowsPlantedFaults plants faults at two departments, and looks for them from the third.
func TestOverviewShowsPlantedFaults(t *testing.T) {
	t.Parallel()
	s := foundAgingSite(t)
	web, err := tls.LoadX509KeyPair(s.path("holder/web.pem"), s.path("holder/web.key"))
	s.check(err)
	s.moveTo(midnight(web.Leaf.NotAfter).AddDate(0, 0, -50).Add(10 * time.Hour))
	in := func(days int) time.Time { return s.now().AddDate(0, 0, days) }
	day := func(t time.Time) string { return t.In(exchange.Zone()).Format(time.DateOnly) }
	s.renew("holder", "crl")
	s.write("holder/node.yaml", strings.Replace(s.read("holder/node.yaml"), "max_age_days: 10000", "", 1))
	s.deliver(agingSubject+",已婚\n", in(-60).Add(-2*time.Hour))
	s.write("requester/node.yaml", regexp.MustCompile(`expires: "?[\dTZ:+-]+"?`).ReplaceAllString(
		s.read("requester/node.yaml"), "expires: "+in(20).Format(time.RFC3339)))
	s.addEndpoint()
	s.start(s.depts...)
	s.ready()
	s.write("holder/rules/marriage.yaml",
		fmt.Sprintf(agingRule, day(in(-1)), day(in(36))))
	s.follow("holder", "rule")
	s.renew("requester", "roster")
	s.renew("requester", "restrictions")
	s.write("wanted.yaml", fmt.Sprintf("{provider: holder, item: civil/marriage, views: ['status:value'], "+
		"purposes: [housing], scenario: 住房, basis: 第二十条, from: %s, to: %s}",
		in(-1).Format(time.RFC3339), in(45).Format(time.RFC3339)))
	s.follow("requester", "grant")
	s.ready()
	s.overviewShows(
		"holder expiring certificate ledger",
		"holder expiring https report 50",
		"authority expiring authority ledger",
		"holder expiring rule ledger 36",
		"requester expiring system report 20",
		"requester expiring grant ledger 45",
		"holder item-stale stale report -60",
		"holder backup never report")
	s.requesterSees("warn holder-stale", "stale; data of "+day(in(-60))+", 60 days old")

	request := s.request()
	s.ready()
	s.deliver("", s.now())
	for range 3 {
		if status, body := s.call("requester", http.MethodPost, "/api/v1/exchanges", request); status != 503 {
			t.Fatalf("a request for the held item: status %d, %s", status, body)
		}
	}
	failing := []string{"holder item-held  report", "holder calls-failing holder report",
		"requester calls-failing requester report"}
	s.overviewShows(failing...)
	s.requesterSees("warn holder-not-serving", "held; data of ")
	for _, language := range []string{"en", "zh"} {
		out, _ := s.try("overview --config witness/node.yaml --trust trust.json --lang %s", language)
		t.Log("\n" + out)
		if !strings.Contains(out, "civil/marriage") || strings.ContainsAny(out, "{%") {
			t.Errorf("the table in %s does not name the held item, or has a placeholder", language)
		}
	}

	// The ledger still speaks for a member that does not report, and a restart hides nothing.
	s.stop("holder")
	s.overviewShows("holder unknown unreachable survey", "holder expiring rule ledger 36")
	s.requesterSees("unknown holder-unknown", "unknown; its node cannot be reached")
	s.start("holder")
	s.ready()
	s.overviewShows(failing...)

	s.stop(s.depts...)
	s.moveTo(in(14))
	s.start(s.depts...)
	s.ready()
	s.overviewShows("holder overdue catalogue-review ledger")

	s.refused("--within must be a number of days", "overview --config witness/node.yaml --within 2w")
	s.refused("--node needs --trust", "overview "+s.api)
	s.refused("bureau", "overview --trust trust.json "+s.api) // the system lacks that scope
}
