package node

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/adminauth"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/rule"
)

// oneTime is the answer to a log-in.
type oneTime struct {
	Code string `json:"code"`
}

// LogIn signs a node's challenge and returns a one-time link to its console. node is
// the address of its HTTPS listener, https://host:port.
func LogIn(ctx context.Context, c *http.Client, node string, by rule.Signer) (string, error) {
	var got oneTime
	host, err := adminauth.Send(ctx, c, node, signing.LoginPath, signing.LoginDomain, nil, by, &got)
	return fmt.Sprintf("https://%s/console/login?code=%s", host, got.Code), err
}

// serveLogin gives an administrator in any role, or a clerk, a code.
func (n *Node) serveLogin(w http.ResponseWriter, r *http.Request) {
	adminauth.AllowSignerPage(w)
	who, _, ok := n.admins.AuthenticateOfficer(w, r, signing.LoginDomain)
	if !ok {
		return
	}
	code, ok := n.codes.Issue(who.ID)
	if !ok {
		http.Error(w, "too many unused login codes", http.StatusServiceUnavailable)
		return
	}
	n.host.Log.Info("login code issued", "officer", who.ID)
	adminauth.Respond(w, oneTime{code})
}

// domainSuspension separates signatures of suspensions from all others.
const domainSuspension = "xinqiao/suspension/v1"

const suspendPath = "/suspensions"

// SuspendBy is Suspend at a running node by one of its department's administrators, in whatever role,
// from wherever they reach its HTTPS listener, https://host:port.
func SuspendBy(ctx context.Context, c *http.Client, node string, by rule.Signer, who admin.Suspension) (gone []exchange.Operator, err error) {
	about, err := json.Marshal(who)
	if err != nil {
		return nil, err
	}
	_, err = adminauth.Send(ctx, c, node, suspendPath, domainSuspension, about, by, &gone)
	return gone, err
}

func (n *Node) serveSuspension(w http.ResponseWriter, r *http.Request) {
	by, about, ok := n.admins.Authenticate(w, r, domainSuspension)
	if !ok {
		return
	}
	n.host.Log.Warn("an administrator requested a suspension", "administrator", by.ID)
	r = r.WithContext(admin.WithPrincipal(r.Context(), admin.Principal{Via: admin.Administrator, Name: by.ID}))
	r.Body = io.NopCloser(bytes.NewReader(about))
	n.front.Admin.ServeHTTP(w, r)
}
