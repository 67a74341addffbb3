package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
)

// snooper is a case handler who reads about people without a reason.
const snooper = exchange.Operator("op-0733")

// snoop has an operator look up 40 people in one case. Every request is allowed; the nodes flag the pattern.
func (s *story) snoop(ctx context.Context) error {
	const number, victims = exchange.Case("ZJ-2026-0666"), 40
	people, err := People()
	if err != nil {
		return err
	}
	adults := slices.DeleteFunc(slices.Clone(people.Subjects()), func(p exchange.Subject) bool {
		born, ok := p.Born()
		return !ok || exchange.FullYears(born, time.Now()) < 25
	})
	housing := s.cluster.Client(Zhujian)
	for i, subject := range adults[len(adults)-victims:] {
		duty, err := housing.RegisterDuty(ctx, fmt.Sprint("demo-snoop-duty-", i), housingDuty(subject, number))
		if err != nil {
			return err
		}
		q := questionFor(subject, number, duty.ID)
		q.Operator = snooper
		answer, err := housing.Ask(ctx, fmt.Sprint("demo-snoop-", i), q)
		if err != nil {
			return err
		}
		if answer.Outcome == exchange.Refused {
			return fmt.Errorf("a request under a statutory duty was denied: %s", codesOf(answer.Reasons))
		}
	}
	flag, err := s.awaitFlag(ctx)
	if err != nil {
		return err
	}
	s.say("住建 %s 自行登记法定职责, 在一个办件中查询 %d 人: 逐条准予, 节点随即发出预警 %s",
		"housing's %s registers duties and reads %d people in one case: each is allowed, "+
			"and the node raises the flag %s",
		snooper, victims, flag.Rule)
	return nil
}

// awaitFlag waits until housing's node has flagged the snooper.
func (s *story) awaitFlag(ctx context.Context) (exchange.Flag, error) {
	for {
		page, err := s.cluster.Client(Zhujian).Flags(ctx, exchange.FlagQuery{State: exchange.FlagOpen})
		if err != nil {
			return exchange.Flag{}, fmt.Errorf("wait for the snooper's flag: %w", err)
		}
		if i := slices.IndexFunc(page.Flags, func(f exchange.Flag) bool { return f.Operator == snooper }); i >= 0 {
			return page.Flags[i], nil
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func housingDuty(subject exchange.Subject, number exchange.Case) exchange.DutyForm {
	return exchange.DutyForm{Covered: consentFor(subject, number, 5).Covered,
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}}
}

// tryConsole prints how to enter housing's console, where the flag and the emergency wait.
func (s *story) tryConsole(ctx context.Context, line func(zh, en, command string)) error {
	site := s.cluster.Site(Zhujian)
	link, err := site.LogIn(ctx, s.cluster.http, exchange.AuditAdmin)
	if err != nil {
		return err
	}
	line("审计控制台, 有一条预警和一次应急访问待处理(一次性登录, 10 分钟内有效; 浏览器会提示证书, 除非信任 web-ca.pem):",
		"The console, where a flag and an emergency wait (one-time login, within 10 minutes; "+
			"the browser warns unless it trusts web-ca.pem):", link)
	line("被拒绝条目的页面(登录后):", "The page of the denied entry (after logging in):",
		fmt.Sprintf("%s/console/entries/%d", site.URL, s.denied.Receipt.Index))
	line(fmt.Sprintf("签署结论须在浏览器中打开签名页, 节点地址为 %s; 两人各用自己的密钥和口令:", site.URL),
		fmt.Sprintf("To sign a verdict, open the signer page. The node is %s, and two people each have a key:",
			site.URL),
		s.signerPage())
	for _, role := range []exchange.AdminRole{exchange.AuditAdmin, exchange.SecurityAdmin} {
		dir := filepath.Join(filepath.Dir(site.Config), string(role))
		fmt.Fprintf(s.Out, "    %s  %s %s\n", filepath.Join(dir, "keys.xq"), s.text("口令见", "passphrase in"),
			filepath.Join(dir, "passphrase"))
	}
	return nil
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
	return name + " (xinqiao manual govern/signer)"
}
