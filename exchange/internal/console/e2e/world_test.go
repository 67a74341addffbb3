//go:build e2e

package e2e

import (
	"crypto/rand"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// clerk is the case handler on every demo roster. The administrators' IDs are the names of their roles.
const clerk exchange.Operator = "op-0417"

// A world is a running cluster.
type world struct {
	*nodetest.Cluster
	t *testing.T
}

// newWorld starts the four departments that a cosigned checkpoint needs, and any others.
func newWorld(t *testing.T, others ...exchange.Dept) world {
	t.Helper()
	return newWorldAfter(t, func(world) {}, others...)
}

// newWorldAfter is newWorld with a function that changes the nodes' files first.
func newWorldAfter(t *testing.T, prepare func(world), others ...exchange.Dept) world {
	t.Helper()
	c := nodetest.NewTLS13(t)
	c.AvoidMidnight()
	prepare(world{c, t})
	c.Start(t, append([]exchange.Dept{demodata.Gongan, demodata.Minzheng, demodata.Renshe, demodata.Zhujian},
		others...)...)
	c.Ready(t)
	return world{c, t}
}

// login enters dept's console with a link from xinqiao login. It replaces the tab's session at that node.
func (w world) login(b *tab, dept exchange.Dept, role exchange.AdminRole) *tab {
	b.t.Helper()
	link, err := w.Site(dept).LogIn(b.t.Context(), w.HTTP, role)
	if err != nil {
		b.t.Fatal(err)
	}
	b.base = w.Site(dept).URL
	b.open(link)
	b.click("#enter")
	return b
}

// strangers returns adults of the demo's town. Most have no record in a test's cluster.
func strangers(t *testing.T, n int) []exchange.Subject {
	t.Helper()
	people, err := demo.People()
	if err != nil {
		t.Fatal(err)
	}
	adults := slices.DeleteFunc(slices.Clone(people.Subjects()[100:]), func(s exchange.Subject) bool {
		born, ok := s.Born()
		return !ok || born.Year() > 2000
	})
	return adults[:n]
}

// lookUp has a housing operator register a statutory duty and read a marriage record under it.
func (w world) lookUp(by exchange.Operator, subject exchange.Subject, number exchange.Case,
	edits ...func(*exchange.Question)) exchange.Answer {
	w.t.Helper()
	view := exchange.View{Field: "marital_status", Mode: exchange.Value}
	housing := w.Clients[demodata.Zhujian]
	duty, err := housing.RegisterDuty(w.t.Context(), rand.Text(), exchange.DutyForm{
		Covered: exchange.Covered{Provider: demodata.Minzheng, Subject: subject, Matter: demo.StoryMatter, Case: number,
			Purposes: []exchange.Purpose{demodata.StoryPurpose}, NotAfter: w.Now().Add(72 * time.Hour), MaxReads: 5,
			Views: []exchange.ItemView{{Item: demodata.MarriageRecord, View: view}}},
		Statutes: []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}})
	if err != nil {
		w.t.Fatal(err)
	}
	return w.ask(by, subject, number, duty.ID, edits...)
}

// ask reads a marriage record under a legal basis. Without one, the request is denied.
func (w world) ask(by exchange.Operator, subject exchange.Subject, number exchange.Case, basis string,
	edits ...func(*exchange.Question)) exchange.Answer {
	w.t.Helper()
	q := exchange.Question{Holder: demodata.Minzheng,
		Item: demodata.MarriageRecord, Subject: subject, Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
		Case:     number,
		Operator: by, Authority: basis, Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}}}
	for _, edit := range edits {
		edit(&q)
	}
	answer, err := w.Clients[demodata.Zhujian].Ask(w.t.Context(), rand.Text(), q)
	if err != nil {
		w.t.Fatal(err)
	}
	return answer
}

// fetch requests an address with the tab's session.
func (w world) fetch(b *tab, method, address string, form url.Values) (status int, body []byte) {
	b.t.Helper()
	cookies, err := chromedp.Call(b.ctx, network.GetCookies, network.GetCookiesParams{})
	if err != nil {
		b.t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.base+address, strings.NewReader(form.Encode()))
	if err != nil {
		b.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for _, c := range cookies.Cookies {
		req.AddCookie(&http.Cookie{Name: c.Name, Value: c.Value})
	}
	resp, err := w.HTTP.Do(req)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(resp.Body); err != nil {
		b.t.Fatal(err)
	}
	return resp.StatusCode, body
}
