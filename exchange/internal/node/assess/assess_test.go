package assess

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/service"
)

// wellRun returns a node whose operator has applied every remedy.
func wellRun() Facts {
	now := time.Now()
	f := Facts{Now: now, RestoreTest: now.AddDate(0, 0, -179), Sources: map[string]department.Config{},
		Systems: []admin.Caller{{Name: "counter", Signature: true, Ends: now.AddDate(1, 0, 0)}},
		Status: admin.ClusterStatus{Ready: true, Entries: 9, Cosigned: 9, CosignQuorum: 3, FailureTolerance: 1,
			LastBackup: &now, Syslog: &audit.SyslogStatus{TLS: true, LastDelivery: now},
			Custody: admin.Custody{Agent: true, SignInDevice: true, EncInDevice: true, MastersWrapped: true},
			Standby: &admin.PairStatus{Paired: true, This: admin.HostStatus{State: admin.HostActive},
				Other: &admin.HostStatus{State: admin.HostStandby}}}}
	f.Config.TrustedProxies = []string{"10.0.0.1"}
	f.SystemList.Version = 1
	f.Vault.Checked = now
	for _, role := range []exchange.AdminRole{"audit", "owner", "security", "system"} {
		f.Member.Administrators = append(f.Member.Administrators, exchange.Administrator{Role: role})
	}
	return f
}

func find(t *testing.T, f Facts, number string) admin.Clause {
	t.Helper()
	report, err := Report(f)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range report.Clauses {
		for _, finding := range c.Findings {
			if finding.Fact == "" || (finding.Remedy == "") != (finding.Verdict == admin.Met) || !c.SecondarySource {
				t.Fatalf("incomplete: %+v", c)
			}
			if _, page, ok := strings.Cut(strings.TrimSuffix(finding.Remedy, "）"), "xinqiao manual "); ok {
				if _, err := os.Stat("../../../../deploy/docs/" + page + ".zh-CN.md"); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	return report.Clauses[slices.IndexFunc(report.Clauses, func(c admin.Clause) bool { return c.Number == number })]
}

func TestEachShortcomingFailsItsClause(t *testing.T) {
	database := &database.Config{URLFile: filepath.Join(t.TempDir(), "url")}
	if err := os.WriteFile(database.URLFile, []byte("postgres://a:b@db/c?sslmode=disable"), 0o600); err != nil {
		t.Fatal(err)
	}
	const met, operator = admin.Met, admin.OperatorsPart
	for _, c := range []struct {
		number string
		before admin.Conformity
		fact   string
		change func(*Facts)
	}{
		{"8.2 a)", operator, "未配置网关", func(f *Facts) { f.Config.TrustedProxies = nil }},
		{"8.2 a)", operator, "TLS 1.3", func(f *Facts) { f.Config.Channel = "tls13" }},
		{"8.4 a)", admin.NotMet, "counter", func(f *Facts) { f.Systems[0].Token = true }},
		{"8.4 b)", met, "没有有效签名", func(f *Facts) { f.SystemList.Version = 0 }},
		{"8.1.4.7 b)", met, "没有有效签名", func(f *Facts) { f.SystemList.Invalid = "one signer" }},
		{"8.1.4.7 b)", met, "未通过核对", func(f *Facts) { f.Vault.Files.Count = 1 }},
		{"8.4 g)", operator, "未通过核对", func(f *Facts) { f.Vault.Licences.Count = 1 }},
		{"8.4 e)", operator, "仅由口令", func(f *Facts) { f.Status.Custody.MastersWrapped = false }},
		{"8.4 e)", operator, "加密私钥保存在软件", func(f *Facts) { f.Status.Custody.EncInDevice = false }},
		{"8.4 h)", met, "签名私钥保存在软件", func(f *Facts) { f.Status.Custody = admin.Custody{} }},
		{"8.4 h)", met, "尚无其他部门", func(f *Facts) { f.Status.CosignQuorum = 1 }},
		{"8.1.4.2 c)", operator, "counter", func(f *Facts) { f.Systems[0].Ends = f.Now }},
		{"8.1.4.8 a)", met, "homes", func(f *Facts) { f.Sources["homes"] = department.Config{Database: database} }},
		{"8.1.4.8 a)", met, "cars", func(f *Facts) {
			f.Sources["cars"] = department.Config{Service: &service.Config{PlainHTTP: true}}
		}},
		{"8.1.4.8 a)", met, "：日志平台", func(f *Facts) { f.Status.Syslog.TLS = false }},
		{"8.1.4.9 a)", met, "没有备份", func(f *Facts) { f.Status.LastBackup = nil }},
		{"8.1.4.9 a)", met, "间隔过久", func(f *Facts) { *f.Status.LastBackup = f.Now.Add(-27 * time.Hour) }},
		{"8.1.4.9 a)", met, "间隔过久", func(f *Facts) { f.RestoreTest = f.Now.AddDate(0, 0, -181) }},
		{"8.1.4.9 a)", met, "晚于当前", func(f *Facts) { f.RestoreTest = f.Now.AddDate(1, 0, 0) }},
		{"8.1.4.9 b)", operator, "没有备用", func(f *Facts) { f.Status.Standby = nil }},
		{"8.1.4.9 c)", met, "不能接管", func(f *Facts) { f.Status.Standby.Other.State = admin.HostUnreachable }},
		{"8.1.4.9 c)", met, "可能停止", func(f *Facts) { f.Status.FailureTolerance = 0 }},
		{"8.1.5.2", met, "空缺：审计管理员", func(f *Facts) { f.Member.Administrators[0].Until = f.Now.Unix() }},
		{"8.1.5.4 d)", operator, "未发往", func(f *Facts) { f.Status.Syslog = nil }},
		{"8.1.5.4 d)", operator, "refused", func(f *Facts) { f.Status.Syslog.Error = "refused" }},
		{"8.1.5.4 d)", operator, "积压", func(f *Facts) { f.Status.Syslog.OldestPending = f.Now.Add(-time.Hour) }},
	} {
		f := wellRun()
		if got := find(t, f, c.number); got.Verdict != c.before || strings.Contains(fmt.Sprint(got), c.fact) {
			t.Errorf("before %q: %+v", c.fact, got)
		}
		c.change(&f)
		if got := find(t, f, c.number); got.Verdict != admin.NotMet || !strings.Contains(fmt.Sprint(got), c.fact) {
			t.Errorf("after %q: %+v", c.fact, got)
		}
	}
}

func TestNoReportUnlessReady(t *testing.T) {
	_, err := Report(Facts{Status: admin.ClusterStatus{Problems: []string{"no leader"}}})
	if !strings.Contains(fmt.Sprint(err), "not ready: no leader") {
		t.Error(err)
	}
}
