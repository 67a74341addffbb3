//go:build compat

package compat

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

func (r *records) plan(dept string, plan cases.Plan) cases.Case {
	r.t.Helper()
	draft, err := r.sdk(dept).PlanCase(r.t.Context(), plan)
	check(r.t, err)
	return draft
}

// submit signs a draft, and waits until the case has all its materials.
func (r *records) submit(dept string, draft cases.Case) cases.Case {
	r.t.Helper()
	c, err := r.sdk(dept).SubmitCase(r.t.Context(), demo.SignOnPaper(draft))
	check(r.t, err)
	wait.For(r.t, "the case is ready", func() error {
		c, err = r.client(dept).Case(r.t.Context(), draft.ID)
		waiting := slices.ContainsFunc(c.Needs, func(n cases.Need) bool { return n.Status == cases.Waiting })
		if err == nil && (waiting || !c.Ready) {
			err = fmt.Errorf("needs: %+v", c.Needs)
		}
		return err
	})
	return c
}

// ignoreUnchecked is ignore for a release that checked no names. Its open cases now wait for a confirmation.
func (r *records) ignoreUnchecked(paths ...string) {
	if !r.release.since("0.4.0") {
		r.ignore(paths...)
	}
}

// writeCases closes the demo's case, and adds an open case and a draft that reuse the deposit.
func (r *records) writeCases() {
	sh, lease := r.system(r.installed, "zhujian"), cases.Ref{Party: "applicant", Need: "lease"}
	plan := func(number exchange.Case) cases.Case {
		p := demo.HousingPlan(number)
		p.Parties, p.Materials = p.Parties[:1], p.Materials[:1]
		p.Deposits = []cases.Deposited{{Ref: lease, Holder: centre}}
		return r.plan("zhujian", p)
	}
	fetchLease := func(c cases.Case, file string) {
		need := c.Needs[slices.IndexFunc(c.Needs, func(n cases.Need) bool { return n.Ref == lease })]
		sh.run("xinqiao copy fetch %s scan.1 --readable --out %s", need.Exchange, file)
		sh.run("xinqiao copy check %s --config zhujian/node.yaml", file)
	}
	closed := decode[cases.Summary](r.t, readFile(r.t, filepath.Join(r.dir, "case.json"))).ID
	sh.run("xinqiao case close %s --operator op-0417", closed)
	open, draft := r.submit("zhujian", plan("OPEN-1")), plan("DRAFT-1")
	fetchLease(open, "lease.zip")
	r.offline = append(r.offline, "xinqiao copy check lease.zip --root ca/root.pem")

	r.recordAPI("zhujian", "/cases/"+closed, "", `"closed"`)
	r.recordAPI("zhujian", "/cases/"+open.ID, "", `"fetched"`, `"reused"`, "示例路1号")
	r.ignore(".licence.position") // the ledger's size at the time of the read
	r.ignoreUnchecked(".ready")
	r.recordAPI("zhujian", "/cases/"+draft.ID, "", `"draft"`)
	r.ignore(".toSign[0].root", ".toSign[0].requests[0].statement") // the unsent request gains the name
	r.recordAPI("zhujian", "/cases", "", "OPEN-1", "JOINT-1")
	r.ignoreUnchecked(".ready")
	r.unfinished = append(r.unfinished, func() {
		submitted := r.submit("zhujian", draft)
		if name := submitted.Parties[0].NameCheck; name == nil || name.State != cases.NameMatched {
			r.t.Errorf("the name in the release's draft was not checked: %+v", name)
		}
		fetchLease(submitted, "restored-lease.zip")
		sh.run("xinqiao case close %s --operator op-0417", open.ID)
	})
}

// writeUncheckedCase leaves an open case in which no holder has compared the name. It keeps its material, and can be
// approved once two officers have confirmed the name.
func (r *records) writeUncheckedCase() {
	p := demo.HousingPlan("UNCHECKED-1")
	p.Parties = []cases.Person{{Role: "applicant", Name: demo.HusbandName, Subject: demo.Husband()}}
	p.Materials = p.Materials[:1]
	for _, need := range []string{"household", "contributions", "income"} {
		paper := cases.Material{Ref: cases.Ref{Party: "applicant", Need: need}, Reason: "own-choice"}
		p.Materials = append(p.Materials, paper)
	}
	application := demo.SignOnPaper(r.plan("zhujian", p))
	application.Names = nil
	_, err := r.sdk("zhujian").SubmitCase(r.t.Context(), application)
	check(r.t, err)
	r.recordAPI("zhujian", "/cases/"+application.Plan, "", `"fetched"`, demo.WifeName)
	r.ignore(".nameCheck")
	r.unfinished = append(r.unfinished, func() {
		sh := r.system(r.installed, "zhujian")
		const approve = "xinqiao case close %s --operator op-0417 --result approved"
		if _, err := sh.try(approve, application.Plan); err == nil || !strings.Contains(err.Error(), "not cleared") {
			r.t.Errorf("the approval of a case with an unchecked name: %v", err)
		}
		sh.write("number", demo.Husband().ID)
		sh.run("xinqiao case update %s --confirm-name applicant=not-compared:op-0417,op-0502 "+
			"--number-file applicant=number", application.Plan)
		sh.run(approve, application.Plan)
	})
}

// writeJointCase leaves a retirement whose last step the centre has referred to zhujian.
func (r *records) writeJointCase() {
	c := r.submit(centre, r.plan(centre, cases.Plan{Matter: "000714009000", Case: "JOINT-1", Without: []string{"award"},
		Parties:   []cases.Person{{Role: "applicant", Name: demo.WifeName, Subject: demo.Wife()}},
		Materials: []cases.Material{{Ref: cases.Ref{Party: "applicant", Need: "contributions"}}}}))
	report := func(dept, id, step, state string) {
		sh := r.system(r.installed, dept)
		sh.run("xinqiao case report %s --step %s --state %s --operator op-0417", id, step, state)
	}
	report(centre, c.ID, "eligibility", "decided --result approved")
	report(centre, c.ID, "pension", "accepted")
	report(centre, c.ID, "pension", "decided --result approved")
	referral := r.awaitOpenCase("zhujian", func(s cases.Summary) bool { return s.Lead == centre })
	r.awaitStep("zhujian", referral, "fund", "referred")
	r.recordAPI("zhujian", "/cases/"+referral, "", `"referred"`)
	r.ignore(".toSign[0].root", ".toSign[0].requests[0].statement") // the unsent request gains the name
	r.recordAPI(centre, "/cases/"+c.ID, "", `"referred"`, `"history"`)
	r.ignore(".anchor") // renewed after midnight
	r.ignoreUnchecked(".ready")
	r.unfinished = append(r.unfinished, func() {
		report("zhujian", referral, "fund", "accepted")
		r.awaitStep(centre, c.ID, "fund", "accepted")
	})
}

// awaitOpenCase returns the id of a department's open case that matches, once it has one.
func (r *records) awaitOpenCase(dept string, matches func(cases.Summary) bool) (id string) {
	r.t.Helper()
	wait.Until(r.t, dept+" has the case", func() bool {
		list, _, _ := r.client(dept).OpenCases(r.t.Context(), exchange.Page{})
		if i := slices.IndexFunc(list, matches); i >= 0 {
			id = list[i].ID
		}
		return id != ""
	})
	return id
}

func (r *records) awaitStep(dept, id, step string, state cases.StepState) {
	r.t.Helper()
	wait.Until(r.t, fmt.Sprintf("%s shows the step %s as %s", dept, step, state), func() bool {
		c, _ := r.client(dept).Case(r.t.Context(), id)
		return slices.ContainsFunc(c.Steps, func(s cases.Step) bool { return s.ID == step && s.State == state })
	})
}
