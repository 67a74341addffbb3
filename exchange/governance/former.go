package governance

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// An older copy of the rules or the operators looks like an ordinary edit. So the node keeps a digest of each
// provision that its bundles have ever had, and a signer must confirm a change that brings one back.

// ErrRevives refuses to sign a change that has Signing.Revived and was not confirmed.
var ErrRevives = errors.New("this change brings back what was removed or replaced, so the files may be an older copy")

// A provision is one thing that a bundle says: a rule's field or setting, an operator's role, unit or key, or a whole
// file of another kind.
type provision struct {
	subject string // what the signer is shown
	value   string
}

func (p provision) digest(e gm.Engine) string {
	sum := e.Sum([]byte(p.subject + "\x00" + p.value))
	return hex.EncodeToString(sum[:12])
}

func fileProvisions(kind rule.Kind, files map[string][]byte) (list []provision) {
	for name, text := range files {
		if kind != rule.KindRules {
			list = append(list, provision{name, string(text)})
			continue
		}
		r, err := rule.ReadRule(name, text)
		if err != nil {
			continue // it permits nothing
		}
		for setting, value := range rule.Provisions(r) {
			list = append(list, provision{r.ID + " " + setting, value})
		}
	}
	return list
}

func ticketProvisions(tickets []authority.Ticket) (list []provision) {
	for _, t := range tickets {
		values := []string{"role " + string(t.Role), "unit " + string(t.Unit), fmt.Sprintf("key %x", t.Key)}
		for _, value := range values {
			list = append(list, provision{string(t.Operator), value})
		}
	}
	return list
}

// Provisions returns the digests of what a bundle's files say, for HeldBundle.Former. Of a roster, it knows only the
// people who have one of the tickets.
func Provisions(e gm.Engine, kind rule.Kind, files map[string][]byte, tickets []authority.Ticket) (digests []string) {
	var list []provision
	if kind == rule.KindRoster {
		list = ticketProvisions(ticketsOn(e, rule.Signed{Files: files}, tickets))
	} else {
		list = fileProvisions(kind, files)
	}
	for _, p := range list {
		digests = append(digests, p.digest(e))
	}
	return digests
}

// revived names the provisions that next has and last lacks, if an earlier version had them. If unsure is set, or the
// snapshot lacks the versions before last, that may be true of all of them.
func (d drafts) revived(s *Signing, last, next []provision, unsure bool) (subjects []string) {
	held := d.standing.Rules.Bundles[s.Kind]
	unsure = unsure || s.Before > held.Serial+1
	former, kept := setOf(held.Former), setOf(last)
	for _, p := range next {
		if !kept[p] && (unsure || former[p.digest(d.engine)]) {
			subjects = append(subjects, p.subject)
		}
	}
	slices.Sort(subjects)
	return slices.Compact(subjects)
}

// revivedInFiles is revived for a bundle of texts.
func (d drafts) revivedInFiles(s *Signing) []string {
	changed := func(files, others map[string][]byte) []provision {
		files = maps.Clone(files)
		maps.DeleteFunc(files, func(name string, text []byte) bool { return slices.Equal(text, others[name]) })
		return fileProvisions(s.Kind, files)
	}
	return d.revived(s, changed(s.Last, s.Files), changed(s.Files, s.Last), false)
}

// revivedPeople is revived for a roster. The signer has already named those who are reinstated.
func (d drafts) revivedPeople(s *Signing, was, next []authority.Ticket, reinstate []exchange.Operator) []string {
	_, onFile, _ := ReadSigned(d.dir, rule.KindRoster) // version 0 if it is lost
	// The tickets that were lost with a newer roster could have shown who was removed.
	outdated := onFile.Version < d.standing.Rules.Bundles[rule.KindRoster].Serial
	return slices.DeleteFunc(d.revived(s, ticketProvisions(was), ticketProvisions(next), outdated),
		func(id string) bool { return slices.Contains(reinstate, exchange.Operator(id)) })
}

// ErrForked refuses to publish a signed file for which Forked is true.
var ErrForked = fmt.Errorf("%w: it was signed from older files, and brings back what was removed or replaced; "+
	"put the current files back, and sign again while the node runs", rule.ErrBundle)

// Forked reports whether the signed file of a kind brings back what the ledger's version has removed, although its
// signers compared it with another version. Without the ledger, as on a stopped node, they compare it with the file on
// disk, and each signature takes an older copy one version further.
func Forked(dir string, kind rule.Kind, s Standing) bool {
	if s.Rules == nil {
		return false
	}
	e, held := gm.Emmansun(), s.Rules.Bundles[kind]
	b, m, err := ReadSigned(dir, kind)
	if err != nil || len(held.Former) == 0 || m.Version <= held.Serial || m.Previous == (gm.Digest{}) {
		return false // without Previous, the signers were shown everything as new
	}
	if current, _, err := rule.DecodeSigned(held.Content); err == nil && m.Previous == e.Sum(current.Manifest) {
		return false
	}
	var tickets []authority.Ticket
	if kind == rule.KindRoster {
		tickets, _ = ReadTickets(dir) // without them, the roster is not published either
	}
	former := setOf(held.Former)
	return slices.ContainsFunc(Provisions(e, kind, b.Files, tickets), func(digest string) bool { return former[digest] })
}

// ConfirmRevived lets Sign sign a change that has Revived. Call it only if the signer has seen that list and agreed.
func (s *Signing) ConfirmRevived() { s.confirmed = true }
