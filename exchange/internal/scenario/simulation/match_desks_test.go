//go:build long && !race

package simulation

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/matches"
)

var errNoMatch = errors.New("the requester does not have the match")

// A matchDesk is where officers work on one match: in their calling system, or in the console.
type matchDesk interface {
	prepare(roll string, attempts int) (ids []string)
	status() (matches.Match, error)
	sign(officer string) error
	cancel()
	confirm() error
	report(matches.Report) (rows [][]string, err error) // without the header
}

func (s *simulation) deskOf(x *match) matchDesk {
	if x.inConsole {
		return consoleDesk{s, x, map[string]*browser{}}
	}
	return systemDesk{s, x}
}

type systemDesk struct {
	*simulation
	x *match
}

func (d systemDesk) prepare(roll string, attempts int) (ids []string) {
	duty := &d.x.duty
	life := oneOf(d.rand, shortLife, longLife, longLife)
	duty.expires = d.hour + life
	form := matches.Form{Holder: exchange.Dept(duty.item.holder), Item: exchange.Item(duty.item.name),
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: exchange.Case(duty.number),
		Operator: exchange.Operator(d.x.clerk), Supervisor: supervisor,
		NotAfter: d.Now().Add(time.Duration(life) * time.Hour),
		Statutes: []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十四条", Duty: "资格核定"}}}
	key := client.NewKey()
	for range attempts {
		m := must(d.system(requester).PrepareMatch(d.ctx, key, form, strings.NewReader(roll)))
		duty.id = m.Authority
		ids = append(ids, m.ID)
	}
	return ids
}

func (d systemDesk) status() (matches.Match, error) {
	m, err := d.system(requester).Match(d.ctx, d.x.id)
	d.observeNone("a match", string(must(json.Marshal(m))))
	if exchange.Is(err, exchange.NotFound) {
		err = errNoMatch
	}
	return m, err
}

func (d systemDesk) sign(officer string) error {
	s := exchange.Signature{By: exchange.Operator(officer), At: d.Now().Truncate(time.Second)}
	s.Value = must(d.keys[officer].Sign(exchange.DomainStatement, must(d.status()).Statement(s.By, s.At))).ASN1()
	_, err := d.system(requester).SignMatch(d.ctx, d.x.id, s)
	return err
}

func (d systemDesk) cancel() { must(d.system(requester).CancelMatch(d.ctx, d.x.id)) }

func (d systemDesk) confirm() error {
	_, err := d.system(requester).ConfirmMatch(d.ctx, d.x.id, matches.ConfirmForm{
		Item: exchange.Item(d.x.register().name), Fields: []exchange.View{{Field: "value", Mode: exchange.Value}}})
	return err
}

func (d systemDesk) report(which matches.Report) (rows [][]string, err error) {
	err = d.system(requester).MatchReport(d.ctx, d.x.id, which, func(row []string) error {
		rows = append(rows, row)
		return nil
	})
	return rows[min(1, len(rows)):], err
}

// A consoleDesk leaves to the supervisor what either officer can do, because the clerk may have left.
type consoleDesk struct {
	*simulation
	x        *match
	sessions map[string]*browser
}

func (d consoleDesk) address() string { return "/console/matches/" + d.x.id }

// as returns an officer's browser. It ends the step for a clerk who has rightly lost the match with a transfer.
func (d consoleDesk) as(officer string) *browser {
	if d.sessions[officer] == nil {
		d.sessions[officer] = d.clerk(officer)
	}
	if officer == supervisor || d.operators[officer].unit == d.x.unit {
		return d.sessions[officer]
	}
	if p := d.sessions[officer].get(d.address()); p.status != http.StatusNotFound {
		d.violate(entitled, "the match is another unit's", p)
	}
	panic(nothingToDo{})
}

func (d consoleDesk) prepare(roll string, attempts int) (ids []string) {
	d.x.duty.expires = d.hour + 30*24 // the form's default
	clerk := d.as(d.x.clerk)
	list := clerk.get("/console/matches").ok()
	d.observeNone("the list of matches", list.body)
	address := list.first(`href="(/console/matches/new/\w+/` + d.x.duty.item.fileName() + `)"`)
	form := clerk.get(address).ok().form()
	form.Del("file")
	for name, text := range map[string]string{"matter": string(demo.StoryMatter),
		"purpose": string(demodata.StoryPurpose),
		"case":    d.x.duty.number, "statutes": "政务数据共享条例 第二十四条", "duty": "资格核定", "supervisor": supervisor} {
		form.Set(name, text)
	}
	for range attempts {
		ids = append(ids, path.Base(clerk.upload(address, form, "file", roll).ok().path))
	}
	return ids
}

func (d consoleDesk) status() (m matches.Match, _ error) {
	p := d.as(supervisor).get(d.address())
	if p.status == http.StatusNotFound {
		return m, errNoMatch
	}
	d.observeNone("a match's page", p.ok().body)
	numbers := func(pattern string) (list []int) {
		for _, digits := range p.find(pattern) {
			list = append(list, must(strconv.Atoi(digits)))
		}
		return list
	}
	m.State = matches.State(p.first(`data-state="(\w+)"`))
	m.Problem = &matches.Problem{Message: p.text()}
	m.Confirmation = &matches.Confirmation{Running: strings.Contains(p.body, `id="stop"`)}
	if n := numbers(`<dd><b>(\d+)</b>`); n != nil {
		m.Counts = &matches.Counts{Found: n[0], Unsure: n[1], Absent: n[2]}
	}
	accesses := make([]*matches.Access, 2)
	for i, index := range numbers(`<dd>[^<]*[Ee]ntry #?(\d+)</dd>`) {
		accesses[i] = &matches.Access{Index: uint64(index)}
	}
	m.Admission = accesses[0]
	m.Result = accesses[1]
	lines := numbers(`<dd>(\d+)</dd>`)
	m.People = lines[0]
	m.Repeats = lines[1]
	m.NotSent = lines[2]
	return m, nil
}

// submit posts a form of the match's page, and has it signed if that is asked for.
func (d consoleDesk) submit(officer, verb string, form url.Values, others ...*browser) error {
	b := d.as(officer)
	if p, _ := b.collect(b.post(d.address()+"/"+verb, form), others...); p.path != d.address() {
		return p
	}
	return nil
}

func (d consoleDesk) sign(officer string) error { return d.submit(officer, "sign", nil) }

func (d consoleDesk) cancel() { check(d.submit(supervisor, "cancel", nil)) }

func (d consoleDesk) confirm() error {
	rule := d.x.register().fileName()
	return d.submit(d.x.clerk, "confirm",
		url.Values{"rule": {rule}, rule + "-fields": {"value value"}},
		d.officer(requester, supervisor))
}

func (d consoleDesk) report(which matches.Report) (rows [][]string, _ error) {
	officer := supervisor
	if which == matches.Confirmed {
		d.observeNone("the supervisor's download", d.sheet(supervisor, which).body)
		officer = d.x.clerk
	}
	p := d.sheet(officer, which)
	if p.status != http.StatusOK {
		return nil, p
	}
	for _, row := range strings.Split(p.body, "<row")[2:] {
		rows = append(rows, page{body: row}.find(`<t\b[^>]*>([^<]*)</t>`))
	}
	return rows, nil
}

// sheet downloads a report, and returns the workbook's sheet or the refusal.
func (d consoleDesk) sheet(officer string, which matches.Report) page {
	p := d.as(officer).get(d.address() + "/" + string(which))
	if p.status == http.StatusOK {
		workbook := must(zip.NewReader(strings.NewReader(p.body), int64(len(p.body))))
		p.body = string(must(fs.ReadFile(workbook, "xl/worksheets/sheet1.xml")))
	}
	return p
}
