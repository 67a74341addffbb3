package node_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
	"xinqiao/policy"
)

func passport(number string) exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, Document: exchange.Passport, Country: "FRA", ID: number,
		BirthDate: "1990-01-31"}
}

func blockOf(actor ...exchange.Subject) exchange.BlockForm {
	return exchange.BlockForm{Subject: []exchange.Subject{demo.Child()}, Actor: actor, Reason: exchange.BlockCustody,
		Document: strings.Repeat("d8", 32), Officer: handler}
}

// wantBlocked asks a node that is no register about the demo's child.
func (c *centre) wantBlocked(t *testing.T, actor exchange.Subject, want bool) {
	t.Helper()
	blocked := got(node.Blocks(c.Nodes[demodata.Minzheng]).Blocked(t.Context(), demo.Child(), actor, false))(t)
	if blocked != want {
		t.Errorf("blocked is %t", blocked)
	}
}

func (c *centre) wantUnanswered(t *testing.T, register exchange.Dept) {
	t.Helper()
	_, err := node.Blocks(c.Nodes[demodata.Minzheng]).Blocked(t.Context(), demo.Child(), demo.Widow(), false)
	if !exchange.Is(err, exchange.Unavailable) || !strings.Contains(exchange.AsError(err).Msg, string(register)) {
		t.Errorf("without an answer of %s: %v", register, err)
	}
}

func (c *centre) signLifting(t *testing.T, at exchange.Dept, id string) exchange.Lifting {
	l := exchange.Lifting{Document: strings.Repeat("e9", 32)}
	l.Signatures = c.signByOfficers(t, got(c.Clients[at].LiftingToSign(t.Context(), id, l))(t))
	return l
}

// setBlockKey writes a department's FactBlockKey with a key that it does not have.
func (c *centre) setBlockKey(t *testing.T, dept exchange.Dept) {
	p := node.Party(c.Nodes[dept])
	baseline := got(p.Fact(t.Context(), ledger.FactBaseline, string(exchange.Authority)))(t)
	change := ledger.FactChange{Type: ledger.FactBlockKey, Key: string(dept), Action: ledger.Set,
		Content: canon.MustMarshal([]uint64{baseline.Version})}
	if old := got(p.Fact(t.Context(), change.Type, change.Key))(t); old != nil {
		change.Replaces = old.Version
		change.Content = old.Content
	}
	check(t, p.Append(t.Context(), "test", p.FactEntry(change)))
}

func (r reorganisation) blocks(t *testing.T) {
	register := r.Clients[demodata.Shuiwu]
	order := blockOf(demo.Wife(), passport("TEST12AB34"))
	order.Subject = append(order.Subject, demo.Newborn()) // more links than one frame has room for
	if _, err := register.Block(t.Context(), client.NewKey(), order); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a member that is no register: %v", err)
	}
	r.setBlockKey(t, demodata.Zhujian) // nobody asks it, or every check below would fail
	item := demodata.Catalogue(demodata.Shuiwu)[0]
	r.changeBaseline(t, "relationships:\n", fmt.Sprintf(
		"relationships:\n  - {kind: guardian, holder: shuiwu, item: %s, fields: [%s]}\n",
		item.Item, item.Fields[0].Name))
	r.malformedBlocks(t)
	var backup bytes.Buffer
	got(r.Nodes[demodata.Shuiwu].Backup(t.Context(), admin.BackupRequest{}, &backup))(t)

	consent := form(demo.Child(), "ZJ-BLOCKED", 5)
	consent.Guardian = &exchange.Deputy{Subject: demo.Wife(), Evidence: []string{order.Document}, MinorsView: "agrees"}
	given := got(r.Clients[demodata.Zhujian].Register(t.Context(), client.NewKey(), consent))(t)
	q := question(demo.Child(), consent.Case, given.ID)
	q.Supervisor = "op-0601"
	key := client.NewKey()
	first := got(register.Block(t.Context(), key, order))(t)
	denied := policy.Codes(r.ask(t, demodata.Zhujian, nil, q).Reasons)
	if !slices.Equal(denied, []exchange.Code{exchange.DenyRelationship}) {
		t.Errorf("a blocked parent's consent on paper: %v", denied)
	}
	r.wantBlocked(t, passport("test12 ab34"), true)
	r.wantBlocked(t, demo.Widow(), false)
	rows, _, err := register.Search(t.Context(), exchange.LedgerQuery{Kind: "view", Operator: "minzheng"})
	if err != nil || len(rows) != 1 {
		t.Errorf("%d audited hits: %v", len(rows), err)
	}
	if twice := got(register.Block(t.Context(), client.NewKey(), order))(t); twice.ID != first.ID {
		t.Errorf("the same form has made a second block: %+v", twice)
	}
	swapped := order
	swapped.Subject, swapped.Actor = order.Actor, order.Subject
	if _, err := register.Block(t.Context(), client.NewKey(), swapped); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a child as the actor: %v", err)
	}
	if again := got(register.Block(t.Context(), key, order))(t); again.ID != first.ID {
		t.Errorf("a retry made another block: %+v", again)
	}
	order.Actor = order.Actor[1:]
	if _, err := register.Block(t.Context(), key, order); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("another block under the same key: %v", err)
	}
	second := got(register.Block(t.Context(), client.NewKey(), order))(t)
	r.changeBaseline(t) // it is a register no longer
	r.liftsOne(t, first.ID, second.ID)

	r.restoreRegister(t, backup.Bytes())
	r.wantBlocked(t, passport("TEST12AB34"), true)
	r.wantBlocked(t, demo.Wife(), false)
	if a := got(r.Clients[demodata.Zhujian].Ask(t.Context(), client.NewKey(), q))(t); a.Outcome != exchange.Refused {
		t.Error("paper is enough while the child has a block that is newer than the register's backup")
	}
	r.oldBlock(t)
}

// oldBlock has a register with a block of release 0.4.0, whose people a restore has lost.
func (r reorganisation) oldBlock(t *testing.T) {
	form := blockOf(demo.Husband())
	form.Subject = []exchange.Subject{demo.Widow()}
	register := r.Clients[demodata.Weijian]
	got(register.Block(t.Context(), client.NewKey(), blockOf(demo.Widow())))(t)
	p := node.Party(r.Nodes[demodata.Weijian])
	key := func(name string) string {
		tag := got(p.Keys.LocalTag("block", []byte(name)))(t)
		return fmt.Sprintf("%x", tag[:len(ledger.ID{})])
	}
	id := key("an old block")
	detail := map[int]any{1: got(p.Keys.LocalTag("form", canon.MustMarshal(form)))(t), 2: form.Reason,
		3: form.Document, 4: form.Officer}
	for name, content := range map[string][]byte{
		"an old block":     got(p.Keys.SealLocal("block", []byte(id), canon.MustMarshal(detail)))(t),
		"link\x001\x00all": []byte(id),
		"link\x000\x00pair\x00" + demo.Widow().Key() + "\x00" + demo.Husband().Key(): []byte(id),
	} {
		change := ledger.FactChange{Type: ledger.FactBlock, Key: key(name), Action: ledger.Set, Content: content,
			Commitment: gm.Digest{1}}
		check(t, p.Append(t.Context(), "test", p.FactEntry(change)))
	}
	onPaper := func(subject exchange.Subject) (bool, error) {
		return node.Blocks(r.Nodes[demodata.Minzheng]).Blocked(t.Context(), subject, passport("TEST56CD78"), true)
	}
	if _, err := onPaper(demo.Widow()); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("paper for somebody whom the block may protect: %v", err)
	}
	if found := r.findings(t, demodata.Weijian, maintain.ReasonBlockSubject); found == "" {
		t.Error("doctor does not report a block without its subject")
	}
	if again := got(register.Block(t.Context(), client.NewKey(), form))(t); again.ID != id {
		t.Errorf("entering it again has made another block: %+v", again)
	}
	if !got(onPaper(demo.Widow()))(t) || got(onPaper(demo.Elder()))(t) {
		t.Error("the repaired block does not protect its subject alone")
	}
}

func (c *centre) malformedBlocks(t *testing.T) {
	for pointer, change := range map[string]func(*exchange.BlockForm){
		"/officer":    func(f *exchange.BlockForm) { f.Officer = "nobody" },
		"/reason":     func(f *exchange.BlockForm) { f.Reason = "spite" },
		"/document":   func(f *exchange.BlockForm) { f.Document = "" },
		"/subject":    func(f *exchange.BlockForm) { f.Subject = nil },
		"/actor":      func(f *exchange.BlockForm) { f.Actor = f.Subject },
		"/actor/0/id": func(f *exchange.BlockForm) { f.Actor[0].ID = "1" },
	} {
		f := blockOf(demo.Wife())
		change(&f)
		_, err := c.Clients[demodata.Shuiwu].Block(t.Context(), client.NewKey(), f)
		if err == nil || exchange.AsError(err).Pointer != pointer {
			t.Errorf("%s: %v", pointer, err)
		}
	}
}

func (c *centre) liftsOne(t *testing.T, id, other string) {
	register := c.Clients[demodata.Shuiwu]
	l := c.signLifting(t, demodata.Shuiwu, id)
	one := l.Signatures[0]
	for name, signatures := range map[string][]exchange.OfficerSignature{
		"alone":                 {one},
		"twice":                 {one, one},
		"in a colleague's name": {one, {By: l.Signatures[1].By, Value: one.Value}},
		"for another block":     c.signLifting(t, demodata.Shuiwu, other).Signatures,
	} {
		_, err := register.LiftBlock(t.Context(), id, exchange.Lifting{Document: l.Document, Signatures: signatures})
		if !exchange.Is(err, exchange.Invalid) {
			t.Errorf("signed %s: %v", name, err)
		}
	}
	if _, err := c.Clients[demodata.Gongan].LiftBlock(t.Context(), id, l); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("at another department: %v", err)
	}
	for range 2 {
		got(register.LiftBlock(t.Context(), id, l))(t)
	}
	page := got(register.Blocks(t.Context(), exchange.Page{Limit: 1}))(t)
	rest := got(register.Blocks(t.Context(), exchange.Page{Cursor: page.Next}))(t)
	all := append(page.Blocks, rest.Blocks...)
	if len(all) != 2 || len(all[0].LiftedBy) != 2 || all[0].Actor != nil || len(all[1].Actor) != 1 {
		t.Errorf("listed: %+v", all)
	}
}

// restoreRegister loses the register's data, rotates its master keys and restores a backup.
func (c *centre) restoreRegister(t *testing.T, backup []byte) {
	cfg := c.Config(t, demodata.Shuiwu)
	certs, _ := node.Party(c.Nodes[demodata.Shuiwu]).Ledger.AppliedCerts(demodata.Shuiwu)
	c.Stop(t, demodata.Shuiwu)
	c.wantUnanswered(t, demodata.Shuiwu)
	check(t, os.RemoveAll(cfg.Data))
	check(t, os.RemoveAll(cfg.Vault))
	keys := got(host.OpenCertified(cfg, gm.Emmansun(), certs.Sign))(t)
	check(t, keys.AddLocal(c.Now()))
	check(t, keys.AddTag(c.Now().AddDate(0, 2, 0).Format("2006-01"), c.Now()))
	check(t, keys.Close())
	request := maintain.RestoreRequest{Config: c.Site(demodata.Shuiwu).Config, From: bytes.NewReader(backup)}
	got(maintain.Restore(t.Context(), request, c.Options(demodata.Shuiwu)))(t)
	c.Log.Expect("its data directory is an older copy", "has cosigned a head and had forgotten it")
	c.Start(t, demodata.Shuiwu)
	c.Ready(t)
}

// inheritedBlocks follows the withdrawal of both registers. Their successor has only the keyring of shuiwu.
func (r reorganisation) inheritedBlocks(t *testing.T) {
	r.wantBlocked(t, passport("TEST12AB34"), true)
	r.wantUnanswered(t, demodata.Weijian)
	successor := r.Clients[demodata.Gongan]
	got(successor.Block(t.Context(), client.NewKey(), blockOf(demo.Wife())))(t)
	lost := got(node.Party(r.Nodes[demodata.Gongan]).Fact(t.Context(), ledger.FactBlockKey,
		string(demodata.Weijian)))(t)
	if found := r.findings(t, demodata.Gongan, maintain.ReasonBlockKey); found !=
		fmt.Sprintf("blocks weijian: %x\n", lost.Commitment[:]) {
		t.Errorf("doctor at the successor: %q", found)
	}
	if keys := got(node.Blocks(r.Nodes[demodata.Minzheng]).Unanswered(t.Context()))(t); len(keys) > 0 {
		t.Errorf("at a member that cannot repair it: %v", keys)
	}
	r.changeBaseline(t, "bases: [", fmt.Sprintf("lost_block_keys: [%x]\nbases: [", lost.Commitment[:]))
	list := got(successor.Blocks(t.Context(), exchange.Page{}))(t).Blocks
	if len(list) != 3 || list[2].Register != demodata.Shuiwu || list[2].Reason != exchange.BlockCustody {
		t.Fatalf("listed: %+v", list)
	}
	got(successor.LiftBlock(t.Context(), list[2].ID, r.signLifting(t, demodata.Gongan, list[2].ID)))(t)
	r.wantBlocked(t, passport("TEST12AB34"), false)
	r.wantBlocked(t, demo.Wife(), true)

	r.setBlockKey(t, demodata.Gongan) // as if the node had been given a new keyring
	r.wantUnanswered(t, demodata.Gongan)
	if keys := got(node.Blocks(r.Nodes[demodata.Gongan]).Unanswered(t.Context()))(t); len(keys) != 1 {
		t.Errorf("with another keyring: %v", keys)
	}
}
