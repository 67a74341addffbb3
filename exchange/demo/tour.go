package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/exchange"
)

// tour are the scenes that `make demo-tour` adds to the story.
func (s *story) tour() []func(context.Context) error {
	return []func(context.Context) error{s.atWindow, s.byLaw, s.childsRecord, s.ownWord, s.ownKey, s.listEmergencies,
		s.askToShare, s.dueSoon, s.tooBroad, s.draft}
}

// byLaw: what the law gives a department to do needs no consent, but an article that the
// holder's rule names.
func (s *story) byLaw(ctx context.Context) error {
	const number exchange.Case = "ZJ-2026-0419"
	info, err := s.cluster.Client(Zhujian).RegisterDuty(ctx, "tour-duty", housingDuty(Unmarried(), number))
	if err != nil {
		return err
	}
	a, err := s.cluster.Client(Zhujian).Ask(ctx, "tour-by-law", questionFor(Unmarried(), number, info.ID))
	if err != nil {
		return err
	}
	if a.Outcome != exchange.NoRecord {
		return fmt.Errorf("by a statutory duty: %s for %v", a.Outcome, a.Reasons)
	}
	s.say("住建 → 民政 依法定职责(公共租赁住房管理办法 第七条): 无婚姻登记记录, 台账 #%d", "housing → civil affairs, by statutory duty (public rental housing measures, Art. 7): no marriage on record, ledger #%d", a.Receipt.Index)
	return nil
}

// childsRecord: what is known of a child takes the guardian's consent, and the approval of
// the person in charge for each access.
func (s *story) childsRecord(ctx context.Context) error {
	const number exchange.Case = "GA-2026-0031"
	var views []exchange.ItemView
	asked := []exchange.View{{Field: "child_name", Mode: exchange.Value}, {Field: "born_on", Mode: exchange.Value}}
	for _, v := range asked {
		views = append(views, exchange.ItemView{Item: BirthCertificate, View: v})
	}
	consent := consentFor(Child(), number, 5)
	consent.Provider, consent.Matter, consent.Purposes, consent.Views = Weijian, "000723004000", []exchange.Purpose{"birth-registration"}, views
	consent.Guardian = &exchange.Deputy{Subject: Wife(), Evidence: []string{strings.Repeat("b6", 32)}, MinorsView: "agrees"}
	info, err := s.cluster.Client(Gongan).Register(ctx, "tour-consent", consent)
	if err != nil {
		return err
	}
	q := exchange.Question{Holder: Weijian, Item: BirthCertificate, Subject: Child(), Purpose: consent.Purposes[0], Matter: consent.Matter,
		Case: number, Operator: operator, Authority: info.ID, Views: asked}
	alone, err := s.cluster.Client(Gongan).Ask(ctx, "tour-child-1", q)
	if err != nil {
		return err
	}
	q.Supervisor = supervisor
	approved, err := s.cluster.Client(Gongan).Ask(ctx, "tour-child-2", q)
	if err != nil {
		return err
	}
	if codesOf(alone.Reasons) != string(exchange.DenySupervisor) || approved.Outcome != exchange.Allowed {
		return fmt.Errorf("a child's record: %s %v without approval, %s %v with it", alone.Outcome, alone.Reasons, approved.Outcome, approved.Reasons)
	}
	s.say("公安 → 卫健 儿童的出生证明, 监护人已同意: 拒绝 %s; 负责人批准后 准予 %s",
		"police → health, birth certificate of a child, its guardian consents: DENY %s; "+
			"approved by the person in charge ALLOW %s",
		codesOf(alone.Reasons), approved.Fields[0].Value)
	return nil
}

// ownWord: where the holder's rule wants it, the holder asks the person whether the consent
// is theirs, and the department that collected it cannot answer for them.
func (s *story) ownWord(ctx context.Context) error {
	const number exchange.Case = "MZ-2026-0108"
	view := exchange.View{Field: "status", Mode: exchange.Value}
	consent := consentFor(Wife(), number, 5)
	consent.Provider, consent.Matter, consent.Purposes = Zhujian, "000714003000", []exchange.Purpose{"social-subsidy"}
	consent.Views = []exchange.ItemView{{Item: PropertyRecord, View: view}}
	info, err := s.cluster.Client(Minzheng).Register(ctx, "tour-unheard", consent)
	if err != nil {
		return err
	}
	q := exchange.Question{Holder: Zhujian, Item: PropertyRecord, Subject: Wife(), Purpose: consent.Purposes[0], Matter: consent.Matter,
		Case: number, Operator: operator, Authority: info.ID, Views: []exchange.View{view}}
	before, err := s.cluster.Client(Minzheng).Ask(ctx, "tour-unheard-1", q)
	if err != nil {
		return err
	}
	if _, err := s.cluster.Client(Zhujian).Confirm(ctx, info.ID, exchange.Reply{Given: true, Channel: "sms"}); err != nil {
		return err
	}
	after, err := s.cluster.Client(Minzheng).Ask(ctx, "tour-unheard-2", q)
	if err != nil {
		return err
	}
	if codesOf(before.Reasons) != string(exchange.DenyUnconfirmed) || after.Outcome == exchange.Refused {
		return fmt.Errorf("a consent to be confirmed: %s %v before, %s %v after", before.Outcome, before.Reasons, after.Outcome, after.Reasons)
	}
	s.say("民政 → 住建 房屋产权, 有同意书: 拒绝 %s; 住建直接向当事人核实, 本人确认后准予, 台账 #%d", "civil affairs → housing, property record, with a consent: DENY %s; housing asks the person itself, who confirms, and then ALLOW, ledger #%d",
		codesOf(before.Reasons), after.Receipt.Index)
	return nil
}

// command runs one of this program's commands as a department's people would, shows what
// it says, and returns it. Where it has to be refused, not to be is the error.
func (s *story) command(ctx context.Context, refused bool, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, s.Exe, args...)
	cmd.Dir = s.Dir
	out, err := cmd.CombinedOutput()
	exit := (*exec.ExitError)(nil)
	if err != nil && !errors.As(err, &exit) {
		return "", err
	}
	line := "$ xinqiao " + strings.Join(args, " ")
	s.say("%s", "%s", line)
	fmt.Fprint(s.Out, indent(string(out)))
	if (err != nil) != refused {
		return "", fmt.Errorf("%s: %w", line, errors.Join(err, errors.New("this is not how it should end")))
	}
	return string(out), nil
}

// askToShare has one department ask another for a kind of data, in the statutory way.
func (s *story) askToShare(ctx context.Context) error {
	const wanted = `provider: renshe
item: social/insurance-record
views: ["status:value"]
purposes: [housing-eligibility]
scenario: 公租房资格核定
basis: 政务数据共享条例 第二十条
from: 2026-01-01T00:00:00+08:00
to: 2126-01-01T00:00:00+08:00
`
	if err := os.WriteFile(filepath.Join(s.Dir, "wanted.yaml"), []byte(wanted), 0o644); err != nil {
		return err
	}
	asking, asked := s.relative(s.cluster.Site(Zhujian).Config), s.relative(s.cluster.Site(Renshe).Config)
	if _, err := s.command(ctx, false, "share", "request", "wanted.yaml", "--document", "住建函〔2026〕12号", "--config", asking); err != nil {
		return err
	}
	request, err := s.asked(ctx, asked, "share", "list")
	if err != nil {
		return err
	}
	if _, err := s.command(ctx, false, "share", "agree", request, "--document", "人社函〔2026〕7号", "--config", asked); err != nil {
		return err
	}
	_, err = s.command(ctx, false, "share", "provide", request, "--config", asked)
	return err
}

// dueSoon: whether a physician may practise is shared unconditionally, so the answer is due
// within one working day. Everybody sees how much of it is left.
func (s *story) dueSoon(ctx context.Context) error {
	const wanted = `provider: weijian
item: licence/practising-certificate
views: ["status:value"]
purposes: [licence-check]
scenario: 医护人员社保补贴核定
basis: 政务数据共享条例 第二十条
from: 2026-01-01T00:00:00+08:00
to: 2126-01-01T00:00:00+08:00
`
	if err := os.WriteFile(filepath.Join(s.Dir, "wanted-at-once.yaml"), []byte(wanted), 0o644); err != nil {
		return err
	}
	asked := s.relative(s.cluster.Site(Weijian).Config)
	if _, err := s.command(ctx, false, "share", "request", "wanted-at-once.yaml", "--document", "人社函〔2026〕9号", "--config",
		s.relative(s.cluster.Site(Renshe).Config)); err != nil {
		return err
	}
	if _, err := s.asked(ctx, asked, "share", "list"); err != nil {
		return err
	}
	_, err := s.command(ctx, false, "share", "list", "--config", asked)
	return err
}

// asked returns the id of what one of the listing commands calls asked, once it has reached
// the node of that configuration.
func (s *story) asked(ctx context.Context, config string, command ...string) (string, error) {
	for {
		cmd := exec.CommandContext(ctx, s.Exe, append(command, "--config", config, "-o", "json")...)
		cmd.Dir = s.Dir
		out, err := cmd.Output()
		if err != nil {
			return "", err
		}
		var list []struct{ ID, State string }
		if err := json.Unmarshal(out, &list); err != nil {
			return "", err
		}
		for _, r := range list {
			if r.State == "asked" {
				return r.ID, nil
			}
		}
	}
}

func (s *story) relative(path string) string {
	if short, err := filepath.Rel(s.Dir, path); err == nil {
		return short
	}
	return path
}

// draftOf copies a department's rules, with one text in the place of another.
func (s *story) draftOf(dept exchange.Dept, file, old, now string) (string, error) {
	dir := filepath.Join(s.Dir, "draft-"+time.Now().Format("150405.000"))
	if err := writeRules(dept, dir); err != nil {
		return "", err
	}
	name := filepath.Join(dir, file)
	text, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	next := strings.ReplaceAll(string(text), old, now)
	if next == string(text) {
		return "", fmt.Errorf("the rule %s has no %q", file, old)
	}
	return s.relative(dir), os.WriteFile(name, []byte(next), 0o644)
}

const marriageRule = "civil-marriage-record.yaml"

// tooBroad: a rule that opens more than its own examples allow is refused before it is
// published.
func (s *story) tooBroad(ctx context.Context) error {
	dir, err := s.draftOf(Minzheng, marriageRule, "photo: never", "photo: value")
	if err != nil {
		return err
	}
	_, err = s.command(ctx, true, "policy", "check", dir, "--config", s.relative(s.cluster.Site(Minzheng).Config), "--lang", s.Lang)
	return err
}

// draft: whoever approves new rules sees what they change, for those to come and for the
// decisions of the past.
func (s *story) draft(ctx context.Context) error {
	dir, err := s.draftOf(Minzheng, marriageRule, "spouse_name: value", "spouse_name: mask")
	if err != nil {
		return err
	}
	config := s.cluster.Site(Minzheng).Config
	rules := s.relative(filepath.Join(filepath.Dir(config), "rules"))
	if _, err := s.command(ctx, false, "policy", "diff", rules, dir, "--config", s.relative(config), "--lang", s.Lang); err != nil {
		return err
	}
	_, err = s.command(ctx, false, "policy", "replay", dir, "--config", s.relative(config), "--lang", s.Lang)
	return err
}
