package scenario_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/testkit/wait"
)

// eventsWorld is a cluster in which zhujian has three more systems: sms, other, and a unit's township.
type eventsWorld struct {
	*nodetest.Cluster
	t        *testing.T
	receiver *eventsReceiver
}

func (w eventsWorld) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w eventsWorld) run(name string, test func(eventsWorld)) {
	w.t.Run(name, func(t *testing.T) { test(eventsWorld{w.Cluster, t, w.receiver}) })
}

func eventsSecret(b byte) string {
	return "whsec_" + base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{b}, 32))
}

type eventsDelivery struct {
	Headers map[string]string `json:"headers"`
	Body    string            `json:"body"`
	event   exchange.Event
}

// eventsReceiver accepts webhooks at /ok, except those of the type reject, and never answers at /hang.
type eventsReceiver struct {
	mu       sync.Mutex
	reject   exchange.EventType
	accepted []eventsDelivery
	syslog   []byte // of zhujian and minzheng
}

func (r *eventsReceiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body)
	if req.URL.Path == "/hang" {
		<-req.Context().Done()
		return
	}
	req.Body = io.NopCloser(bytes.NewReader(body))
	e, err := client.VerifyWebhook(eventsSecret(1), req)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil || e.Type == r.reject {
		w.WriteHeader(http.StatusUnprocessableEntity)
		return
	}
	d := eventsDelivery{map[string]string{}, string(body), e}
	for name := range req.Header {
		d.Headers[strings.ToLower(name)] = req.Header.Get(name)
	}
	r.accepted = append(r.accepted, d)
}

func (r *eventsReceiver) deliveries() []eventsDelivery {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.accepted)
}

func (r *eventsReceiver) rejects(t exchange.EventType) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reject = t
}

func (w eventsWorld) configure(dept exchange.Dept, edit func(*host.Config)) {
	w.t.Helper()
	cfg := w.Config(w.t, dept)
	edit(&cfg)
	text, err := yaml.Marshal(cfg)
	w.must(err)
	w.must(os.WriteFile(w.Site(dept).Config, text, 0o600))
}

func (w eventsWorld) writeSecrets(secrets ...string) {
	w.must(os.WriteFile(filepath.Join(w.NodeDir(demodata.Zhujian), "hook.secret"),
		[]byte(strings.Join(secrets, "\n")), 0o600))
}

// system returns the client of one of zhujian's added systems.
func (w eventsWorld) system(name string) *client.Client {
	roots := w.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs
	return client.New(w.Site(demodata.Zhujian).URL, roots, "token-of-"+name)
}

func eventsStart(t *testing.T) eventsWorld {
	receiver := &eventsReceiver{}
	hooks := httptest.NewTLSServer(receiver)
	t.Cleanup(hooks.Close) // after the nodes have stopped
	collector := receiver.collectSyslog(t)
	w := eventsWorld{nodetest.NewTLS13(t), t, receiver} // webhooks are verified by the real clock
	w.writeSecrets(eventsSecret(1))
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: hooks.Certificate().Raw})
	w.must(os.WriteFile(filepath.Join(w.NodeDir(demodata.Zhujian), "hook.pem"), ca, 0o600))

	hook := func(path string) *webhook.Config {
		return &webhook.Config{URL: hooks.URL + path, SecretFile: "hook.secret", CA: "hook.pem"}
	}
	w.configure(demodata.Zhujian, func(cfg *host.Config) {
		add := func(name string, unit exchange.Unit, hook *webhook.Config, scopes ...server.Scope) {
			cfg.Systems = append(cfg.Systems, host.System{Name: name, Unit: unit, Scopes: scopes, Webhook: hook,
				Token: fmt.Sprintf("%x", gm.Emmansun().Sum([]byte("token-of-"+name))), Expires: cfg.Systems[0].Expires})
		}
		cfg.Operators = append(cfg.Operators, host.Operator{ID: "op-east", Role: "case_handler", Unit: "east"})
		cfg.Systems[0].Webhook = hook("/ok")
		cfg.Syslog = collector
		add("sms", "", hook("/hang"), server.ScopeNotice)
		add("other", "", nil, server.ScopeExchange)
		add("township", "east", nil, server.ScopeExchange, server.ScopeConsent, server.ScopePortal, server.ScopeNotice)
	})
	w.configure(demodata.Minzheng, func(cfg *host.Config) { cfg.CallBacks, cfg.Syslog = new(uint8(100)), collector })
	w.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe)
	w.Ready(t)
	return w
}

// consent registers a consent for one field, and returns the request on it with the text that the subject read.
func (w eventsWorld) consent(by *client.Client, holder exchange.Dept, item exchange.Item, s exchange.Subject,
	field exchange.Field, periodic bool, reads uint32) (exchange.Question, string) {
	w.t.Helper()
	view := exchange.View{Field: field, Mode: exchange.Value}
	q := exchange.Question{Holder: holder, Item: item, Subject: s, Views: []exchange.View{view}, Operator: "op-0417",
		Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter, Case: exchange.Case("CANARY-" + client.NewKey()[:8])}
	form := exchange.ConsentForm{Channel: "authenticated", Evidence: demo.NewScan(),
		Covered: exchange.Covered{Provider: holder, Subject: s, Matter: q.Matter, Case: q.Case, Periodic: periodic,
			Purposes: []exchange.Purpose{q.Purpose}, Views: []exchange.ItemView{{Item: item, View: view}},
			NotAfter: w.Now().Add(24 * time.Hour), MaxReads: reads}}
	notice, shown, err := by.In("en").Notice(w.t.Context(), form.Covered, "")
	w.must(err)
	form.Notice = notice
	record, err := by.Register(w.t.Context(), client.NewKey(), form)
	w.must(err)
	q.Authority = record.ID
	return q, shown
}

func (w eventsWorld) ask(by *client.Client, q exchange.Question) exchange.Answer {
	w.t.Helper()
	a, err := by.Ask(w.t.Context(), client.NewKey(), q)
	if err != nil || a.Outcome != exchange.Allowed {
		w.t.Fatalf("ask: %+v, %v", a, err)
	}
	return a
}

// all reads a system's journal in small pages. Once the clock has passed the journal's retention, events can expire
// between two pages. It then starts again, as the error tells a client to.
func (w eventsWorld) all(by *client.Client) (list []exchange.Event) {
	w.t.Helper()
	for page := (exchange.EventPage{More: true}); page.More; {
		var err error
		page, err = by.Events(w.t.Context(), exchange.Page{Cursor: page.Next, Limit: 7})
		if exchange.Is(err, exchange.Expired) && time.Duration(w.Skew.Load()) > event.Retention {
			return w.all(by)
		}
		w.must(err)
		list = append(list, page.Events...)
	}
	return list
}

func (w eventsWorld) count(by *client.Client, t exchange.EventType, ref string) int {
	return len(slices.DeleteFunc(w.all(by), func(e exchange.Event) bool { return e.Type != t || e.Ref != ref }))
}

// await waits until a system has exactly n events of a type about ref.
func (w eventsWorld) await(by *client.Client, n int, t exchange.EventType, ref string) {
	w.t.Helper()
	wait.Until(w.t, fmt.Sprint(n, " ", t), func() bool { return w.count(by, t, ref) >= n })
	if got := w.count(by, t, ref); got != n {
		w.t.Errorf("%d events %s, want %d", got, t, n)
	}
}

// TestPrivacyEvents produces each kind of event on real nodes, checks who gets it by cursor, stream and webhook, and
// then looks for personal data in everything that left the node or lies on its disk.
func TestPrivacyEvents(t *testing.T) {
	t.Parallel()
	w := eventsStart(t)
	counter := w.Clients[demodata.Zhujian]
	var streamed []exchange.Event
	var mu sync.Mutex
	ctx, cancel := context.WithCancel(t.Context())
	var streaming sync.WaitGroup
	streaming.Go(func() {
		_, _ = counter.Stream(ctx, "", func(e exchange.Event) error {
			mu.Lock()
			defer mu.Unlock()
			streamed = append(streamed, e)
			return nil
		})
	})
	defer streaming.Wait()
	defer cancel()

	w.run("producers", eventsProducers)
	w.run("dead letters", eventsDeadLetters)
	w.run("watches", eventsWatches)
	w.run("syslog", eventsSyslog)
	w.run("withdrawn access ends a stream", eventsStreamEnds)

	before := w.all(counter)
	w.Stop(t, demodata.Zhujian) // with an open stream, and a webhook that hangs
	w.Start(t, demodata.Zhujian)
	w.Ready(t)
	w.run("rotation of secrets", eventsRotation)
	awaitStream := func(want []exchange.Event) (all []exchange.Event) {
		wait.For(t, "the stream has the journal", func() error {
			mu.Lock()
			defer mu.Unlock()
			if all = slices.Clone(streamed); len(all) < len(want) || !slices.Equal(all[:len(want)], want) {
				return fmt.Errorf("streamed %v, want %v", all, want)
			}
			return nil
		})
		return all
	}
	passDeadlines := eventsDeadlines(w)
	journal := w.all(counter)
	if !slices.Equal(journal[:len(before)], before) {
		t.Errorf("the restart changed the journal from %v to %v", before, journal)
	}
	awaitStream(journal)

	w.run("deadlines", passDeadlines) // from here on, the earlier events may expire
	kept := w.all(counter)
	wait.Until(t, "the stream has the newest event", func() bool {
		return slices.Contains(awaitStream(journal), kept[len(kept)-1])
	})
	journal = awaitStream(journal)
	if from := slices.Index(journal, kept[0]); from < 0 || !slices.Equal(journal[from:][:len(kept)], kept) {
		t.Errorf("streamed %v, which lacks %v", journal, kept)
	}
	seen := map[string]bool{}
	for _, e := range journal {
		if seen[e.ID] {
			t.Errorf("event %+v is journalled twice", e)
		}
		seen[e.ID] = true
	}

	places := map[string][]byte{"log": w.Log.Bytes()}
	for _, dept := range w.Running() {
		_, places["events of "+string(dept)] = w.Call(t, dept, "GET", "/api/v1/events?limit=200", "", nil)
		_, places["watches of "+string(dept)] = w.Call(t, dept, "GET", "/api/v1/watches", "", nil)
		_, places["metrics of "+string(dept)] = w.Call(t, dept, "GET", "/metrics", "", nil)
		maps.Copy(places, nodetest.Files(t, w.Config(t, dept).Data))
	}
	places["syslog"] = w.receiver.syslogText()
	places["stream"], _ = json.Marshal(journal)
	places["webhooks"], _ = json.Marshal(w.receiver.deliveries())
	for place, content := range places {
		for _, canary := range []string{demo.Wife().ID, demo.Widow().ID, demo.HusbandName, demo.WidowName, "CANARY-",
			eventsSecret(1)} {
			if bytes.Contains(content, []byte(canary)) {
				t.Errorf("%s has %q", place, canary)
			}
		}
	}
	w.run("a restored requester", eventsRestoredRequester)
}

func (w eventsWorld) fileCorrection(a exchange.Answer) exchange.Correction {
	filed, err := w.Clients[demodata.Zhujian].FileCorrection(w.t.Context(), exchange.CorrectionForm{Exchange: a.ID,
		Field: "spouse_name", Value: "CANARY-value", Evidence: []string{strings.Repeat("5a", 32)}, Wish: "CANARY-wish"})
	w.must(err)
	return filed
}

func eventsProducers(w eventsWorld) {
	ctx, counter, holder := w.t.Context(), w.Clients[demodata.Zhujian], w.Clients[demodata.Minzheng]
	other, township, sms := w.system("other"), w.system("township"), w.system("sms")
	marriage := func(by *client.Client) exchange.Question {
		q, _ := w.consent(by, demodata.Minzheng, demodata.MarriageRecord, demo.Wife(), "spouse_name", false, 5)
		return q
	}
	q, second, units := marriage(counter), marriage(counter), marriage(township)
	mine, others := w.ask(counter, q), w.ask(other, second)

	licence, err := holder.IssueLicence(ctx, exchange.LicenceForm{Item: demodata.AssistanceCertificate,
		Subject: demo.Widow(),
		Serial:  "A", Type: demodata.Catalogue(demodata.Minzheng)[0].Provider + "001", Fields: []exchange.LicenceField{
			{Field: "name", Value: demo.WidowName}, {Field: "household_size", Value: "1"},
			{Field: "monthly_amount", Value: "900"}, {Field: "scan"}}})
	w.must(err)
	shows, _ := w.consent(counter, demodata.Minzheng, demodata.AssistanceCertificate, demo.Widow(), "household_size",
		false, 5)
	shown := w.ask(counter, shows)
	for i, state := range []exchange.LicenceState{exchange.LicenceSuspended, exchange.LicenceRevoked} {
		_, err = holder.ChangeLicence(ctx, exchange.LicenceChange{ID: licence.ID, State: state, Reason: "review"})
		w.must(err)
		w.await(counter, i+1, exchange.EventLicenceLapsed, shown.ID)
	}

	filed := w.fileCorrection(mine)
	w.await(holder, 1, exchange.EventCorrectionFiled, filed.ID)
	_, err = holder.AnswerCorrection(ctx, filed.ID, exchange.CorrectionRuling{State: exchange.CorrectionDone})
	w.must(err)
	w.await(counter, 1, exchange.EventCorrectionAnswered, filed.ID)
	w.await(counter, 1, exchange.EventExchangeCorrected, mine.ID)
	w.await(other, 1, exchange.EventExchangeCorrected, others.ID) // which filed nothing
	w.await(sms, 1, exchange.EventNoticeDue, mine.ID)

	w.await(holder, 1, exchange.EventConfirmationDue, q.Authority)
	for id, given := range map[string]bool{q.Authority: true, shows.Authority: false} {
		_, err = holder.Confirm(ctx, id, exchange.Reply{Given: given, Channel: "sms"})
		w.must(err)
	}
	_, err = township.Withdraw(ctx, units.Authority, "", "moved")
	w.must(err)
	w.await(counter, 1, exchange.EventAuthorityConfirmed, q.Authority)
	w.await(counter, 1, exchange.EventAuthorityDisowned, shows.Authority)
	for _, by := range []*client.Client{counter, township, holder} {
		w.await(by, 1, exchange.EventAuthorityWithdrawn, units.Authority)
	}

	if got := w.all(township); len(got) != 1 {
		w.t.Errorf("the unit sees %+v, want only its own withdrawal", got)
	}
	if got := w.all(other); len(got) != 1 || w.count(counter, exchange.EventExchangeCorrected, others.ID) != 0 {
		w.t.Errorf("a system's exchanges are not its own: other sees %+v", got)
	}
	got := w.all(sms)
	if slices.ContainsFunc(got, func(e exchange.Event) bool { return e.Type != exchange.EventNoticeDue }) {
		w.t.Errorf("the scope notice shows %+v", got)
	}
	if _, err := counter.Events(ctx, exchange.Page{Cursor: "yesterday"}); !exchange.Is(err, exchange.Invalid) {
		w.t.Errorf("a made-up cursor: %v", err)
	}
	w.awaitWebhooks()
}

// awaitWebhooks waits until the counter's webhook has the counter's events, in order. That of sms hangs meanwhile.
func (w eventsWorld) awaitWebhooks() {
	wait.For(w.t, "the webhook has the journal", func() error {
		var got []exchange.Event
		for _, d := range w.receiver.deliveries() {
			got = append(got, d.event)
		}
		if want := w.all(w.Clients[demodata.Zhujian]); !slices.Equal(got, want) {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

func (w eventsWorld) withdrawNew() (id string) {
	counter := w.Clients[demodata.Zhujian]
	q, _ := w.consent(counter, demodata.Renshe, demodata.InsuranceRecord, demo.Wife(), "status", false, 1)
	_, err := counter.Withdraw(w.t.Context(), q.Authority, "", "moved")
	w.must(err)
	return q.Authority
}

func eventsDeadLetters(w eventsWorld) {
	ctx, counter := w.t.Context(), w.Clients[demodata.Zhujian]
	w.receiver.rejects(exchange.EventAuthorityWithdrawn)
	first, _, _ := w.withdrawNew(), w.withdrawNew(), w.withdrawNew()
	var page exchange.DeadLetterPage
	wait.Until(w.t, "three dead letters", func() bool {
		page, _ = counter.DeadLetters(ctx, exchange.Page{})
		return len(page.DeadLetters) == 3
	})
	letter := page.DeadLetters[0]
	if letter.Event.Ref != first || letter.Error != "HTTP status 422" {
		w.t.Errorf("the first dead letter is %+v", letter)
	}
	_, metrics := w.Call(w.t, demodata.Zhujian, "GET", "/metrics", "", nil)
	if !bytes.Contains(metrics, []byte("\nxinqiao_webhook_dead_letters 3\n")) {
		w.t.Error("the metrics do not count three dead letters")
	}
	if bytes.Contains(metrics, []byte("\nxinqiao_webhook_backlog 0\n")) {
		w.t.Error("the metrics lack the backlog of the webhook that hangs")
	}
	if err := w.system("other").Discard(ctx, letter.Event.ID); !exchange.Is(err, exchange.NotFound) {
		w.t.Errorf("another system discards a dead letter: %v", err)
	}
	if err := counter.Redeliver(ctx,
		letter.Event.ID); err == nil || exchange.AsError(err).Code != exchange.CodeWebhook {
		w.t.Errorf("a redelivery that is rejected: %v", err)
	}
	w.receiver.rejects("")
	w.must(counter.Redeliver(ctx, letter.Event.ID))
	socket := admin.NewClient(w.Config(w.t, demodata.Zhujian).Data)
	settled, err := admin.SettleDeadLetters().Call(ctx, socket, admin.DeadLetterAct{System: "counter"})
	left, listErr := admin.ListDeadLetters().Call(ctx, socket, "")
	if err = cmp.Or(err, listErr); err != nil || settled.Count != 2 || len(left.DeadLetters) != 0 {
		w.t.Errorf("redelivered %d and left %+v: %v", settled.Count, left, err)
	}
	w.awaitWebhooks()
}

func eventsStreamEnds(w eventsWorld) {
	req, err := http.NewRequestWithContext(w.t.Context(), "GET", w.Site(demodata.Zhujian).URL+"/api/v1/events/stream",
		nil)
	w.must(err)
	req.Header.Set("Authorization", "Bearer token-of-other")
	req.Header.Set("Last-Event-ID", w.all(w.system("other"))[0].Cursor)
	res, err := w.HTTP.Do(req)
	w.must(err)
	defer res.Body.Close()
	w.configure(demodata.Zhujian, func(cfg *host.Config) {
		cfg.Systems = slices.DeleteFunc(cfg.Systems, func(s host.System) bool { return s.Name == "other" })
	})
	_, err = w.Nodes[demodata.Zhujian].ReloadSystems(w.t.Context())
	w.must(err)
	if rest, err := io.ReadAll(res.Body); err != nil || !bytes.HasPrefix(rest, []byte(": keep-alive\nid: ")) {
		w.t.Errorf("the stream ended with %q, %v", rest, err)
	}
	_, err = w.system("other").Stream(w.t.Context(), "", func(exchange.Event) error { return errors.New("an event") })
	if !exchange.Is(err, exchange.Unauthenticated) {
		w.t.Errorf("a removed system streams: %v", err)
	}
}

const eventsVerifyJS = `
const {Webhook} = require(process.argv[1]);
const {body, headers} = JSON.parse(require("fs").readFileSync(0, "utf8"));
for (const secret of process.argv.slice(2)) {
	try { console.log(new Webhook(secret).verify(body, headers).ref); } catch (e) { console.log("refused"); }
}`

func eventsRotation(w eventsWorld) {
	w.writeSecrets("not a secret")
	if _, err := w.Nodes[demodata.Zhujian].ReloadSystems(w.t.Context()); err == nil {
		w.t.Error("a malformed secret was loaded")
	}
	w.writeSecrets(eventsSecret(2), eventsSecret(1))
	change, err := w.Nodes[demodata.Zhujian].ReloadSystems(w.t.Context())
	if err != nil || !slices.Equal(change.Changed, []string{"counter", "sms"}) {
		w.t.Errorf("the reload reports %+v, %v", change, err)
	}
	ref := w.withdrawNew()
	var input []byte
	wait.Until(w.t, "the webhook has the withdrawal", func() bool {
		all := w.receiver.deliveries()
		i := slices.IndexFunc(all, func(d eventsDelivery) bool { return d.event.Ref == ref })
		if i >= 0 {
			input, _ = json.Marshal(all[i])
		}
		return i >= 0
	})
	e2etest.Run(w.t, "npm verifies both secrets", func(t *testing.T) {
		library := must(filepath.Abs("../../../.ci/node_modules/standardwebhooks"))(t)
		if _, err := os.Stat(library); err != nil {
			t.Skip("standardwebhooks is not installed")
		}
		cmd := exec.CommandContext(t.Context(), "node", "-e", eventsVerifyJS, library,
			eventsSecret(1), eventsSecret(2), eventsSecret(3))
		cmd.Stdin = bytes.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != ref+"\n"+ref+"\nrefused\n" {
			t.Errorf("standardwebhooks: %v\n%s", err, out)
		}
	}, "node")
}

// eventsDeadlines starts two deadlines, and returns the test that lets them pass.
func eventsDeadlines(w eventsWorld) func(eventsWorld) {
	counter := w.Clients[demodata.Zhujian]
	q, _ := w.consent(counter, demodata.Minzheng, demodata.MarriageRecord, demo.Husband(), "spouse_name", false, 1)
	a := w.ask(counter, q)
	filed := w.fileCorrection(a)
	w.await(w.Clients[demodata.Minzheng], 1, exchange.EventCorrectionFiled, filed.ID)
	if w.count(counter, exchange.EventDisposalDue, a.ID) > 0 ||
		w.count(counter, exchange.EventCorrectionOverdue, filed.ID) > 0 {
		w.t.Error("an event came before its deadline")
	}
	return func(w eventsWorld) {
		w.Skew.Store(int64(31 * 24 * time.Hour))
		w.await(counter, 1, exchange.EventDisposalDue, a.ID)
		w.await(counter, 1, exchange.EventCorrectionOverdue, filed.ID)
		w.await(w.Clients[demodata.Minzheng], 1, exchange.EventCorrectionOverdue, filed.ID)
	}
}
