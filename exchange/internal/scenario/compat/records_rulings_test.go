//go:build compat

package compat

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/policy/rule"
)

// ruling is the SM3 hash of a court's document.
const ruling = "c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7c7"

// amendBaseline makes the centre a court and a register of guardians, because its clerks have keys.
func (r *records) amendBaseline() {
	sh := r.shell(r.installed)
	standing := sh.run("xinqiao policy standing --config %s/node.yaml", centre)
	files, err := rule.DecodeBundle(decode[[]byte](r.t, field(r.t, standing, "rules", "baseline")))
	check(r.t, err)
	sh.write("baseline.yaml", string(files[rule.BaselineFile]))
	r.edit("baseline.yaml", "bases: [", "courts: [renshe]\nbases: [legal_claim, ")
	r.edit("baseline.yaml", "relationships:\n",
		"relationships:\n  - {kind: guardian, holder: renshe, item: social/insurance-record, fields: [status]}\n")
	r.submitAsAuthority("policy baseline baseline.yaml")
}

// signByClerks has the centre's two clerks sign a statement that their node has returned.
func (r *records) signByClerks(message []byte, err error) (signatures []exchange.OfficerSignature) {
	r.t.Helper()
	check(r.t, err)
	parts := bytes.SplitN(message, []byte{0}, 3) // the suite, the domain and the statement
	for _, clerk := range []exchange.Operator{"clerk-1", "clerk-2"} {
		signature, err := r.personalKeys(centre, string(clerk)).Sign(string(parts[1]), parts[2])
		check(r.t, err)
		signatures = append(signatures, exchange.OfficerSignature{By: clerk, Value: signature.ASN1()})
	}
	return signatures
}

// writeCourtOrders registers an order and reads under it. A second order is only signed.
func (r *records) writeCourtOrders() {
	r.edit("gongan/rules/household-for-retirement.yaml", "basis: [consent", "basis: [consent, legal_claim")
	r.signAsBoth(r.release, "gongan", "policy sign")
	r.shell(r.installed).run("xinqiao policy publish --config gongan/node.yaml")

	court := r.sdk(centre)
	sign := func(number exchange.Case) exchange.CourtOrderForm {
		form := exchange.CourtOrderForm{Number: "执" + string(number), Document: ruling,
			Covered: exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: demo.RetirementMatter,
				Case: number, Purposes: []exchange.Purpose{"retirement"}, NotAfter: time.Now().AddDate(0, 0, 7),
				MaxReads: 5, Views: valueOf(demodata.HouseholdRecord, "name")}}
		form.Signatures = r.signByClerks(court.CourtOrderToSign(r.t.Context(), form))
		return form
	}
	register := func(form exchange.CourtOrderForm) string {
		order, err := court.RegisterCourtOrder(r.t.Context(), client.NewKey(), form)
		check(r.t, err)
		return order.ID
	}
	first := sign("COURT-1")
	second := sign("COURT-2")
	id := register(first)
	r.probe(func() { r.requireResult(centre, first.Covered, id, demo.HusbandName) })
	for _, dept := range []string{centre, "gongan"} {
		r.recordAPI(dept, "/authorities/"+id, "", `"active"`)
		r.ignore(".reads") // the probe adds one
	}
	r.recordAPI(centre, "/notices?limit=200", "", demo.Husband().ID)
	r.ignore(".next")

	r.unfinished = append(r.unfinished, func() {
		if again := register(first); again != id {
			r.t.Errorf("the release's order %s was registered a second time, as %s", id, again)
		}
		r.requireResult(centre, second.Covered, register(second), demo.HusbandName)
	})
}

// writeBlocks has two registers each stop one person from acting for the demo's child. The centre's clerks sign the
// lifting of their block, and do not submit it.
func (r *records) writeBlocks() {
	block := func(register string, actor exchange.Subject) string {
		sh := r.system(r.installed, register)
		sh.write("child.txt", demo.Child().ID)
		sh.write("actor.txt", actor.ID)
		id := sh.run(`xinqiao block add --person-file child.txt --actor-file actor.txt --reason custody
			--document assessment.txt --officer op-0417 --get id`)
		r.recordAPI(register, "/blocks", "", id, actor.ID)
		return id
	}
	block("weijian", demo.Husband())
	id := block(centre, demo.Widow())
	lifting := exchange.Lifting{Document: ruling}
	lifting.Signatures = r.signByClerks(r.sdk(centre).LiftingToSign(r.t.Context(), id, lifting))
	r.probe(func() {
		r.requireBlocked(demo.Husband(), true)
		r.requireBlocked(demo.Widow(), true)
	})
	// Since 0.5.0, paper evidence is not enough for a person with any block.
	r.requireBlocked(demo.Elder(), r.release.since("0.5.0"))

	r.unfinished = append(r.unfinished, func() {
		r.requireBlocked(demo.Elder(), true)
		lifted, err := r.sdk(centre).LiftBlock(r.t.Context(), id, lifting)
		check(r.t, err)
		if lifted.Lifted.IsZero() {
			r.t.Errorf("the release's signatures did not lift the block: %+v", lifted)
		}
		r.requireBlocked(demo.Husband(), true)
	})
}

// requireBlocked has somebody with paper evidence of guardianship consent for the child at zhujian.
func (r *records) requireBlocked(actor exchange.Subject, want bool) {
	r.t.Helper()
	sh := r.system(r.installed, "zhujian")
	sh.write("actor.txt", actor.ID)
	_, err := sh.try(`xinqiao consent register --provider minzheng --view civil/marriage-record:marital_status
		--subject-file child.txt --matter 000725001000 --purpose housing-eligibility --case BLOCK-%d
		--officer op-0417 --officer op-0502 --evidence assessment.txt
		--guardian-file actor.txt --guardian-evidence assessment.txt --minors-view agrees`, time.Now().UnixNano())
	blocked := strings.Contains(fmt.Sprint(err), string(exchange.DenyRelationship))
	if blocked != want || err != nil && !blocked {
		r.t.Errorf("the consent of %s: want blocked %t, got the error %v", actor.ID, want, err)
	}
}
