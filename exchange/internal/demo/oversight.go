package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo/demodata"
)

// snooper is a case handler who reads about people without a reason.
const snooper = exchange.Operator("op-0733")

// adults lists the town's people over 24, except the story's couple.
func adults() ([]exchange.Subject, error) {
	people, err := People()
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(people.Subjects()), func(p exchange.Subject) bool {
		born, ok := p.Born()
		return !ok || exchange.FullYears(born, time.Now()) < 25 || p == Wife() || p == Husband()
	}), nil
}

// snoop has an operator look up 40 people in one case. Every request is allowed; the nodes flag the pattern.
func (s *story) snoop(ctx context.Context) error {
	const number, victims = exchange.Case("ZJ-2026-0666"), 40
	people, err := adults()
	if err != nil {
		return err
	}
	for _, subject := range people[len(people)-victims:] {
		if _, err := s.askByDuty(ctx, subject, number, snooper, exchange.Allowed, exchange.NoRecord); err != nil {
			return err
		}
	}
	flag, err := s.awaitFlag(ctx, snooper, 1)
	if err != nil {
		return err
	}
	s.print("Housing operator %s cites a statutory duty to look up %d people in one case.\n"+
		"The rules permit each request, but the node raises a flag: %s",
		snooper, victims, flag.Rule)
	return nil
}

// awaitFlag returns housing's newest open flag about an operator, once it has at least n entries.
func (s *story) awaitFlag(ctx context.Context, about exchange.Operator, n int) (flag exchange.Flag, err error) {
	err = poll(ctx, "the operator's flag", func() (bool, error) {
		page, err := s.cluster.Client(demodata.Zhujian).Flags(ctx, exchange.FlagQuery{State: exchange.FlagOpen})
		i := slices.IndexFunc(page.Flags, func(f exchange.Flag) bool { return f.Operator == about })
		if i >= 0 {
			flag = page.Flags[i]
		}
		return len(flag.Entries) >= n, err
	})
	return flag, err
}

// askByDuty has a housing operator register a statutory duty and request a marriage record under it, as ask does.
func (s *story) askByDuty(ctx context.Context, subject exchange.Subject, number exchange.Case, by exchange.Operator,
	want ...any) (exchange.Answer, error) {
	form := exchange.DutyForm{Covered: consentFor(subject, number, 5).Covered,
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}}
	duty, err := s.cluster.Client(demodata.Zhujian).RegisterDuty(ctx, client.NewKey(), form)
	if err != nil {
		return exchange.Answer{}, err
	}
	q := requestUnder(form.Covered, duty.ID)
	q.Operator = by
	return s.ask(ctx, demodata.Zhujian, q, want...)
}

// tryConsole prints how to enter housing's console, where the flag and the emergency wait.
func (s *story) tryConsole(ctx context.Context) error {
	site := s.cluster.Site(demodata.Zhujian)
	link, err := site.LogIn(ctx, s.cluster.http, exchange.AuditAdmin)
	if err != nil {
		return err
	}
	s.suggest(s.text("Review the flag and the emergency in the console (one-time link, valid for 10 minutes; "+
		"the browser warns unless it trusts web-ca.pem):"),
		link)
	s.suggest(s.text("After logging in, view the denied request:"),
		fmt.Sprintf("%s/console/entries/%d", site.URL, s.denied.Receipt.Index))
	s.suggest(s.text("To sign a verdict (it needs two people), or to find, apply for and share data as the owner,\n"+
		"  open the signer page, enter the node %s and use these keys:", site.URL),
		s.signerPage())
	if err := s.showKeys(ctx, demodata.Zhujian, "audit", "security", "owner"); err != nil {
		return err
	}
	if err := s.tryCounter(ctx); err != nil || !s.Tour {
		return err
	}
	return s.tryOtherJobs(ctx)
}

// signerPage returns the address of the signer page that was built or installed with this program.
func (s *story) signerPage() string {
	const name = "xinqiao-signer.html"
	for _, dir := range []string{".", "../share/xinqiao"} {
		path, err := filepath.Abs(filepath.Join(filepath.Dir(s.Exe), dir, name))
		if _, missing := os.Stat(path); err == nil && missing == nil {
			return "file://" + filepath.ToSlash(path)
		}
	}
	// make demo creates this directory, and builds the page while the story runs.
	cache, err := filepath.Abs(filepath.Join(filepath.Dir(s.Exe), ".wasm"))
	if _, missing := os.Stat(cache); err == nil && missing == nil {
		return "file://" + filepath.ToSlash(filepath.Join(filepath.Dir(cache), name)) + " " +
			s.text("(make demo needs about another minute to build it)")
	}
	return name + " (xinqiao manual govern/signer)"
}
