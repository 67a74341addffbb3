package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// atWindow: who has no phone consents on paper, before two officers, and leaves with a
// receipt that says what was agreed to and how to take it back.
func (s *story) atWindow(ctx context.Context) error {
	const number exchange.Case = "ZJ-2026-0420"
	housing := s.cluster.Client(Zhujian)
	info, err := housing.Register(ctx, "tour-window", consentFor(Elder(), number, 2))
	if err != nil {
		return err
	}
	a, err := housing.Ask(ctx, "tour-window-1", questionFor(Elder(), number, info.ID))
	if err != nil {
		return err
	}
	if a.Outcome != exchange.Allowed {
		return fmt.Errorf("with a consent given at a window: %s for %v", a.Outcome, a.Reasons)
	}
	receipt, err := housing.In(string(lang.Of(s.Lang))).PrintedReceipt(ctx, info.ID)
	if err != nil {
		return err
	}
	const shown = 14 // lines: what was agreed to. Behind it stand how to withdraw, the proof, and all of it in English
	s.say("住建窗口 83 岁老人书面同意, 两名工作人员见证; 民政 准予, 台账 #%d。老人带走的回执开头:",
		"at housing's window a man of 83 consents on paper, before two officers; civil affairs ALLOW, ledger #%d. What he takes home begins:", a.Receipt.Index)
	lines := strings.SplitAfterN(receipt, "\n", shown+1)
	fmt.Fprint(s.Out, indent(strings.Join(lines[:min(shown, len(lines))], "")))
	return nil
}

// urgent: where a life is at stake nobody is asked first. Both departments see it at once,
// and a third one has to review it.
func (s *story) urgent(ctx context.Context) error {
	var views []exchange.ItemView
	asked := []exchange.View{{Field: "name", Mode: exchange.Value}, {Field: "birth_date", Mode: exchange.Value}}
	for _, v := range asked {
		views = append(views, exchange.ItemView{Item: HouseholdRecord, View: v})
	}
	covered := exchange.Covered{Provider: Gongan, Subject: Husband(), Matter: "000723009000", Case: "JJ-2026-0120", Purposes: []exchange.Purpose{"emergency-care"},
		Views: views, NotAfter: time.Now().Add(time.Minute), MaxReads: 2} // it can be found justified only afterwards
	health := s.cluster.Client(Weijian)
	info, err := health.Declare(ctx, "tour-urgent", exchange.EmergencyForm{Covered: covered, Incident: "120-2026-0077", Reason: "unconscious",
		Officer: operator, Second: supervisor})
	if err != nil {
		return err
	}
	a, err := health.Ask(ctx, "tour-urgent-1", exchange.Question{Holder: Gongan, Item: HouseholdRecord, Subject: Husband(), Purpose: "emergency-care",
		Matter: covered.Matter, Case: covered.Case, Operator: operator, Authority: info.ID, Views: asked})
	if err != nil {
		return err
	}
	if a.Outcome != exchange.Allowed {
		return fmt.Errorf("in an emergency: %s for %v", a.Outcome, a.Reasons)
	}
	s.say("卫健 → 公安 急救, 患者昏迷, 没有同意书: 准予 %s, 台账 #%d; 须由第三方部门在三个工作日内复核", "health → public security, the patient is unconscious, no consent: ALLOW %s, ledger #%d; a third department has to review it within three working days",
		a.Fields[0].Value, a.Receipt.Index)
	return nil
}

// listEmergencies shows the story's emergency as a third department sees it.
func (s *story) listEmergencies(ctx context.Context) error {
	_, err := s.command(ctx, false, "emergency", "list", "--config", s.relative(s.cluster.Site(Minzheng).Config))
	return err
}
