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
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/notice"
	"xinqiao/policy/authority"
)

// readsPerNeed allows a material to be requested again after a correction, and once more.
const readsPerNeed = 3

// SheetWriter returns the writer of a case's sheets and receipts, in the case's language.
func (s *Service) SheetWriter(ctx context.Context, r *casefile.Record) (notice.SheetWriter, error) {
	renderer, err := s.cfg.Consents.Notices().Renderer(ctx)
	if err != nil {
		return notice.SheetWriter{}, local.LedgerError("casework.sheet", err)
	}
	return renderer.Sheets(r.Lang, notice.SheetCase{Title: casefile.Title(r.Matter.Title, r.Lang), Case: r.Number,
		Unit: r.Unit, NotAfter: time.Unix(r.NotAfter, 0)}), nil
}

// writeSheets gives a sheet to each person who has anything to agree to.
func (s *Service) writeSheets(ctx context.Context, r *casefile.Record) error {
	w, err := s.SheetWriter(ctx, r)
	if err != nil {
		return err
	}
	catalogue, err := s.member.Catalogue(ctx)
	if err != nil {
		return err
	}
	var extended *casefile.Record
	if r.Extends != nil {
		if extended, err = s.store.Load(r.Extends.ID); err != nil {
			return err
		}
	}
	for i := range r.People {
		p := &r.People[i]
		sh := &draftSheet{Sheet: &casefile.Sheet{Version: w.Version(), Withdrawal: w.Withdrawal()}}
		if extended != nil {
			sh.numbering = newNumbering(r, extended, p.Party)
		}
		sh.addText(w.Header(p.Name, p.Subject))
		var duties []string
		for _, dept := range r.Departments() {
			if dept != r.Self && r.Extends == nil && r.Involves(dept, p) {
				steps, fields := r.ReferralTitles(dept, p)
				sh.addLine(casefile.Line{Kind: cases.ReferralLine, Provider: r.Self, Recipient: dept},
					w.Referral(dept, steps, fields), nil)
			}
			for j := range r.Bases {
				b := &r.Bases[j]
				if b.Party != p.Party || b.Grantee != dept {
					continue
				}
				offer, err := s.cfg.Consents.Offer(ctx, r.Scope(b))
				if err != nil {
					return err
				}
				b.MaxReads = min(uint32(readsPerNeed*len(r.NeedsOn(b))), offer.MaxReads)
				if b.Kind == exchange.BasisConsent {
					sh.addConsent(w, r, b, offer.Retain, catalogue)
				} else if b.Kind == exchange.BasisStatutoryDuty {
					duties = append(duties, w.Duty(r.Scope(b)))
				}
			}
		}
		if len(sh.Lines) == 0 {
			continue
		}
		sh.addText(strings.Join(append(duties, w.Declaration()), "\n\n"))
		root := authority.SheetRoot(s.member.Engine, sh.Blocks)
		sh.Root = hex.EncodeToString(root[:])
		sh.Signature = w.Signature(sh.Root)
		p.Sheet = sh.Sheet
	}
	return nil
}

// A draftSheet is a sheet that is being written.
type draftSheet struct {
	*casefile.Sheet
	numbering *numbering // only in an extension
}

func (sh *draftSheet) addText(text string) {
	sh.Blocks = append(sh.Blocks, authority.Block{Salt: local.Nonce(), Text: text})
}

func (sh *draftSheet) addLine(l casefile.Line, text string, terms *authority.Terms) {
	l.State = casefile.LineUnticked
	if sh.numbering != nil {
		l.Number = sh.numbering.assign(l)
	}
	sh.Lines = append(sh.Lines, l)
	text = fmt.Sprintf("□ %d. %s", sh.Number(len(sh.Lines)-1), text)
	sh.Blocks = append(sh.Blocks, authority.Block{Salt: local.Nonce(), Text: text, Terms: terms})
}

// addConsent adds the main line of a basis and, if it has sensitive fields, the line for those.
func (sh *draftSheet) addConsent(w notice.SheetWriter, r *casefile.Record, b *casefile.Basis, retain string,
	catalogue []exchange.CatalogueItem) {
	scope := r.Scope(b)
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
	l := casefile.Line{Kind: cases.MainLine, Provider: b.Provider, Recipient: b.Grantee, Basis: b.ID}
	text := w.Main(scope, retain)
	if r.Optional(b) {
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
	return casefile.Find(catalogue, func(c *exchange.CatalogueItem) bool {
		return c.Holder == holder && c.Item == item
	})
}

// isSensitive counts a field that the catalogue lacks as sensitive.
func isSensitive(catalogue []exchange.CatalogueItem, holder exchange.Dept, v exchange.ItemView) bool {
	item := catalogueItem(catalogue, holder, v.Item)
	return item == nil || !slices.ContainsFunc(item.Fields, func(f exchange.CatalogueField) bool {
		return f.Name == v.View.Field && !f.Sensitive
	})
}

// reportSheet returns a sheet for the API. Only a draft has what it takes to print and sign it.
func (s *Service) reportSheet(r *casefile.Record, sh *casefile.Sheet) *cases.Sheet {
	e := s.member.Engine
	out := &cases.Sheet{Root: sh.Root, Ledger: s.member.Ledger.Origin()}
	for i, l := range sh.Lines {
		shown := cases.Line{Number: sh.Number(i), Kind: l.Kind, Provider: l.Provider, Recipient: l.Recipient,
			State: l.State}
		if isPending(r, l) {
			shown.State = casefile.LineAgreed
			shown.WithdrawalPending = true
		}
		if b := r.Basis(l.Basis); b != nil {
			if shown.Optional = r.Optional(b); l.State != casefile.LineDeclined {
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
	out.Text = strings.Join(sh.Paragraphs(), "\n\n")
	return out
}

// Sheet returns the paragraphs of a person's sheet as they were shown, and their language.
func (s *Service) Sheet(_ context.Context, by cases.Caller, id, party string) ([]string, string, error) {
	r, err := s.store.Get(by, id)
	if err != nil {
		return nil, "", err
	}
	p := r.Person(party)
	if p == nil || p.Sheet == nil {
		return nil, "", &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
			Msg: "the case has no sheet for this party", Hint: "see parties in GET /api/v1/cases/{id}"}
	}
	return p.Sheet.Paragraphs(), string(r.Lang), nil
}

// isPending reports whether a line was withdrawn, and the ledger does not show that yet.
func isPending(r *casefile.Record, l casefile.Line) bool {
	return l.State == casefile.LineWithdrawn && slices.ContainsFunc(r.Withdrawals(l.Recipient),
		func(w casefile.Withdrawal) bool {
			return l.Kind == cases.ReferralLine || w.ID == l.Basis && (!w.Partly || l.Kind == cases.SensitiveLine)
		})
}
