package growth

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// The reference city. The requester is its largest department, and the holder has as many items and rules.
const (
	cityMembers    = 60
	cityMatters    = 1500
	cityPurposes   = 500
	cityItems      = 3000 // each with one rule
	needsPerMatter = 4    // each with one grant

	largestItems     = 500
	largestMatters   = 300
	largestOperators = 10_000 // with keys; every fifth has a second role
	otherOperators   = 500
)

// cityData is the reference city's governance data, on top of the demo's.
type cityData struct {
	depts []exchange.Dept // the requester, the holder and then the others
	names *mathrand.Rand
	needs map[int][]int // the matters that need each item
}

func newCityData(n *network) cityData {
	c := cityData{depts: []exchange.Dept{requester, holder}, names: mathrand.New(mathrand.NewPCG(1, 2)),
		needs: map[int][]int{}}
	for _, site := range n.Sites {
		if !slices.Contains(c.depts, site.Dept) {
			c.depts = append(c.depts, site.Dept)
		}
	}
	for m := range cityMatters {
		for _, item := range c.itemsOf(m) {
			c.needs[item] = append(c.needs[item], m)
		}
	}
	return c
}

func (c cityData) holderOf(item int) exchange.Dept {
	if item < 2*largestItems {
		return c.depts[item/largestItems]
	}
	return c.depts[2+item%(cityMembers-2)]
}

func (c cityData) leadOf(matter int) exchange.Dept {
	if matter < largestMatters {
		return requester
	}
	return c.depts[1+matter%(cityMembers-1)]
}

// itemsOf returns the items that a matter needs, none of which its lead holds.
func (c cityData) itemsOf(matter int) (items []int) {
	for i := largestItems + matter*needsPerMatter; len(items) < needsPerMatter; i++ {
		if c.holderOf(i%cityItems) != c.leadOf(matter) {
			items = append(items, i%cityItems)
		}
	}
	return items
}

func cityItem(i int) exchange.Item { return exchange.Item(fmt.Sprintf("class%02d/item-%04d", i%20, i)) }
func cityMatter(i int) string      { return fmt.Sprintf("0008%05d000", i) }
func cityPurpose(m int) exchange.Purpose {
	return exchange.Purpose(fmt.Sprintf("purpose-%03d", m%cityPurposes))
}

// title returns names as long as real ones. Random characters compress worse than those.
func (c cityData) title() string {
	var zh, en strings.Builder
	for range 12 {
		zh.WriteRune(rune(0x4e00 + 7*c.names.IntN(600)))
	}
	words := strings.Fields("application approval benefit business certificate change enterprise filing housing " +
		"insurance licence medical pension permit registration renewal resident subsidy transfer urban")
	for range 4 {
		en.WriteString(" " + words[c.names.IntN(len(words))])
	}
	return fmt.Sprintf("zh: %s, en:%s", zh.String(), en.String())
}

func (c cityData) baseline(demoBaseline []byte) []byte {
	var matters, purposes strings.Builder
	for i := range cityMatters {
		fmt.Fprintf(&matters, "  - {code: \"%s\", %s}\n", cityMatter(i), c.title())
	}
	for i := range cityPurposes {
		fmt.Fprintf(&purposes, "  - {code: %s, %s}\n", cityPurpose(i), c.title())
	}
	return []byte(strings.NewReplacer("\nmatters:\n", "\nmatters:\n"+matters.String(),
		"\npurposes:\n", "\npurposes:\n"+purposes.String()).Replace(string(demoBaseline)))
}

func (c cityData) purposesOf(item int) (purposes []exchange.Purpose) {
	for _, m := range c.needs[item] {
		purposes = append(purposes, cityPurpose(m))
	}
	slices.Sort(purposes)
	return slices.Compact(append(purposes, demodata.StoryPurpose))
}

func (c cityData) item(i int) exchange.CatalogueItem {
	item := demodata.Catalogue(holder)[0]
	conditions := *item.Conditions
	conditions.Purposes = c.purposesOf(i)
	item.Conditions = &conditions
	item.Item = cityItem(i)
	item.Holder = c.holderOf(i)
	item.Title = fmt.Sprint(item.Title, i)
	return item
}

func (c cityData) rule(i int) string {
	matters := map[exchange.Dept][]string{}
	for _, m := range c.needs[i] {
		matters[c.leadOf(m)] = append(matters[c.leadOf(m)], cityMatter(m))
	}
	if len(matters) == 0 {
		matters[c.depts[(slices.Index(c.depts, c.holderOf(i))+1)%cityMembers]] = []string{cityMatter(0)}
	}
	var to strings.Builder
	for _, dept := range slices.Sorted(maps.Keys(matters)) {
		fmt.Fprintf(&to, "  - {dept: %s, matters: [%s], roles: [case_handler]}\n", dept,
			strings.Join(matters[dept], ", "))
	}
	return fmt.Sprintf(`rule: rule-%04d
item: %s
provider: %s
to:
%spurposes: %s
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  marital_status: value
  spouse_name: value
  registered_on: value
  spouse_id_no: compare
limits: {per_case: 10}
retain: P30D
onward: deny
valid: {from: 2025-01-01, to: %d-01-01}
examples:
  - allow: {views: {marital_status: value}}
  - allow: {views: {marital_status: value, spouse_name: value}}
  - allow: {basis: statutory_duty, views: {registered_on: value, spouse_id_no: compare}}
  - deny: {views: {marital_status: value, photo: value}}
    because: field
  - deny: {views: {spouse_id_no: value}}
    because: field
  - deny: {role: reviewer, views: {marital_status: value}}
    because: operator
  - deny: {basis: emergency, views: {marital_status: value}}
    because: basis
  - deny: {authority: withdrawn, views: {marital_status: value}}
    because: withdrawn
`, i, cityItem(i), c.holderOf(i), to.String(), strings.ReplaceAll(fmt.Sprint(c.purposesOf(i)), " ", ", "),
		time.Now().Year()+10)
}

func (c cityData) matter(m int) string {
	var needs, form strings.Builder
	for k, item := range c.itemsOf(m) {
		fmt.Fprintf(&needs, `  - id: need-%d
    title: {%s}
    parties: [applicant]
    type: marriage-certificate
    origin: exchange
    holder: %s
    item: %s
    views: {marital_status: value, spouse_name: value}
    basis: consent
`, k, c.title(), c.holderOf(item), cityItem(item))
		for _, field := range []string{"marital_status", "spouse_name"} {
			fmt.Fprintf(&form, "  - {id: %s-%d, title: {%s}, party: applicant, from: need-%d.%s}\n",
				strings.ReplaceAll(field, "_", "-"), k, c.title(), k, field)
		}
	}
	return fmt.Sprintf("matter: \"%s\"\nlead: %s\ntitle: {%s}\npurpose: %s\nparties:\n"+
		"  - {role: applicant, title: {zh: 申请人, en: Applicant}}\nneeds:\n%sform:\n%s",
		cityMatter(m), c.leadOf(m), c.title(), cityPurpose(m), needs.String(), form.String())
}

func (c cityData) grants(b *testing.B) (changes []ledger.FactChange) {
	views := []exchange.View{{Field: "marital_status", Mode: exchange.Value},
		{Field: "spouse_name", Mode: exchange.Value}}
	for m := range cityMatters {
		for _, item := range c.itemsOf(m) {
			id := ledger.NewID()
			g := authority.Grant{Suite: gm.Suite, ID: id, Provider: c.holderOf(item), Requester: c.leadOf(m),
				Class: cityItem(item).Class(), Scenario: "资格审核", Basis: "政务数据共享条例 第二十条",
				NotBefore: time.Now().Add(-time.Hour).Unix(), NotAfter: time.Now().AddDate(0, 10, 0).Unix(),
				Items: []policy.GrantItem{{Item: cityItem(item), Views: views,
					Purposes: []exchange.Purpose{cityPurpose(m)}}}}
			content, err := g.Encode()
			check(b, err)
			changes = append(changes, ledger.FactChange{Type: ledger.FactGrant, Key: id.String(), Action: ledger.Set,
				Provider: g.Provider, Grantee: g.Requester, NotBefore: g.NotBefore, NotAfter: g.NotAfter,
				Content: content})
		}
	}
	return changes
}

// writeFiles adds a department's items, rules, matters and operators to its directory, and returns its catalogue.
func (c cityData) writeFiles(b *testing.B, site demo.Site) []exchange.CatalogueItem {
	dir := filepath.Dir(site.Config)
	write := func(text string, path ...string) {
		name := filepath.Join(append([]string{dir}, path...)...)
		check(b, cmp.Or(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)))
	}
	items := demodata.Catalogue(site.Dept)
	for i := range cityItems {
		if c.holderOf(i) == site.Dept {
			items = append(items, c.item(i))
			write(c.rule(i), "rules", fmt.Sprintf("rule-%04d.yaml", i))
		}
	}
	catalogue, err := json.Marshal(items)
	check(b, err)
	write(string(catalogue), "catalogue.json")
	for m := range cityMatters {
		if c.leadOf(m) == site.Dept {
			write(c.matter(m), governance.MattersDir("rules"), fmt.Sprintf("matter-%04d.yaml", m))
		}
	}
	var operators strings.Builder
	for i := range map[bool]int{true: largestOperators, false: otherOperators}[site.Dept == requester] {
		key := ""
		if site.Dept == requester {
			private, err := gm.GenerateKey(rand.Reader)
			check(b, err)
			key = fmt.Sprintf(", key: operators/%05d.pem", i)
			write(string(gm.MarshalPublicPEM(private.Public())), "operators", fmt.Sprintf("%05d.pem", i))
		}
		for _, role := range []string{"case_handler", "reviewer"}[:1+max(0, 1-i%5)] {
			fmt.Fprintf(&operators, "- {id: clerk-%05d, name: 测试%05d, role: %s%s}\n", i, i, role, key)
		}
	}
	config, err := os.ReadFile(site.Config)
	check(b, err)
	write(strings.Replace(string(config), "\noperators:\n", "\noperators:\n"+operators.String(), 1), "node.yaml")
	return items
}
