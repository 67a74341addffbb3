//go:build compat

package compat

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

const (
	snooper = "op-0417"
	// bystander may not ask at all, and so has no history that a flag could draw on.
	bystander = "op-0502"
	// snoopingRun is enough subjects in one case for the rule case-subjects, however slow the machine is.
	snoopingRun = 12
)

// An oversight follows a snooper of zhujian, who reads from minzheng, through the upgrade of the demo's cluster.
type oversight struct {
	*cluster
	strangers []exchange.Subject // not yet asked about
	history   []exchange.Subject // read while every node ran the release
	lastOld   uint64             // the ledger index of the last of those reads
}

// strangers returns adults who have no part in the demo's story.
func strangers(t *testing.T) []exchange.Subject {
	people, err := demo.People()
	check(t, err)
	mayBeMinor := func(s exchange.Subject) bool { return s.ID[6:10] > "2000" } // reads about minors need a supervisor
	return slices.DeleteFunc(people.Subjects()[100:], mayBeMinor)
}

// snoopOnRelease leaves a snooping run in the data directories of the release.
func snoopOnRelease(c *cluster) *oversight {
	o := &oversight{cluster: c, strangers: strangers(c.t)}
	o.history = o.take(snoopingRun)
	o.lastOld = slices.Max(o.snoop("OLD-1", o.history))
	return o
}

func (o *oversight) take(n int) (subjects []exchange.Subject) {
	subjects, o.strangers = o.strangers[:n], o.strangers[n:]
	return subjects
}

// read registers a statutory duty and asks under it.
func (o *oversight) read(operator exchange.Operator, number exchange.Case, subject exchange.Subject) exchange.Answer {
	o.t.Helper()
	api, view := o.client("zhujian"), exchange.View{Field: "marital_status", Mode: exchange.Value}
	duty, err := api.RegisterDuty(o.t.Context(), client.NewKey(), exchange.DutyForm{
		Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: subject, Matter: demo.StoryMatter, Case: number,
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: time.Now().Add(time.Hour), MaxReads: 1,
			Views: []exchange.ItemView{{Item: demodata.MarriageRecord, View: view}}},
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}})
	check(o.t, err)
	var a exchange.Answer
	key := client.NewKey()
	wait.For(o.t, "the holder responds", func() error { // after a restart, the parties have to connect again
		a, err = api.Ask(o.t.Context(), key, exchange.Question{Holder: demodata.Minzheng, Item: demodata.MarriageRecord,
			Subject: subject, Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: number,
			Operator:  operator,
			Authority: duty.ID, Views: []exchange.View{view}})
		return err
	})
	return a
}

func (o *oversight) snoop(number exchange.Case, subjects []exchange.Subject) (entries []uint64) {
	o.t.Helper()
	for _, subject := range subjects {
		a := o.read(snooper, number, subject)
		if a.Outcome == exchange.Refused {
			o.t.Fatalf("a read under a duty was denied: %+v", a)
		}
		entries = append(entries, a.Receipt.Index)
	}
	return entries
}

func (o *oversight) flags(dept string) []exchange.Flag {
	o.t.Helper()
	var flags []exchange.Flag
	wait.For(o.t, dept+" lists its flags", func() error {
		page, err := o.client(dept).Flags(o.t.Context(), exchange.FlagQuery{})
		flags = page.Flags
		return err
	})
	return flags
}

// awaitFlag returns the flag that lists the given entries.
func (o *oversight) awaitFlag(dept string, entries ...uint64) (found exchange.Flag) {
	o.t.Helper()
	wait.For(o.t, dept+" raises a flag", func() error {
		flags := o.flags(dept)
		for _, found = range flags {
			if !slices.ContainsFunc(entries, func(e uint64) bool { return !slices.Contains(found.Entries, e) }) {
				return nil
			}
		}
		return fmt.Errorf("no flag lists %v: %+v", entries, flags)
	})
	return found
}

// requireNoOldFlag provokes a flag with the watch list. The node has evaluated its older accesses by then, and those
// from before the upgrade must not have raised a flag by themselves.
func (o *oversight) requireNoOldFlag(dept string) {
	o.t.Helper()
	subject := o.take(1)[0]
	o.officer(dept, "security").submit("/console/watchlist", url.Values{"subject": {subject.ID}, "note": {"a witness"}})
	listed := o.awaitFlag(dept, o.read(bystander, exchange.Case("WATCH-"+dept), subject).Receipt.Index)
	if listed.Rule != "watch-listed" {
		o.t.Errorf("%s did not raise the watch list's flag: %+v", dept, listed)
	}
	for _, f := range o.flags(dept) {
		if slices.Max(f.Entries) <= o.lastOld {
			o.t.Errorf("%s has flagged accesses from before the upgrade: %+v", dept, f)
		}
	}
}

func masked(s exchange.Subject) string { return s.ID[:4] + "**********" + s.ID[14:] }

// reviewHistory checks that the console shows the run from before the upgrade, and that only a new run raises a flag.
func (o *oversight) reviewHistory() {
	o.t.Helper()
	o.requireNoOldFlag("zhujian")
	o.awaitFlag("zhujian", o.snoop("NEW-1", o.take(snoopingRun))...)
	auditor := o.officer("zhujian", "audit")
	p := auditor.open("/console/ledger?case=OLD-1")
	_, rows, _ := strings.Cut(p.text, `<table class="rows sortable">`)
	if n := strings.Count(rows, "Statutory duty"); n != len(o.history) {
		o.t.Errorf("%d rows show their basis, want %d:\n%s", n, len(o.history), rows)
	}
	for _, subject := range o.history {
		auditor.requireText(p, masked(subject))
		if strings.Contains(p.text, subject.ID) {
			o.t.Errorf("%s shows a subject unmasked", p.path)
		}
	}
	entry := o.search(exchange.LedgerQuery{Case: "OLD-1", Kind: "access"})
	auditor.requireText(auditor.open(fmt.Sprint("/console/entries/", entry)), "公共租赁住房管理办法", "第七条")
}

// search returns the index of the first match at zhujian.
func (o *oversight) search(q exchange.LedgerQuery) (index uint64) {
	o.t.Helper()
	wait.For(o.t, "zhujian finds an entry", func() error {
		rows, _, err := o.client("zhujian").Search(o.t.Context(), q)
		if err != nil || len(rows) == 0 {
			return fmt.Errorf("no match for %+v: %v", q, err)
		}
		index = rows[0].Index
		return nil
	})
	return index
}

// reviewEmergency reviews the emergency of the release's tour, and waits until another member lists the review.
func (o *oversight) reviewEmergency(sh shell) {
	list := func() string { return sh.run("xinqiao emergency list --config gongan/node.yaml -o json") }
	address := "/console/emergencies/" + decode[[]struct{ ID string }](o.t, list())[0].ID
	auditor := o.officer("zhujian", "audit")
	p := auditor.sign(address, url.Values{"verdict": {"unjustified"}, "text": {"no incident file"}})
	auditor.requireText(p, "signed by audit; the signature matches the ledger")
	wait.Until(o.t, "gongan lists the review", func() bool { return strings.Contains(list(), "no incident file") })
}
