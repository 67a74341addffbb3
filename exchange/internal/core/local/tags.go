package local

import (
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// HolderTag returns this department's tag of a subject in an epoch. Denials have their own: anyone may request anyone's
// data and be denied, and must not learn from that entry which answers were about the same person.
func (p *Member) HolderTag(epoch string, s exchange.Subject, denied bool) (ledger.Tag, error) {
	return HolderTag(p.Keys, epoch, s, denied)
}

// HolderTag is Member.HolderTag for the department that has these keys.
func HolderTag(keys Keys, epoch string, s exchange.Subject, denied bool) (ledger.Tag, error) {
	if denied {
		epoch += " denied"
	}
	return keys.Tag(epoch, SubjectKey(s))
}

// RequesterTag returns this department's tag of a subject in its requests to one holder. With one tag for all holders,
// every member could tell what was requested of several about the same person.
func (p *Member) RequesterTag(epoch string, holder exchange.Dept, s exchange.Subject) (ledger.Tag, error) {
	return p.Keys.Tag(epoch, string(holder)+"\x00"+SubjectKey(s))
}

// OneOffTag returns the tag of a request whose notice is deferred. No other entry has it, so neither the subject's
// monthly tags nor a back-link lead to the access.
func (p *Member) OneOffTag(epoch string, requester exchange.Dept, request ledger.ID) (ledger.Tag, error) {
	return p.Keys.Tag(epoch, "deferred\x00"+string(requester)+"\x00"+request.String())
}
