package inquiry

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// issuerTimeout bounds each request for an issuer's configuration or keys.
const issuerTimeout = 5 * time.Second

// issuers verifies ID tokens. It fetches keys only from issuers in the baseline.
type issuers struct {
	clock     func() time.Time
	providers sync.Map // *oidc.Provider by issuer URL
}

// An idToken is what a verified token says.
type idToken struct {
	number, nonce   string
	issued, expires time.Time
}

func (i *issuers) verify(ctx context.Context, trusted []policy.Issuer, raw string) (idToken, error) {
	named := claimedIssuer(raw)
	at := slices.IndexFunc(trusted, func(issuer policy.Issuer) bool { return issuer.URL == named })
	if at < 0 {
		return idToken{}, refused("the baseline does not list the ID token's issuer", nil)
	}
	issuer := trusted[at]
	provider, err := i.provider(ctx, issuer.URL)
	if err != nil {
		return idToken{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: "inquiry.Login",
			Msg: "cannot read the configuration of the issuer " + issuer.URL, Err: err,
			Hint: "every member's node must be able to reach the issuer"}
	}
	token, err := provider.Verifier(&oidc.Config{ClientID: issuer.ClientID, Now: i.clock}).Verify(ctx, raw)
	if _, expired := errors.AsType[*oidc.TokenExpiredError](err); expired {
		return idToken{}, refused("the ID token has expired", nil)
	}
	if err != nil {
		return idToken{}, refused("the ID token is invalid, or is meant for another client", err)
	}
	var claims map[string]any
	if err := token.Claims(&claims); err != nil {
		return idToken{}, refused("the ID token's claims cannot be read", err)
	}
	if party, set := claims["azp"]; (set || len(token.Audience) > 1) && party != issuer.ClientID {
		return idToken{}, refused("the ID token was issued to another client", nil)
	}
	number, _ := claims[issuer.Claim].(string)
	if number == "" {
		return idToken{}, refused("the ID token lacks the text claim "+issuer.Claim, nil)
	}
	return idToken{number: number, nonce: token.Nonce, issued: token.IssuedAt, expires: token.Expiry}, nil
}

// claimedIssuer returns the unverified issuer of a token. It only selects the keys to verify with.
func claimedIssuer(raw string) string {
	_, rest, _ := strings.Cut(raw, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	var claims struct {
		Issuer string `json:"iss"`
	}
	payload, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return ""
	}
	return claims.Issuer
}

// provider discovers an issuer once. The provider fetches the keys again when a token names a new one.
func (i *issuers) provider(ctx context.Context, url string) (*oidc.Provider, error) {
	if known, ok := i.providers.Load(url); ok {
		return known.(*oidc.Provider), nil
	}
	provider, err := oidc.NewProvider(oidc.ClientContext(ctx, &http.Client{Timeout: issuerTimeout}), url)
	if err == nil {
		i.providers.Store(url, provider)
	}
	return provider, err
}
