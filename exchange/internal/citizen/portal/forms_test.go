package portal

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestLimitsKeepTheText(t *testing.T) {
	f := newFixture(t)
	token := f.login("A")
	for _, title := range []string{"a", "ab", "abc"} { // the limit falls on each byte of an escape
		f.expect(f.send(token, "POST /topics", "title="+title+"&text="+url.QueryEscape(strings.Repeat("字", 5000))),
			http.StatusRequestEntityTooLarge, "请缩短", "字字</textarea>")
	}
	f.expect(f.send("", "POST /consents/1/withdrawal", ""), http.StatusUnauthorized, "撤回尚未确认", "登录已过期")
	foreign := f.send(token, "POST /topics", "text=planted", "Sec-Fetch-Site", "cross-site")
	if f.expect(foreign, http.StatusForbidden, "别的网站"); strings.Contains(foreign.Body.String(), "planted") {
		t.Error("another site can fill in a form")
	}
	for range perPerson {
		f.send(token, "GET /api/v1/missing", "")
	}
	f.expect(f.send(token, "POST /topics", "text=kept", "Accept-Language", "en"), http.StatusTooManyRequests,
		"in a minute", ">kept</textarea>")
}
