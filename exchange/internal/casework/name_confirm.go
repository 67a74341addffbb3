package casework

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// deniedForName reports whether a need may succeed if it is requested without the name.
func (r *record) deniedForName(n *need) bool {
	codes := []exchange.Code{exchange.DenyIdentity, exchange.DenyIncomparable, exchange.DenyProbes}
	return r.carriesName(n) && r.retriable(n) && slices.Contains(codes, exchange.Code(n.Cause))
}

// confirmable reports whether officers may confirm a name. They cannot do so instead of asking a holder.
func (r *record) confirmable(party string) bool {
	return r.State == cases.Open && !r.heldByLead(party) &&
		(r.nameOf(party).failed() || slices.ContainsFunc(r.ownNeedsOf(party), r.deniedForName))
}

// checkConfirmations returns the results that confirmations give, by party. Repeating one is no error.
func (s *Service) checkConfirmations(ctx context.Context, r *record, list []cases.NameConfirmation) (
	map[string]nameResult, error) {
	results := map[string]nameResult{}
	for i, c := range list {
		if r.nameOf(c.Party).State == cases.NameConfirmed {
			continue
		}
		result, err := s.checkConfirmation(ctx, r, c)
		if err != nil {
			return nil, under(fmt.Sprintf("/names/%d", i), err)
		}
		results[c.Party] = result
	}
	return results, nil
}

func (s *Service) checkConfirmation(ctx context.Context, r *record, c cases.NameConfirmation) (nameResult, error) {
	switch {
	case !r.confirmable(c.Party):
		return nameResult{}, invalid("/party", "see nameCheck.confirmable in the case's parties",
			"no holder has rejected the name of such a party at this department")
	case !slices.Contains([]cases.NameReason{cases.RareCharacter, cases.ChangedName, cases.QuotaSpent}, c.Reason):
		return nameResult{}, invalid("/reason", "use rare-character, changed-name or quota",
			"reason is missing or unknown")
	case c.Reason == cases.QuotaSpent && r.nameOf(c.Party).State == cases.NameDiffers:
		return nameResult{}, invalid("/reason", "check the name and the number against the document",
			"the holder has compared the name, and it differs")
	case len(c.Officers) != 2:
		return nameResult{}, invalid("/officers", "name the two officers who saw the identity document",
			"a confirmation needs two officers")
	}
	officers, err := s.witnesses(ctx, r, c.Officers)
	return nameResult{State: cases.NameConfirmed, Reason: c.Reason, Officers: officers, At: s.party.Clock().Unix()}, err
}

// recordConfirmations puts confirmations on the ledger, under each officer and the person, and then applies them.
func (s *Service) recordConfirmations(ctx context.Context, r *record, results map[string]nameResult) error {
	for party, result := range results {
		for _, officer := range result.Officers {
			v := viewing("show", r.System, officer.Operator)
			v.For["case"] = string(r.Number)
			v.For["name-confirmed"] = string(result.Reason)
			if err := s.cfg.Audit(ctx, v, r.person(party).Subject.Key()); err != nil {
				return err
			}
		}
		if err := s.confirm(ctx, r, party, result); err != nil {
			return err
		}
	}
	return nil
}

// confirm replaces the requests that state a party's name with requests that do not.
func (s *Service) confirm(ctx context.Context, r *record, party string, result nameResult) error {
	for _, n := range r.ownNeedsOf(party) {
		waiting := r.carriesName(n) && n.requested() && r.staffFor(n).Operator != ""
		if !waiting && !r.deniedForName(n) {
			continue
		}
		if err := s.cancelTask(ctx, r, n); err != nil {
			return err
		}
		signed := r.signedAttempt(n)
		if signed != nil && len(signed.Signatures) > 0 { // they cover the name
			n.set(cases.Denied, nameConfirmed)
			continue
		}
		n.Attempt++
		n.set(cases.Waiting, holderUnavailable)
		if signed != nil {
			signed.Attempt = n.Attempt
		}
	}
	r.nameCheck(party).Result = result
	r.emit(exchange.EventCaseChanged)
	return nil
}

// CheckName returns the error that ConfirmName would give, so that nobody is asked to sign in vain.
func (d Desk) CheckName(ctx context.Context, id string, c cases.NameConfirmation) error {
	r, err := d.get(d.Caller, id)
	if err == nil {
		_, err = d.checkConfirmations(ctx, r, []cases.NameConfirmation{c})
	}
	return err
}

// ConfirmName confirms a name, and keeps the two officers' signed statements with the case.
func (d Desk) ConfirmName(ctx context.Context, id string, c cases.NameConfirmation, statements [2][]byte) error {
	_, err := d.change(ctx, d.Caller, id, func(r *record) (cases.Case, error) {
		if r.confirmable(c.Party) {
			r.nameCheck(c.Party).Statements = statements[:]
		}
		return d.update(ctx, d.Caller, r, cases.Update{Names: []cases.NameConfirmation{c}})
	})
	return err
}
