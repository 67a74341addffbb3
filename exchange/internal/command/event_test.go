//go:build e2e

package command

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

// TestEventsSurviveSIGKILL follows the manual's watch with the commands, and kills the holder after its access and the
// requester during a webhook. One change makes one access, and no event is lost or renamed.
func TestEventsSurviveSIGKILL(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n := nodetest.BootstrapTLS13(t)
	run := func(dept exchange.Dept, args string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), strings.Fields(args)...)
		cmd.Dir, cmd.Stdin = filepath.Dir(n.Site(dept).Config), strings.NewReader(demo.Wife().ID)
		cmd.Env = append(os.Environ(), "XINQIAO_NODE="+n.Site(dept).URL, "XINQIAO_TOKEN_FILE=token",
			"XINQIAO_CA="+filepath.Join(n.Dir, "web-ca.pem"))
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", args, err, out, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	run(demodata.Zhujian, "event secret hook.secret")
	secret, err := os.ReadFile(filepath.Join(filepath.Dir(n.Site(demodata.Zhujian).Config), "hook.secret"))
	must(err)
	var mu sync.Mutex
	var delivered []exchange.Event
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e, err := client.VerifyWebhook(string(secret), r)
		if err != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		mu.Lock()
		delivered = append(delivered, e)
		first := len(delivered) == 1
		mu.Unlock()
		if first {
			<-r.Context().Done() // until the node is killed
		}
	}))
	t.Cleanup(receiver.Close)
	deliveries := func() []exchange.Event {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(delivered)
	}
	cfg, err := host.Load(n.Site(demodata.Zhujian).Config)
	must(err)
	cfg.Systems[0].Webhook = &webhook.Config{URL: receiver.URL, SecretFile: "hook.secret"}
	text, err := yaml.Marshal(cfg)
	must(err)
	must(os.WriteFile(n.Site(demodata.Zhujian).Config, text, 0o600))
	c := nodetest.StartProcesses(t, n, bin(t, "xinqiao"))

	const common = " --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility --get id"
	duty := run(demodata.Zhujian, "duty --provider renshe --periodic yes --reads 5 --view social/insurance-record:status "+
		"--statute 公共租赁住房管理办法:第七条:复核参保状态"+common)
	watch := run(demodata.Zhujian, "watch create --holder renshe --item social/insurance-record --field status "+
		"--operator op-0417 --authority "+duty+common)
	must(c.Kill(t.Context(), demodata.Renshe))
	must(c.Start(demodata.Renshe, "XINQIAO_CRASH_POINT=holder-before-reply"))
	c.Ready(t)
	report := exchange.ChangeReport{Item: demodata.InsuranceRecord, Subject: demo.Wife(),
		Fields: []exchange.Field{"status"}}
	_ = c.Client(demodata.Renshe).Once().ReportChange(t.Context(), "change-1",
		report) // the node may die before it answers
	must(c.Wait(t.Context(), demodata.Renshe))
	must(c.Start(demodata.Renshe))
	wait.Until(t, "a webhook is in flight", func() bool { return len(deliveries()) > 0 })
	must(c.Kill(t.Context(), demodata.Zhujian))
	_, err = c.Client(demodata.Renshe).Withdraw(t.Context(), duty, "op-0417", "moved") // while the requester is down
	must(err)
	must(c.Start(demodata.Zhujian))
	c.Ready(t)

	want := []exchange.EventType{exchange.EventAuthorityWithdrawn, exchange.EventNoticeDue, exchange.EventWatchChanged,
		exchange.EventWatchEnded}
	wait.For(t, "the webhook has each event", func() error {
		page, err := c.Client(demodata.Zhujian).Events(t.Context(), exchange.Page{})
		var types []exchange.EventType
		for _, e := range page.Events {
			types = append(types, e.Type)
		}
		slices.Sort(types)
		if got := deliveries(); err != nil || !slices.Equal(types, want) || !slices.Equal(got[1:], page.Events) {
			return fmt.Errorf("delivered %v of %v: %v", got, page.Events, err)
		}
		return nil
	})
	if got := deliveries(); got[0] != got[1] || got[0].Ref != watch {
		t.Errorf("the interrupted delivery was %+v, and its repetition %+v", got[0], got[1])
	}
	if got := access(t, c.Client(demodata.Zhujian), exchange.Allowed); len(got) != 1 {
		t.Errorf("one change made %d accesses", len(got))
	}
	var listed exchange.EventPage
	must(json.Unmarshal([]byte(run(demodata.Zhujian, "event list -o json")), &listed))
	if state := run(demodata.Zhujian, "watch cancel --get state "+watch); state != "withdrawn" ||
		len(listed.Events) != 4 {
		t.Errorf("the watch is %s, with the events %v", state, listed.Events)
	}
	run(demodata.Renshe, "watch report --item social/insurance-record --field status --subject-file -")
	out := run(demodata.Zhujian, "event redeliver counter -o json --config node.yaml")
	if !strings.Contains(out, `"count": 0`) {
		t.Errorf("redelivered %s", out)
	}
}
