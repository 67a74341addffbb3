//go:build long && linux

package failover

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	nodehost "xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

const (
	matchOperator   exchange.Operator = "op-match"
	matchSupervisor exchange.Operator = "op-match-head"

	// The fillers are on every roll. The last is in its second chunk, and the only one of them in the register.
	fillers               = 5300
	firstFiller pensioner = 1000
	lastFiller            = firstFiller + fillers - 1
)

// matchItems are copies of the manual's example, because the trials need more matches than one item allows.
func matchItems() []exchange.Item { return []exchange.Item{"civil/first-match", "civil/second-match"} }

type pensioner int

func (p pensioner) id() string {
	digits := "990102" + time.Date(1940, 1, 1+int(p), 0, 0, 0, 0, time.UTC).Format("20060102") + "901"
	return fictitious(digits).ID
}

// line has a long name, so that few people fill a chunk.
func (p pensioner) line() string { return fmt.Sprint(p.id(), ",", strings.Repeat("长", 62), p, "\n") }

// castOf returns the people of only the nth match. The stranger is in the register, but not on the roll.
func castOf(n int) (found, absent, stranger pensioner) {
	first := pensioner(4 * n)
	return first, first + 1, first + 2
}

func rollOf(n int) string {
	found, absent, _ := castOf(n)
	lines := []string{"身份证号,姓名\n", found.line(), absent.line()}
	for p := firstFiller; p <= lastFiller; p++ {
		lines = append(lines, p.line())
	}
	return strings.Join(lines, "")
}

// writeRegister returns the directory of an export that both of the holder's hosts read.
func writeRegister(t *testing.T) string {
	text := []byte("身份证号,姓名\n" + lastFiller.line())
	for p := pensioner(0); p < firstFiller; p += 2 {
		text = append(text, p.line()...)
	}
	file := filepath.Join(t.TempDir(), "deaths.csv")
	check(t, os.WriteFile(file, text, 0o600))
	check(t, os.WriteFile(file+".sm3", fmt.Appendf(nil, "%x", gm.Emmansun().Sum(text)), 0o600))
	return filepath.Dir(file)
}

func matchExample(t *testing.T, name string, item exchange.Item) []byte {
	text := string(must(os.ReadFile(moduleRoot + "deploy/examples/match/" + name))(t))
	return []byte(strings.ReplaceAll(text, "deaths-match", path.Base(string(item))))
}

// writeFiles adds the items, their source and the two officers.
func (s *matchSuite) writeFiles(t *testing.T, n *demo.Network) {
	cfg := must(nodehost.Load(n.Site(holder).Config))(t)
	var catalogue []json.RawMessage
	check(t, json.Unmarshal(must(os.ReadFile(cfg.Catalogue))(t), &catalogue))
	tables := &export.Config{Dir: writeRegister(t), Items: map[exchange.Item]export.Table{}}
	for _, item := range matchItems() {
		catalogue = append(catalogue, matchExample(t, "item.json", item))
		tables.Items[item] = export.Table{About: exchange.Roll, File: "deaths.csv", Subject: "身份证号",
			Fields: map[exchange.Field]string{"name": "姓名"}}
	}
	check(t, os.WriteFile(cfg.Catalogue, must(json.Marshal(catalogue))(t), 0o600))
	sources := must(yaml.Marshal(map[string]map[string]department.Config{"sources": {"deaths": {Tables: tables}}}))(t)
	replaceInFile(t, n.Site(holder).Config, "\nlisten:", "\n"+string(sources)+"listen:")

	site := n.Site(requester)
	for who, role := range map[exchange.Operator]string{matchOperator: "case_handler", matchSupervisor: "supervisor"} {
		key := must(gm.GenerateKey(rand.Reader))(t)
		s.keys[who] = httpsig.NewKey(gm.Emmansun(), key)
		file := filepath.Join(filepath.Dir(site.Config), string(who)+".pem")
		check(t, os.WriteFile(file, gm.MarshalPublicPEM(key.Public()), 0o600))
		replaceInFile(t, site.Config, "\noperators:\n",
			fmt.Sprintf("\noperators:\n- {id: %s, role: %s, key: %[1]s.pem}\n", who, role))
	}
	check(t, site.SignRoster(nil, must(governance.GenesisSnapshot(cfg.Genesis))(t), time.Now()))
}

// share publishes the holder's rules and the requester's restrictions, and grants the items.
func (s *matchSuite) share(t *testing.T) {
	atHolder := s.awaitPaired(t, s.holder)
	atRequester := s.awaitPaired(t, s.requester)
	rolls := "\nrolls:"
	for _, item := range matchItems() {
		file := filepath.Join(atHolder.dir, "rules", path.Base(string(item))+".yaml")
		check(t, os.WriteFile(file, matchExample(t, "rule.yaml", item), 0o600))
		rolls += "\n  - " + string(item)
	}
	replaceInFile(t, filepath.Join(atRequester.dir, "rules", "restrictions.yaml"), "\nlimit:", rolls+"\nlimit:")
	for _, h := range []*host{atHolder, atRequester} {
		snapshot := must(admin.Snapshot().Call(t.Context(), h.socket, admin.SnapshotQuery{Rules: true}))(t)
		check(t, h.SignRules(snapshot, time.Now()))
		must(admin.PublishRules().Call(t.Context(), h.socket, admin.None{}))(t)
	}
	for _, item := range matchItems() {
		act := func(h *host, a governance.ShareAct) string {
			must(h.api.Catalogue(t.Context(), string(item)))(t) // a read catches up first
			return must(admin.Share().Call(t.Context(), h.socket, a))(t).ID
		}
		wanted := &governance.CharterGrant{Provider: holder, Requester: requester, Item: item,
			Views:    []string{"name:exists"},
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, Scenario: "核验领取资格", Basis: "政务数据共享条例 第二十条",
			From: time.Now().Add(-time.Hour), To: time.Now().AddDate(1, 0, 0)}
		id := act(atRequester, governance.ShareAct{Kind: "request", Wanted: wanted, Document: "1"})
		act(atHolder, governance.ShareAct{Kind: "agree", Request: id, Document: "2"})
		act(atHolder, governance.ShareAct{Kind: "provide", Request: id})
	}
}
