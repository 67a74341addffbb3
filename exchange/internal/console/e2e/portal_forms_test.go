//go:build e2e

package e2e

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/demo"
)

func (b *tab) keeps(field, typed string) {
	b.t.Helper()
	b.require(field)
	if got := eval[string](b, "document.querySelector("+quote(field)+").value"); got != typed {
		b.t.Errorf("%s has %q, want %q", field, got, typed)
	}
}

// refuses submits a text, which must come back with the explanation beside it.
func (b *tab) refuses(field, typed, button, explanation string) {
	b.t.Helper()
	b.fill(field, typed)
	b.click(button)
	b.require("#fault + " + field + "[aria-invalid]")
	b.wants(explanation)
	b.keeps(field, typed)
}

// refuseComplaints leaves the wife logged in, on the form.
func (c *city) refuseComplaints(b *tab) {
	b.refuses("#text", "\u3000", "#complain", "请填写")
	b.refuses("#text", strings.Repeat("字", 1001), "#complain", "请缩短")
	typed := "</textarea>我的号码是\n" + demo.Wife().ID
	b.refuses("#text", typed, "#complain", "请删去")
	b.inspectPhone("complain-refused")
	b.keeps("#text", typed) // after two switches of the language

	c.fetch(b, http.MethodPost, "/logout", nil)
	b.click("#complain")
	b.wants("登录已过期")
	b.keeps("#text", typed)
	b.inspect("portal-expired")
	other := b.newTab()
	other.open(eval[string](b, `document.querySelector("[target=_blank]").href`))
	other.refuses("#subject", demo.Wife().ID[1:], "#demo", "逐位核对")
	other.fill("#subject", demo.Wife().ID)
	other.click("#demo")
}

// refuseFiles leaves the form of the login by key, with a new challenge.
func (c *city) refuseFiles(b *tab, own *gm.PrivateKey) {
	signed, chain := c.signStatement(b, own, c.officers[0]), c.citizenFile("wife.pem")
	photo := filepath.Join(c.t.TempDir(), "photo.jpg")
	c.check(os.WriteFile(photo, make([]byte, 100<<10), 0o600))
	send := func(signature, certificates, beside, explanation string) {
		b.choose("#signature", signature)
		b.choose("#certificates", certificates)
		b.click("#enter")
		b.require("#fault + " + beside)
		b.wants(explanation)
	}
	send(signed[0], signed[0], "#certificates", "PEM")
	send(chain, chain, "#signature", "签名工具")
	send(photo, chain, "form", "小一些的文件")
	send(signed[1], chain, "#signature", "签名对不上")
	b.inspect("portal-login-refused")
	b.fill("main [name=challenge]", "from-before-a-restart")
	send(signed[0], chain, "form", "重新下载")
}

// refuseOfficers leaves the counter's form with the person's number.
func (c *city) refuseOfficers(b *tab) {
	b.refuses("#subject", "", "[formaction]", "逐位核对")
	b.fill("#subject", demo.Elder().ID)
	signed := c.signStatement(b, c.officers[0])[0]
	for second, explanation := range map[string]string{"nobody": "核对两个工号", "counter-2": "有一个签名对不上"} {
		b.fill("#officer1", "counter-1")
		b.fill("#officer2", second)
		b.choose("#signature1", signed)
		b.choose("#signature2", signed)
		b.click("#enter")
		b.wants(explanation)
		b.keeps("#officer2", second)
	}
}
