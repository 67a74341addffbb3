package e2e

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/demo"
)

func TestSignerLogin(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	w := newWorld(t)
	s := w.loginWithSigner(b, demo.Zhujian, exchange.AuditAdmin)
	b.wants("审计管理员")
	s.inspectOffline("signer-unlocked")
	w.switchUser(s, b, demo.Zhujian, exchange.OwnerAdmin)
	b.wants("业务负责人")
}
