package broker

import (
	"cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/delivery"
)

// result is the outcome of a request, before it is signed. Data that is ambiguous, damaged or revoked turns a permitted
// request into a denial.
type result struct {
	outcome  exchange.Outcome
	reasons  []exchange.Reason // if Refused
	content  content           // if Allowed
	retain   string            // how long the requester may keep the response, as an ISO 8601 duration
	dataTime int64             // see response.DataTime
	load     uint64            // see ledger.Body

	suspended [][16]byte // see responseTerms.Suspended

	usesQuota        accounts // the counters to charge
	revealsExistence bool     // the requester learns whether the subject has a record
}

// content is the disclosed data: a record, a list or a table. An admitted roll or relationship has none.
type content struct {
	record   *material.Presentation
	list     *material.List
	table    *delivery.Table
	admitted bool

	files    []attachment // which the requester may download afterwards
	material [16]byte     // the record's ID, for checking its revocation before the release
	licences [][16]byte   // the same for the rows of a list
}

// allowed returns the result that discloses c.
func (d *evaluation) allowed(c content) result {
	return result{outcome: exchange.Allowed, content: c, retain: d.Obligations.Retain,
		usesQuota: d.inputs.accounts, revealsExistence: true}
}

// noRecord uses the same quota as a record does, so that the counters reveal nothing.
func (d *evaluation) noRecord() result {
	r := d.allowed(content{})
	r.outcome = exchange.NoRecord
	return r
}

// denial returns a denial that uses no read or guess quota and reveals nothing about the subject.
func denial(reasons ...exchange.Reason) result {
	return result{outcome: exchange.Refused, reasons: reasons}
}

// fault is a denial that the holder's operator has to fix. Only the log gets the cause.
func (x *incoming) fault(code exchange.Code, cause string, err error) result {
	x.member.Log.Error("a permitted exchange is denied: "+cause, "item", string(x.req.Item), "requester",
		string(x.from),
		"err", err, x.trace.Attr())
	return denial(exchange.Reason{Code: code})
}

// dataDenial is a denial whose reason says something about the subject's record. That is why it is recorded, instead of
// being returned as an error.
func dataDenial(why exchange.Reason) result {
	r := denial(why)
	r.revealsExistence = true
	return r
}

// guessDenial is a dataDenial that reveals something about the compared values. Comparisons ("probes") have a quota, so
// that a requester cannot guess its way to a value. This denial uses that quota, but does not count as a read.
func (d *evaluation) guessDenial(why exchange.Reason) result {
	r := dataDenial(why)
	r.usesQuota.probes = d.inputs.accounts.probes
	r.usesQuota.names = d.inputs.accounts.names
	return r
}

// nameDenial is a dataDenial for a wrong subject name. It rules out one name, so it counts as exactly one guess.
func (d *evaluation) nameDenial(why exchange.Reason) result {
	r := dataDenial(why)
	r.usesQuota.probes = cmp.Or(d.inputs.accounts.names, d.inputs.accounts.probes).forWrongName()
	return r
}
