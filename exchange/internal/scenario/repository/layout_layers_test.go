package repository

import (
	"regexp"
	"slices"
	"strings"
)

// A layer is a set of packages. They may import each other and the packages in imports. Both are lists of paths, in
// which "x/..." stands for x and everything below it.
type layer struct{ packages, imports string }

// folders gives each folder of exchange/internal the others that it may import, from the bottom up.
var folders = [][2]string{
	{"core", ""},
	{"supply", "core"},
	{"privacy", "core supply"},
	{"casework", "core privacy"},
	{"oversight", "core privacy"},
	{"citizen", "core supply privacy casework"},
	{"broker", "core supply privacy"},
	{"readable", "core broker"},
	{"peer", "core"},
	{"server", "core"},
	{"admin", "core supply privacy broker peer server"},
	{"console", "core supply casework oversight citizen"},
}

// layers is the import rule, from the bottom up. A package belongs to the first layer that names it.
func layers() []layer {
	const (
		values  = " exchange exchange/lang"
		library = " exchange/api exchange/cases exchange/client exchange/matches"
		// without disk or network
		proofs = " ledger ledger/checkpoint ledger/merkle ledger/parts ledger/timestamp ledger/verify"
		below  = values + library + proofs + " crypto/... policy/... ledger/buildinfo ledger/durable ledger/index" +
			" ledger/archive ledger/outage ledger/store"
	)
	list := []layer{
		{"crypto/...", ""},
		{values + " deploy exchange/testkit/...", ""},
		{"policy/matter", values},
		{"policy", values + " policy/calendar policy/profile"},
		{"policy/...", values + " crypto/canon crypto/gm ledger/merkle ledger/parts"},
		{proofs, "exchange crypto/canon crypto/cert crypto/gm crypto/rfc3161"},
		{"ledger/...", "exchange crypto/..."},
		{library, values + " crypto/canon crypto/gm crypto/httpsig ledger/checkpoint ledger/merkle policy/matter"},
		{"exchange/rejudge exchange/internal/oversight/offline/wasm/verify", below + internal("core oversight")},
	}
	for _, f := range folders {
		list = append(list, layer{internal(f[0]), below + internal(f[1])})
	}
	return append(list, layer{internal("node demo command scenario") + " exchange/program cmd/...",
		"crypto/... deploy exchange/... ledger/... policy/..."})
}

func internal(names string) (patterns string) {
	for name := range strings.FieldsSeq(names) {
		patterns += " exchange/internal/" + name + "/..."
	}
	return patterns
}

func matches(pkg string, patterns ...string) bool {
	return slices.ContainsFunc(strings.Fields(strings.Join(patterns, " ")), func(pattern string) bool {
		root, below := strings.CutSuffix(pattern, "/...")
		return pkg == root || below && strings.HasPrefix(pkg, root+"/")
	})
}

func (r houseRules) layerOf(pkg string) (_ layer, found bool) {
	for _, l := range r.layers {
		if matches(pkg, l.packages) {
			return l, true
		}
	}
	return layer{}, false
}

var (
	helpGroup   = regexp.MustCompile(`^exchange/internal/command/\w+$`)
	consoleArea = regexp.MustCompile(`^exchange/internal/console/\w+$`)
)

// mayImport also keeps apart the help groups of the command line, and the areas of the console.
func (l layer) mayImport(pkg, target string) bool {
	shared := matches(target, "exchange/internal/console/web exchange/internal/console/view")
	siblings := helpGroup.MatchString(pkg) && helpGroup.MatchString(target) ||
		consoleArea.MatchString(pkg) && consoleArea.MatchString(target) && !shared
	return matches(target, l.packages, l.imports) && !siblings
}
