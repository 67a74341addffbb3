//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"xinqiao/exchange/testkit/wait"
)

// A tab is one page in Chromium. The test fails on a script error, a policy violation or a request to another host.
type tab struct {
	t    *testing.T
	ctx  context.Context
	base string // prefix of the addresses that start with a slash

	mu         sync.Mutex
	complaints []string
}

func chromiumPath(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("chromium-headless-shell") // the same engine, without the cost of a user interface
	if err != nil {
		path, err = exec.LookPath("chromium")
	}
	if err != nil {
		t.Skip("chromium is not installed")
	}
	return path
}

// newBrowser starts Chromium with an empty profile, in Chinese.
func newBrowser(t *testing.T) *tab {
	t.Helper()
	path := chromiumPath(t)
	scratch, err := os.MkdirTemp("", "xq") // short enough for Chromium's socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(scratch) })
	ctx, cancel := chromedp.NewExecAllocator(context.Background(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.IgnoreCertErrors, chromedp.Env("TMPDIR="+scratch),
		chromedp.WindowSize(1366, 800), chromedp.Flag("disable-gpu", true), chromedp.Flag("accept-lang", "zh-CN"))...)
	t.Cleanup(cancel)
	return openTab(t, ctx)
}

// newTab opens another tab in the same browser.
func (b *tab) newTab() *tab {
	other := openTab(b.t, b.ctx)
	other.base = b.base
	return other
}

func openTab(t *testing.T, parent context.Context) *tab {
	t.Helper()
	ctx, cancel := chromedp.NewContext(parent)
	t.Cleanup(cancel)
	b := &tab{t: t, ctx: ctx}
	b.do()
	err := chromedp.Listen(ctx, b.observe)
	_, logErr := chromedp.Call(ctx, log.Enable, cdp.Empty{})
	_, networkErr := chromedp.Call(ctx, network.Enable, network.EnableParams{})
	if err = errors.Join(err, logErr, networkErr); err != nil {
		t.Fatal(err)
	}
	b.do(chromedp.EmulateViewport(1366, 800))
	t.Cleanup(func() {
		if list := b.takeComplaints(); len(list) > 0 {
			t.Errorf("the browser reports: %q", list)
		}
	})
	return b
}

func (b *tab) observe(event any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e := event.(type) {
	case *log.EventEntryAdded:
		if !strings.Contains(e.Entry.Text, "responded with a status of 4") { // a refused form, which tests provoke
			b.complaints = append(b.complaints, e.Entry.Text+" "+e.Entry.URL)
		}
	case *runtime.EventExceptionThrown:
		b.complaints = append(b.complaints, "exception: "+e.ExceptionDetails.Text)
	case *network.EventRequestWillBeSent:
		local := []string{"data:", "blob:", "file:", "https://127.0.0.1:", "https://localhost:", "http://127.0.0.1:"}
		if !slices.ContainsFunc(local, func(prefix string) bool { return strings.HasPrefix(e.Request.URL, prefix) }) {
			b.complaints = append(b.complaints, "request to "+e.Request.URL)
		}
	}
}

// takeComplaints returns and forgets what the browser has reported, for a test that provokes it.
func (b *tab) takeComplaints() (list []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	list, b.complaints = b.complaints, nil
	return list
}

func (b *tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// eval returns the value of a JavaScript expression.
func eval[T any](b *tab, expression string) T {
	b.t.Helper()
	v, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](expression))
	if err != nil {
		b.t.Fatalf("%.200s: %v", expression, err)
	}
	return v
}

func quote(s string) string {
	raw, _ := json.Marshal(s)
	return string(raw)
}

// until waits for a JavaScript condition, also across a navigation.
func (b *tab) until(condition string) {
	b.t.Helper()
	wait.For(b.t, condition, func() error {
		ok, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool]("Boolean("+condition+")"))
		if err == nil && !ok {
			err = errors.New("it is false")
		}
		return err
	})
}

func (b *tab) open(address string) {
	b.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = b.base + address
	}
	b.do(chromedp.Navigate(address))
}

// navigate runs something that loads another page, and waits for that page.
func (b *tab) navigate(trigger func()) {
	b.t.Helper()
	eval[bool](b, "window.previous = true")
	trigger()
	b.until(`!window.previous && document.readyState === "complete"`)
}

func (b *tab) has(selector string) bool {
	b.t.Helper()
	return eval[bool](b, "document.querySelector("+quote(selector)+") !== null")
}

func (b *tab) require(selector string) {
	b.t.Helper()
	if !b.has(selector) {
		b.t.Fatalf("the page has no %s:\n%s", selector, b.text())
	}
}

// click follows the first link or submit button that matches.
func (b *tab) click(selector string) {
	b.t.Helper()
	b.require(selector)
	b.navigate(func() {
		eval[bool](b, "document.querySelector("+quote(selector)+
			`).dispatchEvent(new MouseEvent("click", {bubbles: true, cancelable: true})), true`)
	})
}

// confirm presses a button that must ask first, and agrees.
func (b *tab) confirm(selector string) {
	b.t.Helper()
	b.click(selector)
	b.click("#confirmed")
}

// fill sets a field's value. For a radio button or checkbox, it ticks it and ignores the value.
func (b *tab) fill(selector, value string) {
	b.t.Helper()
	b.require(selector)
	eval[bool](b, fmt.Sprintf(`(e => { if (e.type === "radio" || e.type === "checkbox") e.checked = true;
		else e.value = %s; return e.dispatchEvent(new Event("input", {bubbles: true})) })(document.querySelector(%s))`,
		quote(value), quote(selector)))
}

// status returns the HTTP status of the page.
func (b *tab) status() int {
	b.t.Helper()
	return eval[int](b, `performance.getEntriesByType("navigation")[0].responseStatus`)
}

func (b *tab) text() string {
	b.t.Helper()
	return eval[string](b, "document.body.innerText")
}

func (b *tab) wants(texts ...string) {
	b.t.Helper()
	page := b.text()
	for _, text := range texts {
		if !strings.Contains(page, text) {
			b.t.Errorf("the page lacks %q:\n%s", text, page)
		}
	}
}

func (b *tab) lacks(texts ...string) {
	b.t.Helper()
	page := eval[string](b, "document.documentElement.outerHTML")
	for _, text := range texts {
		if strings.Contains(page, text) {
			b.t.Errorf("the page contains %q:\n%s", text, b.text())
		}
	}
}

// await reloads an address until its page shows a text.
func (b *tab) await(address, text string) {
	b.t.Helper()
	wait.For(b.t, address+" shows "+text, func() error {
		if b.open(address); !strings.Contains(b.text(), text) {
			return errors.New(b.text())
		}
		return nil
	})
}

// inspect runs axe on the page and checks that it fits 1366 and 375 pixels. It saves screenshots in the directory
// that XINQIAO_SCREENSHOTS names.
func (b *tab) inspect(name string) {
	b.t.Helper()
	if _, err := chromedp.Call(b.ctx, page.BringToFront, cdp.Empty{}); err != nil { // a hidden tab is not painted
		b.t.Fatal(err)
	}
	name += "-" + eval[string](b, "document.documentElement.lang")
	if strings.HasSuffix(name, "zh-CN") && eval[bool](b, `location.protocol === "https:"`) { // signers see codes
		b.wantsChinese()
	}
	if found := b.violations(); len(found) > 0 {
		b.t.Errorf("axe on %s:\n%s", name, strings.Join(found, "\n"))
	}
	for _, width := range []int64{375, 1366} {
		b.do(chromedp.EmulateViewport(width, 800))
		if got := eval[int64](b, "document.documentElement.scrollWidth"); got > width {
			b.t.Errorf("%s is %d pixels wide in a window of %d", name, got, width)
		}
		if dir := os.Getenv("XINQIAO_SCREENSHOTS"); dir != "" {
			png, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
			if err == nil {
				err = os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d.png", name, width)), png, 0o644)
			}
			if err != nil {
				b.t.Fatal(err)
			}
		}
	}
}

// inspectBoth inspects a console page in Chinese and English. The page must be one that a GET request loads.
func (b *tab) inspectBoth(name string) {
	b.t.Helper()
	for range 2 {
		b.inspect(name)
		b.click("#language")
	}
}

// violations returns what axe finds.
func (b *tab) violations() []string {
	b.t.Helper()
	source, err := axeSource()
	if err != nil {
		b.t.Skip("axe is not installed")
	}
	eval[bool](b, source+`; window.found = null; axe.run({resultTypes: ["violations"]}).then(
		r => { window.found = r.violations.flatMap(v => v.nodes.map(n => v.id + ": " + n.html + " " +
			n.failureSummary)) },
		e => { window.found = [String(e)] }); true`)
	b.until("window.found")
	return eval[[]string](b, "window.found")
}

func axeSource() (string, error) {
	raw, err := os.ReadFile(cmp.Or(os.Getenv("XINQIAO_AXE"), "../../../../.ci/node_modules/axe-core/axe.min.js"))
	return string(raw), err
}

// TestAxeFindsFaults is the control of inspect and of the check for outside requests.
func TestAxeFindsFaults(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	b.open(`data:text/html,<meta http-equiv="Content-Security-Policy" content="default-src 'none'">` +
		`<img src="https://outside.invalid/x.png">`)
	if found := strings.Join(b.violations(), "\n"); !strings.Contains(found, "image-alt") {
		t.Errorf("axe found %q, want image-alt", found)
	}
	if len(b.takeComplaints()) == 0 {
		t.Error("the outside image was not reported")
	}
}
