package cmd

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
			"cmd/xqverify": {"exchange/node", "exchange/broker", "exchange/server", "exchange/peer", "ledger/store", "ledger/replica",
				"crypto/channel", "crypto/keyring"},
		},
		noClock: []string{"crypto/canon", "crypto/gm", "crypto/keyring", "crypto/envelope", "crypto/cert", "crypto/httpsig", "exchange",
			"exchange/broker", "exchange/grounds", "exchange/material", "exchange/rejudge",
			"exchange/source", "exchange/source/attachment", "exchange/source/bulk", "exchange/source/database",
			"exchange/source/department", "exchange/source/export", "exchange/source/quality",
			"exchange/source/service", "exchange/source/vault",
			"policy", "policy/authority", "policy/catalogue", "policy/rule", "ledger/merkle",
			"ledger/checkpoint", "ledger/index", "ledger/verify", "ledger/state.go", "ledger/judge.go", "ledger/watermark.go",
			"ledger/receipt.go", "ledger/cosign.go", "ledger/compare.go", "ledger/fork.go",
			"exchange/internal/core/records", "crypto/rfc3161", "ledger/timestamp",
			"exchange/internal/core/jobs/every.go", "exchange/internal/core/jobs/queue.go",
			"exchange/internal/core/jobs/schedule.go",
			"exchange/internal/core/party",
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
		"github.com/goccy/go-yaml": {"policy/profile", "policy/rule", "exchange/server", "exchange/node",
			"exchange/source/...", "exchange/demo",
			"exchange/node/internal/editing/fileedit", "exchange/node/internal/editing/inherit",
			"exchange/internal/core/strictyaml", "exchange/node/internal/standby",
			"cmd/xinqiao", "exchange/internal/scenario/...",
			"exchange/node/internal/sources", "exchange/node/internal/editing/itemdesk",
			"exchange/node/internal/editing/policydraft"},
		"golang.org/x/mod":       {"exchange/node/internal/maintain", "exchange/node/internal/standby"},
		"github.com/google/uuid": {"ledger"},
		"github.com/prometheus":  {"exchange/node/internal/metrics"},
		"github.com/spf13/cobra": {"cmd/xinqiao/..."},
		"github.com/spf13/pflag": {"cmd/xinqiao/..."},
		"golang.org/x/sys": {"ledger/store", "ledger/durable", "crypto/keyring", "cmd/xinqiao", sdfLoader,
			"cmd/xinqiao/internal/command/operate", "exchange/table"},
		"github.com/ebitengine": {sdfLoader}, // links a program dynamically
		"golang.org/x/term":     {"cmd/xinqiao/internal/cli"},
		"golang.org/x/text": {"exchange", "exchange/console/...", "exchange/normalize", "exchange/source/...",
			"exchange/internal/core/document", "exchange/internal/core/template",
			"exchange/internal/core/endpoint",
			"exchange/table", "cmd/xinqiao", "exchange/internal/citizen/disclosure",
			"exchange/internal/readable/stamp", "exchange/internal/core/ofd",
			"cmd/xinqiao/internal/workbook", "cmd/xinqiao/internal/cli", "cmd/xinqiao/internal/trial"},
		"github.com/coreos/go-systemd": {"cmd/xinqiao/internal/systemd"},
		"github.com/mozillazg":         {"exchange/node/internal/editing/itemdraft"},
		"github.com/pdfcpu":            {"exchange/internal/readable/stamp"},
		"github.com/boombuler":         {"exchange/internal/readable/stamp"},
		"github.com/xuri/excelize": {"exchange/table", "cmd/xinqiao/internal/workbook", "cmd/xinqiao",
			"exchange/matches", "exchange/internal/supply/roll", // their tests
			"exchange/node/internal/editing/itemdraft", "exchange/node/internal/editing/itemdesk",
			"exchange/source/...", "exchange/console/internal/e2e"}, // the others in tests only
		"github.com/standard-webhooks": {"exchange/client", "exchange/internal/core/event/webhook"},
		"github.com/coreos/go-oidc":    {"exchange/internal/citizen/inquiry", "exchange/internal/citizen/portal"},
		"golang.org/x/oauth2":          {"exchange/internal/citizen/portal", "exchange/console/internal/e2e"},
		"golang.org/x/net":             {"exchange/node", "exchange/node/internal/proxy", "exchange/table"},
		"net/http": {"cmd/xinqiao/...", "crypto/httpsig", "exchange/admin", "exchange/server", "exchange/bench/...",
			"exchange/client", "exchange/console/...", "exchange/demo", "exchange/node/...", "exchange/nodetest",
			"exchange/peer", "exchange/source/database", "exchange/source/service",
			"exchange/source/internal/sourcetest", "exchange/internal/citizen/inquiry",
			"exchange/internal/citizen/portal", "exchange/internal/core/event/webhook",
			"exchange/internal/core/webui", "crypto/rfc3161/tsatest"},
		"golang.org/x/time": {"exchange/server", "exchange/peer"},
		"golang.org/x/exp":  {},
		"plugin":            {},
		"unsafe":            {},
		"math/rand":         {"exchange/demo"},
		"math/rand/v2": {"exchange/client", "exchange/demo", "exchange/loopback", "exchange/source/...",
			"exchange/node/internal/standby",
			"ledger/bench"}, // jitter, samples, and what to prove; no secret is drawn from it
		"testing": {"crypto/canon/golden", "crypto/keyring/sdftest", "exchange/nodetest",
			"exchange/nodetest/wait", "exchange/internal/scenario/e2etest", "exchange/internal/scenario/heirtest",
			"exchange/source/internal/sourcetest"},
		"os": {"cmd/...", "crypto/canon/golden", "crypto/internal/sdf/...", "crypto/keyring/...", "exchange/demo",
			"exchange/governance", "exchange/node/...", "exchange/nodetest", "exchange/source/...",
			"exchange/internal/core/event/webhook", "exchange/internal/oversight/offline/...",
			"exchange/internal/scenario/...", "exchange/internal/supply/vaultdir",
			"exchange/internal/oversight/syslog",
			"ledger/archive", "ledger/durable", "ledger/index", "ledger/replica", "ledger/store",
			"exchange/internal/supply/loads"},
		"os/exec": {"cmd/xinqiao/...", "crypto/internal/sdf", "crypto/keyring/sdftest", "exchange/demo",
			"exchange/internal/oversight/offline", "exchange/internal/scenario/..."},
		"database/sql":                  {"exchange/source/database/..."},
		"github.com/jackc/pgx":          {"exchange/source/database/..."},
		"github.com/go-sql-driver":      {"exchange/source/database"},
		"github.com/sijms/go-ora":       {"exchange/source/database/internal/dialect"},
		"github.com/microsoft":          {"exchange/source/database/internal/dialect"},
		"gitee.com/opengauss":           {"exchange/source/database/internal/dialect"},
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

		"github.com/rogpeppe/go-internal/diff": {"exchange/internal/oversight/signing",
			"exchange/node/internal/editing/itemdraft"},
		"github.com/emmansun/gmsm/pkcs7":  {"crypto/cert", "crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/smx509": {"crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/sm2":    {"crypto/gm", "crypto/rfc3161/tsatest"},
	}
}
