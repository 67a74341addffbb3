package adminauth

import (
	"context"
	"encoding/hex"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// AuthenticateOfficer is Authenticate for logging in and for the signer page's inbox, which clerks may use too.
func (a *Authenticator) AuthenticateOfficer(w http.ResponseWriter, r *http.Request, domain string) (
	who exchange.Administrator, about []byte, ok bool) {
	return a.authenticate(w, r, domain, a.officer)
}

// officer finds an administrator or, failing that, a serving operator with a key, in the role signing.Clerk.
func (a *Authenticator) officer(ctx context.Context, match func(exchange.Administrator) bool) (
	exchange.Administrator, error) {
	if who, err := a.administrator(ctx, match); err != nil || who.ID != "" {
		return who, err
	}
	for _, t := range a.member().Roster() {
		who := exchange.Administrator{ID: signing.ClerkID(t), Role: signing.Clerk, Key: hex.EncodeToString(t.Key[:])}
		if t.Key == (authority.Key{}) || !match(who) {
			continue
		}
		if err := a.member().RequireOfficer(ctx, "adminauth.officer", t.Operator); !exchange.Is(err, exchange.Invalid) {
			return who, err
		}
	}
	return exchange.Administrator{}, nil
}
