package governance

import (
	"cmp"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// An older copy of the rules or the operators looks like an ordinary edit. So the node keeps a digest of each
// provision that its bundles have ever had, and a signer must confirm a change that brings one back.

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// ErrRevives refuses to sign a change that has Signing.Revived and was not confirmed.
var ErrRevives = errors.New("this change brings back what was removed or replaced, so the files may be an older copy")

// A Revival is one thing that a change brings back.
type Revival struct {
	Subject string // an operator, rule, restriction or matter, which may be followed by a part of it
	Setting string // of the subject, if only that gets back a value
	Deleted bool   // the subject was deleted, and comes back with all its settings
	Lifted  bool   // the subject is a restriction that the change takes away
}

// Text describes the revival to a signer.
func (r Revival) Text() lang.Text {
	switch {
	case r.Deleted:
		return messages.Text("%s: it was deleted, and comes back", r.Subject)
	case r.Setting != "":
		return messages.Text("%s: the setting %s gets back an earlier value", r.Subject, r.Setting)
	case r.Lifted:
		return messages.Text("%s: this restriction no longer applies", r.Subject)
	}
	return lang.Text{EN: r.Subject, ZH: r.Subject}
}

// A provision is one thing that a bundle says: that a rule, a restriction, a matter or a part of a matter exists, a
// value of one of their settings, or an operator's role, unit or key.
type provision struct {
	subject string // what the signer is shown; a setting follows what it belongs to, after a space
	value   string
}

func (p provision) digest(e gm.Engine) string {
	sum := e.Sum([]byte(p.subject + "\x00" + p.value))
	return hex.EncodeToString(sum[:12])
}

// fileProvisions skips a file that cannot be read, because it has no effect.
func fileProvisions(kind rule.Kind, files map[string][]byte) (list []provision) {
	add := func(subject string, settings iter.Seq2[string, string]) {
		list = append(list, provision{subject, matterfile.Exists})
		for setting, value := range settings {
			list = append(list, provision{subject + " " + setting, value})
		}
	}
	for name, text := range files {
		switch kind {
		case rule.KindRules:
			if r, err := rule.ReadRule(name, text); err == nil {
				add(r.ID, rule.Provisions(r))
			}
		case rule.KindRestrictions:
			r, _ := rule.ReadRestrictions(name, text)
			for _, l := range r.Limit {
				add(l.ID, rule.RestrictionProvisions(l))
			}
			for _, item := range r.Rolls {
				list = append(list, provision{"rolls " + string(item), matterfile.Exists})
			}
		case rule.KindMatters:
			if f, err := matterfile.Parse(name, text); err == nil {
				list = append(list, matterProvisions(f.Definition)...)
			}
		}
	}
	return list
}

func matterProvisions(d matter.Definition) (list []provision) {
	for setting, values := range matterfile.Provisions(d) {
		for _, value := range values {
			list = append(list, provision{strings.TrimSpace(string(d.Matter) + " " + setting), value})
		}
	}
	return list
}

// lifted returns the restrictions of last, and the fields that they forbid, that next lacks. The department once did
// without each of them, so an older file can lack any.
func lifted(kind rule.Kind, last, next map[string][]byte) (list []Revival) {
	if kind != rule.KindRestrictions {
		return nil
	}
	was, _ := rule.ReadRestrictions(rule.RestrictionsFile, last[rule.RestrictionsFile]) // none, without the file
	now, _ := rule.ReadRestrictions(rule.RestrictionsFile, next[rule.RestrictionsFile])
	for _, l := range was.Limit {
		i := slices.IndexFunc(now.Limit, func(other policy.Restriction) bool { return other.ID == l.ID })
		if i < 0 {
			list = append(list, Revival{Subject: l.ID, Lifted: true})
			continue
		}
		for _, field := range l.Never {
			if !slices.Contains(now.Limit[i].Never, field) {
				list = append(list, Revival{Subject: l.ID + " never " + string(field), Lifted: true})
			}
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

// revived lists the provisions that next has and last lacks, if an earlier version had them. If unsure is set, or the
// snapshot lacks the versions before last, that may be true of all of them. What returns as a whole is listed once.
func (d drafts) revived(s *Signing, last, next []provision, unsure bool) (list []Revival) {
	held := d.snapshot.Rules.Bundles[s.Kind]
	unsure = unsure || s.Before > held.Serial+1
	former, kept := setOf(held.Former), setOf(last)
	listed := map[string]bool{}
	slices.SortFunc(next, func(a, b provision) int { return cmp.Compare(a.subject, b.subject) }) // a whole comes first
	for _, p := range next {
		known := former[p.digest(d.engine)]
		if kept[p] || !known && !unsure || isListed(listed, p.subject) {
			continue
		}
		listed[p.subject] = true
		r := Revival{Subject: p.subject, Deleted: known && p.value == matterfile.Exists}
		if p.value != matterfile.Exists {
			r.Subject, r.Setting, _ = strings.CutLast(p.subject, " ")
		}
		list = append(list, r)
	}
	return list
}

// isListed reports whether a subject, or what it belongs to, is listed.
func isListed(listed map[string]bool, subject string) bool {
	whole, _, isPart := strings.CutLast(subject, " ")
	return listed[subject] || isPart && isListed(listed, whole)
}

// revivedInFiles is revived for a bundle of texts.
func (d drafts) revivedInFiles(s *Signing) []Revival {
	changed := func(files, others map[string][]byte) []provision {
		files = maps.Clone(files)
		maps.DeleteFunc(files, func(name string, text []byte) bool { return slices.Equal(text, others[name]) })
		return fileProvisions(s.Kind, files)
	}
	revived := d.revived(s, changed(s.Last, s.Files), changed(s.Files, s.Last), false)
	return append(lifted(s.Kind, s.Last, s.Files), revived...)
}

// revivedPeople is revived for a roster. The signer has already named those who are reinstated.
func (d drafts) revivedPeople(s *Signing, was, next []authority.Ticket, reinstate []exchange.Operator) []Revival {
	_, onFile, _ := ReadSigned(d.dir, rule.KindRoster) // version 0 if it is lost
	// The tickets that were lost with a newer roster could have shown who was removed.
	outdated := onFile.Version < d.snapshot.Rules.Bundles[rule.KindRoster].Serial
	return slices.DeleteFunc(d.revived(s, ticketProvisions(was), ticketProvisions(next), outdated),
		func(r Revival) bool { return slices.Contains(reinstate, exchange.Operator(r.Subject)) })
}

// ErrForked refuses to publish a signed file for which Forked is true.
var ErrForked = fmt.Errorf("%w: it was signed from older files, and brings back what was removed or replaced; "+
	"put the current files back, and sign again while the node runs", rule.ErrBundle)

// Forked reports whether the signed file of a kind brings back what the ledger's version has removed, although its
// signers compared it with another version. Without the ledger, as on a stopped node, they compare it with the file on
// disk, and each signature takes an older copy one version further.
func Forked(dir string, kind rule.Kind, s Snapshot) bool {
	if s.Rules == nil {
		return false
	}
	e, held := gm.Emmansun(), s.Rules.Bundles[kind]
	b, m, err := ReadSigned(dir, kind)
	if err != nil || m.Version <= held.Serial || m.Previous == (gm.Digest{}) {
		return false // without Previous, the signers were shown everything as new
	}
	current, _, err := rule.DecodeSigned(held.Content)
	if err == nil && m.Previous == e.Sum(current.Manifest) {
		return false
	}
	if len(lifted(kind, current.Files, b.Files)) > 0 {
		return true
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
