package server_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/matches"
)

// brokenMatches denies every match, and fails each report after a number of rows.
type brokenMatches struct {
	server.Matches
	rows int
}

func (brokenMatches) Prepare(_ context.Context, _ matches.Caller, _ string, f matches.Form, file io.Reader) (
	matches.Match, error) {
	_, err := io.Copy(io.Discard, file)
	problem := &matches.Problem{Code: exchange.DenyRollSize, Reasons: []exchange.Reason{{Code: exchange.DenyRollSize}}}
	return matches.Match{ID: someID, State: matches.Denied, Form: f, Requester: "renshe", Authority: someID,
		Problem: problem}, err
}

func (b brokenMatches) Report(_ context.Context, _ matches.Caller, _ string, _ matches.Report,
	row func([]string) error) error {
	for range b.rows {
		if err := row([]string{"a", "b"}); err != nil {
			return err
		}
	}
	return errors.New("the disk has failed")
}

func TestRollUpload(t *testing.T) {
	t.Parallel()
	r := newRig(t, withKeys(t), func(c *server.Config) { c.Matches = brokenMatches{} })
	const (
		path  = "/api/v1/matches"
		media = "multipart/form-data; boundary=B"
		part  = "--B\r\nContent-Disposition: form-data; name="
		form  = part + "form\r\n\r\n" + `{"holder":"minzheng","item":"civil/deaths","purpose":"p","matter":"000001",` +
			`"case":"C","operator":"a","supervisor":"b","statutes":[{"act":"a","article":"1","duty":"d"}]}` + "\r\n"
		file = part + "file\r\n\r\nid,name\r\n"
		end  = "--B--\r\n"
	)
	w := r.call(t, "POST", path, form+file+end, "Content-Type", media)
	if w.Code != http.StatusCreated || !strings.Contains(w.Body.String(), "limits.batch") {
		t.Errorf("want a match with an explained denial, got %d %s", w.Code, w.Body)
	}
	for name, body := range map[string]string{"no file": form + end, "file first": file + form + end,
		"two files": form + file + file + end, "truncated": form + file, "unclosed": form + file + "--B"} {
		if p := problemOf(t, r.call(t, "POST", path, body, "Content-Type", media)); p.Code != exchange.CodeField {
			t.Errorf("%s: %+v", name, p)
		}
	}
	signed := signedRequest(t, newKey(t, 3), by("signer", 1), "POST", path, form+file+end, "Content-Type", media)
	if p := problemOf(t, r.serve(t, signed)); p.Code != exchange.CodeScope {
		t.Errorf("without the scope duty: %+v", p)
	}
	signed.ContentLength = 2 * matches.MaxFile
	signed.Body = unread{t}
	if p := problemOf(t, r.serve(t, signed)); p.Code != exchange.CodeTooLarge {
		t.Errorf("oversized: %+v", p)
	}
}

func TestFailedReportNeverLooksComplete(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/matches/" + someID + "/reports/hits"
	early := newRig(t, func(c *server.Config) { c.Matches = brokenMatches{rows: 2} })
	if p := problemOf(t, early.call(t, "GET", path, "")); p.Code != exchange.CodeInternal {
		t.Errorf("%+v", p)
	}
	server := httptest.NewServer(newRig(t, func(c *server.Config) { c.Matches = brokenMatches{rows: 10_000} }).handler)
	defer server.Close()
	req, _ := http.NewRequestWithContext(t.Context(), "GET", server.URL+path, nil)
	req.Header.Set("Authorization", "Bearer "+token)
	res, err := server.Client().Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if _, err := io.ReadAll(res.Body); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the download ended with %v", err)
	}
}

func TestCatalogueWithMatchKeepsTheContract(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.items[0].About = []exchange.SubjectKind{exchange.Roll}
	var page api.CataloguePage
	err := json.Unmarshal(r.call(t, "GET", "/api/v1/catalogue", "").Body.Bytes(), &page)
	if err != nil || !page.Items[0].IsMatch() || page.Items[1].IsMatch() {
		t.Errorf("%+v, %v", page, err)
	}
}
