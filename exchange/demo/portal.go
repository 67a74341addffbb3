package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// centre hosts the citizen portal, as the baseline says.
const centre = Renshe

// listAccesses logs in to the portal as the wife, and has her list of accesses verified.
func (s *story) listAccesses(ctx context.Context) error {
	var session struct{ Data struct{ Token string } }
	raw, err := s.callPortal(ctx, http.MethodPost, "/login", "",
		fmt.Sprintf(`{"method": "demo", "subject": %q}`, Wife().ID))
	if err == nil {
		err = json.Unmarshal(raw, &session)
	}
	if err != nil {
		return err
	}
	file, err := s.callPortal(ctx, http.MethodGet, "/my-accesses.zip", session.Data.Token, "")
	if err != nil {
		return err
	}
	path, trust := filepath.Join(s.Dir, "my-accesses.zip"), filepath.Join(s.Dir, "trust.json")
	if err := os.WriteFile(path, file, 0o600); err != nil { // it has personal data
		return err
	}
	s.say("%s 登录群众门户 %s, 下载“谁查过我的信息”", "%s logs in to the citizen portal at %s and downloads who read her data",
		WifeName, s.cluster.Portal)
	return s.showVerdict(ctx, path, trust)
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
	caption := s.text("群众门户(演示登录的号码: %s):", "The citizen portal (demo login with the number %s):")
	fmt.Fprintf(s.Out, "  %s\n    %s\n", fmt.Sprintf(caption, Wife().ID), s.cluster.Portal)
}
