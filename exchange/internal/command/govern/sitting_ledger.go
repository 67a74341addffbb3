package govern

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// unreviewed returns the catalogue entries that wait for the authority's review, by their holder.
func unreviewed(s governance.Snapshot) map[exchange.Dept][]governance.CatalogueEntry {
	waiting := map[exchange.Dept][]governance.CatalogueEntry{}
	if s.Catalogue == nil {
		return waiting
	}
	for _, e := range s.Catalogue.Items {
		if e.Review != nil && s.Member(e.Holder).Active && !s.Changes(ledger.FactCatalogueReview, string(e.Holder)) {
			waiting[e.Holder] = append(waiting[e.Holder], e)
		}
	}
	return waiting
}

func (s *sitting) gatherReviews() {
	s.snapshot.DropWithdrawnItems()
	s.snapshot.Catalogue.FindRivals()
	waiting := unreviewed(s.snapshot)
	for _, dept := range slices.Sorted(maps.Keys(waiting)) {
		examine := func() (proposal, error) {
			change, err := s.snapshot.ReviewCatalogue(dept, nil)
			if err != nil {
				return proposal{}, err
			}
			for _, e := range waiting[dept] {
				noteEntry(s.cmd, e)
			}
			cli.Notef(s.cmd, "  Signing raises no objection. To object, skip this and use xinqiao catalogue review.\n")
			return proposal{sign: func() error { return s.sign(change) }}, nil
		}
		s.decisions = append(s.decisions, &decision{Kind: kindReview, Department: dept, examine: examine,
			title: cli.Sprintf(s.cmd, "Review the catalogue of %s", nameOf(s.cmd, s.snapshot, dept))})
	}
}

// noteEntry shows what a review is about. xinqiao catalogue show has the whole entry.
func noteEntry(cmd *cobra.Command, e governance.CatalogueEntry) {
	var fields []string
	for _, f := range e.Fields {
		if f.Sensitive {
			fields = append(fields, f.Label()+cli.Sprintf(cmd, " (sensitive)"))
		} else {
			fields = append(fields, f.Label())
		}
	}
	cli.Notef(cmd, "  %s: %s, version %d\n    sharing: %s; grade: %s; review by %s\n    fields: %s\n",
		cli.Visible(e.Item), cli.Visible(e.Title), e.Version, codeName(cmd, string(e.Sharing)),
		codeName(cmd, string(e.Grade)),
		render.WithLate(cmd, render.LastDay(cmd, *e.Review), e.Late), cli.Visible(strings.Join(fields, ", ")))
	for _, r := range e.Rivals {
		cli.Notef(cmd, "    WARNING: its source is %s, but %s lists %s with the source %s. "+
			"Art. 19 allows one source.\n",
			cli.Visible(e.Source), cli.Visible(r.By), cli.Visible(r.Item), cli.Visible(r.Source))
	}
}

// codeName returns what people call a kind of sharing or a grade of data.
func codeName(cmd *cobra.Command, code string) string {
	names := map[string]string{"unconditional": "无条件共享", "conditional": "有条件共享", "denied": "不予共享",
		"general": "一般数据", "important": "重要数据"}
	return lang.Text{ZH: cmp.Or(names[code], cli.Visible(code)), EN: cli.Visible(code)}.In(cli.LocaleOf(cmd).Language())
}

func (s *sitting) gatherFeatures() {
	changes, _ := s.snapshot.EnableFeatures() // without names, it cannot fail
	if len(changes) == 0 {
		return
	}
	examine := func() (proposal, error) {
		var names []ledger.Feature
		for _, c := range changes {
			names = append(names, ledger.FeatureOf(c.Key))
		}
		cli.Notef(s.cmd, "  %s\n  A feature cannot be disabled again.\n", cli.CommaList(names))
		printRequiredUpgrades(s.cmd, hostVersions(s.cmd, s.snapshot, s.inbox.Versions), changes)
		return proposal{sign: func() error { return s.sign(changes...) }}, nil
	}
	s.decisions = append(s.decisions,
		&decision{Kind: kindFeatures, examine: examine, title: cli.Sprintf(s.cmd, "Enable the ledger's new features")})
}

// An otherDecision waits for the authority and needs its reasons in writing, so it has a command of its own.
type otherDecision struct{ what, command string }

// otherDecisions lists the disputes, requests for more time, and emergency accesses that wait for the authority.
func otherDecisions(cmd *cobra.Command, s governance.Snapshot) (list []otherDecision, err error) {
	if s.Shares == nil {
		return nil, nil
	}
	now := cli.Now(cmd)
	shares, err := s.Shares.Shares(now)
	if err != nil {
		return nil, err
	}
	for _, share := range shares {
		requester, provider := nameOf(cmd, s, share.Requester), nameOf(cmd, s, share.Provider)
		if share.Disputed {
			list = append(list, otherDecision{cli.Sprintf(cmd, "%s and %s dispute a share request", requester,
				provider),
				"share settle " + share.ID + " --text … --article …"})
		}
		if asksForTime(share) {
			list = append(list, otherDecision{
				cli.Sprintf(cmd, "%s asks for more time to respond to a share request of %s", provider, requester),
				"share delay " + share.ID + " --days … --text …"})
		}
	}
	for _, e := range s.Emergencies {
		id, err := ledger.ParseID(e.ID) // it becomes part of a command line
		if err != nil {
			return nil, exchange.Errorf("the inbox has a damaged emergency: %w", err)
		}
		user := nameOf(cmd, s, e.Grantee)
		review := "emergency review " + id.String()
		if e.Verdict == authority.Unjustified {
			list = append(list, otherDecision{
				cli.Sprintf(cmd, "%s is barred from emergency access after an unjustified one", user),
				review + " lifted --text …"})
		} else if e.Overdue(now) || e.Doubted() {
			list = append(list, otherDecision{
				cli.Sprintf(cmd, "an emergency access of %s is doubted, or its review is overdue", user),
				review + " justified|unjustified --text …"})
		}
	}
	return list, nil
}

// asksForTime reports whether the provider has asked for a delay that has not been granted.
func asksForTime(share governance.ShareInfo) bool {
	for _, step := range slices.Backward(share.Steps) {
		switch step.Kind {
		case authority.StepAskDelay:
			return share.State == authority.ShareAsked
		case authority.StepDelay, authority.StepSettle:
			return false
		}
	}
	return false
}

func noteOtherDecisions(cmd *cobra.Command, s governance.Snapshot, inbox string) error {
	list, err := otherDecisions(cmd, s)
	if len(list) == 0 {
		return err
	}
	cli.Notef(cmd, "\nThese also wait. Each needs your reasons, and its command adds it to the same outbox:\n")
	for _, d := range list {
		cli.Notef(cmd, "  %s:\n    xinqiao %s --standing %s --keyring %s --out %s --append\n", d.what, d.command, inbox,
			cli.Flag(cmd, "keyring"), cli.Flag(cmd, "out"))
	}
	return nil
}
