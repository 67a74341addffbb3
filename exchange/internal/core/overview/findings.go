package overview

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

// maxBackupAge allows for a daily backup. The alert XinqiaoBackupOld has the same value.
const maxBackupAge = 26 * time.Hour

// shortNotice returns how long before its expiry a revocation list needs action, or 0 for other kinds. The authority
// issues its list monthly and licensed CAs issue theirs daily, so they would always expire within the period.
func shortNotice(kind string) time.Duration {
	switch kind {
	case "crl":
		return 7 * 24 * time.Hour
	case "person-crl":
		return time.Hour
	}
	return 0
}

// Kind classifies a finding. The metrics use it as a label.
type Kind string

// The kinds of finding. The comments say what Finding.Detail holds.
const (
	KindUnknown       Kind = "unknown" // a Reason
	KindNotReady      Kind = "not-ready"
	KindExpired       Kind = "expired"       // what has expired, such as "https"
	KindCallsFailing  Kind = "calls-failing" // "requester", "holder" or "denied"
	KindItemHeld      Kind = "item-held"
	KindItemFailing   Kind = "item-failing"
	KindItemStale     Kind = "item-stale"   // ItemStale or ItemTooOld
	KindUndetermined  Kind = "undetermined" // a Part
	KindBackup        Kind = "backup"       // "never" or "old"
	KindOverdue       Kind = "overdue"      // what is overdue, such as OverdueCorrection
	KindExpiring      Kind = "expiring"     // as for KindExpired
	KindItemQuestions Kind = "item-questions"
	KindOldVersion    Kind = "old-version"
)

// Kinds lists all kinds, most urgent first.
func Kinds() []Kind {
	return []Kind{KindUnknown, KindNotReady, KindExpired, KindCallsFailing, KindItemHeld, KindItemFailing,
		KindItemStale, KindUndetermined, KindBackup, KindOverdue, KindExpiring, KindItemQuestions, KindOldVersion}
}

// Source says where a finding comes from.
type Source string

// The sources.
const (
	FromLedger Source = "ledger" // the collecting node's copy
	FromReport Source = "report" // a member's signed report
	FromSurvey Source = "survey" // the attempt to get and verify a report
)

// A Finding is something that needs action. Problem and Action describe it.
type Finding struct {
	Kind    Kind          `json:"kind"`
	Detail  string        `json:"detail,omitempty"` // see Kind
	Member  exchange.Dept `json:"member"`           // or exchange.Authority
	Actor   exchange.Dept `json:"actor"`            // who has to act: the member, or exchange.Authority
	Source  Source        `json:"source"`
	Command string        `json:"command,omitempty"` // for the actor; several are separated by commas
	// At is the expiry, the deadline, the time of the data or of the last backup, or when the count of calls began.
	At    time.Time `json:"at,omitzero"`
	Count int       `json:"count,omitempty"` // of the things concerned, or of the failed calls
	Total int       `json:"total,omitempty"` // of the calls
	Names []string  `json:"names,omitempty"` // codes of the first few things concerned
}

// A finder collects findings.
type finder struct {
	now, until time.Time
	findings   []Finding
	dated      map[datedKey]int // index in findings, because the ledger and the reports repeat each other
}

type datedKey struct {
	kind          Kind
	member, actor exchange.Dept
	detail, day   string
}

func newFinder(now, until time.Time) *finder {
	return &finder{now: now, until: until, findings: []Finding{}, dated: map[datedKey]int{}}
}

func (x *finder) add(f Finding) {
	f.Actor = cmp.Or(f.Actor, f.Member)
	f.Source = cmp.Or(f.Source, FromReport)
	f.Command = f.command()
	x.findings = append(x.findings, f)
}

// addDated adds a finding, unless there is already one about as many things of that kind and day.
func (x *finder) addDated(f Finding, d Dated) {
	f.At = d.At
	f.Count = d.Count
	f.Names = d.Names
	if d.Authority {
		f.Actor = exchange.Authority
	}
	key := datedKey{f.Kind, f.Member, cmp.Or(f.Actor, f.Member), f.Detail, day(d.At)}
	i, known := x.dated[key]
	if !known {
		x.dated[key] = len(x.findings)
		x.add(f)
		return
	}
	earlier := &x.findings[i]
	if f.Count > earlier.Count {
		earlier.Count = f.Count
		earlier.Source = f.Source
	}
	if f.Count == earlier.Count { // a report comes after the ledger, and its names are signed
		earlier.Names = f.Names
	}
}

func (x *finder) addLedger(dept exchange.Dept, d Deadlines) {
	if d.valid() {
		x.addDeadlines(dept, d, FromLedger)
	}
}

func (x *finder) addDeadlines(dept exchange.Dept, d Deadlines, from Source) {
	for _, e := range d.Expiries {
		notice := shortNotice(e.Kind)
		if e.At.After(x.until) || notice > 0 && e.At.Sub(x.now) > notice {
			continue
		}
		f := Finding{Kind: KindExpiring, Detail: e.Kind, Member: dept, Source: from}
		if !e.At.After(x.now) {
			f.Kind = KindExpired
		}
		if e.Authority {
			f.Member = exchange.Authority
		}
		x.addDated(f, e)
	}
	for _, late := range d.Overdue {
		x.addDated(Finding{Kind: KindOverdue, Detail: late.Kind, Member: dept, Source: from}, late)
	}
}

func (x *finder) addMember(m Member, newestVersion string) {
	dept, r := m.Department, m.Report
	if r == nil {
		f := Finding{Kind: KindUnknown, Detail: string(m.Reason), Member: dept, Source: FromSurvey}
		if m.Reason.suspect() {
			f.Actor = exchange.Authority
		}
		x.add(f)
		return
	}
	if len(r.NotReady) > 0 {
		x.add(Finding{Kind: KindNotReady, Member: dept, Names: r.NotReady})
	}
	for _, part := range Parts() {
		if !slices.Contains(r.Determined, part) {
			x.add(Finding{Kind: KindUndetermined, Detail: string(part), Member: dept})
		}
	}
	x.addCalls(r, "requester", r.Calls.Asked)
	x.addCalls(r, "holder", r.Calls.Answered)
	if r.Calls.DeniedInARow >= manyInARow {
		x.add(Finding{Kind: KindCallsFailing, Detail: "denied", Member: dept, Count: r.Calls.DeniedInARow})
	}
	x.addItems(r)
	x.addBackup(r)
	x.addDeadlines(dept, r.Deadlines, FromReport)
	if compareVersions(r.Version, newestVersion) < 0 {
		x.add(Finding{Kind: KindOldVersion, Member: dept, Names: []string{r.Version, newestVersion}})
	}
}

// suspect reports whether the collecting node, and not the member, may be at fault.
func (r Reason) suspect() bool {
	return slices.Contains([]Reason{Withheld, BadCertificate, ReplacedKey, Altered, Replayed}, r)
}

func (x *finder) addCalls(r *Report, role string, t Tally) {
	if t.Failing() {
		x.add(Finding{Kind: KindCallsFailing, Detail: role, Member: r.Department, At: r.Calls.Since, Count: t.Failed,
			Total: t.Total})
	}
}

func (x *finder) addBackup(r *Report) {
	switch {
	case !slices.Contains(r.Determined, PartBackup):
	case r.LastBackup.IsZero():
		x.add(Finding{Kind: KindBackup, Detail: "never", Member: r.Department})
	case x.now.Sub(r.LastBackup) > maxBackupAge:
		x.add(Finding{Kind: KindBackup, Detail: "old", Member: r.Department, At: r.LastBackup})
	}
}

func (x *finder) addItems(r *Report) {
	const questions = "questions"
	var list []Dated
	for _, item := range r.Items {
		d := Dated{Kind: string(item.State), At: item.DataTime, Count: 1, Names: []string{string(item.Item)}}
		if item.State != ItemServed {
			list = append(list, d)
		}
		if item.Questions > 0 {
			d.Kind = questions
			list = append(list, d)
		}
	}
	for _, d := range ByDay(list) {
		f := Finding{Member: r.Department, Source: FromReport}
		switch ItemState(d.Kind) {
		case ItemHeld:
			f.Kind = KindItemHeld
		case ItemFailing:
			f.Kind = KindItemFailing
		case ItemStale, ItemTooOld:
			f.Kind = KindItemStale
			f.Detail = d.Kind
		case questions:
			f.Kind = KindItemQuestions
		default:
			f.Kind = KindUndetermined
			f.Detail = string(PartItems)
		}
		x.addDated(f, d)
	}
}

func (x *finder) sorted() []Finding {
	kinds := Kinds()
	slices.SortStableFunc(x.findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(slices.Index(kinds, a.Kind), slices.Index(kinds, b.Kind)),
			cmp.Compare(day(a.At), day(b.At)), cmp.Compare(a.Detail, b.Detail), cmp.Compare(a.Member, b.Member))
	})
	return x.findings
}

func newestVersion(members []Member) (newest string) {
	for _, m := range members {
		if m.Report != nil && compareVersions(m.Report.Version, newest) > 0 {
			newest = m.Report.Version
		}
	}
	return newest
}

// compareVersions compares the numbers of two releases, and ignores a suffix such as "-dev".
func compareVersions(a, b string) int {
	numbers := func(version string) (list []int) {
		release, _, _ := strings.Cut(version, "-")
		for field := range strings.SplitSeq(release, ".") {
			n, _ := strconv.Atoi(field) // anything else counts as 0
			list = append(list, n)
		}
		return list
	}
	return slices.Compare(numbers(a), numbers(b))
}
