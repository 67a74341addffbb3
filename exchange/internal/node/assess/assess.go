// Package assess compares a running node with level 3 of GB/T 39786 and GB/T 22239. A finding states one fact, and a
// clause gets the worst verdict of its findings. What the node cannot observe is the operator's part, never met.
package assess

import (
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/ledger"
)

// Facts is the state of a running node.
type Facts struct {
	Now         time.Time
	Config      host.Config // as of the start; Systems and Sources may have been reloaded since
	Systems     []admin.Caller
	Sources     map[string]department.Config
	Status      admin.ClusterStatus
	Member      ledger.Member
	RestoreTest time.Time // zero if there was none
	SystemList  admin.SystemListStatus
	Vault       admin.VaultReport
}

const notice = "本报告是软件自查结果，不是密评或等保测评结论，不表示信桥或本系统通过了任何认证。\n" +
	"标有“二手来源”的条款，其编号和内容整理自公开的测评资料，未与标准正式文本核对。"

// Report assesses a node. One that is not ready may be wrong about its keys and administrators, so it gets an error.
func Report(f Facts) (admin.Assessment, error) {
	if !f.Status.Ready {
		return admin.Assessment{}, &exchange.Error{Kind: exchange.Unavailable, Hint: "run xinqiao doctor",
			Msg: "cannot assess a node that is not ready: " + strings.Join(f.Status.Problems, "; ")}
	}
	report := admin.Assessment{Department: f.Config.Department, Name: f.Member.Name, At: f.Now, Notice: notice}
	add := func(standard string, clauses ...[]admin.Clause) {
		for _, c := range slices.Concat(clauses...) {
			c.Standard = standard
			report.Clauses = append(report.Clauses, c)
		}
	}
	add("GB/T 39786-2021", f.cryptography())
	add("GB/T 22239-2019", f.accessAndAudit(), f.dataAndOperations())
	return report, nil
}

// clause returns a clause with the worst verdict of its findings. No clause was checked against the official text.
func clause(number, title string, findings ...admin.Finding) admin.Clause {
	c := admin.Clause{Number: number, Title: title, SecondarySource: true, Verdict: admin.Met, Findings: findings}
	for _, f := range findings {
		if c.Verdict != admin.NotMet && f.Verdict != admin.Met {
			c.Verdict = f.Verdict
		}
	}
	return c
}

// met, notMet and operator return findings about this node.
func met(fact string) admin.Finding {
	return admin.Finding{Verdict: admin.Met, Observed: true, Fact: fact}
}

func notMet(fact, remedy string) admin.Finding {
	return admin.Finding{Verdict: admin.NotMet, Observed: true, Fact: fact, Remedy: remedy}
}

func operator(fact, remedy string) admin.Finding {
	return admin.Finding{Verdict: admin.OperatorsPart, Observed: true, Fact: fact, Remedy: remedy}
}

// builtIn, lacking and outside return findings that hold for every node of this version.
func builtIn(fact string) admin.Finding { return admin.Finding{Verdict: admin.Met, Fact: fact} }

func lacking(fact, remedy string) admin.Finding {
	return admin.Finding{Verdict: admin.NotMet, Fact: fact, Remedy: remedy}
}

func outside(fact, remedy string) admin.Finding {
	return admin.Finding{Verdict: admin.OperatorsPart, Fact: fact, Remedy: remedy}
}

// see returns a pointer to a page of the manual.
func see(page string) string { return "（见 xinqiao manual " + page + "）" }

// none is met if there are no offenders, and otherwise names them.
func none(offenders []string, good, bad, remedy string) admin.Finding {
	if len(offenders) == 0 {
		return met(good)
	}
	return notMet(bad+"："+strings.Join(slices.Sorted(slices.Values(offenders)), "、"), remedy)
}
