package growth

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/supply/licence"
	"xinqiao/exchange/rejudge"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

var cityDays = flag.Int("city.days", 3650, "days of changes that BenchmarkCity writes")

// BenchmarkCity compares two exchanges of 60 members, of which the demo's six run as processes. One has the demo's
// governance data, and the other the reference city's. Run it with -benchtime 1x -timeout 1h.
func BenchmarkCity(b *testing.B) {
	program := buildProgram(b)
	b.Setenv("GOGC", "") // the nodes' default, whatever builds use
	small, city := newCityNetwork(b, program), newCityNetwork(b, program)
	fillCity(b, city)
	const startRounds = 5
	was, is := measureCity(b, small), measureCity(b, city)
	b.ReportMetric(is.memory/1e6, "MB")
	b.ReportMetric((is.memory-was.memory)/1e6, "more-MB")
	b.ReportMetric((is.evidence-was.evidence)/1024, "more-evidence-KiB")
	b.ReportMetric(slices.Max(is.operatorChange)/1024, "operator-KiB")
	for i, page := range cityPages() {
		b.Logf("%-32s %4.0f ms; first %4.0f ms; with the demo's data %3.0f ms", page, is.pages[i], is.first[i],
			was.pages[i])
	}
	b.ReportMetric(slices.Max(is.pages), "slowest-page-ms")

	young := city.Dir + ".young"
	b.Cleanup(func() { _ = os.RemoveAll(young) })
	check(b, exec.Command("cp", "-a", city.Dir, young).Run())
	b.ReportMetric(float64(writeYears(b, city, *cityDays)), "history-entries")
	var before, after []float64
	for range 1 + startRounds { // the first start has the history to index
		after = append(after, city.startCPU(b))
		swapDirectories(b, city.Dir, young)
		before = append(before, city.startCPU(b))
		swapDirectories(b, city.Dir, young)
	}
	b.ReportMetric(median(after[1:])/median(before[1:]), "start-ratio")
	b.ReportMetric(median(before[1:]), "start-cpu-s")
}

func swapDirectories(b *testing.B, one, other string) {
	check(b, os.Rename(one, one+".swap"))
	check(b, os.Rename(other, one))
	check(b, os.Rename(one+".swap", other))
}

func newCityNetwork(b *testing.B, program string) *network {
	dir, err := os.MkdirTemp("", "xq") // b.TempDir is too long for the admin socket
	check(b, err)
	b.Cleanup(func() { _ = os.RemoveAll(dir) })
	n, err := newNetworkOf(dir, program, 1000, 0, cityMembers)
	check(b, err)
	b.Cleanup(func() { _ = n.Close() })
	b.Cleanup(n.Stop)
	n.depts = allMembers()
	return n
}

func openKeys(b *testing.B, dir ...string) *keyring.Keyring {
	passphrase, err := os.ReadFile(filepath.Join(append(dir, "passphrase")...))
	check(b, err)
	keys, err := keyring.Open(filepath.Join(append(dir, "keys.xq")...), passphrase, gm.Emmansun())
	check(b, err)
	b.Cleanup(func() { _ = keys.Close() })
	return keys
}

// fillCity submits the baseline, signs every department's files, and writes the facts of those whose nodes do not run.
// The others publish their own when they start.
func fillCity(b *testing.B, n *network) {
	data := newCityData(n)
	var snapshot governance.Snapshot
	check(b, n.run(b.Context(), func() (err error) {
		snapshot, err = n.nodes[0].Components().Publisher.RuleSnapshot(b.Context())
		check(b, err)
		files, err := rule.DecodeBundle(snapshot.Rules.Baseline)
		check(b, err)
		change, err := snapshot.NewBaseline(data.baseline(files[rule.BaselineFile]))
		check(b, err)
		order, err := snapshot.Order(gm.Emmansun(), openKeys(b, n.Dir, "authority"), n.now(), change)
		check(b, err)
		_, err = n.nodes[0].Components().Cluster.Submit(b.Context(), order)
		return cmp.Or(err, n.exchanges(b.Context(), 999, 1000))
	}))
	snapshot.Rules.Bundles = nil // each department's next version follows its signed file
	w := &writer{}
	defer func() { check(b, w.close()) }()
	check(b, w.open(n, n.depts))
	check(b, w.witness(b.Context(), n.now(), n.now().Add(startTimeout)))
	for _, site := range n.Sites {
		items := data.writeFiles(b, site)
		check(b, cmp.Or(site.SignRules(snapshot, n.now()), site.SignRoster(nil, snapshot, n.now()),
			site.SignMatters(snapshot, n.now())))
		if !slices.Contains(n.depts, site.Dept) {
			publishFiles(b, w, site, items)
		}
	}
	byProvider := map[exchange.Dept][]ledger.FactChange{}
	for _, grant := range data.grants(b) {
		byProvider[grant.Provider] = append(byProvider[grant.Provider], grant)
	}
	for provider, grants := range byProvider {
		w.appendFacts(b, provider, grants...)
	}
	check(b, w.finish(b.Context()))
}

func publishFiles(b *testing.B, w *writer, site demo.Site, items []exchange.CatalogueItem) {
	status, err := licence.EmptyStatusList()
	check(b, err)
	w.appendFacts(b, site.Dept,
		ledger.FactChange{Type: ledger.FactStatus, Key: string(site.Dept), Action: ledger.Set, Content: status},
		ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(site.Dept, 0), Action: ledger.Set,
			Content: canon.MustMarshal(items)})
	for kind, fact := range map[rule.Kind]ledger.FactType{
		rule.KindRules: ledger.FactRules, rule.KindRoster: ledger.FactRoster,
		rule.KindRestrictions: ledger.FactRestrictions, rule.KindMatters: ledger.FactMatters,
	} {
		signed, _, err := governance.ReadSigned(filepath.Join(filepath.Dir(site.Config), "rules"), kind)
		check(b, err)
		w.publish(b, fact, signed)
	}
}

// publish appends the missing parts of a signed bundle, and its fact.
func (w *writer) publish(b *testing.B, fact ledger.FactType, signed rule.Signed) {
	content, tree, err := signed.Split(w.engine)
	check(b, err)
	_, m, err := rule.DecodeSigned(content)
	check(b, err)
	var changes []ledger.FactChange
	check(b, w.ledger.Read(b.Context(), func(v *ledger.View) error {
		changes = nil
		for _, part := range tree.Parts {
			if c := ledger.SetPart(w.engine, part); v.Fact(c.Type, c.Key) == nil {
				changes = append(changes, c)
			}
		}
		changes = append(changes, ledger.FactChange{Type: fact, Key: string(m.Publisher), Action: ledger.Set,
			Serial: m.Version, NotBefore: m.NotBefore, NotAfter: m.NotAfter, Content: content, Commitment: m.Root,
			Replaces: v.Fact(fact, string(m.Publisher)).Ref().Version})
		return nil
	}))
	w.appendFacts(b, m.Publisher, changes...)
}

func (w *writer) appendFacts(b *testing.B, author exchange.Dept, changes ...ledger.FactChange) {
	for batch := range slices.Chunk(changes, 32) {
		f := frame{author: author}
		for i := range batch {
			id := ledger.NewID()
			entry, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: author,
				Origin: time.Now().UnixMilli(), Fact: &batch[i]}.Encode()
			check(b, err)
			f.entries = append(f.entries, entry)
		}
		check(b, w.apply(b.Context(), time.Now(), f))
	}
}

// cityFigures are the measurements of one network.
type cityFigures struct {
	memory         float64   // bytes of the largest node, after its exchanges and pages
	evidence       float64   // bytes
	operatorChange []float64 // bytes
	pages, first   []float64 // milliseconds, in the order of cityPages
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// measureCity starts a network, measures it after some exchanges, and stops it.
func measureCity(b *testing.B, n *network) (f cityFigures) {
	const exchanges = 200
	n.startProcesses(b, n.depts...)
	check(b, n.WaitReady(b.Context(), n.depts...))
	check(b, n.exchanges(b.Context(), 0, exchanges))
	f.evidence = n.evidenceSize(b, exchanges)
	f.measurePages(b, n)
	for _, dept := range n.depts {
		f.memory = max(f.memory, float64(n.Memory(dept)))
	}
	changes := n.changeOperators(b)
	n.stopProcesses(b, n.depts...)
	f.operatorChange = n.factBytes(b, changes)
	return f
}

// BenchmarkCityCPU compares the CPU time of an exchange with its consent on the two networks of BenchmarkCity. They run
// side by side and take turns in short rounds, so that a change in the machine's speed affects both. Run it with
// -benchtime 1x.
func BenchmarkCityCPU(b *testing.B) {
	program := buildProgram(b)
	b.Setenv("GOGC", "") // the nodes' default, whatever builds use
	networks := []*network{newCityNetwork(b, program), newCityNetwork(b, program)}
	fillCity(b, networks[1])
	for _, n := range networks {
		n.startProcesses(b, n.depts...)
		n.makeLeader(b, bystander) // an exchange costs less if one of its parties leads
		check(b, n.exchanges(b.Context(), 0, 1))
	}
	time.Sleep(35 * time.Second) // a large database is checked once, 30 seconds after its start
	const parts, rounds, exchanges = 3, 3, 100
	var ratios []float64
	next := 1
	for range parts {
		var cpu [2]float64
		for range rounds {
			for i, n := range networks {
				before := n.idleCPU(b)
				check(b, n.exchanges(b.Context(), next, next+exchanges))
				cpu[i] += n.totalCPU(b) - before
			}
			next += exchanges
		}
		b.Logf("%.1f ms with the demo's data, %.1f ms with the city's", 1000*cpu[0]/(rounds*exchanges),
			1000*cpu[1]/(rounds*exchanges))
		ratios = append(ratios, cpu[1]/cpu[0])
	}
	b.ReportMetric(median(ratios), "cpu-ratio")
}

// makeLeader restarts whoever leads until the voter does, and returns when all nodes are ready.
func (n *network) makeLeader(b *testing.B, voter exchange.Dept) {
	const mostRestarts = 20
	for range mostRestarts {
		check(b, n.WaitReady(b.Context(), n.depts...))
		leader, err := n.Leader(b.Context())
		check(b, err)
		if leader == voter {
			return
		}
		n.stopProcesses(b, leader)
		n.startProcesses(b, leader)
	}
	b.Fatalf("%s does not become the leader", voter)
}

func (n *network) idleCPU(b *testing.B) float64 {
	for _, dept := range n.depts {
		_, err := n.awaitIdle(b.Context(), dept)
		check(b, err)
	}
	return n.totalCPU(b)
}

func (n *network) totalCPU(b *testing.B) (seconds float64) {
	for _, dept := range n.depts {
		m, err := n.metrics(b.Context(), dept, cpuMetric)
		check(b, err)
		seconds += m[cpuMetric]
	}
	return seconds
}

// evidenceSize returns the size of the evidence of one more exchange, whose decision must be re-evaluated from it.
func (n *network) evidenceSize(b *testing.B, i int) float64 {
	index, err := n.exchange(b.Context(), i+500)
	check(b, err)
	evidence, err := n.Client(requester).Evidence(b.Context(), index)
	check(b, err)
	trust, err := os.ReadFile(filepath.Join(n.Dir, "trust.json"))
	check(b, err)
	report, err := rejudge.Check(bytes.NewReader(evidence), int64(len(evidence)), trust, nil)
	check(b, err)
	if d := report.Entries[0].Decision; d == nil || !d.Judged {
		b.Fatalf("the decision was not re-evaluated: %+v", d)
	}
	return float64(len(evidence))
}

func cityPages() []string {
	return []string{"", "approvals", "catalogue", "catalogue?q=spouse+date", "grants", "members", "items", "rules",
		"rules/edit/zhujian-property-01", "matters", "matters/edit", "roster", "roster/edit?id=op-0502"}
}

// measurePages requests each page of the largest department's owner. The first time fills caches, and counts in the
// mean.
func (f *cityFigures) measurePages(b *testing.B, n *network) {
	const requests = 20
	site := n.Site(requester)
	link, err := site.LogIn(b.Context(), n.http, exchange.OwnerAdmin)
	check(b, err)
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Transport: n.http.Transport, Jar: jar}
	read := func(resp *http.Response, err error) {
		check(b, err)
		defer resp.Body.Close()
		page, err := io.ReadAll(resp.Body)
		if err != nil || resp.StatusCode != http.StatusOK || bytes.Contains(page, []byte(`role="alert"`)) {
			b.Fatalf("%s: status %d, %v\n%.3000s", resp.Request.URL, resp.StatusCode, err, page)
		}
	}
	_, code, _ := strings.Cut(link, "code=")
	browser.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	resp, err := browser.PostForm(site.URL+"/console/login", url.Values{"code": {code}})
	check(b, err)
	check(b, resp.Body.Close())
	for _, page := range cityPages() {
		start := time.Now()
		for i := range requests {
			read(browser.Get(site.URL + "/console/" + page))
			if i == 0 {
				f.first = append(f.first, time.Since(start).Seconds()*1000)
			}
		}
		f.pages = append(f.pages, time.Since(start).Seconds()*1000/requests)
	}
}

// changeOperators adds an operator, gives them another role and removes them. It returns the entries of each step.
func (n *network) changeOperators(b *testing.B) (spans [][2]uint64) {
	site := n.Site(requester)
	cfg, err := n.config(requester)
	check(b, err)
	socket := admin.NewClient(cfg.Data)
	newcomer := cfg.Operators[len(cfg.Operators)-1]
	newcomer.ID = "newcomer"
	for _, role := range []exchange.Role{"case_handler", "reviewer", ""} {
		operators := slices.Clone(cfg.Operators)
		if role != "" {
			newcomer.Role = role
			operators = append(operators, newcomer)
		}
		snapshot, err := admin.Snapshot().Call(b.Context(), socket, admin.SnapshotQuery{Rules: true})
		check(b, err)
		check(b, site.SignRoster(operators, snapshot, n.now()))
		_, err = admin.PublishRoster().Call(b.Context(), socket, admin.None{})
		check(b, err)
		after, err := admin.Snapshot().Call(b.Context(), socket, admin.SnapshotQuery{})
		check(b, err)
		spans = append(spans, [2]uint64{snapshot.Node.Size, after.Node.Size})
	}
	return spans
}

// factBytes returns the size of the facts in each span of a stopped network's ledger, with the records of their frames.
func (n *network) factBytes(b *testing.B, spans [][2]uint64) (sizes []float64) {
	w := &writer{}
	defer func() { check(b, w.close()) }()
	check(b, w.open(n, []exchange.Dept{holder}))
	for _, span := range spans {
		size := 0
		check(b, ledger.EachFrame(w.stores, span[0], span[1], func(c ledger.Carried) error {
			_, entry, err := ledger.DecodeLeaf(c.Leaves[0])
			if entry.Fact != nil {
				size += len(c.Record) + len(slices.Concat(c.Leaves...))
			}
			return err
		}))
		sizes = append(sizes, float64(size))
	}
	return sizes
}

// startCPU returns the CPU time of all nodes from their start until each can search its ledger, and the largest
// department's is idle.
func (n *network) startCPU(b *testing.B) float64 {
	n.startProcesses(b, n.depts...)
	defer n.stopProcesses(b, n.depts...)
	n.awaitIndexes(b, n.depts...)
	_, err := n.awaitIdle(b.Context(), requester)
	check(b, err)
	return n.totalCPU(b)
}

// writeYears writes days of changes at the largest department, without the time between them: each day 25 operators
// join and 25 leave, five of them suspended, and each week a rule and a matter change. It returns the number of
// entries.
func writeYears(b *testing.B, n *network, days int) uint64 {
	w := &writer{}
	defer func() { check(b, w.close()) }()
	check(b, w.open(n, n.depts))
	from := w.ledger.Size()
	dir := filepath.Dir(n.Site(requester).Config)
	signers := []*keyring.Keyring{openKeys(b, dir, "owner"), openKeys(b, dir, "security")}
	bundles := map[rule.Kind]rule.Signed{}
	manifests := map[rule.Kind]rule.Manifest{}
	for _, kind := range []rule.Kind{rule.KindRoster, rule.KindRules, rule.KindMatters} {
		signed, m, err := governance.ReadSigned(filepath.Join(dir, "rules"), kind)
		check(b, err)
		bundles[kind] = signed
		manifests[kind] = m
	}
	publish := func(kind rule.Kind, fact ledger.FactType) {
		m := manifests[kind]
		m.Version++
		manifests[kind] = m
		signed, err := rule.NewSignedInParts(w.engine, m, bundles[kind].Files)
		check(b, cmp.Or(err, signed.Sign(signers[0]), signed.Sign(signers[1])))
		w.publish(b, fact, signed)
	}
	roster, err := authority.DecodeRoster(bundles[rule.KindRoster].Files[rule.RosterFile])
	check(b, err)
	for day := range days {
		var struck []byte
		for i := range 25 {
			leaver := &roster.Digests[(day*7919+i*479)%len(roster.Digests)]
			if i < 5 {
				struck = append(struck, leaver[:]...)
			}
			_, _ = rand.Read(leaver[:]) // a joiner
		}
		slices.SortFunc(roster.Digests, func(a, b gm.Digest) int { return bytes.Compare(a[:], b[:]) })
		strike := ledger.FactChange{Type: ledger.FactRoster, Key: string(requester), Action: ledger.Strike,
			Content: struck}
		check(b, w.ledger.Read(b.Context(), func(v *ledger.View) error {
			strike.Replaces = v.Fact(strike.Type, strike.Key).Version
			return nil
		}))
		w.appendFacts(b, requester, strike)
		bundles[rule.KindRoster].Files[rule.RosterFile] = canon.MustMarshal(roster)
		publish(rule.KindRoster, ledger.FactRoster)
		if week := day / 7; day%7 == 0 {
			name := fmt.Sprintf("rule-%04d.yaml", week%largestItems)
			bundles[rule.KindRules].Files[name] = fmt.Appendf(bundles[rule.KindRules].Files[name], "# week %d\n", week)
			publish(rule.KindRules, ledger.FactRules)
			name = fmt.Sprintf("matter-%04d.yaml", week%largestMatters)
			bundles[rule.KindMatters].Files[name] = fmt.Appendf(bundles[rule.KindMatters].Files[name], "# week %d\n",
				week)
			publish(rule.KindMatters, ledger.FactMatters)
		}
	}
	check(b, w.finish(b.Context()))
	return w.ledger.Size() - from
}
