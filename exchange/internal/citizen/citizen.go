package citizen

import (
	"cmp"
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// A Method is a way to log in.
type Method string

// The methods.
const (
	ByOIDC    Method = "oidc"    // an ID token of an issuer in the baseline
	ByKey     Method = "key"     // a signature with the person's own certified SM2 key
	AtCounter Method = "counter" // the signatures of two officers of the service centre
	InDemo    Method = "demo"    // no proof; for synthetic people only
)

// A Challenge begins one login. It can be used once.
type Challenge struct {
	Token   string    // URL-safe; names the challenge in Credentials
	Nonce   string    // for the OpenID Connect request
	Expires time.Time // of the challenge and of the login that it begins
}

// Credentials answer a challenge. Only the fields of the method are read.
type Credentials struct {
	Challenge string // the token
	Method    Method

	IDToken   string             // ByOIDC
	Prompted  bool               // ByOIDC: the issuer was asked to authenticate the person again
	Chain     [][]byte           // ByKey: DER certificates, the person's first and the root last
	Signature []byte             // ByKey: DER
	Subject   exchange.Subject   // AtCounter and InDemo
	Officers  []OfficerSignature // AtCounter

	// Code, if set, stands for all of these: two clerks have prepared the login in the console.
	Code string
}

// An OfficerSignature confirms that an officer has checked the person's identity document.
type OfficerSignature struct {
	Operator  exchange.Operator
	Signature []byte // DER
}

// A Login is a person's verified identity. The zero Login is refused everywhere.
type Login struct {
	Subject exchange.Subject
	Method  Method
	Expires time.Time
	Proof   []byte // a secret: every member verifies it, and answers about Subject until Expires

	// Actor is who has logged in, if they act for Subject. Relationship then says which register confirmed that.
	Actor        exchange.Subject
	Relationship *exchange.RelationshipRef
}

// Person returns who has logged in.
func (l Login) Person() exchange.Subject { return cmp.Or(l.Actor, l.Subject) }

// Represented reports whether somebody acts for the subject.
func (l Login) Represented() bool { return l.Relationship != nil }

// Logins turns credentials into logins, at the service centre. A refusal is an exchange.Error of kind Unauthenticated.
type Logins interface {
	// Settings returns the baseline's portal section. It fails unless that names this department as the centre.
	Settings(ctx context.Context) (policy.Portal, error)
	Challenge(ctx context.Context) (Challenge, error)
	// ToSign returns the bytes to sign for ByKey, with a zero subject, or for AtCounter.
	ToSign(token string, subject exchange.Subject) ([]byte, error)
	Login(ctx context.Context, c Credentials) (Login, error)
}

// An Act is something that a person sends from the portal.
type Act struct {
	Kind    string // complaint, withdrawal, rating, topics or feedback
	Target  string // the ID of what it is about, if anything
	Title   string // for the witnesses, like Details
	Details string // everything that is sent
}

// Visits restricts the logins AtCounter, which are in the hands of a clerk.
type Visits interface {
	// Active reports whether the clerk is still serving the person.
	Active(who Login) bool
	// Permit returns nil, once, for an act that both officers of the login have signed. Otherwise it asks them to
	// sign, and returns an error of kind Denied.
	Permit(ctx context.Context, who Login, act Act) error
}

// OpWithdraw is the operation that withdraws a consent. Unlike the others, it does not yield to exchanges.
const OpWithdraw = "withdraw"

// A Handler answers one operation about the person whose login this node has verified.
type Handler func(ctx context.Context, who Login, request []byte) ([]byte, error)

// A MemberHandler answers one operation that a member requests in its own name.
type MemberHandler func(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error)

// A Reply is one member's response, or the reason that there is none.
type Reply struct {
	Department exchange.Dept
	Body       []byte
	Err        error
}

// A Network carries signed and sealed operations between members, this one included. An exchange.Error of a handler
// reaches the caller. Handlers are registered before the node serves.
type Network interface {
	// Handle registers an operation that only the service centre may call, and only with a valid login. The node has
	// caught up with the ledger and recorded the inquiry before h runs.
	Handle(op string, h Handler)
	Call(ctx context.Context, dept exchange.Dept, who Login, op string, request []byte) ([]byte, error)
	// CallAll calls every member in parallel, and returns their replies ordered by department.
	CallAll(ctx context.Context, who Login, op string, request []byte) ([]Reply, error)

	// HandleMember registers an operation without a login. h decides which members may call it.
	HandleMember(op string, h MemberHandler)
	Send(ctx context.Context, dept exchange.Dept, op string, request []byte) ([]byte, error)
}
