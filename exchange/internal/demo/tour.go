package demo

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// tour are the scenes that `make demo-tour` adds to the story.
func (s *story) tour() []func(context.Context) error {
	return []func(context.Context) error{s.atWindow, s.byLaw, s.childsRecord, s.confirmConsent, s.ownKey,
		s.listEmergencies,
		s.askToShare, s.dueSoon, s.tooBroad, s.draft, s.matchRoll, s.wrongName, s.buildSite, s.takeover}
}

// byLaw: what the law gives a department to do needs no consent, but an article that the
// holder's rule names.
func (s *story) byLaw(ctx context.Context) error {
	a, err := s.askByDuty(ctx, Unmarried(), "ZJ-2026-0419", operator, exchange.NoRecord)
	if err != nil {
		return err
	}
	s.print("Housing asks civil affairs under a statutory duty (Public Rental Housing Measures, Art. 7): "+
		"no marriage on record (ledger #%d)",
		a.Receipt.Index)
	return nil
}

// childsRecord: what is known of a child takes the guardian's consent, and the approval of
// the person in charge for each access.
func (s *story) childsRecord(ctx context.Context) error {
	consent := consentFor(Child(), "GA-2026-0031", 5)
	consent.Provider, consent.Matter, consent.Purposes = demodata.Weijian, BirthMatter,
		[]exchange.Purpose{"birth-registration"}
	consent.Views = valuesOf(demodata.BirthCertificate, "child_name", "born_on")
	consent.Guardian = &exchange.Deputy{Subject: Wife(), Evidence: []string{strings.Repeat("b6", 32)}, MinorsView: "agrees"}
	q, err := s.register(ctx, demodata.Gongan, consent)
	if err != nil {
		return err
	}
	alone, err := s.ask(ctx, demodata.Gongan, q, exchange.DenySupervisor)
	if err != nil {
		return err
	}
	q.Supervisor = supervisor
	approved, err := s.ask(ctx, demodata.Gongan, q, exchange.Allowed)
	if err != nil {
		return err
	}
	s.print("Public security asks health for a child's birth certificate, with the guardian's consent: DENY %s.\n"+
		"After a supervisor approves: ALLOW, %s",
		codesOf(alone.Reasons), s.gist(&approved))
	return nil
}

// confirmConsent: where the holder's rule wants it, the holder asks the person whether the consent
// is theirs, and the department that collected it cannot answer for them.
func (s *story) confirmConsent(ctx context.Context) error {
	consent := consentFor(Wife(), "MZ-2026-0108", 5)
	consent.Provider, consent.Matter, consent.Purposes = demodata.Zhujian, "000714003000",
		[]exchange.Purpose{"social-subsidy"}
	consent.Views = valuesOf(demodata.PropertyRecord, "status")
	q, err := s.register(ctx, demodata.Minzheng, consent)
	if err != nil {
		return err
	}
	before, err := s.ask(ctx, demodata.Minzheng, q, exchange.DenyUnconfirmed)
	if err != nil {
		return err
	}
	_, err = s.cluster.Client(demodata.Zhujian).Confirm(ctx, q.Authority, exchange.Reply{Given: true, Channel: "sms"})
	if err != nil {
		return err
	}
	after, err := s.ask(ctx, demodata.Minzheng, q, exchange.NoRecord)
	if err != nil {
		return err
	}
	s.print("Civil affairs asks housing for a property record, with consent: DENY %s.\n"+
		"After the person confirms her consent to housing: no property on record (ledger #%d)",
		codesOf(before.Reasons), after.Receipt.Index)
	return nil
}

// command runs xinqiao with dept's configuration and prints the command and its output.
func (s *story) command(ctx context.Context, dept exchange.Dept, args ...string) (string, error) {
	cmd := s.xinqiao(ctx, dept, args...)
	out, err := cmd.CombinedOutput()
	fmt.Fprint(s.Out, indent("$ xinqiao "+strings.Join(cmd.Args[1:], " ")+"\n"+string(out)))
	return string(out), err
}

func (s *story) xinqiao(ctx context.Context, dept exchange.Dept, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, s.Exe, append(args, "--config", string(dept)+"/node.yaml", "--lang", s.Lang)...)
	cmd.Dir = s.Dir
	return cmd
}

// shareRequest is a template with the provider, item, purpose and scenario.
const shareRequest = `provider: %s
item: %s
views: ["status:value"]
purposes: [%s]
scenario: %s
basis: 政务数据共享条例 第二十条
from: 2026-01-01T00:00:00+08:00
to: 2126-01-01T00:00:00+08:00
`

// askToShare has one department ask another for a kind of data, in the statutory way.
func (s *story) askToShare(ctx context.Context) error {
	s.print("Housing applies for access to insurance records, and social security grants it:")
	id, err := s.requestShare(ctx, demodata.Zhujian, demodata.Renshe, "wanted.yaml", "住建函〔2026〕12号",
		fmt.Sprintf(shareRequest, demodata.Renshe, demodata.InsuranceRecord, demodata.StoryPurpose, "公租房资格核定"))
	if err != nil {
		return err
	}
	if _, err := s.command(ctx, demodata.Renshe, "share", "agree", id, "--document", "人社函〔2026〕7号"); err != nil {
		return err
	}
	_, err = s.command(ctx, demodata.Renshe, "share", "provide", id)
	return err
}

// dueSoon shows the deadline for an item that is shared unconditionally: one working day.
func (s *story) dueSoon(ctx context.Context) error {
	s.print("Social security applies for access to licences, and health sees its deadline:")
	_, err := s.requestShare(ctx, demodata.Renshe, demodata.Weijian, "wanted-at-once.yaml", "人社函〔2026〕9号",
		fmt.Sprintf(shareRequest, demodata.Weijian, demodata.PractisingLicence, "licence-check", "医护人员社保补贴核定"))
	if err == nil {
		_, err = s.command(ctx, demodata.Weijian, "share", "list")
	}
	return err
}

// requestShare saves a share request as file, sends it, and returns its id once the provider's node lists it.
func (s *story) requestShare(ctx context.Context, from, to exchange.Dept, file, letter, body string) (id string, err error) {
	if err := os.WriteFile(s.path(file), []byte(body), 0o644); err != nil {
		return "", err
	}
	if _, err := s.command(ctx, from, "share", "request", file, "--document", letter); err != nil {
		return "", err
	}
	err = poll(ctx, "the share request", func() (bool, error) {
		var list []struct{ ID, State string }
		out, err := s.xinqiao(ctx, to, "share", "list", "-o", "json").Output()
		err = cmp.Or(err, json.Unmarshal(out, &list))
		for _, r := range list {
			if r.State == "asked" {
				id = r.ID
			}
		}
		return id != "", err
	})
	return id, err
}

// draftRules copies the rules of civil affairs to dir, and replaces a line in the marriage record's rule.
func (s *story) draftRules(dir, old, replacement string) error {
	if err := writeRules(demodata.Minzheng, s.path(dir)); err != nil {
		return err
	}
	name := s.path(dir + "/civil-marriage-record.yaml")
	text, err := os.ReadFile(name)
	if !strings.Contains(string(text), old) {
		return cmp.Or(err, fmt.Errorf("the rule %s has no %q", name, old))
	}
	return os.WriteFile(name, []byte(strings.ReplaceAll(string(text), old, replacement)), 0o644)
}

// tooBroad: a rule that opens more than its own examples allow is refused before it is
// published.
func (s *story) tooBroad(ctx context.Context) error {
	s.print("A draft rule that would release photos fails its check before publication:")
	if err := s.draftRules("draft-broad", "photo: never", "photo: value"); err != nil {
		return err
	}
	out, err := s.command(ctx, demodata.Minzheng, "policy", "check", "draft-broad")
	if err == nil || !strings.Contains(out, string(exchange.DenyField)) {
		return errors.Join(errors.New("policy check did not reject the draft for its extra field"), err)
	}
	return nil
}

// draft: whoever approves new rules sees what they change, for those to come and for the
// decisions of the past.
func (s *story) draft(ctx context.Context) error {
	s.print("Another draft masks the spouse's name. The approver sees the change and its effect on past requests:")
	if err := s.draftRules("draft-masked", "spouse_name: value", "spouse_name: mask"); err != nil {
		return err
	}
	_, err := s.command(ctx, demodata.Minzheng, "policy", "diff", "minzheng/rules", "draft-masked")
	if err == nil {
		_, err = s.command(ctx, demodata.Minzheng, "policy", "replay", "draft-masked")
	}
	return err
}
