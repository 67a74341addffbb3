package portal

import (
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

func (p *portal) loginRoutes() []route {
	credentials := []string{"challenge", "method", "idToken", "certificates", "signature", "subject", "officer1",
		"signature1", "officer2", "signature2", "code"}
	return []route{
		{pattern: "GET /login", handle: p.methods, page: "login", public: true},
		{pattern: "GET /login/key", handle: p.challenge, page: "login_key", public: true, only: asHTML},
		{pattern: "GET /login/counter", handle: p.challenge, page: "login_counter", public: true, only: asHTML},
		{pattern: "GET /login/oidc/{id}", handle: p.beginOIDC, public: true, only: asHTML},
		{pattern: "GET /login/oidc/{id}/callback", handle: p.finishOIDC, next: "/", public: true, only: asHTML},
		{pattern: "POST /login/challenge", handle: p.challenge, public: true, only: asJSON},
		// The button that downloads the statement submits the login form.
		{pattern: "POST /login/statement", handle: p.statement, fields: credentials, public: true},
		{pattern: "POST /login", handle: p.login, fields: credentials, next: "/", public: true},
		{pattern: "POST /logout", handle: p.logout, next: "/login?done=logout", public: true},
		{pattern: "POST /language", handle: setLanguage, fields: []string{"lang", "next"}, public: true, only: asHTML},
	}
}

type methodsView struct {
	Issuers []issuerView `json:"issuers"`
	Demo    bool         `json:"demo"`
}

type issuerView struct {
	Code     string `json:"code"`
	Name     string `json:"name"`
	Issuer   string `json:"issuer"`
	ClientID string `json:"clientId"`
	Scope    string `json:"scope"`
}

func (p *portal) methods(q *request) (any, error) {
	settings, err := p.Logins.Settings(q.Context())
	return methodsView{Issuers: issuerViews(settings, q.language),
		Demo: settings.DemoLogin && p.Population == exchange.Synthetic}, err
}

func issuerViews(settings policy.Portal, l lang.Language) []issuerView {
	views := []issuerView{}
	for _, i := range settings.Issuers {
		views = append(views, issuerView{i.Code, lang.Text{ZH: i.ZH, EN: i.EN}.In(l), i.URL, i.ClientID, scope})
	}
	return views
}

type challengeView struct {
	Challenge string    `json:"challenge"`
	Nonce     string    `json:"nonce"`
	Expires   time.Time `json:"expires"`
	Code      string    `json:"-"` // of a link from the console
}

func (p *portal) challenge(q *request) (any, error) {
	c, err := p.Logins.Challenge(q.Context())
	return challengeView{c.Token, c.Nonce, c.Expires, q.URL.Query().Get("code")}, err
}

// subject returns the person whose number an officer or a user of the demo has typed, or the zero subject.
func (p *portal) subject(q *request) exchange.Subject {
	typed := q.text("subject")
	if typed == "" {
		return exchange.Subject{}
	}
	return normalize.ParseSubject(typed, p.Population)
}

func (p *portal) statement(q *request) (any, error) {
	if citizen.Method(q.fields["method"]) == citizen.AtCounter && q.text("subject") == "" {
		return nil, errField("subject", "subject", "subject is missing")
	}
	statement, err := p.Logins.ToSign(q.fields["challenge"], p.subject(q))
	return download{"login.bin", "application/octet-stream", statement}, err
}

// signature returns a field as DER. It accepts every encoding that xinqiao sm verify does.
func (q *request) signature(name string) ([]byte, error) {
	sig, err := gm.DecodeSignature([]byte(q.fields[name]))
	if err != nil {
		return nil, errField(name, "signature", name+": want an SM2 signature")
	}
	return sig.ASN1(), nil
}

func (p *portal) credentials(q *request) (c citizen.Credentials, err error) {
	c = citizen.Credentials{Challenge: q.fields["challenge"], Method: citizen.Method(q.fields["method"]),
		IDToken: q.fields["idToken"], Subject: p.subject(q), Code: q.fields["code"]}
	switch c.Method {
	case citizen.ByKey:
		chain, err := cert.DecodePerson([]byte(q.fields["certificates"]))
		if err != nil {
			return c, errField("certificates", "certificates",
				"certificates: want the person's certificate and those of its CAs, as PEM")
		}
		c.Chain = [][]byte{chain}
		c.Signature, err = q.signature("signature")
		return c, err
	case citizen.AtCounter:
		for _, n := range []string{"1", "2"} {
			sig, err := q.signature("signature" + n)
			if err != nil {
				return c, err
			}
			c.Officers = append(c.Officers,
				citizen.OfficerSignature{Operator: exchange.Operator(q.text("officer" + n)), Signature: sig})
		}
	}
	return c, nil
}

func (p *portal) login(q *request) (any, error) {
	c, err := p.credentials(q)
	if err != nil {
		return nil, err
	}
	if c.Method == citizen.InDemo && c.Challenge == "" {
		challenge, err := p.Logins.Challenge(q.Context())
		if err != nil {
			return nil, err
		}
		c.Challenge = challenge.Token
	}
	return p.openSession(q, c)
}

// openSession verifies the credentials and replaces the request's session, if it has one.
func (p *portal) openSession(q *request, c citizen.Credentials) (any, error) {
	who, err := p.Logins.Login(q.Context(), c)
	if err != nil {
		return nil, err
	}
	p.sessions.end(q.token())
	q.login = who
	token, err := p.sessions.begin(who, p.Clock())
	if err == nil && q.format == asHTML {
		q.setCookie(sessionCookie, token)
	}
	return struct {
		Token   string    `json:"token"`
		Expires time.Time `json:"expires"`
	}{token, who.Expires}, err
}

func (p *portal) logout(q *request) (any, error) {
	p.sessions.end(q.token())
	q.login = citizen.Login{}
	if q.format == asHTML {
		q.setCookie(sessionCookie, "")
	}
	return nil, nil
}

func setLanguage(q *request) (any, error) {
	q.header.Add("Set-Cookie", webui.LanguageCookie(lang.Of(q.fields["lang"])).String())
	return redirect(webui.LocalAddress(q.fields["next"], "/")), nil
}
