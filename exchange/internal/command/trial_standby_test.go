//go:build e2e

package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/testkit/wait"
)

// TestTrialTakeover freezes the holder's active host under a trial, HAProxy and a client with both addresses.
func TestTrialTakeover(t *testing.T) {
	t.Parallel()
	haproxy, err := exec.LookPath("haproxy")
	if err != nil {
		if haproxy, err = exec.LookPath("/usr/sbin/haproxy"); err != nil {
			t.Skip("haproxy is not installed")
		}
	}
	sh := newTerminal(t)
	started := sh.expect("xinqiao trial start --synthetic --standby", "active host is xinqiao-trial/holder/node.yaml")
	tr := trial.Trial{Dir: filepath.Join(sh.dir, "xinqiao-trial")}
	url := func(host exchange.Dept) string {
		url, err := tr.URL(host)
		if err != nil {
			t.Fatal(err)
		}
		return url
	}
	first, second := url(trial.Holder), url(trial.SecondHost)
	sh.expect(`cd xinqiao-trial
		xinqiao pki issue --ca ca --ca-passphrase-file authority/passphrase --web --out holder \
			--host 127.0.0.1 --host xinqiao.zhujian.example
		xinqiao renew --config holder/node.yaml`)
	shared := sh.startHAProxy(haproxy, first, second)
	const (
		add = "xinqiao item add --config xinqiao-trial/holder/node.yaml "
		ask = "xinqiao trial ask civil/marriage 990102198808080037"
		// The timeout is shorter than the client's own for a response.
		call = "timeout 50 xinqiao call GET /api/v1/catalogue --ca xinqiao-trial/ca/web-ca.pem --system archive " +
			"--system-key sm2.key --client-cert tls.pem --client-key tls.key --node "
		curl = "curl -sS --cacert xinqiao-trial/ca/web-ca.pem "
	)
	sh.expect("xinqiao manual examples/marriages.xlsx > m.xlsx;" + add + "civil/marriage --file m.xlsx")
	sh.expect("xinqiao trial share civil/marriage")
	sh.expect(`holder=xinqiao-trial/holder
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=a -keyout tls.key -out tls.pem
		openssl genpkey -algorithm SM2 -out sm2.key
		openssl pkey -in sm2.key -pubout -out $holder/sm2.pem
		cp tls.pem $holder
		system="name: archive, key: sm2.pem, certificates: [tls.pem], scopes: [catalogue]"
		sed -i "/^systems:/a- {$system, expires: $(date -u -d tomorrow +%FT%TZ)}" $holder/node.yaml
		xinqiao system reload --config $holder/node.yaml`)
	sh.expect(call+shared, "civil/marriage")
	sh.expect(call+second+","+first, "XQ-NODE-STANDBY", "civil/marriage")
	documented := regexp.MustCompile(`xinqiao_standby_\w+`).FindAllString(manualPage(t, "reference/metrics"), -1)
	if page := sh.expect(curl+second+"/metrics", documented...); strings.Contains(page, `status="503"`) {
		t.Error("the standby's refusals count towards XinqiaoAPIErrors")
	}

	pid, err := tr.PID(trial.Holder)
	kill := fmt.Sprint("kill -9 ", pid)
	if err != nil || !strings.Contains(started, kill+"\n") {
		t.Fatalf("trial start did not print %q: %v\n%s", kill, err, started)
	}
	t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGCONT) }) // after a failure, so that it can be stopped
	// curl has no timeout of its own here: 35 means that HAProxy closed its connection.
	sh.expect(fmt.Sprintf("kill -STOP %d; (timeout 50 %s/livez || echo curl=$?) & %s > proxied & %s > direct & %s; wait",
		pid, curl+shared, call+shared, call+first+","+second, ask), "curl=35", "2015-10-01")
	sh.expect("grep -q civil/marriage proxied; grep -q civil/marriage direct;" + kill)
	sh.expect(add+"my/match --match --file m.xlsx; xinqiao trial share my/match; xinqiao trial match my/match m.xlsx",
		"unsure 0 absent 0")
	writeFile(t, filepath.Join(sh.dir, "later.csv"), "证件号,类别\n990102198808080037,低保\n")
	sh.expect(add + "my/later --file later.csv; xinqiao trial share my/later")
	writeFile(t, filepath.Join(sh.dir, "later.yaml"), `{matter: "000799002000", lead: requester, purpose: relief,
  title: {zh: 救助, en: Relief}, parties: [{role: applicant, title: {zh: 申请人, en: Applicant}}],
  needs: [{id: kind, title: {zh: 类别, en: Kind}, parties: [applicant], type: relief, origin: exchange,
    holder: holder, item: my/later, views: {column_2: value}, basis: consent}]}`)
	sh.expect("xinqiao trial matter later.yaml", "Published")

	sh.expect("xinqiao trial stop; xinqiao trial start", "active host is xinqiao-trial/holder-2/node.yaml")
	sh.expect("xinqiao standby switch --config xinqiao-trial/holder-2/node.yaml")
	sh.expect("xinqiao trial ask my/later 990102198808080037", "低保")
	sh.expect("xqverify xinqiao-trial/evidence.zip --trust xinqiao-trial/trust.json; xinqiao trial stop")
	sh.expect("!"+ask, "not running")
}

// startHAProxy runs the manual's example with only its addresses and paths replaced, and returns its URL.
func (sh terminal) startHAProxy(program, first, second string) string {
	t, addr := sh.t, free(sh.t)
	config := manualPage(t, "haproxy/haproxy.cfg")
	for old, replacement := range map[string]string{
		"bind 127.0.0.1:8443": "bind " + addr, "10.1.0.5:8443": first, "10.1.0.6:8443": second,
		"/etc/haproxy/": "xinqiao-trial/ca/",
	} {
		if !strings.Contains(config, old) {
			t.Fatalf("haproxy.cfg lacks %q", old)
		}
		config = strings.ReplaceAll(config, old, strings.TrimPrefix(replacement, "https://"))
	}
	if os.Getuid() != 0 {
		config = strings.NewReplacer("user haproxy", "", "group haproxy", "").Replace(config)
	}
	writeFile(t, filepath.Join(sh.dir, "haproxy.cfg"), config)
	cmd := exec.CommandContext(t.Context(), program, "-db", "-f", "haproxy.cfg")
	cmd.Dir, cmd.Stderr = sh.dir, t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	url := "https://" + addr
	wait.For(t, "HAProxy sends consecutive connections to the active host", func() error {
		_, err := sh.try(strings.Repeat("curl -f --cacert xinqiao-trial/ca/web-ca.pem "+url+"/readyz;", 2))
		return err
	})
	return url
}
