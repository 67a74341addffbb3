package repository

import "strings"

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
			"cmd/xqverify": packages(`
			node broker server peer ledger/store ledger/replica crypto/channel crypto/keyring`),
		},
		noClock: packages(`
			crypto/canon crypto/gm crypto/keyring crypto/envelope crypto/cert crypto/httpsig exchange broker
			core/decision core/material exchange/rejudge supply/source supply/source/attachment supply/source/bulk
			supply/source/database supply/source/department supply/source/export supply/source/quality
			supply/source/service supply/source/vault policy policy/authority policy/catalogue policy/rule
			ledger/merkle ledger/checkpoint ledger/index ledger/verify ledger/state.go ledger/evaluate.go
			ledger/watermark.go ledger/receipt.go ledger/cosign.go ledger/compare.go ledger/fork.go core/records
			crypto/rfc3161 ledger/timestamp core/jobs/every.go core/jobs/queue.go core/jobs/schedule.go core/local
			core/viewlog privacy/correction supply/licence privacy/notice privacy/consent policy/misuse core/audit
			oversight/detect oversight/review oversight/approval`),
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
		"github.com/goccy/go-yaml": packages(`
			policy/profile policy/rule server node supply/source/... demo node/editing/fileedit node/editing/inherit
			core/strictyaml node/standby command scenario/... node/sources node/editing/itemdesk
			node/editing/policydraft`),
		"golang.org/x/mod":       packages(`node/maintain node/standby`),
		"github.com/google/uuid": {"ledger"},
		"github.com/prometheus":  packages(`node/metrics`),
		"github.com/spf13/cobra": packages(`command/...`),
		"github.com/spf13/pflag": packages(`command/...`),
		"golang.org/x/sys": packages(`
			ledger/store ledger/durable crypto/keyring command crypto/internal/sdf/xinqiao-sdf command/operate
			supply/table`),
		"github.com/ebitengine": {sdfLoader}, // links a program dynamically
		"golang.org/x/term":     packages(`command/internal/cli`),
		"golang.org/x/text": packages(`
			exchange console/... core/normalize supply/source/... core/document core/template core/endpoint
			supply/table command citizen/disclosure readable/stamp core/ofd command/internal/workbook
			command/internal/cli command/internal/trial`),
		"github.com/coreos/go-systemd": packages(`command/internal/systemd`),
		"github.com/mozillazg":         packages(`node/editing/itemdraft`),
		"github.com/pdfcpu":            packages(`readable/stamp`),
		"github.com/boombuler":         packages(`readable/stamp`),
		"github.com/xuri/excelize": packages(`
			supply/table command/internal/workbook command exchange/matches supply/roll node/editing/itemdraft
			node/editing/itemdesk supply/source/... console/e2e`), // the others in tests only
		"github.com/standard-webhooks": packages(`exchange/client core/event/webhook`),
		"github.com/coreos/go-oidc":    packages(`citizen/inquiry citizen/portal`),
		"golang.org/x/oauth2":          packages(`citizen/portal console/e2e`),
		"golang.org/x/net":             packages(`node node/proxy supply/table`),
		"net/http": packages(`
			command/... crypto/httpsig admin server demo/bench/... exchange/client console/... demo node/...
			scenario/nodetest peer supply/source/database supply/source/service supply/source/internal/sourcetest
			citizen/inquiry citizen/portal core/event/webhook core/webui crypto/rfc3161/tsatest`),
		"golang.org/x/time": packages(`server peer`),
		"golang.org/x/exp":  {},
		"plugin":            {},
		"unsafe":            {},
		"math/rand":         packages(`demo`),
		// for jitter, samples and what to prove; never for a secret
		"math/rand/v2": packages(`
			exchange/client demo exchange/testkit/loopback supply/source/... node/standby ledger/bench`),
		"testing": packages(`
			crypto/canon/golden crypto/keyring/sdftest scenario/nodetest exchange/testkit/wait scenario/e2etest
			scenario/heirtest supply/source/internal/sourcetest casework/casefile/casefiletest`),
		"os": packages(`
			cmd/... exchange/program command/... crypto/canon/golden crypto/internal/sdf/... crypto/keyring/... demo
			core/governance node/... scenario/nodetest supply/source/... core/event/webhook oversight/offline/...
			scenario/... supply/vaultdir oversight/syslog ledger/archive ledger/durable ledger/index ledger/replica
			ledger/store supply/loads core/joinfile`),
		"os/exec": packages(`
			command/... crypto/internal/sdf crypto/keyring/sdftest demo oversight/offline scenario/...`),
		"database/sql":                  packages(`supply/source/database/...`),
		"github.com/jackc/pgx":          packages(`supply/source/database/...`),
		"github.com/go-sql-driver":      packages(`supply/source/database`),
		"github.com/sijms/go-ora":       packages(`supply/source/database/internal/dialect`),
		"github.com/microsoft":          packages(`supply/source/database/internal/dialect`),
		"gitee.com/opengauss":           packages(`supply/source/database/internal/dialect`),
		"github.com/google/go-cmp":      {},
		"github.com/getkin/kin-openapi": {},
		"github.com/rogpeppe":           {},
		"github.com/cockroachdb":        {},
		"github.com/chromedp":           {},
		"pgregory.net/rapid":            {},
		"github.com/anishathalye":       {},
		"golang.org/x/tools":            {}, "github.com/santhosh-tekuri": packages(`core/schema`),
		"go.yaml.in/yaml/v4":            {},
		"github.com/go-json-experiment": {},

		"github.com/rogpeppe/go-internal/diff": packages(`oversight/signing node/editing/itemdraft`),
		"github.com/emmansun/gmsm/pkcs7":       {"crypto/cert", "crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/smx509":      {"crypto/rfc3161/..."},
		"github.com/emmansun/gmsm/sm2":         {"crypto/gm", "crypto/rfc3161/tsatest"},
	}
}

// packages splits a list of paths. Those that do not begin with a top-level folder are in exchange/internal.
func packages(list string) []string {
	paths := strings.Fields(list)
	for i, p := range paths {
		if !matches(p, "cmd/... crypto/... exchange/... ledger/... policy/...") {
			paths[i] = "exchange/internal/" + p
		}
	}
	return paths
}
