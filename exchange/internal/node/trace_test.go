package node_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/tracing"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

const (
	callersSpan  = "00f067aa0ba902b7"
	strangeTrace = "bad0bad0bad0bad0bad0bad0bad0bad0" // makes the service respond with a code that nobody has mapped
	handled      = "exchange request handled"
)

// withTraces makes a service log the trace headers that it receives, beside the nodes' lines.
func withTraces(log io.Writer, service http.Handler) http.HandlerFunc {
	logger := slog.New(slog.NewJSONHandler(log, nil))
	return func(w http.ResponseWriter, r *http.Request) {
		parent := r.Header.Get("Traceparent")
		if parent != "" {
			logger.Info("service called", "trace_id", parent[3:35], "headers", fmt.Sprint(r.Header))
		}
		if strings.Contains(parent, strangeTrace) {
			_, _ = io.WriteString(w, `{"code":"E999"}`)
			return
		}
		service.ServeHTTP(w, r)
	}
}

type logLine struct {
	Level, Msg, Department, Requester, Outcome, Code, Headers string

	Trace    string `json:"trace_id"`
	Exchange string `json:"exchange_id"`
}

// logLines returns the lines with a message that contain a text.
func (n *network) logLines(msg, text string) (lines []logLine) {
	for raw := range bytes.Lines(n.Log.Bytes()) {
		var line logLine
		if bytes.Contains(raw, []byte(text)) && json.Unmarshal(raw, &line) == nil && strings.Contains(line.Msg, msg) {
			lines = append(lines, line)
		}
	}
	return lines
}

// logLine waits for the first of logLines: the API logs a request after it has responded.
func (n *network) logLine(t *testing.T, msg, text string) logLine {
	t.Helper()
	wait.Until(t, "the log has "+msg+" with "+text, func() bool { return len(n.logLines(msg, text)) > 0 })
	return n.logLines(msg, text)[0]
}

// askTraced sends a request with a trace id, and returns the lines of the requester and the holder.
func (n *network) askTraced(
	t *testing.T, trace string, q exchange.Question, want int, header ...string,
) (requester, holder logLine, id string) {
	t.Helper()
	header = append(header, "Traceparent", "00-"+trace+"-"+callersSpan+"-01", "Tracestate", "vendor=private")
	status, body := n.Call(t, demodata.Zhujian, "POST", "/api/v1/exchanges", client.NewKey(), inJSON(t, q), header...)
	var response struct{ ID string }
	if err := json.Unmarshal(body, &response); err != nil || status != want {
		t.Fatalf("status %d: %s", status, body)
	}
	key := trace
	if status == http.StatusOK {
		key = response.ID
	}
	requester = n.logLine(t, "api request", key)
	holder = n.logLine(t, handled, key)
	if requester.Exchange == "" || holder.Exchange != requester.Exchange || holder.Trace != requester.Trace ||
		holder.Level != "INFO" || holder.Department != string(q.Holder) ||
		holder.Requester != string(demodata.Zhujian) {
		t.Errorf("the requester logs %+v, and the holder %+v", requester, holder)
	}
	return requester, holder, response.ID
}

// idAbout returns a trace id with the old form of a citizen number, which only the subject gives away.
func idAbout(s exchange.Subject) string { return "abcdef01a" + s.ID[:6] + s.ID[8:17] + "abcdef01" }

// consented registers a consent for one field, and returns the request for it.
func (n *network) consented(
	t *testing.T, number exchange.Case, holder exchange.Dept, item exchange.Item, field exchange.Field,
) exchange.Question {
	t.Helper()
	f := form(demo.Wife(), number, 5)
	f.Provider = holder
	f.Views = []exchange.ItemView{{Item: item, View: value(field)}}
	q := question(demo.Wife(), number, n.consent(t, f).ID)
	q.Holder = holder
	q.Item = item
	q.Views = []exchange.View{value(field)}
	return q
}

func tracedToTheSource(t *testing.T, n *network) {
	q := n.consented(t, "ZJ-TRACE", demodata.Shuiwu, demodata.IncomeCertificate, "year")
	trace := tracing.New().ID()
	if _, holder, id := n.askTraced(t, trace, q, 200); holder.Trace != trace || holder.Exchange != id ||
		holder.Outcome != "allowed" {
		t.Errorf("exchange %s: %+v", id, holder)
	}
	if h := n.logLine(t, "service called", trace).Headers; strings.Contains(h, callersSpan) ||
		strings.Contains(h, "private") {
		t.Errorf("the service gets more than the trace id: %s", h)
	}
	raw, _ := hex.DecodeString(trace)
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Shuiwu} {
		for path, content := range nodetest.Files(t, n.NodeDir(dept)) {
			if bytes.Contains(content, []byte(trace)) || bytes.Contains(content, raw) {
				t.Errorf("%s has the trace id", path)
			}
		}
	}

	requester, _, _ := n.askTraced(t, idAbout(q.Subject), q, 200)
	n.logLine(t, "service called", requester.Trace)
	if bytes.Contains(n.Log.Bytes(), []byte(idAbout(q.Subject))) {
		t.Error("an id with the subject's number is logged")
	}

	_, holder, _ := n.askTraced(t, strangeTrace, q, 503)
	if cause := n.logLine(t, "response was not recognised", strangeTrace); cause.Exchange != holder.Exchange ||
		holder.Code != string(exchange.CodeSource) {
		t.Errorf("the holder logs %+v and %+v", cause, holder)
	}

	q.Authority = ""
	if _, holder, id := n.askTraced(t, tracing.New().ID(), q, 403); holder.Outcome != "denied" ||
		holder.Exchange != id {
		t.Errorf("denial %s: %+v", id, holder)
	}
}

func tracedWhileTheSourceIsDown(t *testing.T, n *network) {
	q := n.consented(t, "ZJ-TRACE-DOWN", demodata.Gongan, demodata.HouseholdRecord, "name")
	first, _, task := n.askTraced(t, tracing.New().ID(), q, 202, "Prefer", "respond-async")
	n.logLine(t, "a permitted exchange failed", first.Trace)
	if queued := n.logLine(t, "request queued", task); queued.Trace != first.Trace {
		t.Errorf("queued as %+v", queued)
	}
	retry := n.logLine(t, "asynchronous request retried", task)
	if holder := n.logLine(t, handled, retry.Trace); retry.Trace == first.Trace || holder.Exchange != first.Exchange {
		t.Errorf("the retry is %+v, and at the holder %+v", retry, holder)
	}
	if err := n.Clients[demodata.Zhujian].Cancel(soon(t), task); err != nil {
		t.Error(err)
	}
}

// holderChecksTheTrace: the holder relies neither on the requester's check nor on its sending a trace at all.
func holderChecksTheTrace(t *testing.T, n *network) {
	other := n.turn(t, demodata.Weijian)
	send := func(trace *tracing.Trace, msg []byte) {
		t.Helper()
		if _, err := other.client.Ask(tracing.With(t.Context(), trace), demodata.Minzheng, msg); err != nil {
			t.Fatal(err)
		}
	}
	m := n.message(t, other)
	revealing := tracing.Continue([]string{"00-" + idAbout(m.Subject) + "-" + callersSpan + "-01"})
	msg := signAs(t, other, askDomain, m)
	send(revealing, msg)
	send(nil, msg)
	lines := n.logLines(handled, m.ID.String())
	if len(lines) != 2 || lines[0].Trace == idAbout(m.Subject) || lines[1].Trace == "" || lines[1].Outcome != "denied" {
		t.Errorf("the holder logs %+v", lines)
	}

	trace := tracing.New()
	unsigned := flip(signAs(t, other, askDomain, n.message(t, other)), -1)
	send(trace, unsigned)
	send(trace, unsigned)
	lines = n.logLines(handled, trace.ID())
	if len(lines) != 2 || lines[0].Level != "INFO" || lines[1].Level != "DEBUG" {
		t.Errorf("a request with a wrong signature, sent twice, is logged as %+v", lines)
	}
}
