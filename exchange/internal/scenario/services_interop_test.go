//go:build e2e

package scenario_test

import (
	"bufio"
	"bytes"
	"crypto/md5"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

const (
	servicesTools  = "../../../.ci"
	servicesSecret = `s3cret<&"canary`
	servicesSpouse = "测<&>canary"
)

// TestInteropServices runs whole exchanges from the example configurations: from a service made with npm's soap, and
// through each gateway scheme, whose signatures openssl checks.
func TestInteropServices(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(servicesTools + "/node_modules/soap"); err != nil {
		t.Skip("soap is not installed")
	}
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /gateway/income", servicesGateway(t, servicesNationalSigned, servicesIncome))
	mux.HandleFunc("POST /ebus/social/contributions", servicesGateway(t, servicesTIFSigned, servicesContributions))
	mux.HandleFunc("GET /restapi/prod/IC0001/income", servicesGateway(t, servicesIRSSigned, servicesAnnual))
	mux.HandleFunc("POST /restapi/prod/app/refreshTokenByKey.htm", servicesGateway(t, servicesIRSSigned, servicesLogin))
	gateway := httptest.NewTLSServer(mux)
	t.Cleanup(gateway.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: gateway.Certificate().Raw})

	c := nodetest.NewTLS13(t)
	servicesInstall(t, c, demodata.Minzheng, servicesStartSOAP(t, gateway, ca), ca, "soap")
	servicesInstall(t, c, demodata.Renshe, gateway.URL, ca, "x-tif")
	servicesInstall(t, c, demodata.Shuiwu, gateway.URL, ca, "national", "zhejiang-irs")
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe, demodata.Shuiwu)
	c.Ready(t)

	t.Run("soap", func(t *testing.T) {
		history := func(s exchange.Subject) listsCase {
			return listsOpen(t, c, demodata.Zhujian, demodata.Minzheng, demodata.MarriageHistory, s, nil,
				listsValue("registered_on"), listsValue("event"), listsValue("spouse_name"))
		}
		var got []string
		for _, row := range history(demo.Wife()).want("allowed rows=2").Rows {
			for _, f := range row.Fields {
				got = append(got, f.Value)
			}
		}
		want := []string{"2017-05-20", "marriage", servicesSpouse, "2020-01-02", "divorce", servicesSpouse}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		history(demo.Husband()).want("allowed rows=1")
		history(demo.Elder()).want("no_record")
		fault := history(demo.Widow())
		a, err := fault.api.Once().Ask(t.Context(), client.NewKey(), fault.q)
		if !exchange.Is(err, exchange.Unavailable) {
			t.Errorf("a fault gives %v, %v", a.Outcome, err)
		}
	})
	low := listsPredicate("taxable_income", "taxable_income<=60000")
	t.Run("national", func(t *testing.T) {
		l := listsOpen(t, c, demodata.Zhujian, demodata.Shuiwu, demodata.IncomeCertificate, demo.Wife(), nil, low)
		l.want("denied XQ-DENY-IDENTITY name")
		l.q.SubjectName = demo.HusbandName
		l.want("denied XQ-DENY-IDENTITY name")
		l.q.SubjectName = demo.WifeName
		l.want("allowed true")
		l = listsOpen(t, c, demodata.Zhujian, demodata.Shuiwu, demodata.IncomeCertificate, demo.Husband(), nil, low)
		l.q.SubjectName = demo.HusbandName
		l.want("no_record")
	})
	now := exchange.MonthOf(time.Now())
	t.Run("x-tif", func(t *testing.T) {
		for s, want := range map[exchange.Subject]string{demo.Wife(): "allowed rows=23", demo.Husband(): "no_record"} {
			listsOpen(t, c, demodata.Zhujian, demodata.Renshe, demodata.Contributions, s, listsMonths(now-23, now-1),
				listsValue("month")).want(want)
		}
	})
	t.Run("zhejiang-irs", func(t *testing.T) {
		for s, want := range map[exchange.Subject]string{demo.Wife(): "allowed false", demo.Husband(): "no_record"} {
			listsOpen(t, c, demodata.Zhujian, demodata.Shuiwu, demodata.AnnualIncome, s,
				exchange.Params{"year": strconv.Itoa(now.Year() - 1)}, low).want(want)
		}
	})
	for _, private := range []string{"canary", demo.WifeName, demo.Wife().ID, demo.Widow().ID} {
		if bytes.Contains(c.Log.Bytes(), []byte(private)) {
			t.Errorf("the log has %q", private)
		}
	}
}

// servicesInstall adds example configurations to a node, changing only their hosts, and writes the files they name.
func servicesInstall(t *testing.T, c *nodetest.Cluster, dept exchange.Dept, url string, ca []byte, names ...string) {
	config, err := os.ReadFile(c.Site(dept).Config)
	listsMust(t, err)
	config = append(config, "\nsources:\n"...)
	for _, name := range names {
		example, err := os.ReadFile("../../../deploy/examples/service-" + name + ".yaml")
		listsMust(t, err)
		_, example, _ = bytes.Cut(example, []byte("sources:\n"))
		config = append(config, regexp.MustCompile(`https://\w+\.example`).ReplaceAll(example, []byte(url))...)
		files := map[string][]byte{`\w+-ca\.pem`: ca, `\w+\.secret`: []byte(servicesSecret + "\r\n")}
		for pattern, content := range files {
			for _, file := range regexp.MustCompile(pattern).FindAllString(string(example), -1) {
				listsMust(t, os.WriteFile(filepath.Join(c.NodeDir(dept), file), content, 0o600))
			}
		}
	}
	listsMust(t, os.WriteFile(c.Site(dept).Config, config, 0o600))
}

// servicesStartSOAP starts the SOAP service with the gateway's certificate, and returns its URL.
func servicesStartSOAP(t *testing.T, gateway *httptest.Server, ca []byte) string {
	der, err := x509.MarshalPKCS8PrivateKey(gateway.TLS.Certificates[0].PrivateKey)
	listsMust(t, err)
	cert, key := filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	listsMust(t, os.WriteFile(cert, ca, 0o600))
	listsMust(t, os.WriteFile(key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
	entry := func(kind, date string) any {
		return map[string]any{"attributes": map[string]string{"type": kind}, "date": date, "spouse": servicesSpouse}
	}
	records, err := json.Marshal(map[string][]any{demo.Widow().ID: nil, demo.Husband().ID: {entry("IA", "20170520")},
		demo.Wife().ID: {entry("IB", "2020-01-02 09:30:00"), entry("IA", "20170520")}})
	listsMust(t, err)
	cmd := exec.Command("node", servicesTools+"/soap-service.mjs", cert, key, servicesSecret, string(records))
	var log bytes.Buffer
	cmd.Stderr = &log
	in, err := cmd.StdinPipe()
	listsMust(t, err)
	out, err := cmd.StdoutPipe()
	listsMust(t, err)
	listsMust(t, cmd.Start())
	t.Cleanup(func() {
		_ = in.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("soap: %v\n%s", err, &log)
		}
	})
	url, err := bufio.NewReader(out).ReadString('\n')
	listsMust(t, err)
	return strings.TrimSpace(url)
}

// servicesDigest returns what openssl dgst -sha256 makes of a text.
type servicesDigest func(text string, flags ...string) []byte

// servicesGateway responds only to requests that are signed.
func servicesGateway(t *testing.T, signed func(*http.Request, servicesDigest) bool,
	respond func(*http.Request) any) http.HandlerFunc {
	openssl := func(text string, flags ...string) []byte {
		cmd := exec.Command("openssl", append([]string{"dgst", "-sha256", "-binary"}, flags...)...)
		cmd.Stdin = strings.NewReader(text)
		out, err := cmd.Output()
		if err != nil {
			t.Errorf("openssl: %v", err)
		}
		return out
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if !signed(r, openssl) {
			t.Errorf("%s: wrong signature: %v", r.URL.Path, r.Header)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_ = json.NewEncoder(w).Encode(respond(r)) // as text/plain
	}
}

func servicesRecent(at time.Time) bool { return time.Since(at).Abs() < 90*time.Second }

func servicesNationalSigned(r *http.Request, openssl servicesDigest) bool {
	at := r.Header.Get("gjzwfwpt_rtime")
	ms, _ := strconv.ParseInt(at, 10, 64)
	mac := openssl("SID-0001RID-0001"+at, "-hmac", servicesSecret)
	return servicesRecent(time.UnixMilli(ms)) && r.Header.Get("gjzwfwpt_rid") == "RID-0001" &&
		r.Header.Get("gjzwfwpt_sid") == "SID-0001" &&
		r.Header.Get("gjzwfwpt_sign") == base64.StdEncoding.EncodeToString(mac)
}

func servicesTIFSigned(r *http.Request, openssl servicesDigest) bool {
	at, nonce := r.Header.Get("x-tif-timestamp"), r.Header.Get("x-tif-nonce")
	seconds, _ := strconv.ParseInt(at, 10, 64)
	return servicesRecent(time.Unix(seconds, 0)) && nonce != "" && r.Header.Get("x-tif-paasid") == "renshe" &&
		r.Header.Get("x-tif-signature") == fmt.Sprintf("%X", openssl(at+servicesSecret+nonce+at))
}

func servicesIRSSigned(r *http.Request, openssl servicesDigest) bool {
	date := r.Header.Get("X-BG-DATE-TIME")
	at, _ := time.Parse(http.TimeFormat, date)
	query := strings.Join(slices.Sorted(strings.SplitSeq(r.URL.RawQuery, "&")), "&")
	mac := openssl(r.Method+"\n"+r.URL.Path+"\n"+query+"\nACCESS-KEY\n"+date+"\n", "-hmac", servicesSecret)
	return servicesRecent(at) && r.Header.Get("X-BG-HMAC-ACCESS-KEY") == "ACCESS-KEY" &&
		r.Header.Get("X-BG-HMAC-ALGORITHM") == "hmac-sha256" &&
		r.Header.Get("X-BG-HMAC-SIGNATURE") == base64.StdEncoding.EncodeToString(mac)
}

func servicesIncome(r *http.Request) any {
	switch {
	case r.PostFormValue("sfzh") != demo.Wife().ID:
		return map[string]any{"code": 200, "data": "[]"}
	case r.PostFormValue("xm") != demo.WifeName:
		return map[string]any{"code": 302}
	}
	return map[string]any{"code": 200, "data": fmt.Sprintf(`[{"xm": "%s", "sfzh": %q, "nd": 2025, "sre": "48,000.00",
		"se": 0, "bh": 1234, "kjrq": 20260301, "bz": null}]`, demo.WifeName, demo.Wife().ID)}
}

func servicesContributions(r *http.Request) any {
	var q struct {
		IDCard, From, To string
		Page, Size       int
	}
	_ = json.NewDecoder(r.Body).Decode(&q) // a bad request finds no rows, which fails the test
	var rows []any
	month, _ := time.Parse("200601", q.From)
	for ; q.IDCard == demo.Wife().ID && month.Format("200601") <= q.To; month = month.AddDate(0, 1, 0) {
		rows = append(rows, map[string]any{"period": json.Number(month.Format("200601")), "amount": 512.5})
	}
	page := rows[min((q.Page-1)*q.Size, len(rows)):min(q.Page*q.Size, len(rows))]
	return map[string]any{"errcode": 0, "data": map[string]any{"total": len(rows), "list": page}}
}

func servicesSignedWith(r *http.Request, secret string) bool {
	sum := md5.Sum([]byte(r.FormValue("appKey") + secret + r.FormValue("requestTime")))
	return r.FormValue("sign") == fmt.Sprintf("%x", sum)
}

func servicesLogin(r *http.Request) any {
	if !servicesSignedWith(r, servicesSecret) {
		return map[string]any{"code": "11"}
	}
	return map[string]any{"code": "00", "datas": map[string]any{"requestSecret": "canary-token",
		"requestSecretEndTime": time.Now().Add(15 * time.Minute).UnixMilli()}}
}

func servicesAnnual(r *http.Request) any {
	if !servicesSignedWith(r, "canary-token") {
		return map[string]any{"code": "11", "dataCount": 0}
	}
	var rows []any
	if q := r.URL.Query(); q.Get("idCard") == demo.Wife().ID && q.Get("kind") == "综合所得" {
		rows = append(rows, map[string]any{"idCard": demo.Wife().ID, "year": q.Get("year"), "income": 60000.01})
	}
	return map[string]any{"code": "00", "dataCount": len(rows), "datas": rows}
}
