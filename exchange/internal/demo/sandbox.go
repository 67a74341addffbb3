package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/lang"
)

// trial is something that a department's system has to cope with, and the question that
// brings it about on each call.
type trial struct {
	name     string // of the question's file
	caption  lang.Text
	subject  exchange.Subject
	want     string // what comes of it: an outcome, or the code of a denial or error
	reads    uint32 // of the consent; none is registered without
	withdraw bool
	change   func(*exchange.Question)
}

func trials(people *Population) []trial {
	asIs := func(*exchange.Question) {}
	ofTaxOffice := func(q *exchange.Question) { // whose system is down
		q.Holder = demodata.Shuiwu
		q.Item = demodata.IncomeCertificate
		q.Views = []exchange.View{{Field: "year", Mode: exchange.Value}}
	}
	return []trial{
		{"allowed", messages.Text("allowed"),
			Wife(), "allowed", ReadsPerConsent, false, asIs},
		{"slow", messages.Text("the holder's system is slow"),
			Elder(), "allowed", ReadsPerConsent, false, asIs},
		{"no-value", messages.Text("a field is empty (the person is divorced)"),
			people.divorced(), "allowed, no spouse_name", ReadsPerConsent, false, asIs},
		{"no-record", messages.Text("there is no record"),
			Unmarried(), "no_record", ReadsPerConsent, false, asIs},
		{"no-consent", messages.Text("no consent is registered"),
			Husband(), string(exchange.DenyNoAuthority), 0, false, asIs},
		{"withdrawn", messages.Text("the consent was withdrawn"),
			Husband(), string(exchange.DenyWithdrawn), ReadsPerConsent, true, asIs},
		{"field", messages.Text("the rule does not permit the field"),
			Widow(), string(exchange.DenyField), ReadsPerConsent, false,
			func(q *exchange.Question) { q.Views[0].Field = "registry" }},
		{"identity", messages.Text("the name does not match the record"),
			Widow(), string(exchange.DenyIdentity), ReadsPerConsent, false,
			func(q *exchange.Question) { q.SubjectName = HusbandName }},
		{"unavailable", messages.Text("the holder's system is down"),
			Wife(), string(exchange.CodeSource), ReadsPerConsent, false,
			ofTaxOffice},
		{"pending", messages.Text("sent with Prefer: respond-async, it returns 202 and the node keeps trying"),
			Wife(), exchange.Undecided.String(), ReadsPerConsent, false, ofTaxOffice},
	}
}

// divorced returns somebody of whose marriage the record still says that it was.
func (p *Population) divorced() exchange.Subject {
	i := slices.IndexFunc(p.records[demodata.Minzheng], func(r Record) bool {
		return r.Item == demodata.MarriageRecord && r.Value("spouse_name") == ""
	})
	return p.records[demodata.Minzheng][i].Subject
}

// Sandbox runs the demo's departments for somebody who connects a system to housing's node:
// a question for each thing that can come of one, each tried before it is shown.
func Sandbox(ctx context.Context, o Options) (err error) {
	s := &story{Options: o, start: time.Now()}
	people, err := People()
	if err != nil {
		return err
	}
	r := &register{token: rand.Text(), people: people, slow: Elder()}
	defer func() { err = errors.Join(err, s.close(), r.close()) }()
	if err := s.bootstrap(); err != nil {
		return err
	}
	if err := r.attach(s.cluster.Network); err != nil {
		return err
	}
	if err := configure(s.cluster.Site(demodata.Zhujian), addEndpoints); err != nil {
		return err
	}
	if err := s.play(ctx, s.nodesUp); err != nil {
		return err
	}
	for _, t := range trials(people) {
		if err := s.play(ctx, func(ctx context.Context) error { return s.try(ctx, t) }); err != nil {
			return fmt.Errorf("%s: %w", t.name, err)
		}
	}
	for _, sample := range endpointSamples(people) {
		if err := s.play(ctx, func(ctx context.Context) error { return s.tryEndpoint(ctx, sample) }); err != nil {
			return fmt.Errorf("%s: %w", sample.file, err)
		}
	}
	if err := s.play(ctx, s.apply); err != nil {
		return err
	}
	if o.Once {
		return nil
	}
	site := s.cluster.Site(demodata.Zhujian)
	s.print("Each consent permits %d reads. Press Ctrl-C to stop.", ReadsPerConsent)
	fmt.Fprintf(s.Out, "\n%s/docs\n%s ask %s --node %s --ca %s --token-file %s\n", site.URL, s.Exe, s.path(trials(people)[0].name+".json"),
		site.URL, s.path("web-ca.pem"), filepath.Join(filepath.Dir(site.Config), "token"))
	if err := s.showEndpoints(people); err != nil {
		return err
	}
	s.showPortal()
	<-ctx.Done()
	return nil
}

// try makes what the trial needs, asks once, and says what came of it.
func (s *story) try(ctx context.Context, t trial) error {
	c, number := s.cluster.Client(demodata.Zhujian), exchange.Case("SB-2026-"+t.name)
	form := consentFor(t.subject, number, t.reads)
	q := requestUnder(form.Covered, "")
	t.change(&q)
	if t.reads > 0 {
		form.Provider, form.Views = q.Holder, nil
		for _, v := range q.Views {
			form.Views = append(form.Views, exchange.ItemView{Item: q.Item, View: v})
		}
		info, err := c.Register(ctx, client.NewKey(), form)
		if err != nil {
			return err
		}
		q.Authority = info.ID
	}
	if t.withdraw {
		if _, err := c.Withdraw(ctx, q.Authority, operator, "subject-request"); err != nil {
			return err
		}
	}
	if err := s.writeRequest(t.name+".json", q); err != nil {
		return err
	}
	a, err := askOnce(ctx, c, q, t.want == exchange.Undecided.String())
	got := a.Outcome.String()
	if e := (*exchange.Error)(nil); errors.As(err, &e) {
		got = string(e.Code)
	} else if err != nil {
		return err
	}
	for _, f := range a.Fields {
		if f.View.Mode == exchange.Value && f.Value == "" {
			got += ", no " + string(f.View.Field)
		}
	}
	if len(a.Reasons) > 0 {
		got = string(a.Reasons[0].Code) // the code of the API's problem document
	}
	if got != t.want {
		return fmt.Errorf("got %s %v, want %s", got, a.Reasons, t.want)
	}
	s.print("%s → %s   %s", s.path(t.name+".json"), got, t.caption.In(lang.Of(s.Lang)))
	return nil
}

// askOnce sends a request without retries. With async, it cancels the pending request, which could never complete.
func askOnce(ctx context.Context, c *client.Client, q exchange.Question, async bool) (exchange.Answer, error) {
	if !async {
		return c.Once().Ask(ctx, client.NewKey(), q)
	}
	a, err := c.Once().Later().Ask(ctx, client.NewKey(), q)
	if err != nil {
		return a, err
	}
	return a, c.Cancel(ctx, a.ID)
}
