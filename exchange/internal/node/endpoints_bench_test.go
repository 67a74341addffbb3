package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// BenchmarkEndpoint compares the CPU time of six nodes for a call to an endpoint with that for the statutory duty and
// the exchange that it replaces. Each round makes a batch of each kind, and the next round begins with another kind.
// All use one HTTP client, and their requests are written before the measurement.
func BenchmarkEndpoint(b *testing.B) {
	const batch = 20
	n := &network{nodetest.New(b)}
	n.Configure = func(c *host.Config) {
		giveEndpoints(c)
		c.Systems[0].Rate = 100_000
	}
	n.Start(b, n.All()...)
	n.Ready(b)
	c := n.counterSystem()
	viaEndpoint := func(name string) func(exchange.Question) func() {
		return func(q exchange.Question) func() {
			req := c.prepare(b, name, client.NewKey(), q)
			return func() {
				if r := c.do(b, req); r.outcome != "allowed" {
					b.Fatalf("%+v", r)
				}
			}
		}
	}
	kinds := []func(exchange.Question) func(){
		func(q exchange.Question) func() { return n.prepareDutyAndExchange(b, q) },
		viaEndpoint(byDuty),
		viaEndpoint(bySOAP),
	}
	seconds := make([]float64, len(kinds))
	rounds := 0
	for b.Loop() {
		for turn := range kinds {
			kind := (rounds + turn) % len(kinds)
			var calls []func()
			for i := range batch {
				number := exchange.Case(fmt.Sprintf("ZJ-%d-%d-%d", rounds, kind, i))
				calls = append(calls, kinds[kind](question(demo.Wife(), number, "")))
			}
			seconds[kind] += cpuSeconds(b, func() {
				for _, call := range calls {
					call()
				}
				n.Sync(b, n.All()...)
			})
		}
		rounds++
	}
	for kind, name := range []string{"api", "plain", "soap"} {
		b.ReportMetric(1000*seconds[kind]/float64(rounds*batch), name+"-cpu-ms")
	}
	b.ReportMetric(seconds[1]/seconds[0], "plain/api")
	b.ReportMetric(seconds[2]/seconds[0], "soap/api")
}

// prepareDutyAndExchange returns a function that makes the two API calls for a request.
func (n *network) prepareDutyAndExchange(b *testing.B, q exchange.Question) func() {
	f := n.dutyFor(q)
	var fields []map[string]any
	for _, v := range q.Views {
		fields = append(fields, map[string]any{"item": q.Item, "field": v.Field, "mode": v.Mode.String()})
	}
	duty := got(json.Marshal(map[string]any{"provider": f.Provider, "subject": f.Subject, "matter": f.Matter,
		"case": f.Case, "purposes": f.Purposes, "views": fields, "notAfter": f.NotAfter, "maxReads": f.MaxReads,
		"statutes": f.Statutes}))(b)
	request := inJSON(b, q)
	key := client.NewKey()
	return func() {
		status, body := n.Call(b, demodata.Zhujian, http.MethodPost, "/api/v1/duties", key, duty)
		var registered struct{ ID string }
		if json.Unmarshal(body, &registered) != nil || status != http.StatusCreated {
			b.Fatalf("%d %s", status, body)
		}
		named := fmt.Appendf(nil, `{"authority":%q,%s`, registered.ID, request[1:])
		status, body = n.Call(b, demodata.Zhujian, http.MethodPost, "/api/v1/exchanges", key, named)
		if status != http.StatusOK {
			b.Fatalf("%d %s", status, body)
		}
	}
}
