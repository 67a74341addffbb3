//go:build compat

package compat

import (
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/testkit/wait"
)

// The first rows of a register of tenants have these statuses.
const (
	housed    = iota // 在保
	left             // 已退出
	suspended        // 停保
)

const (
	registerRows = 30
	// unlisted is the position of a person who has no row.
	unlisted = registerRows
)

// A register is a file of tenants that zhujian offers to gongan.
type register struct {
	*records
	name   string // of the file, and of the item within its class
	people []exchange.Subject
}

func (g register) item() string { return "housing/" + g.name }

// csv returns the register's first rows. The rent starts at 300, and rises by one in each row.
func (g register) csv(rows int) string {
	statuses := []string{housed: "在保", left: "已退出", suspended: "停保", "在保", "在保"}
	text := "身份证号,姓名,保障状态,月租金\n"
	for i, person := range g.people[:rows] {
		text += fmt.Sprintf("%s,王秀兰,%s,%d\n", person.ID, statuses[i%len(statuses)], 300+i)
	}
	return text
}

// writeRegisters publishes the same file twice: as item add drafts it unaided, and with a contract.
func (r *records) writeRegisters() {
	people := strangers(r.t)
	plain := register{r, "tenants", people}
	contracted := register{r, "rents", people}
	plain.add("")
	contracted.add("--in-force 保障状态:在保 --not-in-force 保障状态:已退出,停保 --max-age-days 30")
	r.signAsBoth(r.release, "zhujian", "policy sign")
	r.shell(r.installed).run("xinqiao item publish --config zhujian/node.yaml")
	for _, g := range []register{plain, contracted} {
		r.grant("zhujian", "gongan", g.item(), "social-subsidy", "rent:value")
	}

	r.probe(func() {
		plain.requireRent(housed, "300")
		plain.requireRent(left, plain.withoutContract("301"))
		plain.requireRent(suspended, plain.withoutContract("302"))
		plain.requireRent(unlisted, noRecord)
	})
	plain.writeUpload()
	plain.recordLoads("delivery")
	contracted.writeLoads()
}

// withoutContract returns the result for a row whose status no contract explains. The program of 0.4.0 gives its rent.
func (g register) withoutContract(rent string) string {
	installed, err := os.Readlink(g.installed.bin)
	check(g.t, err)
	if g.release.since("0.5.0") || installed == g.current.bin {
		return string(exchange.DenyIncomplete)
	}
	return rent
}

func (g register) add(flags string) {
	sh := g.shell(g.installed)
	sh.write(g.name+".csv", g.csv(registerRows))
	sh.run(`xinqiao item add %s --config zhujian/node.yaml --file %s.csv --field rent=月租金 --allow rent --to gongan
		--purpose social-subsidy --matter 000714003000 --role case_handler --basis statutory_duty
		--statute 社会救助暂行办法%s第五十八条 --title 公租房承租人 --class 住房保障 --updated monthly --grade general
		--sensitive none --privacy-assessment PIA-1 --privacy-report assessment.txt --approval 住建函2号
		--secrets none %s`, g.item(), g.name, literalSpace, flags)
}

var uploadLink = regexp.MustCompile(`/console/approvals/uploads/\w+`)

// writeUpload has the owner sign an export with one changed rent in the console. It waits for the second signature.
func (g register) writeUpload() {
	owner := g.officer("zhujian", "owner")
	asOf := map[string]string{"as-of": time.Now().In(exchange.Zone()).Format("2006-01-02T15:04")}
	changed := strings.Replace(g.csv(registerRows), ",300\n", ",350\n", 1)
	draft := owner.upload("/console/items/new?replaces="+g.item(), asOf, changed)
	owner.signWaiting(owner.submit(draft.path+"/sign", nil))
	approvals := owner.open("/console/approvals")
	owner.requireText(approvals, "/console/approvals/uploads/")

	g.unfinished = append(g.unfinished, func() {
		g.officer("zhujian", "security").signAndFollow(uploadLink.FindString(approvals.text),
			url.Values{"step": {"sign"}})
		g.requireRent(housed, "350")
		g.requireRent(left, g.withoutContract("301"))
	})
}

// writeLoads changes the contract, accepts a load that has lost rows, and leaves a still shorter one held. Only the
// release's reference shows that the last load has lost rows.
func (g register) writeLoads() {
	requireContract := func() {
		g.requireRent(housed, "300")
		g.requireRent(left, noRecord)
		g.requireRent(suspended, noRecord)
	}
	requireHeld := func() {
		g.requireRent(housed, "300")
		g.requireRent(left, string(exchange.CodeSource))
	}
	const accept = "xinqiao source accept %s --rows %d --config zhujian/node.yaml"
	sh := g.shell(g.installed)
	requireContract()
	g.edit("zhujian/node.yaml", "max_age_days: 30", "max_age_days: 60")
	sh.run("xinqiao source reload --config zhujian/node.yaml")
	g.deliver(20)
	requireHeld()
	sh.run(accept, g.item(), 20)
	g.deliver(10)
	g.probe(requireHeld)
	g.recordLoads("delivery", "contract", "delivery", "acceptance", "delivery")

	g.unfinished = append(g.unfinished, func() {
		g.shell(g.current).run(accept, g.item(), 10)
		requireContract()
	})
}

func (g register) deliver(rows int) {
	sh := g.shell(g.installed)
	file := "zhujian/exports/" + g.name + ".csv"
	sh.write(file, g.csv(rows))
	sh.write(file+".sm3", sh.run("xinqiao sm hash %s", file))
}

// recordLoads records the ledger's entries about the register, given their kinds from the oldest on. No version may add
// one for the same data and settings.
func (g register) recordLoads(kinds ...string) {
	command := "xinqiao catalogue show " + g.item() + " --loads --config zhujian/node.yaml"
	g.recordCommand(command, g.item())
	g.probe(func() {
		var got []string
		list := g.shell(g.installed).run("%s -o json", command)
		for _, load := range slices.Backward(decode[[]struct{ Kind string }](g.t, field(g.t, list, "loads"))) {
			got = append(got, load.Kind)
		}
		if !slices.Equal(got, kinds) {
			g.t.Errorf("want the loads %q of %s, got %s", kinds, g.item(), list)
		}
	})
}

// requireRent has gongan request the rent of the person at a position, under a new statutory duty.
func (g register) requireRent(position int, want string) {
	g.t.Helper()
	covered := exchange.Covered{Provider: "zhujian", Subject: g.people[position], Matter: "000714003000",
		Case: exchange.Case(fmt.Sprint("RENT-", time.Now().UnixNano())), Purposes: []exchange.Purpose{"social-subsidy"},
		NotAfter: time.Now().Add(time.Hour), MaxReads: 1, Views: valueOf(exchange.Item(g.item()), "rent")}
	duty, err := g.sdk("gongan").RegisterDuty(g.t.Context(), client.NewKey(), exchange.DutyForm{Covered: covered,
		Statutes: []exchange.Statute{{Act: "社会救助暂行办法", Article: "第五十八条", Duty: "核对家庭经济状况"}}})
	check(g.t, err)
	g.requireResult("gongan", covered, duty.ID, want)
}

func valueOf(item exchange.Item, name exchange.Field) []exchange.ItemView {
	return []exchange.ItemView{{Item: item, View: exchange.View{Field: name, Mode: exchange.Value}}}
}

const noRecord = "no record"

// requireResult requests the one view that a legal basis covers. The result is its value, noRecord, the codes of a
// denial or the code of an error.
func (r *records) requireResult(requester string, c exchange.Covered, authority, want string) {
	r.t.Helper()
	q := exchange.Question{Holder: c.Provider, Item: c.Views[0].Item, Subject: c.Subject, Purpose: c.Purposes[0],
		Matter: c.Matter, Case: c.Case, Operator: "op-0417", Authority: authority,
		Views: []exchange.View{c.Views[0].View}}
	api := r.client(requester)
	key := client.NewKey()
	var a exchange.Answer
	var err error
	wait.For(r.t, "the holder responds", func() error { // after a restart, the parties have to connect again
		a, err = api.Ask(r.t.Context(), key, q)
		if temporary(err) && result(a, err) != want {
			return err
		}
		return nil
	})
	if got := result(a, err); got != want {
		r.t.Errorf("%s about %s: got %q, want %q (error: %v)", q.Item, q.Subject.ID, got, want, err)
	}
}

func result(a exchange.Answer, err error) string {
	if err != nil {
		return string(exchange.AsError(err).Code)
	}
	if a.Outcome == exchange.NoRecord {
		return noRecord
	}
	var parts []string
	for _, f := range a.Fields {
		parts = append(parts, f.Value)
	}
	for _, reason := range a.Reasons {
		parts = append(parts, string(reason.Code))
	}
	return strings.Join(parts, " ")
}
