package service_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

const (
	loginKeys   = "login: {path: /login, token: /t, lifetime: 1h"
	loginRecord = `{"code":0,"data":{"id":"@ID","status":"20","date":"2017-05-20","note":"x"}}`
	loginResult = "20|2017-05-20|x"
)

func TestServiceRefusedToken(t *testing.T) {
	t.Parallel()
	const found, empty = `}, found: {/code: "0"}`, `{"code":0,"data":[]}`
	for name, c := range map[string]struct {
		status     int
		body, keys string
	}{
		"401": {401, empty, found}, "403": {403, empty, found}, "redirect": {302, empty, found},
		"login page":        {200, "<!doctype html><p>canary", found},
		"configured code":   {200, `{"code":0,"data":[],"e":7}`, `, refused: [{/e: 6}, {/e: 7}]` + found},
		"unknown code":      {200, `{"code":9,"data":[],"msg":"canary1"}`, found},
		"no found":          {200, `{"code":9,"data":[]}`, "}"},
		"no found, no list": {200, `{"code":9}`, "}"},
		"SOAP fault":        {500, "<Fault><code>token</code></Fault>", ", refused: [{/Fault/code: token}]}"},
	} {
		for valid, want := range map[string]string{"canary2": loginResult,
			"none": "failed the service refused the token"} {
			var logins, lookups atomic.Int32
			got := newMapped(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/login" {
					fmt.Fprintf(w, `{"t":"canary%d"}`, logins.Add(1))
				} else if lookups.Add(1); r.Header.Get("Authorization") == "Bearer "+valid {
					responding(200, "", loginRecord)(w, r)
				} else {
					responding(c.status, "", c.body)(w, r)
				}
			}, loginKeys+c.keys, `none: {/data: "[]"}`).result(service.TrialRequest{})
			if !strings.HasPrefix(got, want) || strings.Contains(got, "canary") ||
				logins.Load() != 2 || lookups.Load() != 2 {
				t.Errorf("%s: %q after %d logins and %d lookups", name, got, logins.Load(), lookups.Load())
			}
		}
	}
}

func TestServiceLoginRequests(t *testing.T) {
	t.Parallel()
	other := httptest.NewServer(responding(200, "", "<Envelope><Body><t>T</t></Body></Envelope>"))
	defer other.Close()
	const signed = `, headers: {Authorization: "Basic {signature.s}"}}, signatures: {s: `
	for _, c := range []struct{ keys, item, want string }{
		{loginKeys + ", form: {grant_type: c}}", "", "/login[]grant_type=c;/@ID[Bearer a+b];"},
		{loginKeys + signed + `{text: "id:pw", hash: none, encoding: base64}}`, "", "/login[Basic aWQ6cHc=];"},
		{loginKeys + signed + `{text: "what do ya want for nothing?", key: Jefe, hash: sha256, encoding: HEX}}`, "",
			"5BDCC146BF60754E6A042426089575C7"}, // RFC 4231
		{loginKeys + signed + "{text: abc, hash: sm3}}", "", "66c7f0f462eeedd9d1f2d46bdc10e4e2"}, // GB/T 32905
		{loginKeys + `, body: '{"at": {request.seconds}}'}`, "", fmt.Sprintf(`{"at": %d}`, Now().Unix())},
		{loginKeys + `}, headers: {Authorization: "{login.token}"}`, "", "/login[];/@ID[a+b];"},
		{loginKeys + "}", `path: "/{subject}?t={login.token}"`, "/@ID?t=a%2Bb[];"},
		{`login: {url: "` + other.URL + `", path: /, body: <a/>, token: /Envelope/Body/t, lifetime: 1h}`,
			`body: "<t>{login.token}</t>"`, "/@ID[]<t>T</t>;"},
		{loginKeys + "}, gateway: {scheme: x-tif, id: a}", "", "/login[];signed/@ID[];"},
		{loginKeys + `, found: {/code: "0"}}`, "", "log in for a token: rejected"},
		{"login: {path: /login, token: /t, expires_in: /e}", "", "expiry is missing"},
		{"login: {path: /login, token: /t}", "", "want token with"},
		{loginKeys + `, form: {a: "{subject}"}}`, "", "{subject} is not a placeholder"},
		{loginKeys + `, form: {a: "{login.token}"}}`, "", "cannot be part of it"},
		{`headers: {A: "{login.token}"}`, "", "needs a login"},
		{loginKeys + signed + "{text: a}}", "", "needs the hash"},
		{loginKeys + signed + `{text: "{signature.s}", hash: md5}}`, "", "cannot contain another"},
		{loginKeys + "}", `path: "/moved/{subject}"`, "the HTTP response is malformed"},
	} {
		var seen strings.Builder
		trial, err := newMapped(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if at := r.Header.Get("x-tif-timestamp"); r.Header.Get("x-tif-signature") ==
				fmt.Sprintf("%X", sha256.Sum256([]byte(at+"a+b"+r.Header.Get("x-tif-nonce")+at))) {
				seen.WriteString("signed")
			}
			fmt.Fprintf(&seen, "%s[%s]%s;", r.URL, r.Header.Get("Authorization"), body)
			if strings.HasPrefix(r.URL.Path, "/moved") {
				w.Header().Set("Location", "/%zz?token=a+b")
				w.WriteHeader(http.StatusFound)
			}
			fmt.Fprint(w, `{"t":"a+b"}`)
		}, c.keys, c.item).try(service.TrialRequest{})
		got := strings.ReplaceAll(fmt.Sprint(&seen, trial.Error, err), Wife().ID, "@ID")
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.keys, got, c.want)
		}
	}
}

func TestServiceTokenExpiry(t *testing.T) {
	t.Parallel()
	end := Now().Add(time.Hour)
	for _, expiry := range []string{`"in":3600`, `"in":"3600"`, `"in":3600.0`, fmt.Sprint(`"at":`, end.Unix()),
		fmt.Sprint(`"at":`, end.UnixMilli()), end.Format(`"at":"` + time.RFC3339 + `"`),
		end.UTC().Add(8 * time.Hour).Format(`"at":"` + time.DateTime + `"`)} {
		var logins atomic.Int32
		srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/login" {
				logins.Add(1)
			}
			fmt.Fprintf(w, `{"code":"NO_RECORD","t":"x",%s}`, expiry)
		}))
		defer srv.Close()
		s, at := Service(t, srv.Listener.Addr().String()), &Clock{Now: Now()}
		s.TokenFile = ""
		s.Login = &service.Login{Path: "/login", Token: "/t", ExpiresIn: "/in", ExpiresAt: "/at", Lifetime: time.Second}
		d, err := Attach(t, NewKeys(t), department.Config{Service: s}, at)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []int32{1, 1, 2} {
			if err := d.Probe(t.Context()); err != nil || logins.Load() != want {
				t.Errorf("%s: %v, %d logins, want %d", expiry, err, logins.Load(), want)
			}
			at.Move(40 * time.Minute)
		}
	}
}

func TestServiceWithoutSuccessCode(t *testing.T) {
	t.Parallel()
	result := func(status int, keys string) string {
		return newMapped(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/login" {
				fmt.Fprint(w, `{"t":"x"}`)
			} else {
				responding(status, "", `{"data":[]}`)(w, r)
			}
		}, loginKeys+keys, `none: {/data: "[]"}`).result(service.TrialRequest{})
	}
	const declared = ", refuses_by_status: true}"
	for want, got := range map[string]string{"login.refuses_by_status": result(200, "}"),
		"refused the token": result(401, declared), "no_record": result(200, declared)} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestServiceLoginFailures(t *testing.T) {
	t.Parallel()
	type reply struct {
		status int
		body   string
	}
	const page = "<html><body>系统维护中<br>canary</body></html>"
	for want, replies := range map[string][]reply{
		"the login is unavailable": {{404, ""}, {503, ""}, {503, page}, {429, "{}"}, {404, `{"message":"x"}`},
			{200, `{"code":77}`}},
		"without a stated cause": {{200, page}, {302, page}, {401, page}, {403, page}, {500, page},
			{401, "<p>\xce\xac\xbb\xa4"}, {200, `{"code":-1,"msg":"\u7ef4\u62a4"}`},
			{200, `系统维护中<script>var e="密码错误"</script>`}, {200, "<p>系统维护中<p>密码错误"},
			{200, `<p title="密码错误"><!-- 密码错误 --><STYLE>/* 密码错误 */</STYLE><script>"<b>密码错误`},
			{200, `{"code":500,"msg":"数据库连接失败"}`}, {200, `{"code":1,"msg":"服务器内部错误"}`},
			{200, `{"code":500}`}, {500, `{"error":"server_error"}`},
			{500, "<Fault><faultstring>Service Unavailable</faultstring></Fault>"},
			{200, ""}, {204, ""}, {302, ""}, {200, "{}"}, {200, "back soon"},
			{403, "<html><body>canary</body></html>"}, {200, `<?xml version="1.0"?><html><p>x</p></html>`},
			{403, `{"message":"Forbidden"}`}, {200, `{"code":502}`}, {500, `{"error":"Internal Server Error"}`}},
		"token: rejected": {{401, ""}, {401, "<html>"}, {418, ""}, {200, `{"code":40001,"timeout":0}`},
			{200, `{"code":500,"msg":"appSecret校验不通过，请联系系统维护人员"}`},
			{200, "<html><body>登录失败<p>系统维护电话：12345</p></body></html>"},
			{200, "<script>setTimeout(f)</script>密码错误"}, {400, `{"error":"invalid_client","by":"upstream"}`},
			{200, "<p>用户名或密码错误，请联系维护人员"}, {403, "Bad credentials"}, {500, `{"message":"wrong password"}`},
			{500, "<Fault><code>1</code></Fault>"}, {400, `{"error":"id:canary"}`}},
		"no token, code 40001: check": {{200, `{"code":40001}`}},
		"no token: check":             {{200, `{"code":"canary"}`}, {200, `{"code":1234567}`}},
		"login.unavailable":           {{200, `{"code":9}`}},
		`status 401: error "invalid_client"`: {
			{401, `{"error":"invalid_client","error_description":"canary"}`}},
		`unavailable: status 400: error "temporarily_unavailable"`: {{400, `{"error":"temporarily_unavailable"}`}},
	} {
		for _, r := range replies {
			keys := loginKeys + ", unavailable: [{/code: 77}], rejected_status: [418]}"
			got := newMapped(t, responding(r.status, "", r.body), keys, "").result(service.TrialRequest{})
			if !strings.Contains(got, want) || strings.Contains(got, "canary") {
				t.Errorf("%v: got %q, want %q", r, got, want)
			}
		}
	}
}

func TestServiceBasicSecret(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("a+b %:"), 0o600); err != nil {
		t.Fatal(err)
	}
	for format, want := range map[string]string{"": "id:a+b %:", ":form": "id:a%2Bb+%25%3A"} {
		keys := fmt.Sprintf(`%s, headers: {Authorization: "Basic {signature.s}"}}, secrets: {c: {file: %q}}, `+
			`signatures: {s: {text: "id:{secret.c%s}", hash: none, encoding: base64}}`, loginKeys, file, format)
		var got atomic.Value
		newMapped(t, func(_ http.ResponseWriter, r *http.Request) { got.Store(r.Header.Get("Authorization")) },
			keys, "").result(service.TrialRequest{})
		if got.Load() != "Basic "+base64.StdEncoding.EncodeToString([]byte(want)) {
			t.Errorf("got %v, want %s", got.Load(), want)
		}
	}
}
