package casework

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/normalize"
)

// deniedForName reports whether a need may succeed if it is requested without the name.
func (r *record) deniedForName(n *need) bool {
	codes := []exchange.Code{exchange.DenyIdentity, exchange.DenyIncomparable, exchange.DenyProbes}
	return r.carriesName(n) && r.retriable(n) && slices.Contains(codes, exchange.Code(n.Cause))
}

// rejected reports whether a holder has refused a request for the party's name.
func (r *record) rejected(party string) bool {
	return r.nameOf(party).failed() || slices.ContainsFunc(r.ownNeedsOf(party), r.deniedForName)
}

// confirmable reports whether officers may confirm a name. They cannot do so instead of asking a holder.
func (r *record) confirmable(party string) bool {
	return r.State == cases.Open && r.person(party) != nil && !r.heldByLead(party) &&
		(r.rejected(party) || r.nameOf(party).State == cases.NameUnchecked)
}

// vouch keeps a result that vouches for a name, unless the name has a stronger one.
func (c *nameCheck) vouch(result nameResult) {
	if result.vouched() && !c.Result.decided() && !c.Result.proven() {
		c.Result = result
	}
}

// noteProofs clears the parties who have agreed to something on their own sheet, by a login or with their key. A
// deputy's proves nothing about the party's number.
func (r *record) noteProofs(sheets []cases.SignedSheet, now time.Time) {
	reasons := map[string]cases.NameReason{"authenticated": cases.ByLogin, "subject_key": cases.ByOwnKey}
	own := slices.DeleteFunc(slices.Clone(sheets), func(s cases.SignedSheet) bool { return signerField(s) != "" })
	for _, signed := range own {
		if r.person(signed.Party).Sheet.agreesToAny() && (signed.Signature != nil || hasOwnEvidence(signed, own)) {
			proof := nameResult{State: cases.NameUnchecked, Reason: reasons[signed.Channel], At: now.Unix()}
			r.nameCheck(signed.Party).vouch(proof)
		}
	}
}

// hasOwnEvidence reports whether a sheet has evidence that no other has. One login cannot prove two people's numbers.
func hasOwnEvidence(signed cases.SignedSheet, all []cases.SignedSheet) bool {
	return slices.ContainsFunc(signed.Evidence, func(hash string) bool {
		isSame := func(other string) bool { return strings.EqualFold(other, hash) }
		return !slices.ContainsFunc(all, func(other cases.SignedSheet) bool {
			return other.Party != signed.Party && slices.ContainsFunc(other.Evidence, isSame)
		})
	})
}

// confirmInAdvance enters the confirmations that come with an application.
func (s *Service) confirmInAdvance(ctx context.Context, r *record, list []cases.NameConfirmation) error {
	for i, c := range list {
		at := fmt.Sprintf("/names/%d", i)
		if r.person(c.Party) == nil {
			return invalid(at+"/party", "see parties in the plan", "the plan has no such party")
		}
		if c.Reason != cases.NotCompared {
			return invalid(at+"/reason", "use not-compared", "no holder has rejected the name yet")
		}
		result, err := s.checkOfficers(ctx, r, c)
		if err != nil {
			return under(at, err)
		}
		r.nameCheck(c.Party).vouch(result)
	}
	return nil
}

// checkConfirmations returns the results that the confirmations of an update give, by party. Repeating one is no error.
func (s *Service) checkConfirmations(ctx context.Context, r *record, list []cases.NameConfirmation) (
	map[string]nameResult, error) {
	results := map[string]nameResult{}
	for i, c := range list {
		known := r.nameCheck(c.Party).Result
		if known.State == cases.NameConfirmed || known.vouched() && c.Reason == cases.NotCompared {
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
	overruling := []cases.NameReason{cases.RareCharacter, cases.ChangedName, cases.QuotaSpent}
	switch rejected := r.rejected(c.Party); {
	case !r.confirmable(c.Party):
		return nameResult{}, invalid("/party", "see nameCheck.confirmable in the case's parties",
			"this department has no such party whose name waits for a confirmation")
	case !rejected && c.Reason != cases.NotCompared:
		return nameResult{}, invalid("/reason", "use not-compared", "no holder has rejected the name")
	case rejected && !slices.Contains(overruling, c.Reason):
		return nameResult{}, invalid("/reason", "use rare-character, changed-name or quota",
			"a holder has rejected the name, and reason does not say why it is right all the same")
	case c.Reason == cases.QuotaSpent && r.nameOf(c.Party).State == cases.NameDiffers:
		return nameResult{}, invalid("/reason", "check the name and the number against the document",
			"the holder has compared the name, and it differs")
	}
	return s.checkOfficers(ctx, r, c)
}

// checkOfficers returns the result of a confirmation, if two officers have made it and have read the party's number.
func (s *Service) checkOfficers(ctx context.Context, r *record, c cases.NameConfirmation) (nameResult, error) {
	switch {
	case len(c.Officers) != 2:
		return nameResult{}, invalid("/officers", "name the two officers who saw the identity document",
			"a confirmation needs two officers")
	case c.Number == "":
		return nameResult{}, invalid("/number",
			"have the second officer enter it from the document, without seeing the first entry", "number is missing")
	case !s.isNumberOf(r.person(c.Party).Subject, c.Number):
		return nameResult{}, invalid("/number",
			"enter it again; if the first entry is the wrong one, close the case and plan a corrected one",
			"the second officer's number is not the one that the case has for %s", c.Party)
	}
	officers, err := s.witnesses(ctx, r, c.Officers)
	result := nameResult{State: cases.NameConfirmed, Reason: c.Reason, Officers: officers, At: s.party.Clock().Unix()}
	if c.Reason == cases.NotCompared {
		result.State = cases.NameUnchecked
	}
	return result, err
}

// isNumberOf reports whether a typed text is the number on a subject's document, or the subject's key.
func (s *Service) isNumberOf(who exchange.Subject, typed string) bool {
	retyped := who
	retyped.ID = typed
	return normalize.Subject(retyped, s.party.Population).Same(who) || typed == who.Key()
}

// auditConfirmation puts a confirmation on the ledger, under each officer and the person.
func (s *Service) auditConfirmation(ctx context.Context, r *record, c cases.NameConfirmation) error {
	return concurrently(c.Officers, func(officer exchange.Operator) error {
		v := auditedRead("show", r.System, officer)
		v.For["case"] = string(r.Number)
		v.For["name-confirmed"] = string(c.Reason)
		return s.cfg.Audit(ctx, v, r.person(c.Party).Subject.Key())
	})
}

// recordConfirmations audits and applies those confirmations of an update that have a result.
func (s *Service) recordConfirmations(ctx context.Context, r *record, list []cases.NameConfirmation,
	results map[string]nameResult) error {
	for _, c := range list {
		result, isNew := results[c.Party]
		if !isNew {
			continue
		}
		if err := s.auditConfirmation(ctx, r, c); err != nil {
			return err
		}
		if err := s.confirm(ctx, r, c.Party, result); err != nil {
			return err
		}
		r.emit(exchange.EventCaseChanged)
	}
	return nil
}

// confirm applies a confirmation. One that overrules a holder ends the comparisons.
func (s *Service) confirm(ctx context.Context, r *record, party string, result nameResult) error {
	if result.vouched() {
		r.nameCheck(party).vouch(result)
		return nil
	}
	if err := s.stopComparing(ctx, r, party); err != nil {
		return err
	}
	r.nameCheck(party).Result = result
	return nil
}

// stopComparing replaces the requests that state a party's name with requests that do not.
func (s *Service) stopComparing(ctx context.Context, r *record, party string) error {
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
	r.nameCheck(party).Needs = nil
	return nil
}
