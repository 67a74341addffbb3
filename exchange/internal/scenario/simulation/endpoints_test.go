//go:build long && !race

package simulation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
)

const (
	dutyLife = 24 // the hours for which the duty of an endpoint's call lasts

	soapEnvelope = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>%s</s:Body></s:Envelope>`
	soapRequest  = `<query><ywlx>%s</ywlx><sfzh>%s</sfzh></query>`

	queryInGBK    = "\xb2\xe9\xd1\xaf"         // 查询
	noRecordInGBK = "\xce\xde\xbc\xc7\xc2\xbc" // 无记录
)

func endpointActions() []action {
	type s = simulation
	return []action{
		{"call an endpoint", 4, (*s).callEndpoint, []string{"other person", "twice", "denied first"}},
		{"interrupt an endpoint", 2, (*s).interruptEndpoint, nil},
		{"replace an endpoint", 1, (*s).replaceEndpoint, nil},
	}
}

func dutyStatutes() []exchange.Statute {
	return []exchange.Statute{{Act: "政务数据共享条例", Article: "第二十四条", Duty: "资格核定"}}
}

// endpointFor returns a plain endpoint for a consent, or one that speaks SOAP in GBK for a duty.
func endpointFor(it item, kind string) exchange.Endpoint {
	e := exchange.Endpoint{Name: it.fileName() + "-" + kind, Holder: exchange.Dept(it.holder),
		Item: exchange.Item(it.name), Fields: []exchange.EndpointField{{Field: "value", Mode: exchange.Value}},
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Basis: "consent"}
	if kind == "duty" {
		e.Basis = "statutory_duty"
		e.Statutes = dutyStatutes()
		e.Encoding = "gbk"
		e.Request = fmt.Sprintf(soapEnvelope, fmt.Sprintf(soapRequest, "查询", "{subject}"))
		e.Allowed = fmt.Sprintf(soapEnvelope, `<result><jg>成功</jg><z>{value}</z></result>`)
		e.NoRecord = fmt.Sprintf(soapEnvelope, `<result><jg>无记录</jg></result>`)
	}
	return e
}

func spareName(n int) string { return fmt.Sprint("spare-", n) }

// endpoints returns those of the requester's main system: two for each register, and the spare one that is in force.
func (s *simulation) endpoints() []exchange.Endpoint {
	spare := endpointFor(items()[0], "consent")
	spare.Name = spareName(s.removedEndpoints)
	list := []exchange.Endpoint{spare}
	for _, it := range itemsOf(registerItem) {
		list = append(list, endpointFor(it, "consent"), endpointFor(it, "duty"))
	}
	return list
}

// An endpointCall is what an old system sends, and keeps in order to retry.
type endpointCall struct {
	basis      *basis
	record     record
	clerk, key string
}

type endpointReply struct {
	status int
	header http.Header
	body   string
}

func (r endpointReply) code() exchange.Code { return exchange.Code(r.header.Get("Xinqiao-Error-Code")) }

func (s *simulation) postToEndpoint(name, body string, header http.Header) endpointReply {
	url := s.site(requester).URL + "/api/v1/endpoints/" + s.config(requester).Systems[0].Name + "/" + name
	req := must(http.NewRequestWithContext(s.ctx, http.MethodPost, url, strings.NewReader(body)))
	req.Header = header
	req.Header.Set("Authorization", "Bearer "+s.site(requester).Token)
	resp := must(s.RoundTrip(req))
	return endpointReply{resp.StatusCode, resp.Header, must(readPage(resp, nil)).body}
}

// post sends a call once. It writes and reads the messages without the product's templates.
func (s *simulation) post(c *endpointCall) endpointReply {
	b := c.basis
	name := endpointFor(b.item, b.kind).Name
	header := http.Header{"Idempotency-Key": {c.key}}
	if b.kind == "consent" {
		header.Set("Content-Type", "application/json")
		return s.postToEndpoint(name, string(must(json.Marshal(map[string]string{"subject": c.record.person.id,
			"operator": c.clerk, "case": b.number, "authority": b.id}))), header)
	}
	header.Set("Content-Type", "text/xml; charset=GBK")
	header.Set("Xinqiao-Operator", c.clerk)
	header.Set("Xinqiao-Case", b.number)
	body := fmt.Sprintf(soapEnvelope, fmt.Sprintf(soapRequest, queryInGBK, c.record.person.id))
	return s.postToEndpoint(name, body, header)
}

// sendCall is send for an endpoint. Like the client, it repeats a call only while the node asks for that.
func (s *simulation) sendCall(c *endpointCall) (exchange.Answer, error) {
	it := c.record.item
	s.dependOnItem(it)
	var r endpointReply
	wait.Until(s.t, "the call has a final response", func() bool {
		r = s.post(c)
		return r.header.Get("Retry-After") == "" || s.waitsForAdministrator(it, r.code())
	})
	c.basis.id = cmp.Or(c.basis.id, r.header.Get("Xinqiao-Authority"))
	return s.answerOf(r)
}

// answerOf converts a response for the checks of an exchange. Its whole body stands for the one field.
func (s *simulation) answerOf(r endpointReply) (exchange.Answer, error) {
	outcome := r.header.Get("Xinqiao-Outcome")
	a := exchange.Answer{ID: r.header.Get("Xinqiao-Exchange-Id"), Fields: []exchange.Disclosed{{Value: r.body}}}
	if receipt := r.header.Get("Xinqiao-Receipt"); receipt != "" {
		must(fmt.Sscanf(receipt, "index=%d", &a.Receipt.Index))
	}
	isResult := outcome == "allowed" || outcome == "no_record"
	saysNoRecord := strings.Contains(r.body, noRecordInGBK) || strings.Contains(r.body, `"outcome":"no_record"`)
	switch {
	case isResult != (r.status == http.StatusOK), !isResult && r.status < http.StatusBadRequest:
		s.violate(truthful, "an endpoint's status contradicts its outcome", r)
	case saysNoRecord != (outcome == "no_record"), (len(s.valuesIn(r.body)) > 0) != (outcome == "allowed"):
		s.violate(truthful, "an endpoint's message contradicts its outcome", r)
	case isResult && a.Receipt.Index == 0:
		s.violate(recorded, "an endpoint's result has no receipt", r)
	}
	switch outcome {
	case "allowed":
		a.Outcome = exchange.Allowed
	case "no_record":
		a.Outcome = exchange.NoRecord
	case "denied":
		a.Outcome = exchange.Refused
		a.Reasons = []exchange.Reason{{Code: r.code()}}
	default:
		return exchange.Answer{}, fmt.Errorf("status %d, %s: %q", r.status, r.code(), r.body)
	}
	return a, nil
}

// newDuty returns the duty that a call will register. It has one read, so other actions must not reuse it.
func (s *simulation) newDuty(st step) *basis {
	return &basis{record: st.record(), kind: "duty", number: st.caseNumber(), stored: s.step,
		expires: s.hour + dutyLife}
}

// callUnder is ask through an endpoint.
func (s *simulation) callUnder(st step, b *basis) *endpointCall {
	c := &endpointCall{basis: b, record: b.record, clerk: st.clerk, key: client.NewKey()}
	if st.slip == "other person" && b.kind == "consent" {
		c.record.person = st.other
	}
	if st.slip == "denied first" { // under a duty, the right call then takes over this one's
		mistyped := endpointCall{basis: b, record: c.record, clerk: "nobody-1", key: client.NewKey()}
		a, err := s.sendCall(&mistyped)
		if err == nil {
			s.accesses[access{c.record, b.number, a.Receipt.Index}] = true
		}
		s.checkAnswer(mistyped.clerk, b, c.record, &prohibition{revoked, "the operator is not on the roster"}, a, err)
	}
	prohibited := s.checkRequest(c.clerk, b, c.record)
	a, err := s.sendCall(c)
	if err == nil && st.slip == "twice" {
		s.checkRepeated(a, must(s.sendCall(c)))
	}
	if err == nil {
		s.accesses[access{c.record, b.number, a.Receipt.Index}] = true
	}
	if kept := s.checkAnswer(c.clerk, b, c.record, prohibited, a, err); kept != nil {
		s.responses = append(s.responses, kept)
		s.resend[kept] = func() string { return s.post(c).body }
	}
	return c
}

// retryCall sends a call again with its key. After a loss of data, that can be another access.
func (s *simulation) retryCall(c *endpointCall) {
	a, err := s.sendCall(c)
	if err == nil {
		s.accesses[access{c.record, c.basis.number, a.Receipt.Index}] = true
	}
	s.checkAnswer(c.clerk, c.basis, c.record, s.checkRequest(c.clerk, c.basis, c.record), a, err)
}

// callEndpoint makes a call under a duty, or under a consent that may have been used, withdrawn or lost before.
func (s *simulation) callEndpoint(st step) {
	n := s.turn(st)
	st.item = oneOf(s.rand, itemsOf(registerItem)...)
	if n%2 == 0 {
		s.callUnder(st, s.newDuty(st))
		return
	}
	earlier := filter(s.bases, func(b *basis) bool {
		return b.kind == "consent" && b.item.kind == registerItem && b.guardian == person{} && b.deferral == 0
	})
	if len(earlier) > 0 && n%4 == 3 {
		s.callUnder(st, recent(s.rand, earlier))
	} else {
		s.callUnder(st, s.register(st, "consent", longLife))
	}
	contract := s.browse(s.site(requester).URL)
	contract.token = s.site(requester).Token
	s.observeNone("the endpoints' contract", contract.get("/api/v1/endpoints/openapi.json").ok().body)
}

// interruptEndpoint puts withdrawals, the removal of an endpoint and a party's restore between calls and their retries.
// The backup is from before the calls or from after them. A party with a standby is taken over instead.
func (s *simulation) interruptEndpoint(st step) {
	n := s.turn(st)
	st = s.aboutRegister(st, s.rand.IntN(2))
	dept := []string{requester, st.item.holder}[n%2]
	backsUpFirst := dept != s.paired && s.rand.IntN(2) == 0
	if backsUpFirst {
		s.saveBackup(dept)
	}
	consent := s.register(st, "consent", longLife)
	withdrawn := []*endpointCall{s.callUnder(st, consent), s.callUnder(st, s.newDuty(st))}
	valid := s.callUnder(st, s.newDuty(st))
	if backsUpFirst && dept == requester {
		consent.stored++ // the model counts whole steps
		valid.basis.doubtful = true
	} else if !backsUpFirst && dept != s.paired {
		s.saveBackup(dept)
	}
	for _, c := range withdrawn {
		must(s.system(requester).Withdraw(s.ctx, c.basis.id, witnesses()[0], "requested"))
		c.basis.withdrawn = true
	}
	if dept == requester {
		s.replaceEndpoint(st)
	}

	if dept == s.paired {
		s.takeOver(st)
	} else {
		s.replaceDisk(dept)
	}
	s.tryRemovedEndpoints()
	for _, c := range append(withdrawn, valid) {
		s.retryCall(c)
	}
	s.callUnder(st, consent)
	s.callUnder(st, s.newDuty(st))
}

// replaceEndpoint removes the spare endpoint, and adds one under another name.
func (s *simulation) replaceEndpoint(step) {
	s.repair(requester)
	s.removedEndpoints++
	s.writeConfig(requester)
	must(call(s.town, requester, admin.ReloadSystems, admin.None{}))
	added := spareName(s.removedEndpoints)
	if s.signsSystems[requester] {
		if s.isServed(added) {
			s.violate(twoSign, "the operator alone has added an endpoint", added)
		}
		check(s.publishSystems(requester, bothAdministrators()))
	}
	s.awaitSystemsRecorded(requester)
	if !s.isServed(added) {
		check(fmt.Errorf("the endpoint %s is not served", added))
	}
	s.tryRemovedEndpoints()
}

// isServed sends an empty call. Only an endpoint in force goes on to find that the subject is missing.
func (s *simulation) isServed(name string) bool {
	r := s.postToEndpoint(name, "{}", http.Header{"Content-Type": {"application/json"}})
	if r.status != http.StatusBadRequest && r.code() != exchange.CodeNoEndpoint {
		check(fmt.Errorf("an empty call to %s: %+v", name, r))
	}
	return r.status == http.StatusBadRequest
}

func (s *simulation) tryRemovedEndpoints() {
	for n := range s.removedEndpoints {
		s.prohibited++
		if s.isServed(spareName(n)) {
			s.violate(revoked, "a removed endpoint is served", spareName(n))
		}
	}
}
