package overview

import (
	"cmp"
	"encoding/hex"
	"maps"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// DefaultPeriod is how far ahead an overview looks for things that expire.
const DefaultPeriod = 60 * 24 * time.Hour

// MaxPeriod is the longest period. Reports leave out what expires later.
const MaxPeriod = 3650 * 24 * time.Hour

// An Overview is the verified state of the network. Its texts are safe to show in a terminal.
type Overview struct {
	At       time.Time `json:"at"`
	Until    time.Time `json:"until"`    // the end of the period
	Members  []Member  `json:"members"`  // in order of their codes
	Findings []Finding `json:"findings"` // most urgent first
}

// State sums up a member.
type State string

// The states of a member. The zero value is also unknown.
const (
	StateUnknown State = "unknown" // there is no valid report
	StateAction  State = "action"  // there are findings about it
	StateFine    State = "fine"
)

// A Member is one line of an overview.
type Member struct {
	Department exchange.Dept `json:"department"`
	Name       lang.Text     `json:"-"` // the code, if the name is in doubt
	State      State         `json:"state"`
	Reason     Reason        `json:"reason,omitempty"` // why it is unknown
	Findings   int           `json:"findings"`
	// NextExpiry is the earliest end of anything that the member has to renew, also after the period.
	NextExpiry time.Time `json:"nextExpiry,omitzero"`
	// Report is nil if the member is unknown.
	Report *Report `json:"report,omitempty"`

	ledger Deadlines
}

// Healthy reports whether every member has reported and nothing needs action.
func (o Overview) Healthy() bool { return len(o.Members) > 0 && len(o.Findings) == 0 }

// Name returns the name of a member or of the sharing authority.
func (o Overview) Name(dept exchange.Dept) lang.Text {
	if dept == exchange.Authority {
		return messages.Text("authority")
	}
	i := slices.IndexFunc(o.Members, func(m Member) bool { return m.Department == dept })
	if i < 0 {
		return lang.Text{ZH: string(dept), EN: string(dept)}
	}
	return o.Members[i].Name
}

// Totals counts the findings of each kind.
func (o Overview) Totals() map[Kind]int {
	totals := map[Kind]int{}
	for _, f := range o.Findings {
		totals[f.Kind]++
	}
	return totals
}

// Verify checks what a node has collected, and finds what needs action now or expires within the period.
// A member without a valid report is unknown, and that is a finding.
func Verify(collected Collected, c Check, period time.Duration) Overview {
	members := openAll(collected, c)
	addWithheld(members, c.Trusted)
	o := Overview{At: c.Now, Until: c.Now.Add(period), Members: []Member{}}
	found := newFinder(o.At, o.Until)
	found.addLedger(exchange.Authority, collected.Authority)
	for _, dept := range slices.Sorted(maps.Keys(members)) {
		o.Members = append(o.Members, *members[dept])
		found.addLedger(dept, members[dept].ledger)
	}
	newest := newestVersion(o.Members)
	for _, m := range o.Members {
		found.addMember(m, newest)
	}
	o.Findings = found.sorted()
	counts := map[exchange.Dept]int{}
	for _, f := range o.Findings {
		counts[f.Member]++
	}
	for i := range o.Members {
		o.Members[i].sumUp(counts[o.Members[i].Department])
	}
	return o
}

// openAll verifies the reports concurrently. Of several entries about one member, the first counts.
func openAll(collected Collected, c Check) map[exchange.Dept]*Member {
	members := map[exchange.Dept]*Member{}
	signers := map[exchange.Dept]string{}
	var wg sync.WaitGroup
	for _, g := range collected.Members {
		dept := g.Department
		if !dept.Valid() || dept == exchange.Authority || members[dept] != nil || len(members) == maxMembers {
			continue
		}
		m := &Member{Department: dept, Reason: g.Missing.given()}
		members[dept] = m
		if isName(g.name()) {
			m.Name = g.name()
		}
		if g.Ledger.valid() {
			m.ledger = g.Ledger
		}
		if g.Report != nil {
			fingerprint := c.Engine.Sum(g.Report.Certificate)
			signers[dept] = hex.EncodeToString(fingerprint[:])
			wg.Go(func() { m.open(c, *g.Report) })
		}
	}
	wg.Wait()
	for _, m := range outvoted(members, signers) {
		m.Report = nil
		m.Reason = ReplacedKey
	}
	return members
}

func (m *Member) open(c Check, s Signed) {
	r, reason := c.Open(m.Department, s)
	m.Reason = reason
	if reason != "" {
		return
	}
	m.Report = &r
	if r.Name != m.Name { // either side could pass the member off as another
		m.Name = lang.Text{}
		r.Name = lang.Text{}
	}
}

// outvoted returns the members that have signed with another certificate than most other reports know.
// A replaced certificate still chains to the root, and its key may have been stolen.
func outvoted(members map[exchange.Dept]*Member, signers map[exchange.Dept]string) (list []*Member) {
	for dept, m := range members {
		var same, different int
		for _, other := range members {
			if m.Report == nil || other.Report == nil || other == m {
				continue
			}
			switch known := other.Report.Members[dept]; known {
			case "":
			case signers[dept]:
				same++
			default:
				different++
			}
		}
		if different > same {
			list = append(list, m)
		}
	}
	return list
}

// addWithheld adds the members that the collecting node has left out.
//
// A trust file also lists departments that were withdrawn later. So it counts only while fewer than two of its
// departments have reported: of two reports, at least one is not the collecting node's, and names all members.
func addWithheld(members map[exchange.Dept]*Member, trusted []exchange.Dept) {
	named := map[exchange.Dept]string{}
	witnesses := 0
	for dept, m := range members {
		if m.Report == nil {
			continue
		}
		maps.Copy(named, m.Report.Members)
		if slices.Contains(trusted, dept) {
			witnesses++
		}
	}
	expected := slices.Sorted(maps.Keys(named))
	if witnesses < 2 {
		expected = slices.Concat(trusted, expected)
	}
	for _, dept := range expected {
		if members[dept] == nil && dept != exchange.Authority && len(members) < 2*maxMembers {
			members[dept] = &Member{Department: dept, Reason: Withheld}
		}
	}
}

func (m *Member) sumUp(findings int) {
	m.Findings = findings
	m.Name.ZH = cmp.Or(m.Name.ZH, string(m.Department))
	m.Name.EN = cmp.Or(m.Name.EN, m.Name.ZH)
	expiries := m.ledger.Expiries
	switch {
	case m.Report == nil:
		m.State = StateUnknown
	case findings > 0:
		m.State = StateAction
	default:
		m.State = StateFine
	}
	if m.Report != nil {
		expiries = slices.Concat(expiries, m.Report.Expiries)
	}
	for _, e := range expiries {
		if !e.Authority && shortNotice(e.Kind) == 0 && (m.NextExpiry.IsZero() || e.At.Before(m.NextExpiry)) {
			m.NextExpiry = e.At
		}
	}
}
