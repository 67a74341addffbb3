//go:build e2e

package e2e

import (
	"bytes"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// counterMistyped has the clerk enter another valid number for an applicant, in each way that leaves the name
// unchecked, and then correct the last of these cases.
func counterMistyped(w workbench) {
	const listOnly = "000723009000"
	b := w.b
	w.WriteMatter(w.t, demodata.Zhujian, listOnly+".yaml", "matter: "+listOnly+`
lead: zhujian
purpose: housing-eligibility
title: {zh: 婚姻核查, en: Marriage check}
parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}]
needs:
  - {id: marriage, title: {zh: 婚姻, en: Marriage}, parties: [applicant], type: marriage-certificate, origin: exchange,
     holder: minzheng, item: civil/marriage-history, views: {spouse_name: value}, basis: consent}
`)
	w.PublishMatters(w.t, demodata.Zhujian)
	w.asClerk(demodata.Zhujian, firstClerk)

	w.planMistyped(listOnly, demo.Husband())
	b.fill("#applicant-again", demo.Unmarried().ID)
	b.click("#submit")
	b.require("#applicant-again[aria-invalid]")
	b.inspect("counter-entries-differ")
	b.fill("#applicant-again", "")
	w.submitMistyped()
	w.wantsNothingAbout(demo.Husband(), "counter-no-comparison")

	nobody := exchange.Subject{Kind: exchange.Person, ID: "990102197506120017"}
	w.planMistyped(demo.StoryMatter, nobody)
	w.submitMistyped()
	w.wantsNothingAbout(nobody, "counter-no-record")

	w.planMistyped(demo.StoryMatter, demo.Husband())
	eval[bool](b, `[...document.getElementsByName("applicant-agreed")].forEach(
		e => e.checked = !e.parentNode.textContent.includes("公安")), true`)
	w.submitMistyped()
	w.wantsNothingAbout(demo.Husband(), "counter-unticked")

	w.planMistyped(demo.StoryMatter, demo.Husband())
	w.Stop(w.t, demodata.Gongan)
	w.Ready(w.t)
	w.submitMistyped()
	b.fill("#form-applicant-phone", "19900000003")
	b.confirm(`[value="paper applicant household"]`)
	w.wantsNothingAbout(demo.Husband(), "counter-paper")
	w.Start(w.t, demodata.Gongan)
	w.Ready(w.t)
	w.correctMistyped()
}

func (w workbench) planMistyped(matter exchange.Matter, typed exchange.Subject) {
	w.t.Helper()
	w.b.open("/console/counter/new/" + string(matter))
	w.b.fillPerson("applicant-1", demo.UnmarriedName, typed)
	w.b.click("#plan")
	w.wantsNoNumber(typed)
	w.b.fillSheet("applicant")
	w.b.fill("#witness", secondClerk)
}

func (w workbench) submitMistyped() {
	w.t.Helper()
	w.s.unlock(w.clerkKey(demodata.Zhujian, firstClerk), passphraseOf(firstClerk), w.b.base)
	w.b.click("#submit")
	w.signInTurn(demodata.Zhujian, []string{firstClerk, secondClerk}, demo.UnmarriedName)
}

// wantsNoNumber requires that the witness cannot copy the first entry from the page.
func (w workbench) wantsNoNumber(typed exchange.Subject) {
	w.t.Helper()
	_, page := w.fetch(w.b, "GET", eval[string](w.b, "location.pathname"), nil)
	if bytes.Contains(page, []byte(typed.ID[6:])) {
		w.t.Error("the page has the first entry of the number")
	}
}

func (w workbench) wantsNothingAbout(owner exchange.Subject, picture string) {
	w.t.Helper()
	w.b.require("[data-name=unchecked]")
	w.b.require("#need-applicant-marriage[data-status=waiting]")
	w.b.lacks(demo.HusbandName, demo.WifeName, "查无记录")
	w.wantsNoNumber(owner)
	w.b.inspect(picture)
}

func (w workbench) correctMistyped() {
	b := w.b
	mistyped := eval[string](b, "location.pathname")
	b.fill("#applicant-witness", secondClerk)
	b.fill("#applicant-again", demo.Unmarried().ID)
	b.click(`[value="name applicant"]`)
	b.require("#applicant-again[aria-invalid]")
	b.click("#correct")
	b.wantsValue("#applicant-1-name", demo.UnmarriedName)
	b.wantsValue("#applicant-1-number", demo.Husband().ID)
	b.inspectBoth("counter-correct")
	b.fill("#applicant-1-number", demo.Unmarried().ID)
	b.click("#plan")
	b.fillSheet("applicant")
	b.fill("#witness", secondClerk)
	b.fill("#applicant-again", demo.Unmarried().ID)
	w.submitMistyped()
	b.require("[data-name=matched]")
	b.require("#need-applicant-household[data-status=fetched]")
	b.wantsValue("#form-applicant-phone", "19900000003")
	w.closeCase()
	b.open(mistyped)
	b.lacks(`id="correct"`, `id="close"`)
}
