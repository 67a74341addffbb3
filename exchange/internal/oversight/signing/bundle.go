package signing

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// A Change is the content behind the hashes in a bundle's manifest.
type Change struct {
	Files    map[string][]byte  `cbor:"1,keyasint,omitempty"`
	Previous *rule.Signed       `cbor:"2,keyasint,omitempty"` // the version that it replaces
	Tickets  []authority.Ticket `cbor:"3,keyasint,omitempty"` // the people on both versions of a roster
}

// NewBundlePayload returns the payload for signing a manifest.
func NewBundlePayload(manifest []byte, c Change) (Payload, error) {
	attachment, err := canon.Marshal(c)
	return Payload{Domain: rule.DomainBundle, Body: manifest, Attachment: attachment}, err
}

// maxAttachment bounds a Change: two versions of a bundle, or of a roster with its tickets.
const maxAttachment = 32 << 20

func (p Payload) change() (c Change, err error) {
	if len(p.Attachment) > maxAttachment {
		return c, errMalformed
	}
	if rest, err := canon.UnmarshalFirst(p.Attachment, &c); err != nil || len(rest) > 0 {
		return Change{}, errMalformed
	}
	return c, nil
}

func (v *Viewer) bundle(p Payload, key string) (View, error) {
	var m rule.Manifest
	c, err := p.change()
	if canon.Unmarshal(p.Body, &m) != nil || err != nil || m.Suite != gm.Suite || m.Form != rule.Form {
		return View{}, errMalformed
	}
	// A change of administrators is signed in the same domain, but the console never asks for one.
	kinds := []rule.Kind{rule.KindRules, rule.KindRestrictions, rule.KindRoster, rule.KindMatters, rule.KindRecall}
	if !slices.Contains(kinds, m.Kind) {
		return View{}, errDomain
	}
	previous, version, err := v.previous(m, c.Previous)
	if err != nil || !m.Covers(v.engine, c.Files) {
		return View{}, ErrMismatch
	}
	date := func(unix int64) string { return time.Unix(unix, 0).In(exchange.Zone()).Format("2006-01-02 15:04") }
	view := View{Title: messages.Lookup("bundle." + string(m.Kind)), Rows: []Row{
		v.row("version", strconv.FormatUint(m.Version, 10)),
		v.row("validity", date(m.NotBefore)+" – "+date(m.NotAfter)),
		v.department(m.Publisher, p.Names), v.row("origin", m.Origin),
	}}
	if m.Kind == rule.KindRecall {
		var f exchange.RecallForm
		if len(c.Files) != 1 || json.Unmarshal(c.Files[rule.RecallFile], &f) != nil {
			return View{}, errMalformed
		}
		item := Row{Label: messages.Lookup("row.item"), Value: p.Names.text("item", string(f.Item))}
		view.Rows = append([]Row{item, v.row("reason", f.Reason),
			v.row("responses", date(f.From.Unix())+" – "+date(f.To.Unix()))}, view.Rows[1:]...)
		if f.Load != 0 {
			view.Rows = slices.Insert(view.Rows, 1, v.row("load", fmt.Sprint(f.Load)))
		}
		return view, nil
	}
	if m.Version != version+1 {
		view.Warnings = append(view.Warnings, messages.Text("warning.version", version, m.Version))
	}
	before, after := previous.Files, c.Files
	confirmed := key == "" || version == 0 || v.signedBy(previous, key)
	if confirmed && rule.TextSize(after) > rule.MaxUndivided && !maps.EqualFunc(before, after, bytes.Equal) {
		before, after = v.differences(&view, m.Kind, before, c)
	}
	if m.Kind == rule.KindRoster {
		before, after, err = v.rosters(&view, before, after, c.Tickets, p.Names)
	} else {
		view.Sections, err = v.narrator(p.Names).files(m.Kind, before, after)
	}
	if err != nil {
		return View{}, err
	}
	changesFirst(view.Sections, confirmed)
	view.Confirmed = confirmed
	if !confirmed {
		view.Warnings = append(view.Warnings, messages.Lookup("warning.previous"))
		before = nil
	}
	if view.Files = compare(before, after); m.Kind == rule.KindRoster {
		v.translateRoster(&view.Files[0])
	}
	return view, nil
}

// differences returns two versions of a large bundle without what they have in common, and says how much that is. A
// roster keeps the entries that have a ticket, so that a person who changes is shown in all their roles.
func (v *Viewer) differences(view *View, kind rule.Kind, previous map[string][]byte, c Change) (
	before, after map[string][]byte) {
	before, after = maps.Clone(previous), maps.Clone(c.Files)
	common := 0
	if kind == rule.KindRoster {
		common = v.dropCommonDigests(before, after, c.Tickets)
	} else {
		for name, text := range previous {
			if next, kept := after[name]; kept && bytes.Equal(text, next) {
				delete(before, name)
				delete(after, name)
				common++
			}
		}
	}
	if common > 0 {
		view.Rows = append(view.Rows, v.row("unchanged", strconv.Itoa(common)))
	}
	return before, after
}

// dropCommonDigests rewrites the files of two rosters without the digests that are on both and have no ticket. It
// leaves malformed ones as they are.
func (v *Viewer) dropCommonDigests(before, after map[string][]byte, tickets []authority.Ticket) (dropped int) {
	last, lastErr := authority.DecodeRoster(before[rule.RosterFile])
	next, nextErr := authority.DecodeRoster(after[rule.RosterFile])
	if lastErr != nil || nextErr != nil {
		return 0
	}
	times := map[gm.Digest]int{}
	for _, digest := range slices.Concat(last.Digests, next.Digests) {
		times[digest]++
	}
	for _, t := range tickets {
		delete(times, t.Digest(v.engine))
	}
	common := map[gm.Digest]bool{}
	for digest, n := range times {
		if n == 2 {
			common[digest] = true
		}
	}
	before[rule.RosterFile] = canon.MustMarshal(last.Without(common))
	after[rule.RosterFile] = canon.MustMarshal(next.Without(common))
	return len(common)
}

// translateRoster translates the labels in the lines that people has written.
func (v *Viewer) translateRoster(f *FileView) {
	var pairs []string
	for _, name := range []string{"role", "unit", "key"} {
		pairs = append(pairs, "  "+name+": ", "  "+messages.Lookup("person."+name).ZH+"：")
	}
	chinese := strings.NewReplacer(pairs...)
	f.Roster, f.Text.ZH = true, chinese.Replace(f.Text.ZH)
	for i, line := range f.Diff {
		f.Diff[i].Text.ZH = chinese.Replace(line.Text.ZH)
	}
}

// previous checks that last is the version that m names as its predecessor. Without one, it returns version 0.
func (v *Viewer) previous(m rule.Manifest, last *rule.Signed) (rule.Signed, uint64, error) {
	if last == nil && m.Previous == (gm.Digest{}) {
		return rule.Signed{}, 0, nil
	}
	var was rule.Manifest
	if last == nil || v.engine.Sum(last.Manifest) != m.Previous || canon.Unmarshal(last.Manifest, &was) != nil ||
		was.Version == 0 || was.Origin != m.Origin || was.Publisher != m.Publisher || was.Kind != m.Kind ||
		!was.Covers(v.engine, last.Files) {
		return rule.Signed{}, 0, ErrMismatch
	}
	return *last, was.Version, nil
}

func (v *Viewer) signedBy(bundle rule.Signed, key string) bool {
	public, err := rule.ReadAdminKey(key)
	return err == nil && slices.ContainsFunc(bundle.Signatures, func(s rule.Signature) bool {
		return s.Key == key && v.engine.Verify(public, gm.Preimage(rule.DomainBundle, bundle.Manifest), s.Sig)
	})
}

// rosters replaces the digests in two versions of a roster with the people that they stand for, one on each line.
// Everybody on the new version must have a ticket.
func (v *Viewer) rosters(view *View, oldFiles, newFiles map[string][]byte, tickets []authority.Ticket, names Names) (
	before, after map[string][]byte, err error) {
	next, err := authority.DecodeRoster(newFiles[rule.RosterFile])
	if err != nil || len(newFiles) != 1 {
		return nil, nil, errMalformed
	}
	var last authority.Roster
	if len(oldFiles) > 0 {
		if last, err = authority.DecodeRoster(oldFiles[rule.RosterFile]); err != nil {
			return nil, nil, errMalformed
		}
	}
	was, is := v.people(last, tickets), v.people(next, tickets)
	if len(is) != len(next.Digests) {
		return nil, nil, ErrMismatch
	}
	if unnamed := len(last.Digests) - len(was); unnamed > 0 {
		view.Warnings = append(view.Warnings, messages.Text("warning.unnamed", unnamed))
	}
	view.Sections = v.narrator(names).people(v.byOperator(was, tickets), v.byOperator(is, tickets))
	oldLines, newLines := slices.Sorted(maps.Values(was)), slices.Sorted(maps.Values(is))
	// A suspension strikes a digest, so the same line under a new digest lifts it.
	warned := map[exchange.Operator]bool{}
	off := slices.DeleteFunc(slices.Clone(tickets), func(t authority.Ticket) bool {
		return is[t.Digest(v.engine)] != ""
	})
	for _, t := range tickets {
		digest := t.Digest(v.engine)
		if is[digest] == "" || was[digest] != "" || warned[t.Operator] {
			continue
		}
		if _, same := slices.BinarySearch(oldLines, is[digest]); same || t.Reinstates(v.engine, off) {
			warned[t.Operator] = true
			who := names.beside(lang.ZH, "operator", string(t.Operator))
			view.Warnings = append(view.Warnings, messages.Text("warning.reinstated", who))
		}
	}
	file := func(lines []string) map[string][]byte {
		return map[string][]byte{rule.RosterFile: []byte(strings.Join(lines, ""))}
	}
	return file(oldLines), file(newLines), nil
}

// byOperator groups the tickets that are on a roster, in order of role.
func (v *Viewer) byOperator(on map[gm.Digest]string, tickets []authority.Ticket) map[string][]authority.Ticket {
	byRole := func(a, b authority.Ticket) int { return strings.Compare(string(a.Role), string(b.Role)) }
	groups := map[string][]authority.Ticket{}
	for _, t := range slices.SortedStableFunc(slices.Values(tickets), byRole) {
		if id := string(t.Operator); on[t.Digest(v.engine)] != "" && !slices.Contains(groups[id], t) {
			groups[id] = append(groups[id], t)
		}
	}
	return groups
}

// people returns a line for each digest of the roster that has a ticket.
func (v *Viewer) people(r authority.Roster, tickets []authority.Ticket) map[gm.Digest]string {
	lines := map[gm.Digest]string{}
	for _, t := range r.Select(v.engine, tickets) {
		line := fmt.Sprintf("%s  role: %s", t.Operator, t.Role)
		if t.Unit != "" {
			line += "  unit: " + string(t.Unit)
		}
		if t.Key != (authority.Key{}) {
			line += "  key: " + Fingerprint(v.engine, t.Key[:])
		}
		lines[t.Digest(v.engine)] = line + "\n"
	}
	return lines
}

// Fingerprint identifies an uncompressed public key as xinqiao admin key does.
func Fingerprint(e gm.Engine, key []byte) string {
	sum := e.Sum(key)
	return hex.EncodeToString(sum[:])
}
