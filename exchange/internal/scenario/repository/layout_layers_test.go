package repository

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// A layer is a set of packages. They may import each other and the packages in imports. Both are lists of paths, in
// which "x/..." stands for x and everything below it.
type layer struct{ packages, imports string }

// domains gives each domain under exchange/internal the other domains that it may import.
var domains = map[string]string{
	"core":      "",
	"supply":    "core",
	"privacy":   "core supply",
	"casework":  "core privacy",
	"oversight": "core privacy",
	"citizen":   "core supply privacy casework",
	"readable":  "core",
}

// layers is the import rule, from the bottom up. A package belongs to the first layer that names it.
func layers() []layer {
	const (
		types = " exchange exchange/lang"
		// without disk or network
		proofs  = " ledger ledger/checkpoint ledger/merkle ledger/parts ledger/timestamp ledger/verify"
		formats = " exchange/cases exchange/internal/core/governance exchange/internal/core/grounds exchange/internal/core/impact exchange/internal/core/material" +
			" exchange/matches exchange/internal/core/normalize exchange/internal/supply/reading exchange/rejudge exchange/internal/core/schema exchange/internal/supply/table"
		logic  = types + proofs + formats + " crypto/... policy/..."
		shared = logic + " exchange/internal/peer ledger/buildinfo ledger/durable ledger/index ledger/outage ledger/store"
		all    = "crypto/... deploy exchange/... ledger/... policy/..."
	)
	// An area of the console imports no other area.
	area := logic + folders("core oversight") + " exchange/internal/console/internal/web exchange/internal/console/internal/view"
	list := []layer{
		{"crypto/...", ""},
		{types + " deploy exchange/testkit/loopback", ""},
		{"policy", types + " policy/calendar policy/profile"},
		{"policy/...", types + " crypto/canon crypto/gm ledger/merkle ledger/parts"},
		{proofs, "exchange crypto/canon crypto/cert crypto/gm crypto/rfc3161"},
		{"ledger/...", "exchange crypto/..."},
		{formats, logic + " exchange/internal/core/memo exchange/internal/core/strictyaml"},
		{"exchange/internal/peer exchange/internal/server exchange/api exchange/client exchange/internal/demo/demodata",
			logic + " exchange/internal/core/fieldname exchange/internal/core/everyday exchange/internal/core/fair" +
				" exchange/internal/core/endpoint exchange/internal/core/tracing exchange/internal/core/chunks"},
		{"exchange/internal/supply/source/...", logic + folders("supply") + " ledger/durable exchange/internal/core/chunks" +
			" exchange/internal/core/document exchange/internal/core/template exchange/internal/core/tracing" +
			" exchange/internal/core/fair"},
		{"exchange/internal/broker", logic + folders("core supply privacy")},
		{"exchange/internal/console/internal/web", logic + folders("core oversight")},
		{"exchange/internal/console/internal/view", area},
		{"exchange/internal/console/internal/search", area},
		{"exchange/internal/console/internal/oversight", area},
		{"exchange/internal/console/internal/sharing", area},
		{"exchange/internal/console/internal/counter", area + folders("casework citizen")},
		{"exchange/internal/console/internal/matching", area + folders("casework supply")},
		{"exchange/internal/console/internal/citizen", area + folders("citizen")},
		{"exchange/internal/console/...", area},
		{"exchange/internal/admin", shared + folders("core") + " exchange/api exchange/internal/server exchange/internal/broker exchange/internal/supply/source/quality" +
			" ledger/archive exchange/internal/privacy/recovery"},
		{"exchange/internal/node/... exchange/internal/scenario/nodetest/... exchange/internal/demo exchange/internal/demo/bench/..." + folders("scenario"), all},
		{"cmd/...", all},
	}
	for name, others := range domains {
		imports := shared + folders(others)
		if name == "readable" {
			imports += " exchange/internal/broker"
		}
		list = append(list, layer{folders(name), imports})
	}
	return list
}

func folders(names string) (patterns string) {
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

// mayImport also keeps the command packages independent: only package main imports them.
func (l layer) mayImport(pkg, target string) bool {
	return matches(target, l.packages, l.imports) &&
		(pkg == "cmd/xinqiao" || !matches(target, "exchange/internal/command/..."))
}

func TestDomainsAreDocumentedAndWired(t *testing.T) {
	t.Parallel()
	if entries, err := os.ReadDir("../.."); err != nil || len(entries) > 10 {
		t.Errorf("exchange/internal has %d entries, want at most 10: %v", len(entries), err)
	}
	files := repository(t)
	for name, others := range domains {
		want := "// It may import no other domain."
		if others != "" {
			want = "// It may import these domains: " + strings.ReplaceAll(others, " ", ", ") + "."
		}
		if !strings.Contains(string(files["exchange/internal/"+name+"/doc.go"]), want) {
			t.Errorf("the doc.go of %s lacks %q", name, want)
		}
		if files["exchange/internal/node/assemble/"+name+".go"] == nil {
			t.Errorf("%s has no wiring in package assemble", name)
		}
	}
}
