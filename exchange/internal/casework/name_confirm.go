package casework

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/internal/core/normalize"
)

// isRejected reports whether a holder has refused a request for the party's name.
func isRejected(r *casefile.Record, party string) bool {
	return r.NameOf(party).Failed() || slices.ContainsFunc(r.OwnNeedsOf(party), r.DeniedForName)
}

// confirmable reports whether officers may confirm a name. They cannot do so instead of asking a holder.
func confirmable(r *casefile.Record, party string) bool {
	return r.State == cases.Open && r.Person(party) != nil && !r.HeldByLead(party) &&
		(isRejected(r, party) || r.NameOf(party).State == cases.NameUnchecked)
}

// noteProofs clears the parties who have agreed to something on their own sheet, by a login or with their key. A
// deputy's proves nothing about the party's number.
func noteProofs(r *casefile.Record, sheets []cases.SignedSheet, now time.Time) {
	reasons := map[string]cases.NameReason{"authenticated": cases.ByLogin, "subject_key": cases.ByOwnKey}
	own := slices.DeleteFunc(slices.Clone(sheets), func(s cases.SignedSheet) bool { return signerField(s) != "" })
	for _, signed := range own {
		if r.Person(signed.Party).Sheet.AgreesToAny() && (signed.Signature != nil || hasOwnEvidence(signed, own)) {
			proof := casefile.NameResult{State: cases.NameUnchecked, Reason: reasons[signed.Channel], At: now.Unix()}
			r.NameCheck(signed.Party).Vouch(proof)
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
func (s *Service) confirmInAdvance(ctx context.Context, r *casefile.Record, list []cases.NameConfirmation) error {
	for i, c := range list {
		at := fmt.Sprintf("/names/%d", i)
		if r.Person(c.Party) == nil {
			return casefile.Invalid(at+"/party", "see parties in the plan", "the plan has no such party")
		}
		if c.Reason != cases.NotCompared {
			return casefile.Invalid(at+"/reason", "use not-compared", "no holder has rejected the name yet")
		}
		result, err := s.checkOfficers(ctx, r, c)
		if err != nil {
			return under(at, err)
		}
		r.NameCheck(c.Party).Vouch(result)
	}
	return nil
}

// checkConfirmations returns the results that the confirmations of an update give, by party. Repeating one is no error.
func (s *Service) checkConfirmations(ctx context.Context, r *casefile.Record, list []cases.NameConfirmation) (
	map[string]casefile.NameResult, error) {
	results := map[string]casefile.NameResult{}
	for i, c := range list {
		known := r.NameCheck(c.Party).Result
		if known.State == cases.NameConfirmed || known.Vouched() && c.Reason == cases.NotCompared {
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

func (s *Service) checkConfirmation(ctx context.Context, r *casefile.Record, c cases.NameConfirmation) (
	casefile.NameResult, error) {
	overruling := []cases.NameReason{cases.RareCharacter, cases.ChangedName, cases.QuotaSpent}
	switch rejected := isRejected(r, c.Party); {
	case !confirmable(r, c.Party):
		return casefile.NameResult{}, casefile.Invalid("/party", "see nameCheck.confirmable in the case's parties",
			"this department has no such party whose name waits for a confirmation")
	case !rejected && c.Reason != cases.NotCompared:
		return casefile.NameResult{}, casefile.Invalid("/reason", "use not-compared", "no holder has rejected the name")
	case rejected && !slices.Contains(overruling, c.Reason):
		return casefile.NameResult{}, casefile.Invalid("/reason", "use rare-character, changed-name or quota",
			"a holder has rejected the name, and reason does not say why it is right all the same")
	case c.Reason == cases.QuotaSpent && r.NameOf(c.Party).State == cases.NameDiffers:
		return casefile.NameResult{}, casefile.Invalid("/reason", "check the name and the number against the document",
			"the holder has compared the name, and it differs")
	}
	return s.checkOfficers(ctx, r, c)
}

// checkOfficers returns the result of a confirmation, if two officers have made it and have read the party's number.
func (s *Service) checkOfficers(ctx context.Context, r *casefile.Record, c cases.NameConfirmation) (
	casefile.NameResult, error) {
	switch {
	case len(c.Officers) != 2:
		return casefile.NameResult{}, casefile.Invalid("/officers",
			"name the two officers who saw the identity document", "a confirmation needs two officers")
	case c.Number == "":
		return casefile.NameResult{}, casefile.Invalid("/number",
			"have the second officer enter it from the document, without seeing the first entry", "number is missing")
	case !s.isNumberOf(r.Person(c.Party).Subject, c.Number):
		return casefile.NameResult{}, casefile.Invalid("/number",
			"enter it again; if the first entry is the wrong one, close the case and plan a corrected one",
			"the second officer's number is not the one that the case has for %s", c.Party)
	}
	officers, err := s.witnesses(ctx, r, c.Officers)
	result := casefile.NameResult{State: cases.NameConfirmed, Reason: c.Reason, Officers: officers,
		At: s.member.Clock().Unix()}
	if c.Reason == cases.NotCompared {
		result.State = cases.NameUnchecked
	}
	return result, err
}

// isNumberOf reports whether a typed text is the number on a subject's document, or the subject's key.
func (s *Service) isNumberOf(who exchange.Subject, typed string) bool {
	retyped := who
	retyped.ID = typed
	return normalize.Subject(retyped, s.member.Population).Same(who) || typed == who.Key()
}

// auditConfirmation puts a confirmation on the ledger, under each officer and the person.
func (s *Service) auditConfirmation(ctx context.Context, r *casefile.Record, c cases.NameConfirmation) error {
	return casefile.Concurrently(c.Officers, func(officer exchange.Operator) error {
		v := casefile.AuditedRead("show", r.System, officer)
		v.For["case"] = string(r.Number)
		v.For["name-confirmed"] = string(c.Reason)
		return s.cfg.Audit(ctx, v, r.Person(c.Party).Subject.Key())
	})
}

// recordConfirmations audits and applies those confirmations of an update that have a result.
func (s *Service) recordConfirmations(ctx context.Context, r *casefile.Record, list []cases.NameConfirmation,
	results map[string]casefile.NameResult) error {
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
		r.Emit(exchange.EventCaseChanged)
	}
	return nil
}

// confirm applies a confirmation. One that overrules a holder ends the comparisons.
func (s *Service) confirm(ctx context.Context, r *casefile.Record, party string, result casefile.NameResult) error {
	if result.Vouched() {
		r.NameCheck(party).Vouch(result)
		return nil
	}
	if err := s.stopComparing(ctx, r, party); err != nil {
		return err
	}
	r.NameCheck(party).Result = result
	return nil
}

// stopComparing replaces the requests that state a party's name with requests that do not.
func (s *Service) stopComparing(ctx context.Context, r *casefile.Record, party string) error {
	for _, n := range r.OwnNeedsOf(party) {
		waiting := r.CarriesName(n) && n.Requested() && r.StaffFor(n).Operator != ""
		if !waiting && !r.DeniedForName(n) {
			continue
		}
		if err := s.cancelTask(ctx, r, n); err != nil {
			return err
		}
		signed := r.SignedAttempt(n)
		if signed != nil && len(signed.Signatures) > 0 { // they cover the name
			n.Set(cases.Denied, casefile.NameConfirmed)
			continue
		}
		n.Attempt++
		n.Set(cases.Waiting, casefile.HolderUnavailable)
		if signed != nil {
			signed.Attempt = n.Attempt
		}
	}
	r.NameCheck(party).Needs = nil
	return nil
}
