package casework

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/policy/authority"
)

// readsPerNeed allows a material to be requested again after a correction, and once more.
const readsPerNeed = 3

func (s *Service) sheetWriter(ctx context.Context, r *record) (notice.SheetWriter, error) {
	renderer, err := s.cfg.Consents.Notices().Renderer(ctx)
	if err != nil {
		return notice.SheetWriter{}, party.LedgerError("casework.sheet", err)
	}
	return renderer.Sheets(r.Lang, notice.SheetCase{Title: title(r.Matter.Title, r.Lang), Case: r.Number, Unit: r.Unit,
		NotAfter: time.Unix(r.NotAfter, 0)}), nil
}

// writeSheets gives a sheet to each person who has anything to agree to.
func (s *Service) writeSheets(ctx context.Context, r *record) error {
	w, err := s.sheetWriter(ctx, r)
	if err != nil {
		return err
	}
	catalogue, err := s.party.Catalogue(ctx)
	if err != nil {
		return err
	}
	var extended *record
	if r.Extends != nil {
		if extended, err = s.store.load(r.Extends.ID); err != nil {
			return err
		}
	}
	for i := range r.People {
		p := &r.People[i]
		sh := &draftSheet{sheet: &sheet{Version: w.Version(), Withdrawal: w.Withdrawal()}}
		if extended != nil {
			sh.numbering = newNumbering(r, extended, p.Party)
		}
		sh.addText(w.Header(p.Name, p.Subject))
		var duties []string
		for _, dept := range r.departments() {
			if dept != r.Self && r.Extends == nil && r.involves(dept, p) {
				steps, fields := r.referralTitles(dept, p)
				sh.addLine(line{Kind: cases.ReferralLine, Provider: r.Self, Recipient: dept},
					w.Referral(dept, steps, fields), nil)
			}
			for j := range r.Bases {
				b := &r.Bases[j]
				if b.Party != p.Party || b.Grantee != dept {
					continue
				}
				offer, err := s.cfg.Consents.Offer(ctx, r.scope(b))
				if err != nil {
					return err
				}
				b.MaxReads = min(uint32(readsPerNeed*len(r.needsOn(b))), offer.MaxReads)
				if b.Kind == exchange.BasisConsent {
					sh.addConsent(w, r, b, offer.Retain, catalogue)
				} else if b.Kind == exchange.BasisStatutoryDuty {
					duties = append(duties, w.Duty(r.scope(b)))
				}
			}
		}
		if len(sh.Lines) == 0 {
			continue
		}
		sh.addText(strings.Join(append(duties, w.Declaration()), "\n\n"))
		root := authority.SheetRoot(s.party.Engine, sh.Blocks)
		sh.Root = hex.EncodeToString(root[:])
		sh.Signature = w.Signature(sh.Root)
		p.Sheet = sh.sheet
	}
	return nil
}

// A draftSheet is a sheet that is being written.
type draftSheet struct {
	*sheet
	numbering *numbering // only in an extension
}

func (sh *draftSheet) addText(text string) {
	sh.Blocks = append(sh.Blocks, authority.Block{Salt: party.Nonce(), Text: text})
}

func (sh *draftSheet) addLine(l line, text string, terms *authority.Terms) {
	l.State = unticked
	if sh.numbering != nil {
		l.Number = sh.numbering.assign(l)
	}
	sh.Lines = append(sh.Lines, l)
	text = fmt.Sprintf("□ %d. %s", sh.number(len(sh.Lines)-1), text)
	sh.Blocks = append(sh.Blocks, authority.Block{Salt: party.Nonce(), Text: text, Terms: terms})
}

// addConsent adds the main line of a basis and, if it has sensitive fields, the line for those.
func (sh *draftSheet) addConsent(w notice.SheetWriter, r *record, b *basis, retain string,
	catalogue []exchange.CatalogueItem) {
	scope := r.scope(b)
	main := authority.Terms{Subject: scope.Subject, Provider: b.Provider, Grantee: b.Grantee, Matter: scope.Matter,
		Case: scope.Case, Purposes: scope.Purposes, Params: scope.Params, NotBefore: scope.NotBefore,
		NotAfter: scope.NotAfter, MaxReads: b.MaxReads}
	second := main
	second.Sensitive = true
	for _, v := range scope.Views {
		if isSensitive(catalogue, b.Provider, v) {
			second.Views = append(second.Views, v)
		} else {
			main.Views = append(main.Views, v)
		}
	}
	l := line{Kind: cases.MainLine, Provider: b.Provider, Recipient: b.Grantee, Basis: b.ID}
	text := w.Main(scope, retain)
	if r.optional(b) {
		text = w.Optional() + text
	}
	sh.addLine(l, text, &main)
	if len(second.Views) > 0 {
		l.Kind, scope.Views = cases.SensitiveLine, second.Views
		sh.addLine(l, w.Sensitive(scope), &second)
	}
}

func catalogueItem(catalogue []exchange.CatalogueItem, holder exchange.Dept,
	item exchange.Item) *exchange.CatalogueItem {
	return find(catalogue, func(c *exchange.CatalogueItem) bool { return c.Holder == holder && c.Item == item })
}

// isSensitive counts a field that the catalogue lacks as sensitive.
func isSensitive(catalogue []exchange.CatalogueItem, holder exchange.Dept, v exchange.ItemView) bool {
	item := catalogueItem(catalogue, holder, v.Item)
	return item == nil || !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool {
		return f.Name == v.View.Field && !f.Sensitive
	})
}

// reportSheet returns a sheet for the API. Only a draft has what it takes to print and sign it.
func (s *Service) reportSheet(r *record, sh *sheet) *cases.Sheet {
	e := s.party.Engine
	out := &cases.Sheet{Root: sh.Root, Ledger: s.party.Ledger.Origin()}
	for i, l := range sh.Lines {
		shown := cases.Line{Number: sh.number(i), Kind: l.Kind, Provider: l.Provider, Recipient: l.Recipient,
			State: l.State}
		if r.isPending(l) {
			shown.State = agreed
			shown.WithdrawalPending = true
		}
		if b := r.basis(l.Basis); b != nil {
			if shown.Optional = r.optional(b); l.State != declined {
				shown.Authority = b.Authority
			}
		}
		if r.State == cases.Draft {
			block := sh.Blocks[i+1]
			shown.Agree, shown.Decline = fmt.Sprintf("%x", [32]byte(block.Choice(e, true))),
				fmt.Sprintf("%x", [32]byte(block.Choice(e, false)))
			if l.Kind == cases.MainLine {
				shown.Nonce = fmt.Sprintf("%x", block.Nonce(e))
			}
		}
		out.Lines = append(out.Lines, shown)
	}
	if r.State != cases.Draft {
		return out
	}
	for _, b := range sh.Blocks {
		terms := b.TermsHash(e)
		out.Blocks = append(out.Blocks, cases.Block{Text: b.Text, Salt: hex.EncodeToString(b.Salt[:]),
			Terms: hex.EncodeToString(terms[:])})
	}
	out.Text = strings.Join(sh.paragraphs(), "\n\n")
	return out
}

// lineText returns the text of the line at an index, without its box.
func (sh *sheet) lineText(i int) string {
	if text := sh.Lines[i].Carried; text != "" {
		return fmt.Sprintf("%d. %s", sh.number(i), text)
	}
	return strings.TrimPrefix(sh.Blocks[i+1].Text, "□ ")
}

func (sh *sheet) paragraphs() (list []string) {
	for _, b := range sh.Blocks {
		list = append(list, b.Text)
	}
	return append(list, sh.Signature)
}

// Sheet returns the paragraphs of a person's sheet as they were shown, and their language.
func (s *Service) Sheet(_ context.Context, by cases.Caller, id, party string) ([]string, string, error) {
	r, err := s.store.get(by, id)
	if err != nil {
		return nil, "", err
	}
	p := r.person(party)
	if p == nil || p.Sheet == nil {
		return nil, "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "the case has no sheet for this party", Hint: "see parties in GET /api/v1/cases/{id}"}
	}
	return p.Sheet.paragraphs(), string(r.Lang), nil
}
