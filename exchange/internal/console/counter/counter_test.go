package counter

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
)

func TestUnfinishedSearchContinuesOnTheNextPage(t *testing.T) {
	t.Parallel()
	area := Area(Deps{})
	area.Handle("GET /console/list", web.RoleOwner, func(r *web.Request) error {
		return r.Render("counter", counterList{Search: "TOKEN", Next: "c0ffee"}, nil)
	}).WhileBehind = true
	site, err := web.Load(area)
	if err != nil {
		t.Fatal(err)
	}
	console := web.New(web.Config{
		Node:   web.Node{Engine: gm.Emmansun(), Clock: time.Now, Log: slog.New(slog.DiscardHandler)},
		Redeem: func(string) (string, bool) { return "owner", true },
		Role:   func(context.Context, string) exchange.AdminRole { return exchange.OwnerAdmin },
	}, site, []*web.Area{area})
	login := httptest.NewRecorder()
	console.ServeHTTP(login, httptest.NewRequest("POST", "/console/login", nil))
	request := httptest.NewRequest("GET", "/console/list", nil)
	request.AddCookie(login.Result().Cookies()[0])
	request.Header.Set("Accept-Language", "en")
	page := httptest.NewRecorder()
	console.ServeHTTP(page, request)
	for _, want := range []string{"None so far", `href="?q=TOKEN&amp;cursor=c0ffee"`} {
		if !strings.Contains(page.Body.String(), want) {
			t.Errorf("the page lacks %q:\n%s", want, page.Body)
		}
	}
}
