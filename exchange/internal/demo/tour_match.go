package demo

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/matches"
)

const (
	deathsMatch   = "civil/deaths-match"
	pensionMatter = "000714009000"
	rollFile      = "pensioners.csv"
)

// matchRoll checks the pensioners against the deaths, so that none of them has to come and prove that they are alive.
func (s *story) matchRoll(ctx context.Context) error {
	roll, deaths := pensionFiles()
	if err := os.WriteFile(s.path(rollFile), []byte(roll), 0o600); err != nil {
		return err
	}
	if err := s.offerDeaths(ctx, deaths); err != nil {
		return err
	}
	if err := s.allowRolls(ctx); err != nil {
		return err
	}
	at := s.cluster.Client(demodata.Renshe)
	m, err := at.PrepareMatch(ctx, client.NewKey(), matches.Form{Holder: demodata.Minzheng, Item: deathsMatch,
		Purpose: "retirement", Matter: pensionMatter, Case: "RS-MATCH-1", Operator: clerks()[0].ID,
		Supervisor: chief, NotAfter: time.Now().AddDate(0, 0, 30),
		Statutes: []exchange.Statute{{Act: "社会保险经办条例", Article: "第二十六条", Duty: "核验社会保险待遇享受资格"}},
	}, strings.NewReader(roll))
	if err != nil {
		return err
	}
	if err := errors.Join(s.signMatch(ctx, m, m.Form.Operator), s.signMatch(ctx, m, m.Form.Supervisor)); err != nil {
		return err
	}
	if m, err = at.WaitMatch(ctx, m.ID, nil); err != nil {
		return err
	}
	if m.State != matches.Done || m.Counts.Found == 0 {
		return fmt.Errorf("the match is %s, and has found nobody: %+v", m.State, m.Problem)
	}
	s.print("Two officers of social security sign a match of %d pensioners against civil affairs' deaths:\n"+
		"%d found, %d unsure, %d absent (ledger #%d and #%d). Bad lines, not checked: %d.\n"+
		"A hit is only a lead: no benefit may stop on a match alone",
		m.People, m.Counts.Found, m.Counts.Unsure, m.Counts.Absent, m.Admission.Index, m.Result.Index, m.NotSent)
	return nil
}

// pensionFiles returns a roll with one masked number, and a register in which one pensioner has another name.
func pensionFiles() (roll, deaths string) {
	line := func(i int, name string) string {
		born := day(1950, time.January, 1).AddDate(0, 0, i)
		return person("990102"+born.Format("20060102")+"901").ID + "," + name + "\n"
	}
	roll = "身份证号,姓名\n990102********9011,周桂英\n"
	deaths = "身份证号,姓名\n" + line(1, "吴德明")
	for i := range 1000 {
		pensioner := line(i, []string{"王秀兰", "李建国", "张玉珍"}[i%3])
		roll += pensioner
		if i%200 == 0 {
			deaths += pensioner
		}
	}
	return roll, deaths
}

// offerDeaths has civil affairs publish the register as a match, and grant it to social security.
func (s *story) offerDeaths(ctx context.Context, deaths string) error {
	wanted := fmt.Sprintf(shareRequest, demodata.Minzheng, deathsMatch, "retirement", "养老金领取资格核验")
	err := writeAll(map[string]file{
		s.path("deaths.csv"):        {[]byte(deaths), 0o600},
		s.path("assessment.txt"):    {[]byte("个人信息保护影响评估报告（虚构）\n"), 0o644},
		s.path("wanted-match.yaml"): {[]byte(strings.Replace(wanted, "status:value", "name:exists", 1)), 0o644},
	})
	if err != nil {
		return err
	}
	_, err = s.quietly(ctx, demodata.Minzheng, "item", "add", deathsMatch, "--match", "--file", "deaths.csv",
		"--to", string(demodata.Renshe), "--purpose", "retirement", "--matter", pensionMatter, "--role", "case_handler",
		"--statute", "社会保险经办条例 第二十六条", "--title", "死亡人员比对", "--class", "人口基础信息", "--updated", "monthly",
		"--grade", "general", "--sensitive", "none", "--privacy-assessment", "PIA-DEMO",
		"--privacy-report", "assessment.txt", "--approval", "民函〔2026〕8号", "--secrets", "none")
	if err != nil {
		return err
	}
	if err := s.signAndPublish(ctx, demodata.Minzheng, "item"); err != nil {
		return err
	}
	out, err := s.quietly(ctx, demodata.Renshe, "share", "request", "wanted-match.yaml",
		"--document", "人社函〔2026〕11号", "-o", "json")
	var request struct{ ID string }
	if err := cmp.Or(err, json.Unmarshal(out, &request)); err != nil {
		return err
	}
	if _, err := s.quietly(ctx, demodata.Minzheng, "share", "agree", request.ID, "--document",
		"民函〔2026〕9号"); err != nil {
		return err
	}
	_, err = s.quietly(ctx, demodata.Minzheng, "share", "provide", request.ID)
	return err
}

// allowRolls has social security let its roll out.
func (s *story) allowRolls(ctx context.Context) error {
	if err := node.DraftTrialMatch(s.cluster.Site(demodata.Renshe).Config, deathsMatch, nil); err != nil {
		return err
	}
	return s.signAndPublish(ctx, demodata.Renshe, "policy")
}

// signAndPublish runs "policy sign" as two administrators, and then "PUBLISHED publish".
func (s *story) signAndPublish(ctx context.Context, dept exchange.Dept, published string) error {
	for _, role := range administering[:2] {
		dir := string(dept) + "/" + string(role)
		_, err := s.quietly(ctx, dept, "policy", "sign",
			"--keyring", dir+"/keys.xq", "--passphrase-file", dir+"/passphrase")
		if err != nil {
			return err
		}
	}
	_, err := s.quietly(ctx, dept, published, "publish")
	return err
}

// quietly runs a command without printing it, and waits until both parties of the match have what it recorded.
func (s *story) quietly(ctx context.Context, dept exchange.Dept, args ...string) ([]byte, error) {
	var messages strings.Builder
	cmd := s.xinqiao(ctx, dept, args...)
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("xinqiao %s %s: %w\n%s", args[0], args[1], err, &messages)
	}
	for _, party := range []exchange.Dept{demodata.Minzheng, demodata.Renshe} {
		if _, err := s.cluster.Client(party).Catalogue(ctx, deathsMatch); err != nil { // a read catches up first
			return nil, err
		}
	}
	return out, nil
}

func (s *story) signMatch(ctx context.Context, m matches.Match, by exchange.Operator) error {
	keys, err := openKeys(s.path(string(demodata.Renshe) + "/" + string(by)))
	if err != nil {
		return err
	}
	defer keys.Close()
	at := time.Now().Truncate(time.Second)
	signature, err := keys.Sign(exchange.DomainStatement, m.Statement(by, at))
	if err == nil {
		_, err = s.cluster.Client(demodata.Renshe).SignMatch(ctx, m.ID,
			exchange.Signature{By: by, At: at, Value: signature.ASN1()})
	}
	return err
}
