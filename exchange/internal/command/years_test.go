//go:build long

package command

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
)

const alertNotice = 30 * 24 * time.Hour

// manual returns the kinds in the manual's order of renewal, and the commands that it gives for each.
func (s *agingSite) manual() (kinds []string, commands map[string][]string) {
	page, err := os.ReadFile("../../../deploy/docs/operate/renewal.md")
	s.check(err)
	sections := map[string][]string{}
	for section := range strings.SplitSeq(string(page), "\n## ") {
		title, _, _ := strings.Cut(section, "\n")
		anchor := strings.NewReplacer(" ", "-", "'", "").Replace(strings.ToLower(title))
		for _, m := range regexp.MustCompile(`(?m)^xinqiao (.*)$`).FindAllStringSubmatch(section, -1) {
			sections[anchor] = append(sections[anchor], m[1])
		}
	}
	commands = map[string][]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| \[(.*?)\]\(#(.*?)\)`).FindAllStringSubmatch(string(page), -1) {
		for kind := range strings.SplitSeq(strings.ReplaceAll(row[1], "`", ""), ", ") {
			kinds, commands[kind] = append(kinds, kind), sections[row[2]]
		}
	}
	return kinds, commands
}

// follow runs the manual's commands for a kind at a department.
func (s *agingSite) follow(dept, kind string) {
	s.Helper()
	_, commands := s.manual()
	s.serial++
	request, hash := "", ""
	document := map[string]string{"roster": "roster ", "matters": "matter ", "exception": "matter "}[kind]
	for _, line := range commands[kind] {
		line = strings.Replace(line, "policy ", cmp.Or(document, "policy "), 1)
		if strings.Contains(line, "REQUEST") {
			s.ready()
			dept = "holder"
		}
		line = strings.NewReplacer("node.minzheng.example", "127.0.0.1", "minzheng", dept,
			"/etc/xinqiao", dept, "--ca ca ", "--ca first-ca ",
			"owner.xq", "people/"+dept+"/owner.xq", "security.xq", "people/"+dept+"/security.xq", "REQUEST", request,
			" 2'", fmt.Sprintf(" %d'", s.serial)).Replace(line)
		switch {
		case strings.HasPrefix(line, "share request"):
			request = regexp.MustCompile(`"id": ?"(.*?)"`).FindStringSubmatch(s.run("%s -o json", line))[1]
		case strings.HasPrefix(line, "renew --request"):
			hash = s.requestRenewal(dept, line)
		case strings.HasPrefix(line, "authority sign"):
			s.run("%s --web-ca first-ca --request-sm3 %s", line, hash)
		default:
			s.run("%s", line)
		}
	}
}

// requestRenewal runs a command that makes a request, copies the keyring as the manual says, and returns the hash.
func (s *agingSite) requestRenewal(dept, line string) string {
	s.Helper()
	hash := regexp.MustCompile(`(?m)^Hash: (\w+)$`).FindStringSubmatch(s.run("%s --lang en", line))[1]
	s.write("usb/keys.xq", s.read(dept+"/keys.xq"))
	return hash
}

// renewByFiles renews departments whose nodes are stopped or expired. The inbox comes from a running node.
func (s *agingSite) renewByFiles(running string, depts ...string) {
	s.Helper()
	s.run("authority fetch --config %s/node.yaml --out inbox.json", running)
	sign := "authority sign inbox.json --ca issuing --web-ca first-ca --keyring authority/keys.xq --out outbox.json --dir ."
	for _, dept := range depts {
		hash := s.requestRenewal(dept, "renew --request --config "+dept+"/node.yaml")
		s.run("renew --confirm usb/keys.xq --config %s/node.yaml", dept)
		sign += fmt.Sprintf(" %s/%[1]s.request --request-sm3 %s", dept, hash)
	}
	s.run("%s", sign)
	for _, dept := range depts {
		s.run("renew --from %s.reply --config %[1]s/node.yaml", dept)
	}
}

// renew does what the manual says about a kind: it edits the files, and runs the commands.
func (s *agingSite) renew(dept, kind string) {
	s.Helper()
	yesterday, later := s.now().AddDate(0, 0, -1), s.now().AddDate(2, 0, 0)
	switch kind {
	case "rule":
		s.write("holder/rules/marriage.yaml",
			fmt.Sprintf(agingRule, yesterday.Format(time.DateOnly), later.Format(time.DateOnly)))
	case "exception":
		s.write("requester/rules/matters/housing.yaml",
			fmt.Sprintf(agingMatter, s.now().AddDate(0, 0, 360).Format(time.DateOnly)))
	case "grant":
		dept = "requester"
		s.write("wanted.yaml", fmt.Sprintf("{provider: holder, item: civil/marriage, views: ['status:value'], "+
			"purposes: [housing], scenario: 住房, basis: 第二十条, from: %s, to: %s}",
			yesterday.Format(time.RFC3339), later.Format(time.RFC3339)))
	case "system":
		config := dept + "/node.yaml"
		s.write(config, regexp.MustCompile(`expires: "?[\dTZ:+-]+"?`).ReplaceAllString(s.read(config),
			"expires: "+later.Format(time.RFC3339)))
	case "calendar":
		const year = "  - {year: %d, notice: 通知, off: [%[1]d-01-01]}\n"
		s.write("baseline.yaml", agingBaseline+"calendar:\n"+
			fmt.Sprintf(year, s.now().Year())+fmt.Sprintf(year, s.now().Year()+1))
	case "administrator":
		s.serial++
		s.run("admin key --keyring people/audit-%d.xq --role audit --id audit-%[1]d > new.yaml", s.serial)
		s.changeAdministrators(dept, "--add new.yaml")
	}
	s.follow(dept, kind)
	switch kind {
	case "authority": // as keyring rotate suggests
		keys, err := keyring.Open(s.path("authority/keys.xq"), []byte(s.read("passphrase")), gm.Emmansun())
		s.check(err)
		s.check(keys.Retire(keys.SignKeys()[1]))
	case "root", "issuing-ca":
		name := strings.TrimSuffix(kind, "-ca")
		s.check(os.RemoveAll(s.path("old-" + name)))
		s.check(os.Rename(s.path(name), s.path("old-"+name)))
		s.check(os.Rename(s.path(name+"-2"), s.path(name)))
	case "crl":
		s.crls[s.read("issuing/issuing.pem")] = s.read("issuing/crl.pem")
		s.write("crl.pem", strings.Join(slices.Collect(maps.Values(s.crls)), ""))
	}
}

func (s *agingSite) changeAdministrators(dept, flags string) {
	s.run("member list --config %s/node.yaml -o json > standing.json", dept)
	s.run("admin apply --dept %s --standing standing.json %s --keyring people/%[1]s/owner.xq --out change.xq",
		dept, flags)
	s.run("admin apply change.xq --keyring people/%s/security.xq", dept)
	s.order("member set " + dept + " --administrators change.xq")
}

const orderFiles = " --standing standing.json --keyring authority/keys.xq --out order.xq"

// order has the authority sign a change, and submits it.
func (s *agingSite) order(command string) {
	s.Helper()
	s.run("member list --config holder/node.yaml -o json > standing.json")
	s.run("%s", command+orderFiles)
	s.run("member submit --config holder/node.yaml order.xq")
}

var expirySeries = regexp.MustCompile(`(?m)^xinqiao_expiry_timestamp_seconds\{kind="(.*?)".* (\S+)$`)

// alerts returns the kinds for which XinqiaoExpiry fires at a node, and when it will next fire for another entry.
func (s *agingSite) alerts(dept string) (firing []string, next time.Time) {
	_, page := s.call(dept, http.MethodGet, "/metrics", "")
	for _, m := range expirySeries.FindAllStringSubmatch(page, -1) {
		seconds, err := strconv.ParseFloat(m[2], 64)
		s.check(err)
		if fires := time.Unix(int64(seconds), 0).Add(-alertNotice); !fires.After(s.now()) {
			firing = append(firing, m[1])
		} else if next.IsZero() || fires.Before(next) {
			next = fires
		}
	}
	return firing, next
}

// answerAlerts renews what is due, counts it in renewed, and returns the time of the next alert.
func (s *agingSite) answerAlerts(renewed map[string]int) time.Time {
	s.Helper()
	firing, times := map[string][]string{}, make([]time.Time, 3)
	scrape := func() {
		s.ready()
		for i, dept := range s.depts {
			firing[dept], times[i] = s.alerts(dept)
		}
	}
	scrape()
	kinds, _ := s.manual()
	for _, kind := range kinds {
		for _, dept := range s.depts {
			if !slices.Contains(firing[dept], kind) {
				continue
			}
			if kind == "https" && slices.Contains(firing[dept], "certificate") { // one renewal serves both
				renewed["certificate"]++
			}
			s.renew(dept, kind)
			if renewed[kind]++; kind == "issuing-ca" {
				s.renew(dept, "crl")
			}
			if kind == "root" || kind == "issuing-ca" { // the alert ends when the certificates under it are renewed
				break
			}
			scrape()
		}
	}
	if left := slices.Concat(slices.Collect(maps.Values(firing))...); len(left) > 0 {
		s.Fatalf("alerts still fire after their renewal: %v", firing)
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// restore replaces a department's host from a backup.
func (s *agingSite) restore(dept string) {
	s.Helper()
	s.check(os.RemoveAll(s.path("lost")))
	s.serial++
	s.run("backup --config %s/node.yaml --out night-%d.xqb", dept, s.serial)
	s.stop(dept)
	s.check(os.Rename(s.path(dept), s.path("lost")))
	s.run("restore --config %s/node.yaml --in night-%d.xqb --keyring lost/keys.xq --genesis-sm3 %.64s",
		dept, s.serial, s.run("sm hash genesis.json"))
	for _, name := range []string{"/web-ca.pem", "/trust.json"} {
		if s.read(dept+name) != s.read("lost"+name) {
			s.Errorf("%s%s was not restored", dept, name)
		}
	}
	s.write(dept+"/trial.token", s.read("lost/trial.token")) // the client system's, so no backup has it
	if _, err := os.Stat(s.path("holder/exports")); err != nil {
		s.check(os.Rename(s.path("lost/exports"), s.path("holder/exports")))
	}
	s.start(dept)
	s.ready()
}

// prove verifies evidence files, and the whole ledger, with the trust file of the genesis.
func (s *agingSite) prove(files ...string) {
	s.Helper()
	s.serial++
	whole := fmt.Sprintf("ledger-%d.zip", s.serial)
	s.run("ledger export --config holder/node.yaml --first 0 --details --out %s", whole)
	trust, err := verify.ParseTrust([]byte(s.read("trust.json")))
	s.check(err)
	for _, name := range append(files, whole) {
		if _, err := verify.Run([]byte(s.read(name)), trust, nil); err != nil {
			s.Errorf("%s: %v", name, err)
		}
	}
}

// disclose writes the holder's disclosure, and returns a check that the authority reads so many accesses in it.
func (s *agingSite) disclose(accesses int) (audit func()) {
	from, to := time.Now().AddDate(0, 0, -1).Format(time.RFC3339), s.now().Add(time.Hour).Format(time.RFC3339)
	s.run("ledger disclose --config holder/node.yaml --since %s --out holder-%d.disclosure", from, accesses)
	return func() {
		out, err := s.try("ledger audit --trust trust.json --keyring authority/keys.xq --subject-file - -o json "+
			"--from %s --to %s holder-%d.disclosure", from, to, accesses) // fails, as the others have not disclosed
		if got := strings.Count(out, `"civil/marriage"`); got != accesses {
			s.Errorf("the authority reads %d of %d accesses: %v", got, accesses, err)
		}
	}
}

func TestTenYearsOfRenewals(t *testing.T) {
	t.Parallel()
	s := newAgingSite(t)
	s.changeAdministrators("witness", "--leave audit-1 --since "+s.now().AddDate(2, 0, 0).Format(time.RFC3339))
	evidence, renewed := []string{s.exchange()}, map[string]int{}
	firstAudit := s.disclose(1)
	s.run("backup --config witness/node.yaml --out first.xqb")
	next := s.answerAlerts(renewed)
	for year := 1; year <= 10; year++ {
		anniversary := time.Now().AddDate(year, 0, 0)
		for next.Before(anniversary) {
			s.moveTo(next.AddDate(0, 0, 10)) // people take ten days
			next = s.answerAlerts(renewed)
		}
		if s.now().Before(anniversary) {
			s.moveTo(anniversary)
		}
		s.stop(s.depts[(year+1)%3])
		s.start(s.depts[(year+1)%3])
		s.ready()
		s.restore(s.depts[year%3])
		evidence = append(evidence, s.exchange())
	}
	t.Log("renewals:", renewed)
	for _, kind := range strings.Fields("root issuing-ca authority https certificate crl administrator system rules " +
		"rule restrictions roster exception grant calendar") {
		if renewed[kind] == 0 {
			t.Errorf("no alert fired for %s", kind)
		}
	}
	s.stop("witness")
	s.check(os.RemoveAll(s.path("witness/data")))
	s.run("restore --config witness/node.yaml --in first.xqb --verify") // from before every renewal
	s.start("witness")
	s.ready()
	s.prove(evidence...)
	firstAudit()
	s.disclose(len(evidence))()
	s.run("doctor --config holder/node.yaml")
}

// withoutFeatures makes the genesis that of a ledger without any feature, so that its nodes start in upgrade mode.
func withoutFeatures(s *agingSite) {
	keys, err := keyring.Open(s.path("authority/keys.xq"), []byte(s.read("passphrase")), gm.Emmansun())
	s.check(err)
	defer keys.Close()
	nodetest.DropFeatures(s.T, s.path("genesis.json"), keys, ledger.Features()...)
	for _, dept := range s.depts {
		s.write(dept+"/genesis.json", s.read("genesis.json"))
	}
}

func TestTenYearsOfNeglect(t *testing.T) {
	t.Parallel()
	s := newAgingSite(t)
	first := s.exchange()
	s.expectAnnouncements()
	s.moveTo(time.Now().AddDate(10, 0, 0))
	s.stop(s.depts...)
	s.start("holder")
	s.expectProblem("holder", "the certificate of holder is valid only until")
	s.refused("the certificate has expired", "doctor --lang en --config holder/node.yaml")
	s.run("backup --config holder/node.yaml --out expired.xqb")
	s.run("restore --try --config holder/node.yaml --in expired.xqb")
	s.stop("holder")

	s.renewAllExpired()
	s.ready()
	s.start("witness")
	s.ready()
	s.renew("requester", "exception")
	s.renew("requester", "grant")
	s.answerAlerts(map[string]int{})
	second := s.exchange()
	s.restore("witness")
	s.checkRefusedRenewals()
	s.prove(first, second, s.checkAdmission(), s.exchange())
	s.checkLostQuorum()
	s.checkExpiredHolder()
	s.checkArchive()
	s.checkLateRecovery()
}

// renewAllExpired renews every certificate as the manual says. One node runs meanwhile, and another starts afterwards.
func (s *agingSite) renewAllExpired() {
	for _, kind := range []string{"root", "issuing-ca", "crl"} {
		s.renew("holder", kind)
	}
	s.start("holder")
	s.renewByFiles("holder", s.depts...)
	s.start("requester") // the third stays away, and must not block the repair
	wait.Until(s, "a leader is elected", func() bool { return s.status("holder").Leader != "" })
	s.refused("the authority must first run xinqiao authority renew", "renew --config holder/node.yaml")
	s.run("member list --config holder/node.yaml -o json > standing.json")
	s.refused("the authority's certificate expired", "member withdraw witness --certificates"+orderFiles)
	_, commands := s.manual()
	for _, line := range commands["authority"] {
		s.run("%s", strings.ReplaceAll(line, "/etc/xinqiao/node.yaml", "holder/node.yaml"))
		if strings.HasPrefix(line, "authority renew") {
			s.moveTo(s.now().Add(2 * time.Hour)) // the file is carried across town
		}
	}
}

// Neither expired certificates nor a voter that never returns keep a ledger in upgrade mode.
func TestUpgradeAfterTenYears(t *testing.T) {
	t.Parallel()
	s := foundAgingSite(t)
	withoutFeatures(s)
	s.start(s.depts...)
	for _, dept := range s.depts {
		wait.Until(t, dept+" has a checkpoint", func() bool { return s.status(dept).Cosigned > 0 })
		s.expectProblem(dept, "upgrade mode")
	}
	s.moveTo(time.Now().AddDate(10, 0, 0))
	s.stop(s.depts...)
	s.renewAllExpired()
	for dept := range s.nodes {
		wait.Until(t, dept+" has recorded its certificates", func() bool { return len(s.status(dept).Problems) == 1 })
		s.expectProblem(dept, "upgrade mode")
	}
	s.order("feature enable")
	s.ready()
	s.renew("holder", "rule")
}

// expectAnnouncements moves the clock to 30 days before each expiry of each node.
func (s *agingSite) expectAnnouncements() {
	type entry struct {
		admin.Expiry
		dept string
	}
	var all []entry
	for _, dept := range s.depts {
		for _, e := range s.status(dept).Expiries {
			all = append(all, entry{e, dept})
		}
	}
	slices.SortFunc(all, func(a, b entry) int { return a.Expires.Compare(b.Expires) })
	kinds := map[string]bool{}
	for _, e := range all {
		if at := e.Expires.Add(-alertNotice); at.After(s.now()) {
			s.moveTo(at)
		}
		line := regexp.MustCompile(`(RENEW NOW|EXPIRED) +` + e.Kind + ` +xinqiao .* ` + regexp.QuoteMeta(e.Name))
		if out := s.run("status --config %s/node.yaml", e.dept); !line.MatchString(out) {
			s.Fatalf("%s %s is not announced:\n%s", e.Kind, e.Name, out)
		}
		kinds[e.Kind] = true
	}
	const want = "authority calendar certificate crl exception grant https issuing-ca matters restrictions root " +
		"roster rule rules system"
	if got := strings.Join(slices.Sorted(maps.Keys(kinds)), " "); got != want {
		s.Errorf("the inventory has %s, want %s", got, want)
	}
}

func (s *agingSite) expectProblem(dept, cause string) {
	s.Helper()
	if status := s.status(dept); status.Ready || !strings.Contains(strings.Join(status.Problems, "\n"), cause) {
		s.Fatalf("%s reports %q, want %q", dept, status.Problems, cause)
	}
}

// checkRefusedRenewals tries a renewal under a root that is not the successor in force, and one by a revoked key.
func (s *agingSite) checkRefusedRenewals() {
	renew := func(ca, cause string) {
		s.run("member list --config holder/node.yaml -o json > standing.json")
		s.run("pki issue --ca %s --dept authority --keyring authority/keys.xq --out next", ca)
		s.run("%s", "authority renew --sign-cert next/sign.pem --enc-cert next/enc.pem"+orderFiles)
		s.refused(cause, "member submit --config holder/node.yaml order.xq")
		s.check(os.Remove(s.path("order.xq"))) // no command replaces a change that is not submitted
	}
	s.run("pki init --replaces old-root --dir other-root --name 'Other root'")
	renew("other-root", "a root that was replaced")

	serial := regexp.MustCompile(`"serial": ?"(.*?)"`).FindStringSubmatch(s.run("pki show authority/sign.pem -o json"))
	s.run("pki revoke --ca root --serial %s --reason superseded", serial[1])
	lists := s.read("crl.pem")
	s.write("crl.pem", lists+s.read("root/crl.pem"))
	renew("root", "the certificate is revoked")
	s.stop(s.depts...)
	s.write("crl.pem", lists)
	for _, dept := range s.depts { // otherwise a node that has seen the revocation refuses to go back
		s.check(os.RemoveAll(s.path(dept + "/crl-numbers.json")))
		s.check(os.RemoveAll(s.path(dept + "/data/crl-numbers.json")))
	}
	s.start(s.depts...)
	s.ready()
}

func (s *agingSite) expectQuorum(witnesses, tolerance int) {
	s.Helper()
	s.ready()
	if got := s.status(slices.Max(slices.Collect(maps.Keys(s.nodes)))); got.Witnesses != witnesses ||
		got.FailureTolerance != tolerance {
		s.Fatalf("%d witnesses tolerate %d failures, want %d and %d",
			got.Witnesses, got.FailureTolerance, witnesses, tolerance)
	}
}

// checkAdmission admits a member, and returns evidence from before its node runs.
func (s *agingSite) checkAdmission() (evidence string) {
	s.initNode(3, "fourth")
	s.run("member admit fourth/fourth.request --ca issuing --keyring authority/keys.xq " +
		"--config holder/node.yaml --dir .")
	s.expectQuorum(3, 1)
	s.stop("witness")
	s.expectQuorum(3, 0)
	evidence = s.exchange()
	s.join("fourth")
	s.start("fourth")
	s.expectQuorum(4, 0)
	return evidence
}

// checkLostQuorum leaves a majority of the voters, but too few witnesses.
func (s *agingSite) checkLostQuorum() {
	requests := []string{s.request(), s.request()}
	s.ready()
	wait.Until(s, "all is cosigned", func() bool { st := s.status("holder"); return st.Cosigned == st.Entries })
	s.stop("fourth")
	const cause = "2 of 4 witnesses can cosign and 3 are needed; missing: fourth, witness"
	s.expectProblem("holder", cause)
	if code, body := s.call("holder", http.MethodGet, "/readyz", ""); code != 503 || !strings.Contains(body, cause) {
		s.Errorf("/readyz: %d %s", code, body)
	}
	if _, page := s.call("holder", http.MethodGet, "/metrics", ""); !strings.Contains(page, "_failure_tolerance -1") {
		s.Error("the metrics do not show the lost quorum")
	}
	s.refused("too few nodes can cosign", "doctor --lang en --config holder/node.yaml")
	s.call("requester", http.MethodPost, "/api/v1/exchanges", requests[0])
	s.moveTo(s.now().Add(11 * time.Second))
	code, body := s.call("requester", http.MethodPost, "/api/v1/exchanges", requests[1])
	if code != 503 || !strings.Contains(body, string(exchange.CodeNoQuorum)) || !strings.Contains(body, "cosigning") {
		s.Errorf("an exchange gets %d %s", code, body)
	}

	s.start("witness", "fourth")
	s.expectQuorum(4, 1)
	s.order("member withdraw fourth")
	wait.For(s, "doctor tells the withdrawn member", func() error {
		_, err := s.try("doctor --lang en --config fourth/node.yaml")
		if text := fmt.Sprint(err); !strings.Contains(text, "withdrawn") || strings.Contains(text, "operate/recovery") {
			return fmt.Errorf("doctor says: %s", text)
		}
		return nil
	})
	s.run("pki issue --ca first-ca --web --host 192.0.2.1 --out fourth")
	s.refused("not for this node's address", "doctor --lang en --config fourth/node.yaml")
}

// checkExpiredHolder lets one member expire while the others work, and renews it under a CA that they do not know.
func (s *agingSite) checkExpiredHolder() {
	s.stop("fourth")
	s.run("pki issue --ca issuing --dept holder --keyring holder/keys.xq --days 1 --out holder")
	s.run("renew --config holder/node.yaml")
	s.ready()
	request := s.request()
	s.stop("holder")
	s.moveTo(s.now().AddDate(0, 0, 2))
	s.expectQuorum(3, 0)
	if _, body := s.call("requester", http.MethodPost, "/api/v1/exchanges", request); !strings.Contains(body,
		"the certificate of holder is valid only until") {
		s.Errorf("a request to an expired holder gets %s", body)
	}
	s.renew("holder", "issuing-ca")
	s.renewByFiles("requester", "holder")
	s.write("requester/issuers/holder.pem", s.read("holder/sign.pem"))
	s.write("witness/issuers/holder.pem", s.read("holder/sign.pem"))
	s.start("holder")
	s.expectQuorum(3, 1)
	s.prove(s.exchange())
}

// checkArchive archives a shard with the renewals that expired keys have signed.
func (s *agingSite) checkArchive() {
	s.stop("requester")
	s.shardLeaves = 256
	s.start("requester")
	s.ready()
	for s.shardLeaves = 0; s.status("requester").Entries < 260; {
		s.request()
	}
	// Only a checkpoint that arrives after the entries are on disk starts the sealing. An export waits for the disk.
	s.exchange()
	s.request()
	wait.Until(s, "a shard is sealed", func() bool {
		_, page := s.call("requester", http.MethodGet, "/metrics", "")
		return strings.Contains(page, "xinqiao_ledger_sealed_entries 256")
	})
	s.run("ledger archive --config requester/node.yaml --out shard.archive")
	if out := s.run("ledger archive --trust trust.json --verify shard.archive"); !strings.Contains(out, "256") {
		s.Errorf("the archive has %s", out)
	}
}

// checkLateRecovery loses the majority of the voters after all certificates have expired once more.
func (s *agingSite) checkLateRecovery() {
	s.stop(s.depts...)
	s.moveTo(s.now().AddDate(3, 0, 0))
	s.start("holder")
	s.renewByFiles("holder", "holder")
	s.run("member list --config holder/node.yaml -o json > standing.json")
	s.stop("holder")
	const authorise = "member recover --lost requester --lost witness --withdraw --reason fire" + orderFiles
	s.refused("the authority's certificate expired", authorise)
	s.run("keyring rotate --keyring authority/keys.xq --sign --enc")
	s.run("pki issue --ca root --dept authority --keyring authority/keys.xq --out authority")
	s.run(authorise + " --sign-cert authority/sign.pem --enc-cert authority/enc.pem")
	s.run("recover --config holder/node.yaml order.xq")
	s.start("holder")
	s.expectQuorum(1, 0)
}
