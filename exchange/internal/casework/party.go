package casework

import (
	"context"
	"math"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// A PartyCase is the progress of a case for one of its parties, with its titles in both languages.
type PartyCase struct {
	cases.Progress
	ID          string               `json:"id"`
	Created     time.Time            `json:"created"`
	Ready       bool                 `json:"ready"`
	MatterTitle lang.Text            `json:"matterTitle"`
	NeedTitles  map[string]lang.Text `json:"needTitles"`
	StepTitles  map[string]lang.Text `json:"stepTitles"`
}

// OfPerson returns a person's newest submitted cases that this department leads, at most limit. The caller has verified
// the person and audits the read.
func (s *Service) OfPerson(ctx context.Context, who exchange.Subject, limit int) (list []PartyCase, err error) {
	prefix, err := s.personKey(who)
	if err != nil {
		return nil, err
	}
	ids, err := s.scan(prefix, prefix, math.MaxInt)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Backward(ids[max(0, len(ids)-limit):]) {
		if c, err := s.partyCase(ctx, who, id); err == nil {
			list = append(list, c)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, err
		}
	}
	return list, nil
}

func (s *Service) partyCase(ctx context.Context, who exchange.Subject, id ledger.ID) (PartyCase, error) {
	r, err := s.load(id)
	if err != nil {
		return PartyCase{}, err
	}
	p := r.personOf(who)
	if p == nil {
		return PartyCase{}, noCase()
	}
	c := PartyCase{ID: id.String(), Created: time.Unix(r.Created, 0).UTC(), Ready: r.Ready,
		MatterTitle: lang.Text(r.Matter.Title), NeedTitles: map[string]lang.Text{}, StepTitles: map[string]lang.Text{}}
	c.Progress, err = s.progress(ctx, r, p, lang.ZH)
	for _, b := range c.Bring {
		c.NeedTitles[b.Need] = lang.Text(r.spec(b.Need).Title)
	}
	for _, st := range c.Steps {
		c.StepTitles[st.ID] = lang.Text(r.stepSpec(st.ID).Title)
	}
	return c, err
}

func (r *record) personOf(who exchange.Subject) *person {
	return find(r.People, func(p *person) bool { return p.Subject.Key() == who.Key() })
}

// personKey returns the start of the index keys of a person's cases.
func (s *Service) personKey(who exchange.Subject) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-person", []byte(party.SubjectKey(who)))
	return append([]byte(personPrefix), tag[:]...), err
}

// indexPeople returns the changes that make a submitted case findable by its parties, at its lead. These keys are not
// in record.Keys, so that the migration need not rewrite a case.
func (s *Service) indexPeople(r record) (changes []records.Change, err error) {
	if r.NumberKey == nil || !r.leads() {
		return nil, nil
	}
	for _, p := range r.People {
		key, err := s.personKey(p.Subject)
		if err != nil {
			return nil, err
		}
		changes = append(changes, s.index.Set(append(key, r.ID[:]...), r.ID[:]))
	}
	return changes, nil
}
