//go:build e2e

package e2e

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/oversight/offline"
	"xinqiao/exchange/testkit/wait"
)

func TestSignerLogin(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	url := w.Site(demodata.Zhujian).URL
	keyFile, passphrase := w.keyOf(demodata.Zhujian, exchange.AuditAdmin)
	s := openSigner(b)
	s.inspectOffline("signer-locked")

	t.Log("the keyboard alone opens the console, with an address from a Chinese input method")
	s.choose("#key", keyFile)
	typed := strings.NewReplacer("https://", "", ".", "。", ":", "：").Replace(url)
	s.do(chromedp.Focus(chromedp.CSS("#key")), chromedp.KeyEvent(kb.Tab+passphrase+kb.Tab+typed+kb.Enter))
	s.until(`document.activeElement.id === "login"`)
	s.wants(url, "审计管理员 · audit")
	s.inspectOffline("signer-unlocked")
	s.do(chromedp.KeyEvent(kb.Enter))
	wait.Until(t, "the console opens in a new tab", func() bool {
		targets, _ := chromedp.Targets(b.ctx)
		for _, target := range targets {
			if strings.HasPrefix(target.URL, url+"/console/login?code=") {
				return true
			}
		}
		return false
	})

	t.Log("the page locks itself when idle, and keeps no passphrase")
	eval[bool](s.tab, "(now => { Date.now = () => now() + 15 * 60000 })(Date.now), true")
	s.untilShown("#idle")
	if kept := eval[string](s.tab, `document.querySelector("#passphrase").value`); kept != "" {
		t.Error("the passphrase is still in its field")
	}
	s.navigate(func() { eval[bool](s.tab, "location.reload(), true") })
	s.until(`document.querySelector("#address").value === ` + quote(url))

	for role, name := range map[exchange.AdminRole]string{exchange.AuditAdmin: "审计管理员", exchange.OwnerAdmin: "业务负责人",
		exchange.SecurityAdmin: "安全管理员", exchange.SystemAdmin: "系统管理员"} {
		w.switchUser(s, b, demodata.Zhujian, role)
		b.wants(name)
	}
	s.press("#lock")
	signerFailures(t, w, s)
}

// signerFailures checks that each mistake at log-in is named.
func signerFailures(t *testing.T, w world, s signerTab) {
	url := w.Site(demodata.Zhujian).URL
	keyFile, passphrase := w.keyOf(demodata.Zhujian, exchange.AuditAdmin)
	foreignKey, foreignPassphrase := w.keyOf(demodata.Minzheng, exchange.AuditAdmin)
	key, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	page, _ := builtPages[offline.Signer]()
	website := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/signer.html" {
			_, _ = w.Write(page)
		}
	}))
	t.Cleanup(website.Close)
	s.ignoreComplaints()
	for _, c := range []struct{ keyFile, passphrase, address, want string }{
		{keyFile, passphrase + "x", url, "口令不正确"},
		{w.Site(demodata.Zhujian).Config, passphrase, url, "不是密钥文件"},
		{writeTemp(t, "cut.xq", key[:len(key)-1]), passphrase, url, "密钥文件已损坏"},
		{keyFile, passphrase, "民政局", "节点地址格式不对"},
		{keyFile, passphrase, hangUp(t), "无法连接"},
		{keyFile, passphrase, website.URL, "不是信桥节点"},
		{foreignKey, foreignPassphrase, url, "不认可这把密钥"},
	} {
		if got := s.submit(c.keyFile, c.passphrase, c.address); !strings.Contains(got, c.want) {
			t.Errorf("the page says %q, want %q", got, c.want)
		}
	}
	s.inspectOffline("signer-refused")

	s.open(website.URL + "/signer.html")
	s.untilShown("#problem")
	s.wants("从网站打开")
	if eval[bool](s.tab, `document.querySelector("#passphrase").checkVisibility()`) {
		t.Error("a served page asks for the passphrase")
	}

	strict := openSigner(newStrictBrowser(t))
	strict.ignoreComplaints()
	if got := strict.submit(keyFile, passphrase, url); !strings.Contains(got, "不信任它的证书") {
		t.Errorf("with an untrusted certificate the page says %q", got)
	}
}

// ignoreComplaints is for a tab whose requests are meant to fail.
func (b *tab) ignoreComplaints() {
	b.t.Cleanup(func() {
		b.open("about:blank")
		b.takeComplaints()
	})
}

// hangUp returns an address at which every connection is closed unanswered.
func hangUp(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_ = conn.Close()
		}
	}()
	return l.Addr().String()
}

// newStrictBrowser starts a Chromium that checks certificates.
func newStrictBrowser(t *testing.T) *tab {
	ctx, cancel := chromedp.NewExecAllocator(context.Background(),
		append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(chromiumPath(t)), chromedp.NoSandbox)...)
	t.Cleanup(cancel)
	return openTab(t, ctx)
}
