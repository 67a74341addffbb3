//go:build long && !race

package simulation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/testkit/wait"
)

// A receiver is the webhook of the centre's SMS gateway.
type receiver struct {
	mu       sync.Mutex
	rejects  bool
	received []string
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body) // the node sends a broken request again
	r.mu.Lock()
	defer r.mu.Unlock()
	r.received = append(r.received, string(body))
	if r.rejects {
		w.WriteHeader(http.StatusUnprocessableEntity)
	}
}

// reject sets whether events become dead letters, and returns those that have arrived since the last call.
func (r *receiver) reject(rejects bool) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	received := strings.Join(r.received, "\n")
	r.rejects = rejects
	r.received = nil
	return received
}

func (s *simulation) addWebhook() {
	s.webhook = &receiver{}
	server := httptest.NewServer(s.webhook)
	s.t.Cleanup(server.Close)
	secret := filepath.Join(filepath.Dir(s.site(centre).Config), "webhook.secret")
	writeFile(secret, []byte("whsec_"+strings.Repeat("test", 11)+"\n"))
	var c host.Config
	check(yaml.Unmarshal(must(os.ReadFile(s.site(centre).Config)), &c))
	c.Systems[0].Webhook = &webhook.Config{URL: server.URL, SecretFile: filepath.Base(secret)}
	writeFile(s.site(centre).Config, must(yaml.Marshal(c)))
	s.writeConfig(centre)
	must(call(s.town, centre, admin.ReloadSystems, admin.None{}))
}

// awaitDeadLetters returns the gateway's dead letters about something, once it has two.
func (s *simulation) awaitDeadLetters(ref string) (letters []exchange.DeadLetter) {
	wait.Until(s.t, "the rejected events are dead letters", func() bool {
		letters = must(s.system(centre).DeadLetters(s.ctx, exchange.Page{Limit: 200})).DeadLetters
		s.observeMasked("a dead letter", fmt.Sprint(letters))
		letters = filter(letters, func(l exchange.DeadLetter) bool { return l.Event.Ref == ref })
		return len(letters) >= 2
	})
	return letters
}

// followEvents has the gateway reject the two events of an act, and then get them in each other way. None names a
// person.
func (s *simulation) followEvents(act func() (ref string)) {
	s.observeMasked("a webhook", s.webhook.reject(true))
	letters := s.awaitDeadLetters(act())
	s.observeMasked("a webhook", s.webhook.reject(false))
	s.observeMasked("the dead letters", fmt.Sprint(must(call(s.town, centre, admin.ListDeadLetters, ""))))
	gateway := s.system(centre)
	check(gateway.Redeliver(s.ctx, letters[0].Event.ID))
	check(gateway.Discard(s.ctx, letters[1].Event.ID))
	must(call(s.town, centre, admin.SettleDeadLetters, admin.DeadLetterAct{System: "partner"}))

	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	arrived := errors.New("the event has arrived")
	_, err := gateway.Stream(ctx, "", func(e exchange.Event) error {
		s.observeMasked("an event", fmt.Sprint(e))
		if e.ID == letters[1].Event.ID {
			return arrived
		}
		return nil
	})
	if !errors.Is(err, arrived) {
		check(fmt.Errorf("the stream lacks an event: %w", err))
	}
}
