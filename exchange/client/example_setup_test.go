package client_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/testkit/wait"
)

// The functions in this file stand for what an integrator already has: addresses, keys and earlier business.

// housingNode returns the arguments of client.New for the demo's housing department.
func housingNode() (address string, roots *x509.CertPool, token string) {
	return nodeOf(demodata.Zhujian)
}

// civilAffairsNode is housingNode for the department of civil affairs.
func civilAffairsNode() (address string, roots *x509.CertPool, token string) {
	return nodeOf(demodata.Minzheng)
}

func nodeOf(dept exchange.Dept) (address string, roots *x509.CertPool, token string) {
	c := exampleCluster()
	roots = x509.NewCertPool()
	roots.AppendCertsFromPEM(c.WebCA)
	return c.Site(dept).URL, roots, c.Site(dept).Token
}

// housingStandby returns the address of a server that refuses every call, as a standby host does.
func housingStandby() string {
	problem := api.Problem{Status: http.StatusServiceUnavailable, Code: exchange.CodeStandby,
		Kind: exchange.Unavailable.String()}
	standby := httptest.NewUnstartedServer(reply(problem.Status, "application/problem+json",
		string(must(json.Marshal(problem)))))
	certificate := must(tls.X509KeyPair(housingFile("web.pem"), housingFile("web.key")))
	standby.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	standby.StartTLS()
	examples.Cleanup(standby.Close)
	return standby.URL
}

func housingFile(name string) []byte {
	return must(os.ReadFile(filepath.Join(exampleCluster().NodeDir(demodata.Zhujian), name)))
}

// systemKeyPEM returns the private key of the system "housing".
func systemKeyPEM() []byte { return housingFile("housing.key") }

// officerKey returns an officer's own key, whose public half is on the housing department's roster.
func officerKey(officer exchange.Operator) httpsig.Key {
	return httpsig.NewKey(gm.Emmansun(), must(gm.ParsePrivatePEM(housingFile(string(officer)+".key"))))
}

// memberKeys returns the key of each department's signing certificate.
func memberKeys() map[exchange.Dept]gm.PublicKey {
	keys := map[exchange.Dept]gm.PublicKey{}
	for _, site := range exampleCluster().Sites {
		keys[site.Dept] = site.Key
	}
	return keys
}

func webhookSecret() string { return string(housingFile("webhook.secret")) }

// serveWebhook serves the URL to which the node posts the housing system's events.
func serveWebhook(handle http.HandlerFunc) (stop func()) {
	examples.webhook.Store(&handle)
	return func() { examples.webhook.Store(nil) }
}

// hashesOfScans stands for scanning a signed paper and hashing the file with SM3.
func hashesOfScans() []string { return demo.NewScan() }

// signOnApplicantsPhone has the applicant of housingPlan sign with her own key.
func signOnApplicantsPhone(message []byte) (certificate, signature []byte) {
	signed := must(exampleCluster().SignOwn("", message))
	return signed.Certificate, signed.Value
}

// openCase submits an application, and returns the ID of its case.
func openCase(number exchange.Case) string {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	c := client.New(housingNode())
	draft := must(c.PlanCase(ctx, housingPlan(number)))
	return must(c.SubmitCase(ctx, signOnPaper(draft))).ID
}

// marriageRequest returns a request for a person's marital status, with their consent.
func marriageRequest(number exchange.Case) exchange.Question {
	return requestWithConsent(number, demo.Husband(), demodata.MarriageRecord, "marital_status")
}

func requestWithConsent(
	number exchange.Case, person exchange.Subject, item exchange.Item, field exchange.Field,
) exchange.Question {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	c := client.New(housingNode())
	view := exchange.View{Field: field, Mode: exchange.Value}
	q := exchange.Question{Holder: demodata.Minzheng, Item: item, Subject: person, Views: []exchange.View{view},
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: number, Operator: "op-0417"}
	covered := exchange.Covered{Provider: q.Holder, Subject: person, Matter: q.Matter, Case: number,
		Purposes: []exchange.Purpose{q.Purpose}, Views: []exchange.ItemView{{Item: item, View: view}},
		NotAfter: time.Now().Add(24 * time.Hour), MaxReads: 3}
	notice, _, err := c.Notice(ctx, covered, "consent")
	check(err)
	form := exchange.ConsentForm{Covered: covered, Notice: notice, Channel: "window",
		Officers: []exchange.Operator{"op-0417", "op-0502"}, Evidence: hashesOfScans()}
	q.Authority = must(c.Register(ctx, client.NewKey(), form)).ID
	return q
}

// withdrawConsent registers a consent and withdraws it. It returns the consent's ID when the journal has the event.
func withdrawConsent(number exchange.Case) string {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	c := client.New(housingNode())
	q := marriageRequest(number)
	cursor := must(c.Events(ctx, exchange.Page{Cursor: "latest"})).Next
	must(c.Withdraw(ctx, q.Authority, q.Operator, "subject-request"))
	wait.Until(examples, "the journal has the withdrawal", func() bool {
		page := must(c.Events(ctx, exchange.Page{Cursor: cursor}))
		cursor = page.Next
		return slices.ContainsFunc(page.Events, func(e exchange.Event) bool { return e.Ref == q.Authority })
	})
	return q.Authority
}

// responseWithScan has civil affairs issue a licence with a PDF file, and returns its response to a request for it.
func responseWithScan(number exchange.Case) exchange.Answer {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	const item = demodata.AssistanceCertificate
	issuer := client.New(civilAffairsNode())
	document := must(os.ReadFile("testdata/certificate.pdf"))
	scan := must(issuer.SendFile(ctx, demo.Widow(), item, bytes.NewReader(document), int64(len(document))))
	must(issuer.IssueLicence(ctx, exchange.LicenceForm{Item: item, Subject: demo.Widow(),
		Type: "11990100MB1A000221001", Serial: "2",
		Fields: []exchange.LicenceField{
			{Field: "name", Value: demo.WidowName},
			{Field: "household_size", Value: "1"},
			{Field: "monthly_amount", Value: "980"},
			{Field: "scan", Value: scan},
		}}))
	q := requestWithConsent(number, demo.Widow(), item, "scan")
	return must(client.New(housingNode()).Ask(ctx, client.NewKey(), q))
}

// The register of deaths has two items: the manual's example of a match, and the lookup of one person.
const (
	deathsMatch exchange.Item = "civil/deaths-match"
	deathEntry  exchange.Item = "civil/death-entry"
)

const deathEntryRule = `rule: death-entry
item: civil/death-entry
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [statutory_duty]
statute: ["政务数据共享条例 第二十条"]
fields: {name: value}
limits: {batch: 1}
retain: P30D
onward: deny
valid: {from: 2026-01-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value}}
  - allow: {dept: zhujian, views: {name: value}}
  - deny: {basis: consent, views: {name: value}}
    because: basis
  - deny: {dept: shuiwu, views: {name: value}}
    because: no_rule
  - deny: {role: reviewer, views: {name: value}}
    because: operator
`

func matchExample(name string) []byte {
	return must(os.ReadFile("../../deploy/examples/match/" + name))
}

// writeRegisterOfDeaths writes the export, adds its items to the catalogue of civil affairs, and returns the source.
func writeRegisterOfDeaths(c *nodetest.Cluster) *export.Config {
	dir := filepath.Join(c.NodeDir(demodata.Minzheng), "exports")
	check(os.Mkdir(dir, 0o700))
	register := fmt.Appendf(nil, "身份证号,姓名\n%s,%s\n", demo.Elder().ID, demo.ElderName)
	writeFile(filepath.Join(dir, "deaths.csv"), register)
	writeFile(filepath.Join(dir, "deaths.csv.sm3"), fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum(register)))

	source := &export.Config{Dir: dir, Items: map[exchange.Item]export.Table{}}
	catalogue := demodata.Catalogue(demodata.Minzheng)
	for _, name := range []exchange.Item{deathsMatch, deathEntry} {
		var item exchange.CatalogueItem
		check(json.Unmarshal(matchExample("item.json"), &item))
		if name == deathEntry {
			item.Item = name
			item.About = []exchange.SubjectKind{exchange.Person}
			item.Methods = []string{"interface"}
			item.NameField = "name"
			item.Fields[0].Modes = []exchange.Mode{exchange.Value}
		}
		catalogue = append(catalogue, item)
		source.Items[name] = export.Table{About: item.About[0], File: "deaths.csv", Subject: "身份证号",
			Fields: map[exchange.Field]string{"name": "姓名"}}
	}
	writeFile(c.Config(examples, demodata.Minzheng).Catalogue, must(json.Marshal(catalogue)))
	return source
}

// shareRegisterOfDeaths does what the two departments' administrators do before the first match.
func shareRegisterOfDeaths() {
	c := exampleCluster()
	rules := c.Config(examples, demodata.Minzheng).Rules
	writeFile(filepath.Join(rules, "deaths-match.yaml"), matchExample("rule.yaml"))
	writeFile(filepath.Join(rules, "death-entry.yaml"), []byte(deathEntryRule))
	restrictions := filepath.Join(c.Config(examples, demodata.Zhujian).Rules, "restrictions.yaml")
	writeFile(restrictions, fmt.Appendf(must(os.ReadFile(restrictions)), "rolls: [%s]\n", deathsMatch))
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		publisher := c.Nodes[dept].Components().Publisher
		check(c.Site(dept).SignRules(must(publisher.RuleSnapshot(examples.Context())), c.Now()))
		must(publisher.Publish(examples.Context()))
	}
	grantToHousing(deathsMatch, "name:exists")
	grantToHousing(deathEntry, "name:value")
}

func grantToHousing(item exchange.Item, view string) {
	c := exampleCluster()
	share := func(dept exchange.Dept, act governance.ShareAct) (request string) {
		defer c.Sync(examples)
		return must(c.Nodes[dept].Components().Publisher.Share(examples.Context(), act)).ID
	}
	wanted := &governance.CharterGrant{Provider: demodata.Minzheng, Requester: demodata.Zhujian, Item: item,
		Views: []string{view}, Purposes: []exchange.Purpose{demodata.StoryPurpose}, Scenario: "公租房资格复核",
		Basis: "政务数据共享条例 第二十条", From: c.Now().Add(-time.Hour), To: c.Now().AddDate(0, 6, 0)}
	request := share(demodata.Zhujian, governance.ShareAct{Kind: "request", Wanted: wanted, Document: "住建函〔2026〕12号"})
	share(demodata.Minzheng, governance.ShareAct{Kind: "agree", Request: request, Document: "民函〔2026〕7号"})
	share(demodata.Minzheng, governance.ShareAct{Kind: "provide", Request: request})
}
