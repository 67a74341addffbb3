package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// centre hosts the citizen portal, as the baseline says.
const centre = demodata.Renshe

// listAccesses logs in to the portal as the wife, and has her list of accesses verified.
func (s *story) listAccesses(ctx context.Context) error {
	token, err := s.enterPortal(ctx, Wife())
	if err != nil {
		return err
	}
	file, err := s.callPortal(ctx, http.MethodGet, "/my-accesses.zip", token, "")
	if err != nil {
		return err
	}
	s.print("%s logs in to the citizen portal at %s and downloads the list of accesses to her data",
		WifeName, s.cluster.Portal)
	return s.verifyFile("my-accesses.zip", file, "")
}

// enterPortal logs a person in, and returns the session's token.
func (s *story) enterPortal(ctx context.Context, who exchange.Subject) (string, error) {
	session, err := portalData[struct{ Token string }](ctx, s, "/login", "",
		fmt.Sprintf(`{"method": "demo", "subject": %q}`, who.ID))
	return session.Token, err
}

// portalData posts a JSON body to the portal, or gets the path if there is none. It returns the response's data.
func portalData[T any](ctx context.Context, s *story, path, token, body string) (T, error) {
	method := http.MethodPost
	if body == "" {
		method = http.MethodGet
	}
	var response struct{ Data T }
	raw, err := s.callPortal(ctx, method, path, token, body)
	if err == nil {
		err = json.Unmarshal(raw, &response)
	}
	return response.Data, err
}

func (s *story) callPortal(ctx context.Context, method, path, token, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, s.cluster.Portal+"/api/v1"+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	patient := http.Client{Transport: s.cluster.http.Transport} // ctx has the deadline
	resp, err := patient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	raw, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("portal: %s %s: %s: %s", method, path, resp.Status, raw)
	}
	return raw, err
}

// showPortal prints the portal's address and a number to log in with.
func (s *story) showPortal() {
	s.suggest(s.text("Open the citizen portal (demo login: %s; her child: %s):", Wife().ID, Child().ID),
		s.cluster.Portal)
}
