package decision

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/merkle"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Statement is what somebody whom the request names has signed.
func (q *Request) Statement(p *OperatorProof) []byte {
	asked, at := q.Question(), time.Unix(p.SignedAt, 0)
	if q.Batch != nil {
		return exchange.BatchStatement(q.Origin, q.Requester, q.Batch.Root, asked.Operator, asked.Supervisor,
			p.Operator, at)
	}
	return asked.Statement(q.Origin, q.Requester, p.Operator, at)
}

// SignatureUse identifies what one answer uses up of a person's signature: all of it, or one leaf of a batch.
func (q *Request) SignatureUse(p *OperatorProof) []byte {
	if q.Batch != nil {
		return slices.Concat(q.Statement(p), q.batchLeaf())
	}
	return q.Statement(p)
}

func (q *Request) batchLeaf() []byte { return slices.Concat(q.Batch.Salt[:], q.Question().BatchLeaf()) }

// Misigned says what is wrong with a person's signature of the request, or nothing.
func (q *Request) Misigned(e gm.Engine, p *OperatorProof) string {
	domain := exchange.DomainStatement
	if b := q.Batch; b != nil {
		domain = exchange.DomainBatch
		if merkle.VerifyInclusion(e, merkle.LeafHash(e, q.batchLeaf()), b.Index, b.Size, b.Path, b.Root) != nil {
			return "the request is not in the signed batch"
		}
	}
	return p.Fault(e, gm.Preimage(domain, q.Statement(p)), millis(q.Issued))
}

// Fault says why the person's signature of message is invalid for a request issued at a time, or nothing.
func (p *OperatorProof) Fault(e gm.Engine, message []byte, issued time.Time) string {
	if p.Key == (authority.Key{}) {
		return "the department's roster has no key for this person"
	}
	at := time.Unix(p.SignedAt, 0)
	if at.After(issued.Add(ClockSkew)) || !at.Add(exchange.SignatureLife).After(issued) {
		return fmt.Sprintf("it was not made within the last %v", exchange.SignatureLife)
	}
	key, err := gm.ParsePublicKey(p.Key[:])
	if err != nil || !e.Verify(key, message, p.Signature) {
		return "it is not this person's signature of this question"
	}
	return ""
}

// Signing tells what shows that those whom the request names have asked. Whether a
// signature was used before is for the holder to say.
func (q *Request) Signing(e gm.Engine) policy.Signing {
	if q.Admission != nil {
		return q.signingOfResult(e)
	}
	how := policy.Signed
	for _, p := range q.People() {
		if !p.Signs() {
			how = policy.Asserted
		} else if q.Misigned(e, p) != "" {
			return policy.Misigned
		}
	}
	return how
}
