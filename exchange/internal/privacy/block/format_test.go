package block

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/policy/authority"
)

func TestFormat(t *testing.T) {
	short := exchange.Subject{Kind: exchange.Person, ID: "990101 900307 001"}
	passport := exchange.Subject{Kind: exchange.Person, ID: "x1234567", Document: exchange.Passport, Country: "fr"}
	signer := authority.Signer{Ticket: authority.Ticket{Operator: "op-1"}, Signature: gm.Signature{1}}
	golden.Value(t, "request", checkRequest{Register: "weijian", Subject: short, Actor: passport})
	golden.Value(t, "people", people{Subject: []exchange.Subject{short}, Actor: []exchange.Subject{passport}})
	golden.Whole(t, "detail",
		detail{Form: gm.Digest{1}, Reason: exchange.BlockCustody, Document: "d8", Officer: "op-1"})
	golden.Value(t, "lifting", lifting{Document: "e9", Officers: authority.Signers{signer, signer}})

	// Under another name, a recorded block would not be found.
	long := "99010119900307001" + string(exchange.CitizenCheck("99010119900307001"))
	pair := facts{member: &local.Member{}}.pair(short, passport)
	for _, name := range [][2]string{
		{linkName(pair, 12), "link\x0012\x00pair\x00" + long + "\x00passport:FRA:X1234567"},
		{linkName(allBlocks, 0), "link\x000\x00all"},
		{facts{member: &local.Member{}}.subject(short), "subject\x00" + long},
		{linkedList("id"), "linked\x00id"},
		{liftingName("id"), "lifting\x00id"},
		{purpose, "block"},
	} {
		if name[0] != name[1] {
			t.Errorf("got %q, want %q", name[0], name[1])
		}
	}
}
