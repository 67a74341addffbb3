package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/policy/misuse"
)

// The endpoints of each of zhujian's systems. All request what question does.
const (
	byConsent = "by-consent"
	byDuty    = "by-duty"
	bySOAP    = "by-soap" // under a duty, in GBK
)

func housingStatutes() []exchange.Statute {
	return []exchange.Statute{{Act: "公共租赁住房管理办法", Article: "第七条", Duty: "审核申请人的婚姻状况"}}
}

func housingEndpoints() []exchange.Endpoint {
	consent := exchange.Endpoint{Name: byConsent, Holder: demodata.Minzheng, Item: demodata.MarriageRecord,
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Basis: "consent", Fields: []exchange.EndpointField{
			{Field: "marital_status", Mode: exchange.Value}, {Field: "spouse_name", Mode: exchange.Value}}}
	duty := consent
	duty.Name = byDuty
	duty.Basis = "statutory_duty"
	duty.Statutes = housingStatutes()

	const envelope = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>%s</s:Body></s:Envelope>`
	soap := duty
	soap.Name = bySOAP
	soap.Encoding = "gbk"
	soap.Request = fmt.Sprintf(envelope, `<query><ywlx>婚姻</ywlx><sfzh>{subject}</sfzh></query>`)
	soap.Allowed = fmt.Sprintf(envelope, `<result><jg>成功</jg><zt>{marital_status}</zt><po>{spouse_name}</po></result>`)
	soap.NoRecord = fmt.Sprintf(envelope, `<result><jg>无记录</jg></result>`)
	return []exchange.Endpoint{consent, duty, soap}
}

func giveEndpoints(c *host.Config) {
	for i := range c.Systems {
		if c.Department == demodata.Zhujian {
			c.Systems[i].Endpoints = housingEndpoints()
		}
	}
}

// An endpointCaller is one of zhujian's systems.
type endpointCaller struct {
	*network
	system, token string
}

// counterSystem returns the system that the demo gives the whole department.
func (n *network) counterSystem() endpointCaller {
	return endpointCaller{n, "counter", n.Site(demodata.Zhujian).Token}
}

type endpointResponse struct {
	status                       int
	outcome, id, authority, body string
	code                         exchange.Code
	index                        uint64
}

// prepare returns the call that stands for a request. It has an idempotency key unless key is empty.
func (c endpointCaller) prepare(t testing.TB, name, key string, q exchange.Question) *http.Request {
	t.Helper()
	endpoints := housingEndpoints()
	config := endpoints[slices.IndexFunc(endpoints, func(e exchange.Endpoint) bool { return e.Name == name })]
	path, header, body, err := server.EndpointCall(c.system, config, map[string]string{"subject": q.Subject.ID,
		"operator": string(q.Operator), "case": string(q.Case), "authority": q.Authority})
	check(t, err)
	req := got(http.NewRequestWithContext(t.Context(), http.MethodPost, c.Site(demodata.Zhujian).URL+path,
		bytes.NewReader(body)))(t)
	req.Header = header
	req.Header.Set("Authorization", "Bearer "+c.token)
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	return req
}

func (c endpointCaller) do(t testing.TB, req *http.Request) endpointResponse {
	t.Helper()
	resp := got(c.HTTP.Do(req))(t)
	defer resp.Body.Close()
	h := resp.Header
	r := endpointResponse{status: resp.StatusCode, outcome: h.Get("Xinqiao-Outcome"), id: h.Get("Xinqiao-Exchange-Id"),
		authority: h.Get("Xinqiao-Authority"), code: exchange.Code(h.Get("Xinqiao-Error-Code")),
		body: string(got(io.ReadAll(resp.Body))(t))}
	if receipt := h.Get("Xinqiao-Receipt"); receipt != "" {
		got(fmt.Sscanf(receipt, "index=%d", &r.index))(t)
	}
	return r
}

func (c endpointCaller) call(t testing.TB, name, key string, q exchange.Question) endpointResponse {
	t.Helper()
	return c.do(t, c.prepare(t, name, key, q))
}

// dutyFor returns the statutory duty that an endpoint registers for a request.
func (n *network) dutyFor(q exchange.Question) exchange.DutyForm {
	covered := form(q.Subject, q.Case, 1).Covered
	covered.NotAfter = n.Now().Add(24 * time.Hour)
	return exchange.DutyForm{Covered: covered, Statutes: housingStatutes()}
}

// underConsent registers a consent for a request, and returns the request with its id.
func (n *network) underConsent(t *testing.T, q exchange.Question) exchange.Question {
	t.Helper()
	f := form(q.Subject, q.Case, 3)
	f.NotAfter = n.Now().Add(24 * time.Hour)
	q.Authority = n.consent(t, f).ID
	return q
}

// exchangeBy makes an exchange through an endpoint or, if viaAPI is set, with the calls that the endpoint replaces.
func (c endpointCaller) exchangeBy(t *testing.T, viaAPI bool, name string, q exchange.Question) endpointResponse {
	t.Helper()
	if !viaAPI {
		return c.call(t, name, client.NewKey(), q)
	}
	if name != byConsent {
		q.Authority = got(c.Clients[demodata.Zhujian].RegisterDuty(soon(t), client.NewKey(), c.dutyFor(q)))(t).ID
	}
	a := c.ask(t, demodata.Zhujian, q)
	return endpointResponse{outcome: a.Outcome.String(), id: a.ID, authority: q.Authority, index: a.Receipt.Index}
}

// appended returns the few entries that work adds, oldest first, as each party can open them. It leaves out those that
// name no requester: the batches of acknowledgements, and the viewings that the test itself causes.
func (n *network) appended(t *testing.T, work func()) map[exchange.Dept][]exchange.LedgerRow {
	t.Helper()
	newest := func(dept exchange.Dept) []exchange.LedgerRow {
		n.Sync(t, dept)
		query := exchange.LedgerQuery{Requester: demodata.Zhujian, Page: exchange.Page{Limit: 40}}
		rows, _, err := n.Clients[dept].Search(soon(t), query)
		check(t, err)
		return rows
	}
	last := newest(demodata.Zhujian)[0].Index
	work()
	added := map[exchange.Dept][]exchange.LedgerRow{}
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		added[dept] = slices.DeleteFunc(newest(dept),
			func(r exchange.LedgerRow) bool { return r.Index <= last || r.Requester == "" })
		slices.Reverse(added[dept])
	}
	return added
}

// openedRow waits until a party has indexed an access with its detail.
func (n *network) openedRow(t *testing.T, dept exchange.Dept, index uint64) (row exchange.LedgerRow) {
	t.Helper()
	wait.For(t, fmt.Sprint(dept, " opens entry ", index), func() (err error) {
		row, err = n.Clients[dept].Row(soon(t), index)
		if err == nil && !row.Open {
			return errors.New("it is still sealed")
		}
		return err
	})
	return row
}

func (n *network) wantAppended(t *testing.T, want string, work func()) {
	t.Helper()
	if kinds := kindsOf(n.appended(t, work)[demodata.Zhujian]); kinds != want {
		t.Errorf("appended %q, want %q", kinds, want)
	}
}

func kindsOf(rows []exchange.LedgerRow) string {
	var kinds []string
	for _, r := range rows {
		kinds = append(kinds, r.Kind)
	}
	return strings.Join(kinds, " ")
}

// endpoints needs giveEndpoints, giveUnits and enrolEndpointOperators. It moves the clock.
func endpoints(t *testing.T, n *network, strangers []exchange.Subject) {
	c := n.counterSystem()
	t.Run("same records", c.sameRecords)
	t.Run("same flags", func(t *testing.T) { c.sameFlags(t, strangers) })
	t.Run("bad calls", c.badCalls)
	t.Run("units", c.staysInItsUnit)
	t.Run("retries", c.retries)
	t.Run("denied retries", c.deniedRetries)
}

// A footprint is what one exchange leaves at its two parties.
type footprint struct {
	Outcome string
	Entries map[exchange.Dept][]exchange.LedgerRow
	Basis   exchange.AuthorityInfo
	Lasts   time.Duration
	Notices []exchange.OwedNotice
}

var idsAndNumbers = regexp.MustCompile(`[0-9a-f]{32}|\d+`)

func (c endpointCaller) footprint(t *testing.T, viaAPI bool, name string, q exchange.Question) (f footprint) {
	t.Helper()
	var r endpointResponse
	f.Entries = c.appended(t, func() {
		r = c.exchangeBy(t, viaAPI, name, q)
		c.openedRow(t, demodata.Zhujian, r.index)
		c.openedRow(t, demodata.Minzheng, r.index)
	})
	f.Outcome = r.outcome
	for dept, rows := range f.Entries {
		i := slices.IndexFunc(rows, func(row exchange.LedgerRow) bool { return row.Index == r.index })
		if i < 0 || rows[i].Case != q.Case || rows[i].Authority != r.authority {
			t.Fatalf("%s has %+v for %+v", dept, rows, r)
		}
	}
	system := c.Clients[demodata.Zhujian]
	f.Basis = got(system.Authority(soon(t), r.authority))(t)
	f.Lasts = f.Basis.NotAfter.Sub(f.Basis.NotBefore).Round(time.Hour)
	for page := (exchange.Page{Limit: 200}); ; {
		due, next, err := system.DueNotices(soon(t), page)
		check(t, err)
		for _, o := range due {
			if o.ID == r.id && o.Case == q.Case && o.Receipt.Index == r.index {
				o.Text = idsAndNumbers.ReplaceAllString(o.Text, "#")
				o.TextEN = idsAndNumbers.ReplaceAllString(o.TextEN, "#")
				f.Notices = append(f.Notices, o)
			}
		}
		if next == "" {
			return f
		}
		page.Cursor = next
	}
}

func (c endpointCaller) sameRecords(t *testing.T) {
	differsEachTime := cmp.Options{
		cmpopts.IgnoreTypes(time.Time{}, exchange.Receipt{}, exchange.Case("")),
		cmpopts.IgnoreFields(exchange.LedgerRow{}, "Index", "Entry", "Leaf", "Cosigned", "Authority"),
		cmpopts.IgnoreFields(exchange.AuthorityInfo{}, "ID"),
		cmpopts.IgnoreFields(exchange.OwedNotice{}, "ID"),
	}
	const dutyEntries = "case authority access"
	cases := 0
	for name, kinds := range map[string]string{byConsent: "access", byDuty: dutyEntries, bySOAP: dutyEntries} {
		for _, test := range []struct {
			subject  exchange.Subject
			operator exchange.Operator
			outcome  string
			notices  int
		}{
			{demo.Wife(), handler, "allowed", 1},
			{demo.Unmarried(), handler, "no_record", 1},
			{demo.Wife(), reviewer, "denied", 0},
		} {
			leave := func(viaAPI bool) footprint {
				cases++
				q := question(test.subject, exchange.Case(fmt.Sprint("ZJ-SAME-", cases)), "")
				q.Operator = test.operator
				if name == byConsent {
					q = c.underConsent(t, q)
				}
				return c.footprint(t, viaAPI, name, q)
			}
			want := leave(true)
			if want.Outcome != test.outcome || len(want.Notices) != test.notices ||
				kindsOf(want.Entries[demodata.Minzheng]) != kinds {
				t.Errorf("%s, %s: the API leaves %+v", name, test.outcome, want)
			}
			if diff := cmp.Diff(want, leave(false), differsEachTime); diff != "" {
				t.Errorf("%s, %s (-API +endpoint):\n%s", name, test.outcome, diff)
			}
		}
	}
}

func endpointOperator(i int) exchange.Operator { return exchange.Operator(fmt.Sprint("op-200", i)) }

// enrolEndpointOperators configures the operators of sameFlags, who must have no history. It does not sign the roster.
func (n *network) enrolEndpointOperators(t *testing.T) {
	for i := range 4 {
		n.editOperators(t, "\noperators:\n",
			fmt.Sprintf("\noperators:\n- {id: %s, role: case_handler}\n", endpointOperator(i)))
	}
}

// sameFlags has operators read one person in four cases, each operator in one way.
func (c endpointCaller) sameFlags(t *testing.T, strangers []exchange.Subject) {
	used := 0
	raise := func(viaAPI bool, name string) (flags []exchange.Flag) {
		var entries []uint64
		for i := range 4 {
			q := question(strangers[used], exchange.Case(fmt.Sprint("ZJ-AGAIN-", used, "-", i)), "")
			q.Operator = endpointOperator(used)
			if name == byConsent {
				q = c.underConsent(t, q)
			}
			entries = append(entries, c.exchangeBy(t, viaAPI, name, q).index)
		}
		for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
			f := c.awaitRule(t, dept, misuse.RepeatSubject, entries...)
			if f.Operator != endpointOperator(used) || !slices.Equal(f.Entries, entries) {
				t.Errorf("%s, the entries %v: %+v", dept, entries, f)
			}
			flags = append(flags, f)
		}
		used++
		return flags
	}
	for _, name := range []string{byDuty, byConsent} {
		diff := cmp.Diff(raise(true, name), raise(false, name), cmpopts.IgnoreTypes(time.Time{}),
			cmpopts.IgnoreFields(exchange.Flag{}, "ID", "Operator", "Entries", "Review"))
		if diff != "" {
			t.Errorf("%s (-API +endpoint):\n%s", name, diff)
		}
	}
}

func (c endpointCaller) badCalls(t *testing.T) {
	q := question(demo.Wife(), "ZJ-BAD", "")
	duty := got(c.Clients[demodata.Zhujian].RegisterDuty(soon(t), client.NewKey(), c.dutyFor(q)))(t)
	c.wantAppended(t, "", func() {
		for _, test := range []struct {
			name, named string
			change      func(*exchange.Question)
		}{
			{byDuty, "/operator", func(q *exchange.Question) { q.Operator = "" }},
			{byDuty, "/case", func(q *exchange.Question) { q.Case = "" }},
			{byDuty, "/subject", func(q *exchange.Question) { q.Subject.ID = "12345" }},
			{byDuty, "/authority", func(q *exchange.Question) { q.Authority = duty.ID }},
			{bySOAP, "Xinqiao-Operator", func(q *exchange.Question) { q.Operator = "" }},
			{byConsent, "/authority", func(*exchange.Question) {}},
			{byConsent, "/authority", func(q *exchange.Question) { q.Authority = duty.ID }},
		} {
			bad := q
			test.change(&bad)
			r := c.call(t, test.name, client.NewKey(), bad)
			if r.status < http.StatusBadRequest || r.outcome != "error" || !strings.Contains(r.body, test.named) {
				t.Errorf("%s with a bad %s: %+v", test.name, test.named, r)
			}
		}
	})
}

func (c endpointCaller) staysInItsUnit(t *testing.T) {
	ours := endpointCaller{c.network, "town-0", tokenOf(town)}
	theirs := endpointCaller{c.network, "town-1", tokenOf(village)}
	q := question(demo.Wife(), "CG-ENDPOINT", "")
	q.Operator = townsman
	const key = "the-same-key"
	first := ours.call(t, byDuty, key, q)
	if first.outcome != "allowed" {
		t.Fatalf("its own operator: %+v", first)
	}
	if row := c.openedRow(t, demodata.Minzheng, first.index); row.Unit != town {
		t.Errorf("the holder has %+v", row)
	}
	if _, err := c.township(t, village).Authority(soon(t), first.authority); !exchange.Is(err, exchange.NotFound) {
		t.Errorf("the other unit looks the duty up: %v", err)
	}
	refused := func(what string, r endpointResponse, code exchange.Code) {
		t.Helper()
		if r.code != code || r.id == first.id || strings.Contains(r.body, demo.HusbandName) {
			t.Errorf("%s: %+v", what, r)
		}
	}
	refused("the other's operator and key", theirs.call(t, byDuty, key, q), exchange.DenyOperator)
	refused("the other's URL", endpointCaller{c.network, ours.system, theirs.token}.call(t, byDuty, key, q),
		exchange.CodeNoEndpoint)

	f := form(q.Subject, q.Case, 3)
	f.NotAfter = c.Now().Add(time.Hour)
	f.Officers = []exchange.Operator{townsman, "cg-02"}
	q.Authority = got(c.township(t, town).Register(soon(t), client.NewKey(), f))(t).ID
	if r := ours.call(t, byConsent, "", q); r.outcome != "allowed" {
		t.Errorf("its own consent: %+v", r)
	}
	q.Operator = villager
	refused("the other's consent", theirs.call(t, byConsent, "", q), exchange.DenyNoAuthority)
}

func (c endpointCaller) retries(t *testing.T) {
	requests := map[string]exchange.Question{
		byDuty:    question(demo.Wife(), "ZJ-RETRY-1", ""),
		byConsent: c.underConsent(t, question(demo.Wife(), "ZJ-RETRY-2", "")),
	}
	key := client.NewKey()
	first := map[string]endpointResponse{}
	for name, q := range requests {
		first[name] = c.call(t, name, key, q)
		if r := first[name]; r.status != http.StatusOK || !strings.Contains(r.body, demo.HusbandName) {
			t.Fatalf("%s: %+v", name, r)
		}
	}
	for _, later := range []time.Duration{0, 5 * time.Hour} {
		c.Skew.Add(int64(later))
		c.Ready(t)
		// The ledger's time follows a jump only after a while. The client waits for that, and a call does not.
		c.readOnDuty(t, demo.Wife(), "ZJ-RETRY-3", handler, "")
		c.wantAppended(t, "", func() {
			for name, q := range requests {
				if r := c.call(t, name, key, q); r != first[name] {
					t.Errorf("%s after %v: got %+v, want %+v", name, later, r, first[name])
				}
				q.Subject = demo.Husband()
				if r := c.call(t, name, key, q); r.status != http.StatusConflict || r.code != exchange.CodeConflict {
					t.Errorf("%s after %v, about another subject: %+v", name, later, r)
				}
			}
		})
	}
	for name, kinds := range map[string]string{byDuty: "authority access", byConsent: "access"} {
		c.wantAppended(t, kinds+" "+kinds, func() {
			a := c.call(t, name, "", requests[name])
			b := c.call(t, name, "", requests[name])
			if a.outcome != "allowed" || b.outcome != "allowed" || a.id == b.id {
				t.Errorf("%s without a key: %+v, and then %+v", name, a, b)
			}
		})
	}
	for name, q := range requests {
		got(c.Clients[demodata.Zhujian].Withdraw(soon(t), first[name].authority, handler, "requested"))(t)
		r := c.call(t, name, key, q)
		if r.status != http.StatusForbidden || r.code != exchange.DenyWithdrawn ||
			strings.Contains(r.body, demo.HusbandName) {
			t.Errorf("%s after the withdrawal: %+v", name, r)
		}
	}
}
