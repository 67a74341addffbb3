//go:build compat

package compat

import (
	"fmt"
	"io"
	"net/http"
	"strings"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/testkit/wait"
)

// centre hosts the demo's citizen portal.
const centre = "renshe"

// A citizen is the demo's applicant, who uses the portal's JSON routes.
type citizen struct {
	*cluster
	token string
}

// logIn starts a session, and waits until every member contributes to its access list.
func (c *citizen) logIn() {
	c.t.Helper()
	wait.For(c.t, "the portal has a complete access list", func() error {
		c.token = ""
		session, err := c.send(http.MethodPost, "/login", `{"method": "demo", "subject": "`+demo.Wife().ID+`"}`)
		if err != nil {
			return err
		}
		c.token = decode[struct{ Data struct{ Token string } }](c.t, session).Data.Token
		list, err := c.send(http.MethodGet, "/accesses", "")
		if err == nil && field(c.t, list, "data", "complete") != "true" {
			err = fmt.Errorf("incomplete: %s", list)
		}
		return err
	})
}

func (c *citizen) send(method, path, body string) (string, error) {
	address := "https://" + c.config(centre).Listen.Portal + "/api/v1" + path
	req, err := http.NewRequestWithContext(c.t.Context(), method, address, strings.NewReader(body))
	check(c.t, err)
	req.Header.Set("Authorization", "Bearer "+c.token)
	resp, err := c.httpClient().Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= http.StatusMultipleChoices {
		return "", fmt.Errorf("portal: %s %s: %s: %s", method, path, resp.Status, text)
	}
	return string(text), err
}

// post submits a form, and returns the ID of what it has created.
func (c *citizen) post(path, body string) string {
	c.t.Helper()
	text, err := c.send(http.MethodPost, path, body)
	check(c.t, err)
	return decode[struct{ Data struct{ ID string } }](c.t, text).Data.ID
}
