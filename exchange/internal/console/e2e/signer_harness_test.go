//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offline"
)

// builtPages holds the offline pages, each built once as make build does.
var builtPages = map[offline.Page]func() ([]byte, error){
	offline.Signer: sync.OnceValues(func() ([]byte, error) { return buildPage(offline.Signer) }),
	offline.Verify: sync.OnceValues(func() ([]byte, error) { return buildPage(offline.Verify) }),
}

func buildPage(p offline.Page) ([]byte, error) {
	dir, err := os.MkdirTemp("", "xinqiao-wasm")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	return offline.Build(context.Background(), p, dir)
}

// writeTemp writes a file that lasts as long as the test, and returns its path.
func writeTemp(t *testing.T, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// openOffline opens an offline page from disk.
func (b *tab) openOffline(p offline.Page) {
	b.t.Helper()
	content, err := builtPages[p]()
	if err != nil {
		b.t.Fatal(err)
	}
	b.open("file://" + writeTemp(b.t, p.FileName(), content))
	b.untilShown("#page")
}

// untilShown waits for an element to be visible.
func (b *tab) untilShown(selector string) {
	b.t.Helper()
	b.until("document.querySelector(" + quote(selector) + ")?.checkVisibility()")
}

// press clicks a button that loads no other page, once it is enabled.
func (b *tab) press(selector string) {
	b.t.Helper()
	b.untilShown(selector + ":enabled")
	eval[bool](b, "document.querySelector("+quote(selector)+").click(), true")
}

// choose picks a file in a file field.
func (b *tab) choose(selector, path string) {
	b.t.Helper()
	b.do(chromedp.SetUploadFiles(chromedp.CSS(selector), []string{path}))
}

// inspectOffline inspects an offline page in Chinese and English.
func (b *tab) inspectOffline(name string) {
	b.t.Helper()
	for range 2 {
		b.inspect(name)
		b.press("#language")
	}
}

// A signerTab is the signer page, opened from disk.
type signerTab struct{ *tab }

// openSigner opens the signer page in a new tab of b's browser.
func openSigner(b *tab) signerTab {
	b.t.Helper()
	s := signerTab{b.newTab()}
	s.openOffline(offline.Signer)
	b.t.Cleanup(func() { s.open("about:blank") }) // or it would report that its node has stopped
	return s
}

// keyOf returns the path of an administrator's key file, and its passphrase.
func (w world) keyOf(dept exchange.Dept, role exchange.AdminRole) (path, passphrase string) {
	w.t.Helper()
	dir := filepath.Join(filepath.Dir(w.Site(dept).Config), string(role))
	raw, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	if err != nil {
		w.t.Fatal(err)
	}
	return filepath.Join(dir, "keys.xq"), string(raw)
}

// submit fills in and submits the unlock form. It returns the problem that the page reports, if any.
func (s signerTab) submit(keyFile, passphrase, address string) (problem string) {
	s.t.Helper()
	s.choose("#key", keyFile)
	s.fill("#passphrase", passphrase)
	s.fill("#address", address)
	s.press("#unlock")
	s.until(`!document.querySelector("#unlock").disabled`)
	return eval[string](s.tab, `(e => e.hidden ? "" : e.textContent)(document.querySelector("#problem"))`)
}

// loginWithSigner logs b in to dept's console through the signer page, and returns that page, unlocked.
func (w world) loginWithSigner(b *tab, dept exchange.Dept, role exchange.AdminRole) signerTab {
	w.t.Helper()
	s := openSigner(b)
	w.switchUser(s, b, dept, role)
	return s
}

// switchUser unlocks an open signer page with another key and logs b in. It is faster than opening another page.
func (w world) switchUser(s signerTab, b *tab, dept exchange.Dept, role exchange.AdminRole) {
	w.t.Helper()
	b.base = w.Site(dept).URL
	keyFile, passphrase := w.keyOf(dept, role)
	s.unlock(keyFile, passphrase, b.base)
	s.enter(b)
}

func (s signerTab) lock() {
	s.t.Helper()
	if eval[bool](s.tab, `document.querySelector("#locked").hidden`) {
		s.press("#lock")
	}
}

func (s signerTab) unlock(keyFile, passphrase, address string) {
	s.t.Helper()
	s.lock()
	if problem := s.submit(keyFile, passphrase, address); problem != "" {
		s.t.Fatalf("unlock the signer page: %s", problem)
	}
}

// enter logs b in with the unlocked key.
func (s signerTab) enter(b *tab) {
	s.t.Helper()
	eval[bool](s.tab, "window.open = () => null, true") // a pop-up blocker: b follows the page's link instead
	s.press("#login")
	s.untilShown("#console")
	b.open(eval[string](s.tab, `document.querySelector("#console").href`))
	b.click("#enter")
}

// cancel cancels the request for which the console tab b is waiting, once the signer page shows it.
func (s signerTab) cancel(b *tab) {
	s.t.Helper()
	s.untilShown("#sign")
	b.pause()
	b.click("#cancel")
	s.untilShown("#empty")
}

func (b *tab) wantsValue(selector, want string) {
	b.t.Helper()
	b.require(selector)
	if got := eval[string](b, "document.querySelector("+quote(selector)+").value"); got != want {
		b.t.Errorf("%s has %q, want %q", selector, got, want)
	}
}

// wantsUnclipped fails if a table has to be scrolled sideways on a phone.
func (b *tab) wantsUnclipped() {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(375, 800))
	if eval[bool](b, `[...document.querySelectorAll(".tablewrap")].some(e => e.scrollWidth > e.clientWidth)`) {
		b.t.Errorf("a table is clipped at 375 pixels:\n%s", b.text())
	}
	b.do(chromedp.EmulateViewport(1366, 800))
}

// sign signs the request for which the console tab b is waiting, after checking that the signer page shows the texts.
// It returns when b has moved on to the result or shows a failure.
func (s signerTab) sign(b *tab, texts ...string) {
	s.t.Helper()
	b.until(`document.readyState === "complete"`)
	address, err := chromedp.Run(b.ctx, chromedp.Evaluate[string]("location.href"))
	if err == nil && !strings.Contains(address, "/console/signatures/") { // an error means that it is reloading
		s.t.Fatalf("the console is not waiting for a signature:\n%s", b.text())
	}
	s.untilShown("#sign:enabled")
	s.wants(texts...)
	s.press("#sign")
	s.untilShown("#outcome")
	s.untilShown("#empty")
	// Saves the wait for the page's own reload. An error means that it is reloading already.
	_, _ = chromedp.Run(b.ctx, chromedp.Evaluate[bool](
		`document.querySelector("#signature[data-state=waiting]") && location.reload(), true`))
	b.until(`document.readyState === "complete" && document.querySelector("main") &&
		!document.querySelector("#signature[data-state=waiting], #signature[data-state=running]")`)
}
