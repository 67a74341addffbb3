package signing

import (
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

func (v *Viewer) bundle(p Payload, key string) (View, error) {
	var m rule.Manifest
	var c Change
	if canon.Unmarshal(p.Body, &m) != nil || canon.Unmarshal(p.Attachment, &c) != nil ||
		m.Suite != gm.Suite || m.Form != rule.Form {
		return View{}, ErrMalformed
	}
	// A change of administrators is signed in the same domain, but the console never asks for one.
	kinds := []rule.Kind{rule.KindRules, rule.KindRestrictions, rule.KindRoster, rule.KindMatters, rule.KindRecall}
	if !slices.Contains(kinds, m.Kind) {
		return View{}, ErrDomain
	}
	previous, version, err := v.previous(m, c.Previous)
	if err != nil || !v.matches(m, c.Files) {
		return View{}, ErrMismatch
	}
	date := func(unix int64) string { return time.Unix(unix, 0).In(exchange.Zone()).Format("2006-01-02 15:04") }
	publisher := v.department(m.Publisher)
	publisher.Value = p.Names.text("dept", string(m.Publisher))
	view := View{Title: v.labels["bundle."+string(m.Kind)], Rows: []Row{
		v.row("version", strconv.FormatUint(m.Version, 10)),
		v.row("validity", date(m.NotBefore)+" – "+date(m.NotAfter)),
		publisher, v.row("origin", m.Origin),
	}}
	if m.Kind == rule.KindRecall {
		var f exchange.RecallForm
		if len(c.Files) != 1 || json.Unmarshal(c.Files[rule.RecallFile], &f) != nil {
			return View{}, ErrMalformed
		}
		item := Row{Label: v.labels["row.item"], Value: p.Names.text("item", string(f.Item))}
		view.Rows = append([]Row{item, v.row("reason", f.Reason),
			v.row("responses", date(f.From.Unix())+" – "+date(f.To.Unix()))}, view.Rows[1:]...)
		if f.Load != 0 {
			view.Rows = slices.Insert(view.Rows, 1, v.row("load", fmt.Sprint(f.Load)))
		}
		return view, nil
	}
	if m.Version != version+1 {
		view.Warnings = append(view.Warnings, v.format("warning.version", version, m.Version))
	}
	before, after := previous.Files, c.Files
	if m.Kind == rule.KindRoster {
		before, after, err = v.rosters(&view, before, after, c.Tickets, p.Names)
	} else {
		view.Sections, err = v.narrator(p.Names).files(m.Kind, before, after)
	}
	if err != nil {
		return View{}, err
	}
	confirmed := key == "" || version == 0 || v.signedBy(previous, key)
	changesFirst(view.Sections, confirmed)
	if !confirmed {
		view.Warnings = append(view.Warnings, v.labels["warning.previous"])
		before = nil
	}
	if view.Files = compare(before, after); m.Kind == rule.KindRoster {
		v.translateRoster(&view.Files[0])
	}
	return view, nil
}

// translateRoster translates the labels in the lines that people has written.
func (v *Viewer) translateRoster(f *FileView) {
	var pairs []string
	for _, name := range []string{"role", "unit", "key"} {
		pairs = append(pairs, "  "+name+": ", "  "+v.labels["person."+name].ZH+"：")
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
		!v.matches(was, last.Files) {
		return rule.Signed{}, 0, ErrMismatch
	}
	return *last, was.Version, nil
}

func (v *Viewer) matches(m rule.Manifest, files map[string][]byte) bool {
	return maps.EqualFunc(m.Files, files, func(want gm.Digest, text []byte) bool { return v.engine.Sum(text) == want })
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
		return nil, nil, ErrMalformed
	}
	var last authority.Roster
	if len(oldFiles) > 0 {
		if last, err = authority.DecodeRoster(oldFiles[rule.RosterFile]); err != nil {
			return nil, nil, ErrMalformed
		}
	}
	was, is := v.people(last, tickets), v.people(next, tickets)
	if len(is) != len(next.Digests) {
		return nil, nil, ErrMismatch
	}
	if unnamed := len(last.Digests) - len(was); unnamed > 0 {
		view.Warnings = append(view.Warnings, v.format("warning.unnamed", unnamed))
	}
	view.Sections = v.narrator(names).people(v.byOperator(was, tickets), v.byOperator(is, tickets))
	oldLines, newLines := slices.Sorted(maps.Values(was)), slices.Sorted(maps.Values(is))
	// A suspension strikes a digest, so the same line under a new digest lifts it.
	warned := map[exchange.Operator]bool{}
	for _, t := range tickets {
		digest := t.Digest(v.engine)
		if is[digest] == "" || was[digest] != "" || warned[t.Operator] {
			continue
		}
		if _, same := slices.BinarySearch(oldLines, is[digest]); same || t.Reinstates(v.engine, tickets) {
			warned[t.Operator] = true
			who := names.beside(lang.ZH, "operator", string(t.Operator))
			view.Warnings = append(view.Warnings, v.format("warning.reinstated", who))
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
	for _, t := range tickets {
		if !r.Holds(v.engine, t) {
			continue
		}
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
