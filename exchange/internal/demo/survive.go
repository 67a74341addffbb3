package demo

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/ledger/checkpoint"
)

// shownMetrics are what the demo prints before and after the kill.
func shownMetrics() []string {
	return []string{"xinqiao_raft_term", "xinqiao_ledger_entries", "xinqiao_ledger_cosigned_entries", `xinqiao_exchanges_total{outcome="allowed"}`}
}

func (s *story) readMetrics(ctx context.Context, dept exchange.Dept) (map[string]string, error) {
	found := map[string]string{}
	for _, name := range shownMetrics() {
		v, err := s.cluster.Metric(ctx, dept, name)
		if err != nil {
			return nil, err
		}
		found[name] = v
	}
	return found, nil
}

// traffic is a stream of exchanges between two departments that only
// replicate, so both outlive any leader.
type traffic struct {
	s         *story
	questions []exchange.Question

	mu    sync.Mutex
	acked []exchange.Receipt // mu protects acked
}

const (
	trafficWorkers = 3
	trafficBefore  = 10 // acknowledged before the kill
	trafficDuring  = 10 // and after it
)

func (s *story) newTraffic(ctx context.Context) (*traffic, error) {
	people, err := People()
	if err != nil {
		return nil, err
	}
	t := &traffic{s: s}
	for i := range 2 * trafficWorkers {
		form, _ := people.Subsidy(i)
		q, err := s.register(ctx, demodata.Renshe, form)
		if err != nil {
			return nil, err
		}
		for range ReadsPerConsent {
			t.questions = append(t.questions, q)
		}
	}
	return t, nil
}

func (t *traffic) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.acked)
}

// run asks until stop is closed. A question is asked with its key until it is
// answered, as a department's system would.
func (t *traffic) run(ctx context.Context, stop <-chan struct{}) error {
	var wg sync.WaitGroup
	errs := make(chan error, trafficWorkers)
	for w := range trafficWorkers {
		wg.Go(func() {
			for i := w; i < len(t.questions); i += trafficWorkers {
				select {
				case <-stop:
					return
				default:
				}
				a, err := t.s.ask(ctx, demodata.Renshe, t.questions[i], exchange.Allowed)
				if err != nil {
					errs <- err
					return
				}
				t.mu.Lock()
				t.acked = append(t.acked, a.Receipt)
				t.mu.Unlock()
			}
		})
	}
	wg.Wait()
	close(errs)
	return <-errs
}

// survive kills the leader under traffic and shows that nothing acknowledged is
// lost and that the survivors have the same ledger.
func (s *story) survive(ctx context.Context) error {
	t, err := s.newTraffic(ctx)
	if err != nil {
		return err
	}
	leader, err := s.cluster.Leader(ctx)
	if err != nil {
		return err
	}
	if s.before, err = s.readMetrics(ctx, demodata.Shuiwu); err != nil {
		return err
	}
	stop, done := make(chan struct{}), make(chan error, 1)
	go func() { done <- t.run(ctx, stop) }()
	if err := t.until(ctx, trafficBefore, done); err != nil {
		return err
	}
	acked := t.count()
	s.killed = leader
	killedAt := time.Now()
	if err := s.cluster.Kill(ctx, leader); err != nil {
		return err
	}
	next, err := s.cluster.Leader(ctx)
	if err != nil {
		return err
	}
	gap := time.Since(killedAt)
	if err := t.until(ctx, acked+trafficDuring, done); err != nil {
		return err
	}
	close(stop)
	if err := <-done; err != nil {
		return err
	}
	if s.after, err = s.readMetrics(ctx, demodata.Shuiwu); err != nil {
		return err
	}
	s.print("The leader %s is killed under load (SIGKILL). %s takes over after %.1f s, and every request completes",
		leader, next, gap.Seconds())
	return s.compare(ctx, t.acked, acked)
}

func (t *traffic) until(ctx context.Context, n int, done <-chan error) error {
	for t.count() < n {
		select {
		case err := <-done:
			return errors.Join(errors.New("the traffic ended early"), err)
		case <-ctx.Done():
			return fmt.Errorf("%d of %d exchanges: %w", t.count(), n, ctx.Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
	return nil
}

// compare checks that every running node has the entry of every receipt, under the same checkpoint.
func (s *story) compare(ctx context.Context, receipts []exchange.Receipt, beforeKill int) error {
	alive := slices.DeleteFunc(slices.Clone(s.cluster.Sites), func(site Site) bool { return site.Dept == s.killed })
	var head checkpoint.Note
	err := poll(ctx, "a common checkpoint", func() (bool, error) {
		heads := map[string]bool{}
		for _, site := range alive {
			text, err := s.cluster.Client(site.Dept).Checkpoint(ctx)
			if err == nil {
				head, err = checkpoint.Parse([]byte(text))
			}
			if err != nil {
				return false, err
			}
			heads[string(head.Body())] = true
		}
		uncovered := func(r exchange.Receipt) bool { return r.Index >= head.Size }
		return len(heads) == 1 && !slices.ContainsFunc(receipts, uncovered), nil
	})
	if err != nil {
		return err
	}
	for _, site := range alive {
		for _, r := range receipts {
			row, err := s.cluster.Client(site.Dept).Row(ctx, r.Index)
			if err != nil {
				return fmt.Errorf("%s: entry #%d: %w", site.Dept, r.Index, err)
			}
			if row.Entry != r.Entry || row.Leaf != r.LeafHash {
				return fmt.Errorf("%s: entry #%d does not match its receipt", site.Dept, r.Index)
			}
		}
	}
	s.print("All %d acknowledged requests (%d before the kill) are on the %d remaining nodes,\n"+
		"which agree on the root hash %x… (%d entries)",
		len(receipts), beforeKill, len(alive), head.Root[:6], head.Size)
	return nil
}

// stayUp brings the killed node back, says what to try, and waits.
func (s *story) stayUp(ctx context.Context) error {
	if err := s.cluster.Start(s.killed); err != nil {
		return err
	}
	if err := s.play(ctx, func(ctx context.Context) error { return s.cluster.WaitReady(ctx, s.killed) }); err != nil {
		return err
	}
	s.print("%s has restarted and is ready. Things to try:", s.killed)
	if err := s.tryNext(ctx); err != nil {
		return err
	}
	<-ctx.Done()
	s.print("Stopping")
	return nil
}

// tryNext prints what a newcomer can do now. The first curl's answer was asked
// for here, so it is real.
func (s *story) tryNext(ctx context.Context) error {
	site := s.cluster.Site(demodata.Zhujian)
	answer, err := s.cluster.Client(demodata.Zhujian).Answer(ctx, s.denied.ID)
	if err != nil {
		return err
	}
	q, err := s.register(ctx, demodata.Zhujian, consentFor(Husband(), "ZJ-2026-0418", 5))
	if err != nil {
		return err
	}
	if err := s.writeRequest("question.json", q); err != nil {
		return err
	}
	ca, token := s.path("web-ca.pem"), filepath.Join(filepath.Dir(site.Config), "token")
	curl := fmt.Sprintf("curl --cacert %s -H \"Authorization: Bearer $(cat %s)\"", ca, token)
	post := curl + " -H 'Content-Type: application/json'"
	fmt.Fprintln(s.Out)
	s.suggest(s.text("Fetch the denied request:"),
		curl+s.pick(" ", " -H 'Accept-Language: en' ")+site.URL+"/api/v1/exchanges/"+s.denied.ID)
	fmt.Fprintf(s.Out, "    → %s %s #%d\n", answer.Outcome, codesOf(answer.Reasons), answer.Receipt.Index)
	s.suggest(s.text("Send your own request (its consent is already registered):"),
		post+" -H 'Idempotency-Key: my-first-question' -d @"+s.path("question.json")+" "+site.URL+"/api/v1/exchanges")
	s.suggest(s.text("Start your own case (returns the consent sheets):"),
		post+" -d @"+s.path("plan.json")+" "+site.URL+"/api/v1/cases/plan")
	s.showPortal()
	s.suggest(s.text("Read the API reference:"), site.URL+"/docs")
	s.suggest(s.text("Search the ledger:"),
		fmt.Sprintf("%s ledger search --outcome denied --node %s --ca %s --token-file %s", s.Exe, site.URL, ca, token))
	if err := s.tryConsole(ctx); err != nil {
		return err
	}
	s.suggest(s.text("Read the metrics (before → after the leader was killed):"),
		fmt.Sprintf("curl -s --cacert %s %s/metrics | grep ^xinqiao_", ca, s.cluster.Site(demodata.Shuiwu).URL))
	for _, name := range shownMetrics() {
		fmt.Fprintf(s.Out, "    %-48s %s → %s\n", name, s.before[name], s.after[name])
	}
	s.suggest(s.text("Verify the evidence offline:"), s.verifyCommand("evidence.zip"))
	fmt.Fprintln(s.Out,
		s.text("All data is synthetic and all keys are disposable. Press Ctrl-C to stop."))
	return nil
}

// suggest prints a command or link under its caption.
func (s *story) suggest(caption, command string) {
	fmt.Fprintf(s.Out, "  %s\n    %s\n", caption, command)
}

// writeRequest writes a request as the body that the API takes.
func (s *story) writeRequest(name string, q exchange.Question) error {
	wire := api.Question{Holder: q.Holder, Item: q.Item, Subject: exchange.Subject{Kind: q.Subject.Kind, ID: q.Subject.ID}, SubjectName: q.SubjectName, Purpose: q.Purpose,
		Matter: q.Matter, Case: q.Case, Operator: q.Operator, Authority: q.Authority}
	for _, v := range q.Views {
		wire.Fields = append(wire.Fields, api.Wanted{View: v})
	}
	return s.writeJSON(name, wire)
}
