package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/lang"
	"xinqiao/policy/profile"
)

// atWindow: who has no phone consents on paper, before two officers, and leaves with a
// receipt that says what was agreed to and how to take it back.
func (s *story) atWindow(ctx context.Context) error {
	q, err := s.register(ctx, demodata.Zhujian, consentFor(Elder(), "ZJ-2026-0420", 2))
	if err != nil {
		return err
	}
	a, err := s.ask(ctx, demodata.Zhujian, q, exchange.Allowed)
	if err != nil {
		return err
	}
	receipt, err := s.cluster.Client(demodata.Zhujian).In(string(lang.Of(s.Lang))).PrintedReceipt(ctx, q.Authority)
	if err != nil {
		return err
	}
	const shown = 14 // lines: what was agreed to. Behind it stand how to withdraw, the proof, and all of it in English
	s.print("An elderly man consents on paper at the housing counter, witnessed by two officers: ALLOW (ledger #%d).\n"+
		"His bilingual receipt begins:",
		a.Receipt.Index)
	lines := strings.SplitAfterN(receipt, "\n", shown+1)
	fmt.Fprint(s.Out, indent(strings.Join(lines[:min(shown, len(lines))], "")))
	return nil
}

// urgent: where a life is at stake nobody is asked first. Both departments see it at once,
// and a third one has to review it.
func (s *story) urgent(ctx context.Context) error {
	views := valuesOf(demodata.HouseholdRecord, "name", "birth_date")
	covered := exchange.Covered{Provider: demodata.Gongan, Subject: Husband(), Matter: "000723009000", Case: "JJ-2026-0120", Purposes: []exchange.Purpose{"emergency-care"},
		Views: views, NotAfter: time.Now().Add(time.Minute), MaxReads: 2} // it can be found justified only afterwards
	health := s.cluster.Client(demodata.Weijian)
	info, err := health.Declare(ctx, "tour-urgent", exchange.EmergencyForm{Covered: covered, Incident: "120-2026-0077", Reason: "unconscious",
		Officer: operator, Second: supervisor})
	if err != nil {
		return err
	}
	a, err := s.ask(ctx, demodata.Weijian, requestUnder(covered, info.ID), exchange.Allowed)
	if err != nil {
		return err
	}
	due := profile.CN().EmergencyReview
	s.print("Health asks public security about an unconscious patient, as an emergency: ALLOW, %s (ledger #%d).\n"+
		"Another department must review it within %s",
		s.gist(&a), a.Receipt.Index, s.pick(due.ZH(), due.String()))
	return nil
}

// listEmergencies shows the story's emergency as a third department sees it.
func (s *story) listEmergencies(ctx context.Context) error {
	s.print("Civil affairs lists the emergencies that await review:")
	_, err := s.command(ctx, demodata.Minzheng, "emergency", "list")
	return err
}
