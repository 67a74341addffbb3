package emergency

import (
	"cmp"
	"context"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// A View is an emergency with what a reviewer needs to judge it.
type View struct {
	Status
	Declared *Declaration    // nil if no party supplied it
	Source   exchange.Dept   // the party that did
	Accesses []Access        // newest first
	Gaps     []exchange.Dept // the parties that supplied no summary
	Findings []Finding

	MatterZH, MatterEN string // the names of the declared matter, if the baseline has it
}

// An Access is a Read with what this node's ledger says about its entry.
type Access struct {
	Read
	Time    time.Time
	Outcome exchange.Outcome
}

// A Finding is a review that counts.
type Finding struct {
	authority.Reviewed
	Entry  uint64
	Signed bool // its entry commits to a person's signature
	// Signer is known only to the reviewing department. Verified reports that the signature is valid and committed.
	Signer   string
	Verified bool
}

// View returns an emergency for an officer, and audits the read here and at each party that is asked.
func (d *Desk) View(ctx context.Context, officer, id string) (v View, err error) {
	if v.Status, err = d.status(ctx, id); err != nil {
		return v, err
	}
	if v.Findings, err = d.findings(ctx, v.Emergency); err != nil {
		return v, err
	}
	// The provider comes before the department under review, which is asked only if the provider cannot tell.
	parties := []exchange.Dept{v.Provider, v.Grantee}
	if d.member.Self == v.Grantee {
		parties = parties[1:]
	} else if d.member.Self != v.Provider {
		if err := d.cfg.Audit(ctx, exchange.Viewing{Action: "show", Entries: int(v.Reads), Sight: exchange.ByOfficer,
			By: officer, For: map[string]string{"authority": id}}); err != nil {
			return v, err
		}
	}
	for _, dept := range parties {
		var s summary
		if dept == d.member.Self {
			if s, err = d.summarise(ctx, exchange.ByOfficer, officer, v.Emergency); err != nil {
				return v, err
			}
		} else if s, err = d.fetch(ctx, dept, id); err != nil {
			d.member.Log.Warn("failed to fetch the summary of an emergency", "emergency", id, "from", dept, "err", err)
			v.Gaps = append(v.Gaps, dept)
			continue
		}
		if len(v.Accesses) == 0 {
			v.Accesses = d.accesses(id, s.Reads)
		}
		if s.Declared != nil {
			v.Declared, v.Source = s.Declared, dept
			err = d.nameMatter(ctx, &v)
			return v, err
		}
	}
	return v, nil
}

func (d *Desk) nameMatter(ctx context.Context, v *View) error {
	base, err := d.member.Baseline(ctx)
	if err != nil || base == nil {
		return err
	}
	for _, term := range base.Matters {
		if term.Code == string(v.Declared.Matter) {
			v.MatterZH, v.MatterEN = term.ZH, term.EN
		}
	}
	return nil
}

func (d *Desk) fetch(ctx context.Context, dept exchange.Dept, id string) (s summary, err error) {
	raw, err := d.cfg.Ask(ctx, dept, canon.MustMarshal(request{Emergency: id}))
	if err == nil {
		err = canon.Unmarshal(raw, &s)
	}
	return s, err
}

// accesses keeps the reads that this node's ledger shows to rest on the emergency.
func (d *Desk) accesses(id string, reads []Read) (list []Access) {
	for _, r := range reads[:min(len(reads), maxReads)] {
		row, err := d.cfg.Row(r.Index)
		if err == nil && row.Emergency == id && row.Kind == ledger.KindAccess.String() && row.Erasure == nil {
			list = append(list, Access{r, row.Time, row.Outcome})
		}
	}
	return list
}

// findings returns the reviews of an emergency that count, oldest first.
func (d *Desk) findings(ctx context.Context, e authority.Emergency) (list []Finding, err error) {
	members, err := d.members(ctx)
	if err != nil {
		return nil, err
	}
	var facts []*ledger.Fact
	if err := d.member.Ledger.Read(ctx, func(v *ledger.View) error {
		facts = slices.Clone(v.Pair(ledger.FactReview, e.Provider, e.Grantee))
		return nil
	}); err != nil {
		return nil, err
	}
	slices.SortFunc(facts, func(a, b *ledger.Fact) int { return cmp.Compare(a.Version, b.Version) })
	e.Verdict, e.Doubts, e.By = "", nil, ""
	for _, f := range facts {
		r, err := authority.DecodeReview(f.Content)
		if err != nil {
			continue
		}
		found := Finding{Reviewed: authority.Reviewed{Review: r, By: f.Author, At: f.Time}, Entry: f.Version - 1,
			Signed: f.Commitment != gm.Digest{}}
		if e, err = e.Take(found.Reviewed, members); err != nil {
			continue
		}
		opening, kept, err := d.openings.Get(openingKey(f.Commitment))
		if err == nil && kept && f.Author == d.member.Self {
			found.Signer = opening.Signed[0].Signer
			found.Verified, err = opening.Proves(ctx, d.member, f.Commitment,
				d.statement(e, Act{e.ID, r.Verdict, r.Text}))
		}
		if err != nil {
			return nil, err
		}
		list = append(list, found)
	}
	return list, nil
}
