package portal

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/policy"
)

const (
	// flowCookie carries a login from the redirect to the callback, so that the portal stores nothing for it.
	flowCookie = "__Host-xinqiao-portal-login"
	scope      = "openid profile"
)

// client returns the OAuth client for the issuer that the path names.
func (p *portal) client(q *request) (*oauth2.Config, error) {
	settings, err := p.Logins.Settings(q.Context())
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(settings.Issuers, func(i policy.Issuer) bool { return i.Code == q.PathValue("id") })
	if i < 0 {
		return nil, errNotFound()
	}
	issuer := settings.Issuers[i]
	endpoint, ok := p.endpoints.Load(issuer.URL)
	if !ok {
		provider, err := oidc.NewProvider(q.Context(), issuer.URL)
		if err != nil {
			return nil, &exchange.Error{Kind: exchange.Unavailable, Op: "discover issuer " + issuer.Code, Err: err}
		}
		endpoint = provider.Endpoint()
		p.endpoints.Store(issuer.URL, endpoint)
	}
	// Each issuer has its own redirect URI, so that one cannot receive another's code.
	return &oauth2.Config{ClientID: issuer.ClientID, ClientSecret: p.ClientSecrets[issuer.Code],
		Endpoint: endpoint.(oauth2.Endpoint), Scopes: []string{scope},
		RedirectURL: p.URL + "/login/oidc/" + url.PathEscape(issuer.Code) + "/callback"}, nil
}

func (p *portal) beginOIDC(q *request) (any, error) {
	client, err := p.client(q)
	if err != nil {
		return nil, err
	}
	challenge, err := p.Logins.Challenge(q.Context())
	if err != nil {
		return nil, err
	}
	state, verifier := rand.Text(), oauth2.GenerateVerifier()
	q.setCookie(flowCookie, url.Values{"issuer": {q.PathValue("id")}, "state": {state}, "verifier": {verifier},
		"challenge": {challenge.Token}}.Encode())
	// prompt=login keeps the next user of a shared device from inheriting the session at the issuer.
	return redirect(client.AuthCodeURL(state, oidc.Nonce(challenge.Nonce), oauth2.S256ChallengeOption(verifier),
		oauth2.SetAuthURLParam("prompt", "login"))), nil
}

func (p *portal) finishOIDC(q *request) (any, error) {
	flow, _ := url.ParseQuery(q.cookie(flowCookie)) // a damaged cookie has no matching state
	q.setCookie(flowCookie, "")
	query := q.URL.Query()
	if flow.Get("issuer") != q.PathValue("id") || flow.Get("state") != query.Get("state") {
		return nil, errRefused("this browser did not begin the login")
	}
	if query.Get("code") == "" {
		return nil, errRefused("the issuer refused the login")
	}
	client, err := p.client(q)
	if err != nil {
		return nil, err
	}
	token, err := client.Exchange(q.Context(), query.Get("code"), oauth2.VerifierOption(flow.Get("verifier")))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		if refusal.ErrorCode == "invalid_grant" {
			return nil, errRefused("the authorization code is used or has expired")
		}
		err = fmt.Errorf("%s %.64q", refusal.Response.Status, refusal.ErrorCode) // the body could quote the code
	}
	if err != nil {
		return nil, &exchange.Error{Kind: exchange.Unavailable, Op: "redeem the code at " + q.PathValue("id"), Err: err}
	}
	idToken, _ := token.Extra("id_token").(string) // Login refuses an empty one
	return p.openSession(q, citizen.Credentials{Challenge: flow.Get("challenge"), Method: citizen.ByOIDC,
		IDToken: idToken})
}
