//go:build compat

package compat

import (
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/demo"
	"xinqiao/exchange/nodetest/wait"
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
	release, current tree
	strangers        []exchange.Subject // not yet asked about

	history  []exchange.Subject // read while every node ran the release
	watched  exchange.Subject
	security *officer // of zhujian
	review   string
}

// strangers returns adults who have no part in the demo's story.
func strangers(t *testing.T) []exchange.Subject {
	people, err := demo.People()
	check(t, err)
	mayBeMinor := func(s exchange.Subject) bool { return s.ID[6:10] > "2000" } // reads about minors need a supervisor
	return slices.DeleteFunc(people.Subjects()[100:], mayBeMinor)
}

// snoopOnRelease leaves a snooping run in the data directories of the release.
func snoopOnRelease(c *cluster, release, current tree) *oversight {
	o := &oversight{cluster: c, release: release, current: current, strangers: strangers(c.t)}
	o.history = o.take(snoopingRun)
	o.snoop("OLD-1", o.history)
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
		Covered: exchange.Covered{Provider: demo.Minzheng, Subject: subject, Matter: demo.StoryMatter, Case: number,
			Purposes: []exchange.Purpose{demo.StoryPurpose}, NotAfter: time.Now().Add(time.Hour), MaxReads: 1,
			Views: []exchange.ItemView{{Item: demo.MarriageRecord, View: view}}},
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}})
	check(o.t, err)
	var a exchange.Answer
	key := client.NewKey()
	wait.For(o.t, "the holder responds", func() error { // after a restart, the parties have to connect again
		a, err = api.Ask(o.t.Context(), key, exchange.Question{Holder: demo.Minzheng, Item: demo.MarriageRecord,
			Subject: subject, Purpose: demo.StoryPurpose, Matter: demo.StoryMatter, Case: number, Operator: operator,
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

// requireFirstFlag provokes a flag with the watch list. The node has evaluated its older accesses by then, and none
// of them may have raised a flag.
func (o *oversight) requireFirstFlag(dept string, security *officer) exchange.Flag {
	o.t.Helper()
	subject := o.take(1)[0]
	security.submit("/console/watchlist", url.Values{"subject": {subject.ID}, "note": {"a witness"}})
	f := o.awaitFlag(dept, o.read(bystander, exchange.Case("WATCH-"+dept), subject).Receipt.Index)
	if flags := o.flags(dept); len(flags) != 1 || f.Rule != "watch-listed" {
		o.t.Fatalf("%s must have only the watch list's flag: %+v", dept, flags)
	}
	if dept == "zhujian" {
		o.watched = subject
	}
	return f
}

func masked(s exchange.Subject) string { return s.ID[:4] + "**********" + s.ID[14:] }

// requireHistory checks that the console shows the run from before the upgrade.
func (o *oversight) requireHistory(auditor *officer) {
	o.t.Helper()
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

// inMixedCluster does the officers' work at zhujian, while the other departments run the release.
func (o *oversight) inMixedCluster(others []string) {
	o.security = o.officer("zhujian", "security")
	auditor := o.officer("zhujian", "audit")
	first := o.requireFirstFlag("zhujian", o.security)
	o.requireHistory(auditor)
	o.security.mute(first.ID)

	flag := o.awaitFlag("zhujian", o.snoop("NEW-1", o.take(snoopingRun))...)
	closed := judge(o.security, auditor, flag.ID)
	o.review = path.Base(closed.path)
	auditor.requireText(closed, "commitment-pending", "once all nodes are upgraded")

	o.suspend(closed.path)
	o.reviewEmergency(auditor, others)
	if r := o.reviewCase(); r.State != exchange.ReviewClosed || r.Commitment.State != exchange.CommitmentPending {
		o.t.Errorf("before the feature is enabled: %+v", r)
	}
}

func (o *oversight) reviewCase() exchange.Review {
	o.t.Helper()
	var r exchange.Review
	wait.For(o.t, "zhujian shows the case", func() (err error) {
		r, err = o.client("zhujian").Review(o.t.Context(), o.review)
		return err
	})
	return r
}

// suspend stops the snooper from a case, and then reinstates them.
func (o *oversight) suspend(address string) {
	o.security.sign(address, url.Values{"action": {"operator_suspended"}, "operator": {snooper}, "text": {"违规查询"}})
	a := o.read(snooper, "NEW-2", o.take(1)[0])
	if a.Outcome != exchange.Refused ||
		!slices.ContainsFunc(a.Reasons, func(r exchange.Reason) bool { return r.Code == exchange.DenyOperator }) {
		o.t.Errorf("a suspended operator's request: %+v", a)
	}
	if row := o.awaitRow("minzheng", a.Receipt.Index); row.Author != demo.Minzheng || row.Outcome != exchange.Refused {
		o.t.Errorf("the denial is not the holder's: %+v", row)
	}
	sh := o.shell(o.current)
	for _, role := range []string{"owner", "security"} {
		sh.run("xinqiao roster sign --config zhujian/node.yaml --keyring zhujian/%s/keys.xq "+
			"--passphrase-file zhujian/%[1]s/passphrase --reinstate %[2]s", role, snooper)
	}
	sh.run("xinqiao roster publish --config zhujian/node.yaml")
}

// awaitRow waits until a node has an entry under a cosigned checkpoint.
func (o *oversight) awaitRow(dept string, index uint64) (row exchange.LedgerRow) {
	o.t.Helper()
	wait.For(o.t, fmt.Sprint(dept, " has entry ", index), func() (err error) {
		if row, err = o.client(dept).Row(o.t.Context(), index); err == nil && !row.Cosigned {
			err = fmt.Errorf("not cosigned: %+v", row)
		}
		return err
	})
	return row
}

// reviewEmergency reviews the tour's emergency. Its entry follows the verdict and the suspension, so a node that has
// it was halted by neither.
func (o *oversight) reviewEmergency(auditor *officer, others []string) {
	list := func(dept string) string {
		return o.shell(o.release).run("xinqiao emergency list --config %s/node.yaml -o json", dept)
	}
	address := "/console/emergencies/" + decode[[]struct{ ID string }](o.t, list("gongan"))[0].ID
	p := auditor.open(address)
	auditor.requireText(p, "The reason and fields are not available")
	if n := strings.Count(p.text, "runs an older version that cannot supply the details"); n != 2 {
		o.t.Errorf("%s calls %d parties outdated, want 2:\n%s", address, n, p.text)
	}
	p = auditor.sign(address, url.Values{"verdict": {"unjustified"}, "text": {"no incident file"}})
	auditor.requireText(p, "signed by audit; the signature matches the ledger")

	review := o.search(exchange.LedgerQuery{Kind: "emergency-review"})
	for _, dept := range others {
		if row := o.awaitRow(dept, review); row.Result != "committed" {
			o.t.Errorf("%s did not accept the review: %+v", dept, row)
		}
		if got := list(dept); !strings.Contains(got, "no incident file") {
			o.t.Errorf("%s does not list the review:\n%s", dept, got)
		}
	}
	old := o.system(o.release, "gongan")
	old.run("xinqiao ledger export --entry %d --out review.zip", review)
	old.run("xqverify review.zip --trust trust.json")
	old.run("xinqiao ledger export --config gongan/node.yaml --first 0 --out mixed.zip")
	old.run("xqverify mixed.zip --trust trust.json")
}

// commitVerdict enables the features once every node is upgraded.
func (o *oversight) commitVerdict() {
	check(o.t, enableFeatures(o.shell(o.current), "--passphrase-file authority/passphrase"))
	wait.Until(o.t, "the verdict is committed", func() bool {
		return o.reviewCase().Commitment.State == exchange.CommitmentVerified
	})
	row := o.awaitRow("gongan", o.reviewCase().Commitment.Entry)
	if row.Kind != "verdict" || row.Result != "committed" {
		o.t.Errorf("the verdict's entry at another node: %+v", row)
	}
}

// requireRestored backs zhujian up, restores it, and compares what its officers have done.
func (o *oversight) requireRestored() {
	flags, review := o.flags("zhujian"), o.reviewCase()
	if !slices.ContainsFunc(flags, func(f exchange.Flag) bool { return f.State == exchange.FlagMuted }) {
		o.t.Fatalf("no flag is muted: %+v", flags)
	}
	o.shell(o.current).run("xinqiao backup --config zhujian/node.yaml --out zhujian.xqb")
	o.restoreBackup(o.current, "zhujian")
	if diff := cmp.Diff(flags, o.flags("zhujian")) + cmp.Diff(review, o.reviewCase()); diff != "" {
		o.t.Errorf("the restore changed flags or the case:\n%s", diff)
	}
	o.security.logIn()
	o.security.requireText(o.security.open("/console/watchlist"), masked(o.watched), "a witness")
	f := o.awaitFlag("zhujian", o.snoop("WATCH-2", []exchange.Subject{o.watched})...)
	if f.Rule != "watch-listed" {
		o.t.Errorf("a request about a subject on the restored watch list: %+v", f)
	}
}
