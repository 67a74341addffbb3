package repository

// houseRules is what the tree is held to. The tables are the house's plan: a
// change here is a change of the design, not of a test.
type houseRules struct {
	top      []string // names allowed at top level
	banned   []string // folder names allowed nowhere
	layers   []layer
	doors    map[string][]string // foreign module or guarded standard package → packages that may import it
	closed   map[string][]string // program → packages that may not be linked into it
	noClock  []string            // packages and files in which time is an argument
	skips    []string            // tools that a test may name when it skips itself
	complete bool                // every package that a layer names must be in the tree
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
		top: []string{"cmd", "exchange", "crypto", "ledger", "policy", "deploy", "go.mod", "go.sum", "Makefile",
			"README.md", "README.zh-CN.md", "LICENSE", ".ci", ".gitignore"},
		banned: []string{"pkg", "util", "utils", "common", "helper", "helpers", "misc", "base", "lib"},
		layers: layers(),
		doors:  doors(),
		closed: map[string][]string{
			"cmd/xqverify": {"exchange/internal/node", "exchange/internal/broker", "exchange/internal/server", "exchange/internal/peer", "ledger/store", "ledger/replica",
				"crypto/channel", "crypto/keyring"},
		},
		noClock: []string{"crypto/canon", "crypto/gm", "crypto/keyring", "crypto/envelope", "crypto/cert", "crypto/httpsig", "exchange",
			"exchange/internal/broker", "exchange/internal/core/decision", "exchange/internal/core/material", "exchange/rejudge",
			"exchange/internal/supply/source", "exchange/internal/supply/source/attachment", "exchange/internal/supply/source/bulk", "exchange/internal/supply/source/database",
			"exchange/internal/supply/source/department", "exchange/internal/supply/source/export", "exchange/internal/supply/source/quality",
			"exchange/internal/supply/source/service", "exchange/internal/supply/source/vault",
			"policy", "policy/authority", "policy/catalogue", "policy/rule", "ledger/merkle",
			"ledger/checkpoint", "ledger/index", "ledger/verify", "ledger/state.go", "ledger/evaluate.go", "ledger/watermark.go",
			"ledger/receipt.go", "ledger/cosign.go", "ledger/compare.go", "ledger/fork.go",
			"exchange/internal/core/records", "crypto/rfc3161", "ledger/timestamp",
			"exchange/internal/core/jobs/every.go", "exchange/internal/core/jobs/queue.go",
			"exchange/internal/core/jobs/schedule.go",
			"exchange/internal/core/local",
			"exchange/internal/core/viewlog", "exchange/internal/privacy/correction",
			"exchange/internal/supply/licence",
			"exchange/internal/privacy/notice", "exchange/internal/privacy/consent", "policy/misuse",
			"exchange/internal/core/audit",
			"exchange/internal/oversight/detect", "exchange/internal/oversight/review",
			"exchange/internal/oversight/approval"},
		skips: []string{"standardwebhooks", "openssl", "chromium", "promtool", "prometheus", "systemd-analyze", "curl",
			"rsyslog", "syslog-ng", "java", "go", "cc",
			"make", "bash", "python3", "postgresql", "mariadb", "mysql", "pgbouncer", "nginx", "ptrace", "root", "socat", "axe",
			"oidc-provider", "soap", "pdftoppm", "zbarimg", "haproxy"},
	}
}

// doors lists, for an imported path, the only packages that may import it outside tests.
func doors() map[string][]string {
	return map[string][]string{
		"go.etcd.io/bbolt":            {"ledger/store", "ledger/internal/boltfile"}, // the second in tests only
		"github.com/hashicorp":        {"ledger/replica"},
		"github.com/emmansun/gmsm":    {"crypto/gm"},
		"github.com/tjfoc/gmsm":       {"crypto/gm"},
		"github.com/tjfoc/gmsm/x509":  {"crypto/cert", "crypto/channel"},
		"github.com/tjfoc/gmsm/gmtls": {"crypto/channel"},
		"github.com/fxamacker/cbor":   {"crypto/canon"},
		"golang.org/x/crypto":         {"crypto/gm", "crypto/cert", "crypto/channel", "crypto/keyring"},
		"github.com/cedar-policy":     {"policy/rule"},
		"github.com/goccy/go-yaml": {"policy/profile", "policy/rule", "exchange/internal/server", "exchange/internal/node",
			"exchange/internal/supply/source/...", "exchange/internal/demo",
			"exchange/internal/node/editing/fileedit", "exchange/internal/node/editing/inherit",
			"exchange/internal/core/strictyaml", "exchange/internal/node/standby",
			"exchange/internal/command", "exchange/internal/scenario/...",
			"exchange/internal/node/sources", "exchange/internal/node/editing/itemdesk",
			"exchange/internal/node/editing/policydraft"},
		"golang.org/x/mod":       {"exchange/internal/node/maintain", "exchange/internal/node/standby"},
		"github.com/google/uuid": {"ledger"},
		"github.com/prometheus":  {"exchange/internal/node/metrics"},
		"github.com/spf13/cobra": {"exchange/internal/command/..."},
		"github.com/spf13/pflag": {"exchange/internal/command/..."},
		"golang.org/x/sys": {"ledger/store", "ledger/durable", "crypto/keyring", "exchange/internal/command", sdfLoader,
			"exchange/internal/command/operate", "exchange/internal/supply/table"},
		"github.com/ebitengine": {sdfLoader}, // links a program dynamically
		"golang.org/x/term":     {"exchange/internal/command/internal/cli"},
		"golang.org/x/text": {"exchange", "exchange/internal/console/...", "exchange/internal/core/normalize", "exchange/internal/supply/source/...",
			"exchange/internal/core/document", "exchange/internal/core/template",
			"exchange/internal/core/endpoint",
			"exchange/internal/supply/table", "exchange/internal/command", "exchange/internal/citizen/disclosure",
			"exchange/internal/readable/stamp", "exchange/internal/core/ofd",
			"exchange/internal/command/internal/workbook", "exchange/internal/command/internal/cli", "exchange/internal/command/internal/trial"},
		"github.com/coreos/go-systemd": {"exchange/internal/command/internal/systemd"},
		"github.com/mozillazg":         {"exchange/internal/node/editing/itemdraft"},
		"github.com/pdfcpu":            {"exchange/internal/readable/stamp"},
		"github.com/boombuler":         {"exchange/internal/readable/stamp"},
		"github.com/xuri/excelize": {"exchange/internal/supply/table", "exchange/internal/command/internal/workbook", "exchange/internal/command",
			"exchange/matches", "exchange/internal/supply/roll", // their tests
			"exchange/internal/node/editing/itemdraft", "exchange/internal/node/editing/itemdesk",
			"exchange/internal/supply/source/...", "exchange/internal/console/e2e"}, // the others in tests only
		"github.com/standard-webhooks": {"exchange/client", "exchange/internal/core/event/webhook"},
		"github.com/coreos/go-oidc":    {"exchange/internal/citizen/inquiry", "exchange/internal/citizen/portal"},
		"golang.org/x/oauth2":          {"exchange/internal/citizen/portal", "exchange/internal/console/e2e"},
		"golang.org/x/net":             {"exchange/internal/node", "exchange/internal/node/proxy", "exchange/internal/supply/table"},
		"net/http": {"exchange/internal/command/...", "crypto/httpsig", "exchange/internal/admin", "exchange/internal/server", "exchange/internal/demo/bench/...",
			"exchange/client", "exchange/internal/console/...", "exchange/internal/demo", "exchange/internal/node/...", "exchange/internal/scenario/nodetest",
			"exchange/internal/peer", "exchange/internal/supply/source/database", "exchange/internal/supply/source/service",
			"exchange/internal/supply/source/internal/sourcetest", "exchange/internal/citizen/inquiry",
			"exchange/internal/citizen/portal", "exchange/internal/core/event/webhook",
			"exchange/internal/core/webui", "crypto/rfc3161/tsatest"},
		"golang.org/x/time": {"exchange/internal/server", "exchange/internal/peer"},
		"golang.org/x/exp":  {},
		"plugin":            {},
		"unsafe":            {},
		"math/rand":         {"exchange/internal/demo"},
		"math/rand/v2": {"exchange/client", "exchange/internal/demo", "exchange/testkit/loopback", "exchange/internal/supply/source/...",
			"exchange/internal/node/standby",
			"ledger/bench"}, // jitter, samples, and what to prove; no secret is drawn from it
		"testing": {"crypto/canon/golden", "crypto/keyring/sdftest", "exchange/internal/scenario/nodetest",
			"exchange/testkit/wait", "exchange/internal/scenario/e2etest", "exchange/internal/scenario/heirtest",
			"exchange/internal/supply/source/internal/sourcetest", "exchange/internal/casework/casefile/casefiletest"},
		"os": {"cmd/...", "exchange/program", "exchange/internal/command/...", "crypto/canon/golden", "crypto/internal/sdf/...", "crypto/keyring/...", "exchange/internal/demo",
			"exchange/internal/core/governance", "exchange/internal/node/...", "exchange/internal/scenario/nodetest", "exchange/internal/supply/source/...",
			"exchange/internal/core/event/webhook", "exchange/internal/oversight/offline/...",
			"exchange/internal/scenario/...", "exchange/internal/supply/vaultdir",
			"exchange/internal/oversight/syslog",
			"ledger/archive", "ledger/durable", "ledger/index", "ledger/replica", "ledger/store",
			"exchange/internal/supply/loads"},
		"os/exec": {"exchange/internal/command/...", "crypto/internal/sdf", "crypto/keyring/sdftest", "exchange/internal/demo",
			"exchange/internal/oversight/offline", "exchange/internal/scenario/..."},
		"database/sql":                  {"exchange/internal/supply/source/database/..."},
		"github.com/jackc/pgx":          {"exchange/internal/supply/source/database/..."},
		"github.com/go-sql-driver":      {"exchange/internal/supply/source/database"},
		"github.com/sijms/go-ora":       {"exchange/internal/supply/source/database/internal/dialect"},
		"github.com/microsoft":          {"exchange/internal/supply/source/database/internal/dialect"},
		"gitee.com/opengauss":           {"exchange/internal/supply/source/database/internal/dialect"},
		"github.com/google/go-cmp":      {},
		"github.com/getkin/kin-openapi": {},
		"github.com/rogpeppe":           {},
		"github.com/cockroachdb":        {},
		"github.com/chromedp":           {},
		"pgregory.net/rapid":            {},
		"github.com/anishathalye":       {},
		"golang.org/x/tools":            {}, "github.com/santhosh-tekuri": {"exchange/internal/core/schema"},
		"go.yaml.in/yaml/v4":            {},
		"github.com/go-json-experiment": {},

		"github.com/rogpeppe/go-internal/diff": {"exchange/internal/oversight/signing",
			"exchange/internal/node/editing/itemdraft"},
		"github.com/emmansun/gmsm/pkcs7":  {"crypto/cert", "crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/smx509": {"crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/sm2":    {"crypto/gm", "crypto/rfc3161/tsatest"},
	}
}
