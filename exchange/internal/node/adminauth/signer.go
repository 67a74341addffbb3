package adminauth

import (
	"context"
	"encoding/json"
	"net/http"

	"xinqiao/exchange/internal/oversight/signing"
)

// SignerEndpoint returns the signer page's endpoint for fetching, signing and declining requests.
func (a *Authenticator) SignerEndpoint(stopping context.Context, requests *signing.Requests) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		AllowSignerPage(w)
		by, about, ok := a.AuthenticateOfficer(w, r, signing.CommandDomain)
		if !ok {
			return
		}
		var command signing.Command
		if err := json.Unmarshal(about, &command); err != nil {
			http.Error(w, "decode signing command: "+err.Error(), http.StatusBadRequest)
			return
		}
		// A page that waits for requests must not delay the node's shutdown.
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer context.AfterFunc(stopping, cancel)()
		reply, err := requests.Handle(ctx, by, command)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if receipt, ok := reply.(signing.Receipt); ok {
			a.host.Log.Info("signing request answered", "officer", by.ID, "verb", command.Verb, "state", receipt.State)
		}
		Respond(w, reply)
	}
}
