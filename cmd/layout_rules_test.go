package cmd

import "maps"

// houseRules is what the tree is held to. The tables are the house's plan: a
// change here is a change of the design, not of a test.
type houseRules struct {
	top      []string            // names allowed at top level
	banned   []string            // folder names allowed nowhere
	imports  map[string][]string // package → packages of this module that it may import
	doors    map[string][]string // foreign module or guarded standard package → packages that may import it
	closed   map[string][]string // program → packages that may not be linked into it
	noClock  []string            // packages and files in which time is an argument
	skips    []string            // tools that a test may name when it skips itself
	complete bool                // every row of imports must be in the tree
}

const (
	maxFile     = 700 // lines
	maxFunction = 120
	maxMain     = 60
)

// sdfLoader is the only program that loads shared libraries.
const sdfLoader = "crypto/internal/sdf/xinqiao-sdf"

// house returns the rules of this repository.
func house() houseRules {
	return houseRules{
		top:     []string{"cmd", "exchange", "crypto", "ledger", "policy", "deploy", "go.mod", "go.sum", "Makefile", "README.md", "README.zh-CN.md", "LICENSE", ".ci", ".gitignore"},
		banned:  []string{"pkg", "util", "utils", "common", "helper", "helpers", "misc", "base", "lib"},
		imports: allowedImports(),
		doors: map[string][]string{
			"go.etcd.io/bbolt":            {"ledger/store", "ledger/internal/boltfile"}, // the second in tests only
			"github.com/hashicorp":        {"ledger/replica"},
			"github.com/emmansun/gmsm":    {"crypto/gm"},
			"github.com/tjfoc/gmsm":       {"crypto/gm"},
			"github.com/tjfoc/gmsm/x509":  {"crypto/cert", "crypto/channel"},
			"github.com/tjfoc/gmsm/gmtls": {"crypto/channel"},
			"github.com/fxamacker/cbor":   {"crypto/canon"},
			"golang.org/x/crypto":         {"crypto/gm", "crypto/cert", "crypto/channel", "crypto/keyring"},
			"github.com/cedar-policy":     {"policy/rule"},
			"github.com/goccy/go-yaml": {"policy/profile", "policy/rule", "exchange/api", "exchange/node",
				"exchange/source", "exchange/demo", "cmd/xinqiao/internal/itemdraft", "exchange/internal/core/strictyaml",
				"cmd/xinqiao", "exchange/internal/scenario"},
			"github.com/google/uuid": {"ledger"},
			"github.com/prometheus":  {"exchange/node"},
			"github.com/spf13/cobra": {"cmd/xinqiao"},
			"github.com/spf13/pflag": {"cmd/xinqiao"},
			"golang.org/x/sys": {"ledger/store", "ledger/durable", "crypto/keyring", "cmd/xinqiao", sdfLoader,
				"exchange/table"},
			"github.com/ebitengine": {sdfLoader}, // links a program dynamically
			"golang.org/x/term":     {"cmd/xinqiao"},
			"golang.org/x/text": {"exchange", "exchange/console", "exchange/normalize", "exchange/source",
				"exchange/source/internal/document", "exchange/source/internal/template",
				"exchange/table", "cmd/xinqiao", "exchange/internal/citizen/disclosure", "exchange/internal/readable/stamp",
				"cmd/xinqiao/internal/workbook"},
			"github.com/pdfcpu":    {"exchange/internal/readable/stamp"},
			"github.com/boombuler": {"exchange/internal/readable/stamp"},
			"github.com/xuri/excelize": {"exchange/table", "cmd/xinqiao/internal/workbook", "cmd/xinqiao",
				"exchange/source"}, // the others in tests only
			"github.com/standard-webhooks": {"exchange/client", "exchange/internal/core/event/webhook"},
			"github.com/coreos/go-oidc":    {"exchange/internal/citizen/inquiry", "exchange/internal/citizen/portal"},
			"golang.org/x/oauth2":          {"exchange/internal/citizen/portal", "exchange/console/internal/e2e"},
			"golang.org/x/net":             {"exchange/node"},
			"net/http": {"exchange/internal/citizen/inquiry",
				"crypto/httpsig", "exchange/api", "exchange/bench", "exchange/client", "exchange/console",
				"exchange/demo", "exchange/node", "exchange/peer", "exchange/source", "cmd/xinqiao", "exchange/admin",
				"exchange/node/internal/host", "exchange/node/internal/maintain", "exchange/nodetest",
				"cmd/xinqiao/internal/trial", "exchange/internal/core/event/webhook", "exchange/bench/growth",
				"exchange/internal/citizen/portal", "exchange/internal/core/webui"},
			"golang.org/x/time": {"exchange/api", "exchange/peer"},
			"golang.org/x/exp":  {},
			"plugin":            {},
			"unsafe":            {},
			"math/rand":         {"exchange/demo"},
			"math/rand/v2": {"exchange/client", "exchange/demo", "exchange/loopback", "exchange/source",
				"ledger/bench"}, // jitter, samples, and what to prove; no secret is drawn from it
			"testing": {"crypto/canon/golden", "crypto/keyring/sdftest", "exchange/nodetest",
				"exchange/nodetest/wait", "exchange/internal/scenario/e2etest"},
			"os": {"cmd/xinqiao/internal/joinfile", "cmd/xinqiao/internal/trial", "exchange/node/internal/systemlog",
				"exchange/internal/supply/vaultdir", "cmd/xinqiao/internal/sitedir",
				"exchange/source/internal/diskmap", "exchange/internal/scenario/e2etest",
				"crypto/internal/sdf", sdfLoader, "crypto/keyring/sdftest",
				"crypto/canon/golden", "crypto/keyring", "exchange/source", "exchange/node", "exchange/demo",
				"ledger/archive", "ledger/index", "ledger/store", "ledger/replica", "cmd/xinqiao", "cmd/xqverify",
				"cmd/xinqiao/internal/itemdraft", "cmd/xinqiao/internal/ca", "exchange/governance",
				"exchange/node/internal/cluster", "exchange/node/internal/host", "exchange/node/internal/maintain",
				"exchange/node/internal/expiry",
				"exchange/node/internal/publish", "exchange/node/internal/query", "exchange/nodetest", "ledger/durable",
				"cmd/xinqiao/internal/backupdir", "exchange/internal/oversight/offline", "exchange/internal/oversight/offline/build",
				"exchange/internal/core/event/webhook"},
			"os/exec": {"exchange/demo", "cmd/xinqiao", "cmd/xinqiao/internal/trial", "exchange/internal/scenario/e2etest",
				"crypto/internal/sdf", "crypto/keyring/sdftest", "exchange/internal/oversight/offline"},
			"database/sql":                  {"exchange/source", "exchange/source/internal/dialect"},
			"github.com/jackc/pgx":          {"exchange/source"},
			"github.com/go-sql-driver":      {"exchange/source"},
			"github.com/sijms/go-ora":       {"exchange/source/internal/dialect"},
			"github.com/microsoft":          {"exchange/source/internal/dialect"},
			"gitee.com/opengauss":           {"exchange/source/internal/dialect"},
			"github.com/google/go-cmp":      {},
			"github.com/getkin/kin-openapi": {},
			"github.com/rogpeppe":           {},
			"github.com/cockroachdb":        {},
			"github.com/chromedp":           {},
			"pgregory.net/rapid":            {},
			"github.com/anishathalye":       {},
			"golang.org/x/tools":            {}, "github.com/santhosh-tekuri": {"exchange/schema"},
			"go.yaml.in/yaml/v4":            {},
			"github.com/go-json-experiment": {},

			"github.com/rogpeppe/go-internal/diff": {"exchange/internal/oversight/signing"},
			"github.com/emmansun/gmsm/pkcs7":       {"crypto/cert"},
		},
		closed: map[string][]string{
			"cmd/xqverify": {"exchange/node", "exchange/broker", "exchange/api", "exchange/peer", "ledger/store", "ledger/replica",
				"crypto/channel", "crypto/keyring"},
		},
		noClock: []string{"crypto/canon", "crypto/gm", "crypto/keyring", "crypto/envelope", "crypto/cert", "crypto/httpsig", "exchange",
			"exchange/broker", "exchange/grounds", "exchange/material", "exchange/rejudge", "exchange/source", "policy", "policy/authority", "policy/catalogue", "policy/rule", "ledger/merkle",
			"ledger/checkpoint", "ledger/index", "ledger/verify", "ledger/state.go", "ledger/judge.go", "ledger/watermark.go",
			"ledger/receipt.go", "ledger/cosign.go", "ledger/compare.go", "ledger/fork.go",
			"exchange/internal/core/records",
			"exchange/internal/core/jobs/every.go", "exchange/internal/core/jobs/queue.go", "exchange/internal/core/jobs/schedule.go",
			"exchange/internal/core/party",
			"exchange/internal/core/viewlog", "exchange/internal/privacy/correction", "exchange/internal/supply/licence",
			"exchange/internal/privacy/notice", "exchange/internal/privacy/consent", "policy/misuse", "exchange/internal/core/audit",
			"exchange/internal/oversight/detect", "exchange/internal/oversight/review", "exchange/internal/oversight/approval"},
		skips: []string{"standardwebhooks", "openssl", "chromium", "promtool", "prometheus", "systemd-analyze", "curl",
			"java", "go", "cc",
			"make", "bash", "python3", "postgresql", "mariadb", "pgbouncer", "nginx", "ptrace", "root", "socat", "axe",
			"oidc-provider", "soap", "pdftoppm", "zbarimg"},
	}
}

// allowedImports lists, for each package, the packages of this module that it may import.
func allowedImports() map[string][]string {
	all := coreImports()
	maps.Copy(all, nodeImports())
	maps.Copy(all, commandImports())
	maps.Copy(all, oversightImports())
	maps.Copy(all, onceOnlyImports())
	maps.Copy(all, inquiryImports())
	maps.Copy(all, portalImports())
	maps.Copy(all, feedbackImports())
	maps.Copy(all, publicImports())
	addPublicUsers(all)
	return all
}

// oversightImports covers the security officers' work: flags, reviews, signatures and the offline pages.
func oversightImports() map[string][]string {
	return map[string][]string{
		"exchange/console/internal/e2e": {},
		"exchange/internal/oversight/approval": {"crypto/canon", "crypto/gm", "exchange", "exchange/governance",
			"exchange/internal/core/records", "exchange/internal/oversight/signing", "policy", "policy/authority", "policy/rule"},
		"exchange/internal/core/audit": {"exchange", "exchange/normalize", "ledger/index", "policy"},
		"exchange/internal/oversight/detect": {"crypto/gm", "exchange", "exchange/internal/core/audit", "exchange/internal/core/jobs",
			"exchange/internal/core/party", "exchange/internal/core/records", "exchange/normalize", "ledger", "ledger/index",
			"policy", "policy/authority", "policy/calendar", "policy/misuse"},
		"exchange/internal/oversight/offline":             {"exchange/lang", "ledger/buildinfo"},
		"exchange/internal/oversight/offline/build":       {"exchange/internal/oversight/offline"},
		"exchange/internal/oversight/offline/wasm/bridge": {},
		"exchange/internal/oversight/offline/wasm/signer": {"exchange/internal/oversight/offline/wasm/bridge",
			"exchange/internal/oversight/signer"},
		"exchange/internal/oversight/offline/wasm/verify": {"exchange/internal/oversight/offline/wasm/bridge", "exchange/lang",
			"exchange/rejudge", "ledger/verify"},
		"exchange/internal/oversight/review": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/core/audit",
			"exchange/internal/core/jobs", "exchange/internal/core/party", "exchange/internal/core/records",
			"exchange/internal/oversight/signing", "ledger", "policy/authority", "policy/calendar", "policy/profile"},
		"exchange/internal/oversight/review/emergency": {"crypto/canon", "crypto/gm", "exchange",
			"exchange/internal/privacy/consent", "exchange/internal/core/party", "exchange/internal/core/records",
			"exchange/internal/oversight/review", "exchange/internal/oversight/signing", "ledger", "policy/authority"},
		"exchange/internal/oversight/signer": {"crypto/gm", "crypto/keyring", "exchange/internal/oversight/signing", "policy/rule"},
		"exchange/internal/oversight/signing": {"crypto/canon", "crypto/gm", "exchange", "exchange/lang",
			"policy/authority", "policy/rule"},
		"policy/misuse": {"exchange", "policy/calendar"},
	}
}

// onceOnlyImports covers matters, cases, deposits and events.
func onceOnlyImports() map[string][]string {
	return map[string][]string{
		"exchange/cases": {"crypto/gm", "exchange", "exchange/lang", "ledger/merkle"},
		"exchange/internal/casework": {"crypto/canon", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/cases", "exchange/grounds", "exchange/internal/core/audit", "exchange/internal/privacy/consent",
			"exchange/internal/core/event", "exchange/internal/core/jobs", "exchange/internal/privacy/notice",
			"exchange/internal/core/party", "exchange/internal/core/records", "exchange/lang", "exchange/normalize", "ledger",
			"ledger/merkle", "policy", "policy/authority", "policy/calendar", "policy/matter", "policy/profile"},
		"exchange/internal/casework/definition": {"exchange", "exchange/grounds", "exchange/internal/core/party", "ledger",
			"policy", "policy/matter", "policy/rule"},
		"exchange/internal/supply/deposit": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/core/jobs",
			"exchange/internal/supply/licence", "exchange/internal/core/party", "exchange/internal/core/records", "ledger",
			"ledger/store", "policy", "policy/profile"},
		"exchange/internal/core/event": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/core/jobs",
			"exchange/internal/core/records", "ledger"},
		"exchange/internal/core/event/webhook": {"exchange", "exchange/internal/core/event", "exchange/internal/core/jobs",
			"exchange/internal/core/records"},
		"exchange/internal/readable": {"crypto/cert", "crypto/gm", "exchange", "exchange/broker",
			"exchange/internal/core/glossary", "exchange/internal/core/party", "exchange/internal/readable/stamp"},
		"cmd/xinqiao/internal/workbook": {"exchange", "exchange/table", "policy/catalogue"},
		"exchange/internal/scenario":    {}, "exchange/internal/readable/stamp": {},
		"exchange/internal/supply/watch": {"crypto/canon", "crypto/gm", "exchange", "exchange/grounds",
			"exchange/internal/core/event", "exchange/internal/core/jobs", "exchange/internal/core/party",
			"exchange/internal/core/records", "ledger"},
		"policy/matter": {"exchange", "policy", "policy/rule"},
	}
}

// coreImports covers the broker and everything below it.
func coreImports() map[string][]string {
	return map[string][]string{
		// The primitives know nothing of exchanges.
		"crypto/canon": {}, "crypto/canon/golden": {"crypto/canon"}, // the second for tests
		"crypto/gm": {"crypto/internal/armor"}, "crypto/internal/armor": {}, "crypto/gm/gmtest": {"crypto/gm"},
		"crypto/keyring":  {"crypto/canon", "crypto/gm", "crypto/internal/sdf"},
		"crypto/envelope": {"crypto/canon", "crypto/gm"},
		"crypto/cert":     {"crypto/canon", "crypto/gm", "crypto/internal/armor"},
		"crypto/channel":  {"crypto/canon", "crypto/cert", "crypto/gm"},
		"crypto/httpsig":  {"crypto/gm"},

		// Cryptographic devices.
		"crypto/internal/sdf":      {"crypto/gm", "crypto/internal/sdf/wire"},
		"crypto/internal/sdf/wire": {},
		sdfLoader:                  {"crypto/internal/sdf/wire"},
		"crypto/keyring/sdftest":   {"crypto/gm"},

		// The nouns are standard library only, the judge sees nothing but nouns.
		"exchange": {}, "exchange/loopback": {},
		"policy/calendar": {"exchange"},
		"policy/profile":  {"crypto/gm", "policy/calendar"},
		"policy":          {"exchange", "exchange/lang", "policy/calendar", "policy/profile"},
		"policy/authority": {"crypto/canon", "crypto/gm", "exchange", "ledger/merkle", "policy",
			"policy/calendar", "policy/profile"},
		// What may be published, so that rules, nodes and the authority hold it to the same.
		"policy/catalogue": {"crypto/canon", "crypto/gm", "exchange", "policy/authority", "policy/calendar", "policy/profile"},
		"policy/rule": {"crypto/canon", "crypto/gm", "exchange", "exchange/lang", "policy", "policy/calendar",
			"policy/profile"},

		// Input is converted to its canonical form in one place.
		"exchange/normalize": {"exchange"},
		"exchange/table":     {"exchange/normalize"},

		// The ledger records judgements and never sees the judge.
		"ledger/internal/boltfile": {},

		"ledger/merkle":     {"crypto/gm"},
		"ledger/checkpoint": {"crypto/canon", "crypto/gm"},
		"ledger":            {"crypto/canon", "crypto/gm", "exchange", "ledger/checkpoint", "ledger/merkle"},
		"ledger/store": {"crypto/canon", "crypto/gm", "ledger", "ledger/durable", "ledger/internal/boltfile",
			"ledger/merkle"},
		"ledger/replica": {"crypto/canon", "exchange", "ledger", "ledger/durable", "ledger/internal/boltfile"},
		"ledger/chaos":   {}, "ledger/byzantine": {}, "ledger/bitflip": {}, // tests alone
		"ledger/index":  {"crypto/gm", "exchange", "ledger", "ledger/durable", "ledger/merkle"},
		"ledger/verify": {"crypto/canon", "crypto/cert", "crypto/gm", "exchange", "ledger", "ledger/checkpoint", "ledger/merkle"},
		"ledger/archive": {"crypto/cert", "crypto/gm", "exchange", "ledger", "ledger/checkpoint",
			"ledger/durable", "ledger/merkle", "ledger/store", "ledger/verify"},
		"ledger/audit": {"crypto/canon", "crypto/gm", "exchange", "ledger", "ledger/index", "ledger/merkle", "ledger/verify"},

		// Measures a whole ledger, in one process.
		"ledger/bench": {"crypto/canon", "crypto/cert", "crypto/gm", "crypto/keyring", "exchange", "ledger", "ledger/checkpoint",
			"ledger/archive", "ledger/index", "ledger/merkle", "ledger/replica", "ledger/store", "ledger/verify"},

		// The broker is where policy, ledger, keys and materials meet, and nothing else.
		"exchange/material":                 {"crypto/canon", "crypto/gm", "exchange"},
		"exchange/schema":                   {"exchange"},
		"exchange/internal/supply/vaultdir": {"ledger/durable"},

		"exchange/source": {"crypto/canon", "crypto/gm", "exchange", "exchange/material", "exchange/normalize",
			"exchange/internal/supply/lookup", "exchange/source/internal/document", "exchange/source/internal/gateway",
			"exchange/source/internal/template", "exchange/source/internal/dialect",
			"exchange/source/internal/realtime",
			"exchange/internal/supply/tablefile", "exchange/internal/supply/vaultdir",
			"exchange/source/internal/diskmap", "exchange/table", "ledger/durable", "policy"},
		"exchange/source/internal/dialect": {},
		"exchange/source/internal/diskmap": {"crypto/gm"},

		// Requests to a department's services, and their responses.
		"exchange/internal/supply/lookup":   {"exchange"},
		"exchange/source/internal/document": {"exchange/normalize"},
		"exchange/source/internal/realtime": {},
		"exchange/source/internal/gateway":  {},
		"exchange/source/internal/template": {},

		"exchange/grounds": {"crypto/canon", "crypto/cert", "crypto/gm", "exchange", "exchange/material",
			"exchange/normalize", "ledger", "ledger/merkle",
			"policy", "policy/authority", "policy/catalogue", "policy/profile", "policy/rule"},
		"exchange/rejudge": {"crypto/gm", "exchange", "exchange/grounds", "exchange/lang", "ledger",
			"ledger/verify", "policy", "policy/authority", "policy/profile", "policy/rule"},
		"exchange/broker": {"crypto/canon", "crypto/envelope", "crypto/gm", "exchange", "exchange/grounds",
			"exchange/internal/privacy/consent", "exchange/internal/privacy/correction", "exchange/internal/core/event",
			"exchange/internal/core/jobs", "exchange/internal/supply/licence", "exchange/internal/supply/lookup",
			"exchange/internal/privacy/notice",
			"exchange/internal/core/party", "exchange/internal/core/records", "exchange/internal/privacy/recovery",
			"exchange/internal/core/viewlog", "exchange/internal/supply/watch", "exchange/material", "exchange/normalize",
			"exchange/internal/supply/delivery",
			"ledger", "policy", "policy/authority", "policy/catalogue", "policy/profile", "policy/rule"},

		// The broker's features. Each imports only those above it.
		"exchange/internal/core/records": {"crypto/canon", "exchange", "ledger"},
		"exchange/internal/core/jobs":    {"exchange/internal/core/records"},
		"exchange/internal/core/party": {"crypto/canon", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/grounds", "exchange/internal/core/event", "exchange/internal/core/records", "ledger", "policy",
			"policy/authority", "policy/profile", "policy/rule"},
		"exchange/internal/core/viewlog": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/core/party",
			"exchange/internal/core/records", "ledger", "policy", "policy/profile"},
		"exchange/internal/privacy/correction/recall": {"crypto/canon", "exchange", "exchange/governance",
			"exchange/internal/core/event", "exchange/internal/core/party", "exchange/internal/core/records", "ledger"},
		"exchange/internal/privacy/correction": {"crypto/canon", "crypto/envelope", "crypto/gm", "exchange",
			"exchange/internal/core/event", "exchange/internal/core/jobs", "exchange/internal/core/party",
			"exchange/internal/core/records", "ledger", "policy", "policy/authority"},
		"exchange/internal/supply/licence": {"crypto/canon", "crypto/gm", "exchange", "exchange/grounds",
			"exchange/internal/core/jobs", "exchange/internal/core/party", "exchange/internal/core/records", "exchange/material",
			"exchange/schema", "ledger"},
		"exchange/internal/privacy/notice": {"crypto/gm", "exchange", "exchange/cases", "exchange/grounds",
			"exchange/internal/core/event", "exchange/internal/core/party", "exchange/internal/core/records", "exchange/lang",
			"ledger", "policy", "policy/authority", "policy/profile", "policy/rule"},
		"exchange/internal/privacy/consent": {"crypto/canon", "crypto/gm", "exchange", "exchange/grounds",
			"exchange/internal/core/event", "exchange/internal/privacy/notice", "exchange/internal/core/party",
			"exchange/internal/core/records",
			"exchange/internal/core/viewlog", "ledger", "policy", "policy/authority", "policy/profile"},
		"exchange/internal/supply/tablefile": {"exchange"},
		"exchange/internal/supply/delivery": {"crypto/gm", "exchange", "exchange/internal/core/party", "exchange/internal/core/records",
			"exchange/internal/supply/tablefile", "ledger"},
		"exchange/internal/privacy/recovery": {"crypto/canon", "crypto/gm", "exchange", "exchange/internal/privacy/consent",
			"exchange/internal/supply/licence", "exchange/internal/core/party", "exchange/internal/core/records",
			"exchange/internal/core/event", "exchange/material", "ledger"},
	}
}

// nodeImports covers the node and its front ends.
func nodeImports() map[string][]string {
	return map[string][]string{
		// Shared by the node and the commands.
		"exchange/lang":                     {},
		"exchange/internal/core/strictyaml": {"exchange"},
		"exchange/internal/core/feature":    {"exchange", "exchange/peer", "ledger", "ledger/buildinfo"},
		"exchange/governance": {"crypto/canon", "crypto/cert", "crypto/gm", "exchange", "exchange/normalize",
			"exchange/internal/core/strictyaml", "ledger", "ledger/checkpoint", "ledger/verify", "policy",
			"policy/authority", "policy/calendar", "policy/catalogue", "policy/matter", "policy/profile",
			"policy/rule"},
		"exchange/admin": {"exchange", "exchange/api", "exchange/broker", "exchange/governance",
			"exchange/internal/core/feature", "exchange/source", "ledger", "ledger/archive", "ledger/store",
			"ledger/verify", "policy/authority", "policy/matter", "policy/rule"},
		"ledger/durable": {}, "ledger/buildinfo": {}, "deploy": {},

		// The parts of a node. Each imports only those above it.
		"exchange/node/internal/host": {"crypto/canon", "crypto/cert", "crypto/channel", "crypto/envelope",
			"crypto/gm", "crypto/keyring", "exchange", "exchange/admin", "exchange/api", "exchange/broker",
			"exchange/governance", "exchange/internal/core/event/webhook", "exchange/internal/core/strictyaml",
			"exchange/peer", "exchange/source", "ledger", "ledger/durable", "ledger/replica", "ledger/store",
			"policy/authority", "policy/misuse", "policy/profile", "policy/rule"},
		"exchange/node/internal/maintain": {"crypto/canon", "crypto/cert", "crypto/channel", "crypto/envelope",
			"exchange/node/internal/expiry", "exchange/api",
			"exchange/internal/supply/vaultdir", "exchange/internal/supply/licence", "exchange/node/internal/systemlog",
			"crypto/gm", "crypto/keyring", "exchange", "exchange/admin", "exchange/governance",
			"exchange/internal/core/records", "exchange/internal/privacy/recovery", "exchange/node/internal/host",
			"exchange/peer", "exchange/source", "ledger", "ledger/checkpoint", "ledger/durable", "ledger/replica",
			"ledger/store", "ledger/verify", "policy/rule"},
		"exchange/node/internal/cluster": {"crypto/channel", "crypto/gm", "exchange", "exchange/admin",
			"exchange/governance", "exchange/internal/core/feature", "exchange/internal/core/jobs",
			"exchange/node/internal/host", "exchange/peer", "ledger", "ledger/checkpoint", "ledger/replica"},
		"exchange/node/internal/sources": {"crypto/gm", "exchange", "exchange/internal/core/jobs", "exchange/material",
			"exchange/admin", "exchange/node/internal/host", "exchange/source", "policy"},
		"exchange/node/internal/systemlog": {"crypto/canon", "crypto/gm", "exchange", "exchange/admin",
			"exchange/api", "exchange/internal/core/records", "exchange/node/internal/host", "ledger", "ledger/durable"},
		"exchange/node/internal/query": {"crypto/cert", "crypto/envelope", "crypto/gm", "crypto/keyring", "exchange",
			"exchange/admin", "exchange/broker", "exchange/governance", "exchange/grounds",
			"exchange/internal/core/audit", "exchange/internal/privacy/notice", "exchange/lang", "exchange/node/internal/cluster",
			"exchange/node/internal/host", "ledger", "ledger/archive", "ledger/audit", "ledger/checkpoint",
			"ledger/index", "ledger/verify", "policy", "policy/authority", "policy/profile", "policy/rule"},
		"exchange/node/internal/publish": {"crypto/canon", "crypto/gm", "exchange", "exchange/admin",
			"exchange/broker", "exchange/governance", "exchange/grounds", "exchange/internal/casework/definition",
			"exchange/node/internal/cluster", "exchange/node/internal/host", "exchange/node/internal/sources",
			"exchange/source", "ledger", "policy", "policy/authority", "policy/calendar", "policy/catalogue",
			"policy/matter", "policy/profile", "policy/rule"},
		"exchange/node/internal/service": {"exchange", "exchange/admin", "exchange/api", "exchange/broker",
			"exchange/internal/oversight/review", "exchange/node/internal/cluster", "exchange/node/internal/host",
			"exchange/node/internal/publish", "exchange/node/internal/query", "policy/authority",
			"exchange/internal/readable"},
		"exchange/node/internal/status": {"crypto/cert", "exchange", "exchange/admin", "exchange/internal/core/jobs",
			"exchange/node/internal/host", "exchange/node/internal/maintain", "exchange/peer", "ledger/replica",
			"exchange/node/internal/expiry", "ledger", "ledger/checkpoint"},
		"exchange/node/internal/expiry": {"crypto/cert", "exchange", "exchange/admin", "exchange/governance",
			"exchange/grounds", "exchange/node/internal/host", "ledger", "policy/calendar", "policy/matter",
			"policy/rule", "exchange/api"},

		// Test support.
		"exchange/nodetest": {"crypto/keyring",
			"exchange", "exchange/admin", "exchange/client", "exchange/demo",
			"exchange/governance", "exchange/node", "exchange/nodetest/wait", "crypto/gm", "crypto/gm/gmtest",
			"crypto/cert"},
		"exchange/internal/scenario/e2etest": {},
		"exchange/nodetest/wait":             {},
		"cmd/internal/compat":                {},

		// Faces of a node: they decode, call and encode.
		"exchange/api": {"crypto/gm", "crypto/httpsig", "exchange", "exchange/cases", "exchange/lang",
			"exchange/normalize", "policy/matter"},
		"exchange/console": {"crypto/gm", "exchange", "exchange/governance", "exchange/internal/oversight/approval",
			"exchange/internal/core/audit", "exchange/internal/citizen/complaint", "exchange/internal/oversight/detect",
			"exchange/internal/oversight/review", "exchange/internal/oversight/review/emergency", "exchange/internal/oversight/signing",
			"exchange/internal/core/webui", "exchange/lang", "exchange/normalize", "ledger/checkpoint", "ledger/merkle",
			"policy", "policy/authority", "policy/misuse", "policy/rule"},
		"exchange/client": {"crypto/gm", "crypto/httpsig", "exchange", "exchange/api", "exchange/cases", "ledger",
			"ledger/checkpoint", "ledger/merkle", "policy/matter"}, // the wire form is the api's
		"exchange/peer": {"crypto/canon", "crypto/gm", "exchange", "ledger", "ledger/checkpoint"},

		// Assembly.
		"exchange/node": {"crypto/cert", "crypto/channel", "crypto/envelope", "crypto/gm", "crypto/keyring", "exchange",
			"exchange/node/internal/expiry",
			"exchange/admin", "exchange/api", "exchange/broker", "exchange/console", "exchange/governance",
			"exchange/internal/citizen/accesslist", "exchange/internal/oversight/approval", "exchange/internal/core/audit",
			"exchange/internal/casework", "exchange/internal/citizen", "exchange/internal/citizen/complaint",
			"exchange/internal/privacy/correction/recall", "exchange/internal/privacy/recovery",
			"exchange/internal/casework/definition", "exchange/internal/supply/deposit", "exchange/internal/oversight/detect",
			"exchange/internal/core/event", "exchange/internal/core/event/webhook", "exchange/internal/citizen/holdings",
			"exchange/internal/citizen/inquiry", "exchange/internal/core/jobs", "exchange/internal/privacy/notice",
			"exchange/internal/citizen/portal", "exchange/internal/readable", "exchange/internal/core/records",
			"exchange/internal/oversight/review", "exchange/internal/oversight/review/emergency", "exchange/internal/oversight/signing",
			"exchange/internal/supply/vaultdir", "exchange/internal/supply/watch", "exchange/lang", "exchange/node/internal/cluster",
			"exchange/node/internal/host", "exchange/node/internal/maintain", "exchange/node/internal/publish",
			"exchange/node/internal/query", "exchange/node/internal/service", "exchange/node/internal/sources",
			"exchange/node/internal/status", "exchange/node/internal/systemlog", "exchange/peer", "exchange/source",
			"ledger", "ledger/archive", "ledger/audit", "ledger/buildinfo", "ledger/index", "ledger/replica",
			"ledger/store", "ledger/verify", "policy", "policy/authority", "policy/calendar", "policy/misuse",
			"policy/rule"},
		"exchange/internal/demodata": {"crypto/gm", "exchange"},
		"exchange/demo": {"crypto/cert", "crypto/gm", "crypto/keyring", "exchange", "exchange/api",
			"exchange/internal/demodata",
			"exchange/cases", "exchange/client", "exchange/governance", "exchange/lang", "exchange/loopback",
			"exchange/material", "exchange/node", "exchange/rejudge", "exchange/source", "ledger",
			"ledger/checkpoint", "ledger/merkle", "ledger/verify", "policy", "policy/authority", "policy/profile",
			"policy/rule"},
		"exchange/bench/growth": {"crypto/canon", "crypto/cert", "crypto/envelope", "crypto/gm", "crypto/keyring",
			"exchange", "exchange/client", "exchange/demo", "exchange/governance", "exchange/grounds",
			"exchange/internal/core/party", "exchange/node", "ledger", "ledger/checkpoint", "ledger/store",
			"policy/authority"},
		// Measures whole exchanges, over the demo's processes.
		"exchange/bench": {"crypto/cert", "crypto/channel", "crypto/gm", "exchange", "exchange/client", "exchange/demo", "ledger/bench"},
	}
}

// commandImports covers the commands.
func commandImports() map[string][]string {
	return map[string][]string{
		"cmd/xinqiao": {"cmd/xinqiao/internal/backupdir", "cmd/xinqiao/internal/ca",
			"cmd/xinqiao/internal/itemdraft", "cmd/xinqiao/internal/joinfile", "cmd/xinqiao/internal/trial",
			"cmd/xinqiao/internal/workbook", "ledger/durable",
			"crypto/cert", "crypto/envelope", "crypto/gm", "crypto/httpsig", "crypto/keyring", "deploy", "exchange",
			"exchange/admin", "exchange/api", "exchange/bench", "exchange/cases", "exchange/client", "exchange/demo",
			"exchange/governance", "exchange/lang", "exchange/node", "exchange/normalize", "exchange/source",
			"exchange/table", "ledger", "ledger/archive", "ledger/audit", "ledger/bench", "ledger/buildinfo",
			"ledger/checkpoint", "ledger/verify", "policy", "policy/authority", "policy/calendar",
			"policy/catalogue", "policy/matter", "policy/profile", "policy/rule", "exchange/bench/growth"},
		"cmd/xqverify": {"exchange", "exchange/lang", "exchange/rejudge", "ledger/buildinfo", "ledger/verify", "policy",
			"policy/profile"},
		"cmd": {},

		// The logic of single commands.
		"cmd/xinqiao/internal/backupdir": {"crypto/gm", "exchange", "ledger/durable"},

		"cmd/xinqiao/internal/ca":       {"crypto/cert", "crypto/gm", "crypto/keyring", "ledger/durable"},
		"cmd/xinqiao/internal/joinfile": {"crypto/gm", "exchange"},
		"cmd/xinqiao/internal/itemdraft": {"crypto/gm", "exchange", "exchange/node", "exchange/normalize", "exchange/source",
			"exchange/table", "policy", "policy/authority", "policy/rule"},
		"cmd/xinqiao/internal/trial": {"crypto/gm", "exchange", "exchange/admin", "exchange/loopback",
			"exchange/node"},
	}
}
