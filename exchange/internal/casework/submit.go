package casework

import (
	"context"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// Submit opens or extends a case as planned. It checks everything first, so that an error leaves the draft as it was.
// Then it stores the case, registers the legal bases and requests the materials. Submitting the same application again
// is no error.
func (s *Service) Submit(ctx context.Context, by cases.Caller, a cases.Application) (cases.Case, error) {
	same := a
	same.Signatures = nil // the officers may have signed again
	digest, err := s.member.Keys.LocalTag("application", canon.MustMarshal(same))
	if err != nil {
		return cases.Case{}, err
	}
	return s.change(ctx, by, a.Plan, func(r *casefile.Record) (cases.Case, error) {
		if r.State == cases.Draft {
			r.Submitted = digest
			if r.Extends != nil {
				return s.extend(ctx, by, r, a)
			}
			open := func(law profile.Profile) error { return s.open(ctx, by, r, law, a) }
			if err := s.admit(ctx, by, r, a, open); err != nil {
				return cases.Case{}, err
			}
		} else if !hasSubmission(r, digest) {
			return cases.Case{}, casefile.Conflict("add to it with POST /api/v1/cases/{id}/updates",
				"this plan was already submitted with other content")
		}
		return s.advanceAndReport(ctx, r, by)
	})
}

// apply checks an application and enters it in r. It stores only what confirmSigner keeps.
// The caller holds the lock.
func (s *Service) apply(ctx context.Context, r *casefile.Record, law profile.Profile, a cases.Application) error {
	planned, err := s.batch(r, cases.ForApplication, "") // before the sheets rule out any need
	if err != nil {
		return err
	}
	if err := readChoices(r, a.Sheets); err != nil {
		return err
	}
	if err := skipDeclinedSteps(r); err != nil {
		return err
	}
	if _, err := s.operator(ctx, r, a.Operator); err != nil { // the registers are asked in this name
		return err
	}
	for i, signed := range a.Sheets {
		if err := s.readConsents(ctx, r, law, signed, a.Operator); err != nil {
			return under(fmt.Sprintf("/sheets/%d", i), err)
		}
	}
	noteProofs(r, a.Sheets, s.member.Clock())
	if err := s.confirmInAdvance(ctx, r, a.Names); err != nil {
		return err
	}
	r.DeclineUncovered()
	if r.Extends != nil && casefile.Find(r.Needs, (*casefile.Need).Requested) == nil {
		return casefile.Invalid("/plan", "delete the draft; the earlier consents last until their end",
			"the sheets agree to no material, so there is nothing to extend")
	}
	if err := supplyMaterials(r, a.Materials); err != nil {
		return err
	}
	if err := s.readHeirs(ctx, r, a.Heirs); err != nil {
		return err
	}
	if err := r.Enter(a.Form); err != nil {
		return err
	}
	if err := s.checkStaff(ctx, r, law, a.Staff, ""); err != nil {
		return err
	}
	if r.Extends != nil { // its requests are not those of the case's own officers
		assignAttempts(r, planned, a.Staff, nil)
	}
	return s.keepSignatures(r, planned, a.Staff, a.Signatures)
}

// admit is the guard of a submission and of an extension. It enters the application in the draft r, and calls store
// while no other case can take the same scans.
func (s *Service) admit(ctx context.Context, by cases.Caller, r *casefile.Record, a cases.Application,
	store func(profile.Profile) error) error {
	if err := s.checkLead(ctx, r); err != nil {
		return err
	}
	law, err := s.member.Law(ctx)
	if err == nil {
		err = s.apply(ctx, r, law, a)
	}
	if err != nil {
		return err
	}
	if err := checkDuties(r, by, ""); err != nil { // the right may have ended since the plan
		return err
	}
	if err := s.checkCounterDuties(r, by, func(*casefile.Need) bool { return true }); err != nil {
		return err
	}
	defer s.lockScans(r)()
	if err := s.checkScans(r, a.Sheets); err != nil {
		return err
	}
	audit := func(c cases.NameConfirmation) error { return s.auditConfirmation(ctx, r, c) }
	if err := casefile.Concurrently(a.Names, audit); err != nil {
		return err
	}
	if err := s.storeScanLinks(r); err != nil {
		return err
	}
	return store(law)
}

func (s *Service) open(ctx context.Context, by cases.Caller, r *casefile.Record, law profile.Profile,
	a cases.Application) (err error) {
	defer s.cfg.DB.Lock("case number\x00" + string(r.Number))()
	if r.NumberKey, err = s.store.UnusedNumber(r.Number); err != nil {
		return err
	}
	r.State, r.Staff, r.Expires = cases.Open, casefile.Staff(a.Staff), s.cfg.KeptUntil(law, s.member.Clock()).Unix()
	if err := s.joint.Start(ctx, r); err != nil {
		return err
	}
	if err := s.store.Save(r, s.member.Clock().Add(firstPause)); err != nil {
		return err
	}
	s.member.Log.Info("case opened", "system", by.System, "id", r.ID.String(), "matter", string(r.Matter.Matter))
	s.member.Crash("case-after-store")
	return nil
}

// readChoices notes which lines were ticked. Every sheet has to come back, with the root that it was given.
func readChoices(r *casefile.Record, sheets []cases.SignedSheet) error {
	for i, signed := range sheets {
		at := fmt.Sprintf("/sheets/%d", i)
		p := r.Person(signed.Party)
		switch {
		case p == nil || p.Sheet == nil:
			return casefile.Invalid(at+"/party", "see parties in the plan", "the plan has no sheet for this party")
		case p.Sheet.Lines[0].State != casefile.LineUnticked:
			return casefile.Invalid(at+"/party", "send each sheet once", "there are two sheets for %s", p.Party)
		case signed.Root != p.Sheet.Root:
			return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeSheet, Pointer: at + "/root",
				Msg:  "the sheet that " + p.Party + " signed is not the one in this plan",
				Hint: "send the checksum that is printed on the signed sheet, with the plan that it came from"}
		}
		lines := p.Sheet.Lines
		for j, number := range signed.Agreed {
			if len(p.Sheet.Numbered(number)) == 0 {
				return p.Sheet.NoSuchLine(fmt.Sprintf("%s/agreed/%d", at, j))
			}
		}
		for j := range lines {
			lines[j].State = casefile.LineDeclined
			ticked := slices.Contains(signed.Agreed, p.Sheet.Number(j))
			if ticked && (lines[j].Kind != cases.SensitiveLine || lines[j-1].State == casefile.LineAgreed) {
				lines[j].State = casefile.LineAgreed
			}
		}
	}
	for _, p := range r.People {
		if p.Sheet != nil && p.Sheet.Lines[0].State == casefile.LineUnticked {
			return casefile.Invalid("/sheets", "send it with an empty list agreed if the person agrees to nothing",
				"the sheet of %s is missing", p.Party)
		}
	}
	return nil
}

// readConsents turns each ticked main line of a sheet into a record that its grantee can register.
func (s *Service) readConsents(ctx context.Context, r *casefile.Record, law profile.Profile, signed cases.SignedSheet,
	clerk exchange.Operator) error {
	p := r.Person(signed.Party)
	sh := p.Sheet
	if !sh.AgreesToAny() {
		return nil
	}
	if err := s.checkSigner(ctx, r, law, p, signed); err != nil {
		return err
	}
	verified := signed.Signature == nil
	for i, l := range sh.Lines {
		if l.Kind != cases.MainLine || l.State != casefile.LineAgreed {
			continue
		}
		numbers := []int{i + 1}
		if i+1 < len(sh.Lines) && sh.Lines[i+1].Kind == cases.SensitiveLine &&
			sh.Lines[i+1].State == casefile.LineAgreed {
			numbers = append(numbers, i+2)
		}
		excerpt, err := authority.NewExcerpt(s.member.Engine, sh.Blocks, numbers...)
		if err != nil {
			return err
		}
		if len(excerpt.Covered().Views) == 0 { // every field is sensitive, and that line is empty
			continue
		}
		if err := s.confirmSigner(ctx, r, &signed, clerk, excerpt.Covered()); err != nil {
			return aboutPerson(signerField(signed), err)
		}
		b := r.Basis(l.Basis)
		consent, err := s.consentOf(r, law, b, excerpt, signed)
		if err == nil {
			err = s.cfg.Consents.CheckSheet(ctx, consent)
		}
		if err != nil {
			return aboutPerson(signerField(signed), err)
		}
		b.Consent, b.Authority, verified = &consent, ledger.ID(consent.ID).String(), true
	}
	if !verified {
		return casefile.Invalid("/channel", "use the channel window or authenticated",
			"a digital signature is accepted only on a sheet that agrees to at least one request")
	}
	return nil
}

// checkSigner checks who has signed and witnessed a sheet, and keeps the evidence.
func (s *Service) checkSigner(ctx context.Context, r *casefile.Record, law profile.Profile, p *casefile.Person,
	signed cases.SignedSheet) (err error) {
	switch {
	case !slices.Contains([]string{"window", "authenticated", "subject_key"}, signed.Channel):
		return casefile.Invalid("/channel", `use "window", "authenticated" or "subject_key"`,
			"channel is missing or unknown")
	case (signed.Channel == "subject_key") != (signed.Signature != nil):
		return casefile.Invalid("/signature", "send both or neither", "a signature goes with the channel subject_key")
	case signed.Channel != "subject_key" && len(signed.Evidence) == 0:
		return casefile.Invalid("/evidence",
			"send the SM3 hash of the signed sheet's scan, or of the login's assertion",
			"evidence is missing")
	case signed.Channel == "window" && len(signed.Officers) != 2:
		return casefile.Invalid("/officers", "name the two officers who were present",
			"a sheet on paper needs two witnesses")
	case signed.Guardian == nil && policy.AgeOf(law, p.Subject, time.Unix(r.Created, 0)) == policy.Child:
		return casefile.Invalid("/guardian", "name the guardian who signed", "%s is under %d", p.Party, law.ConsentAge)
	}
	if err := s.cfg.Consents.CheckScans(ctx, p.Subject, signed.Evidence); err != nil {
		return err
	}
	p.Sheet.Evidence = signed.Evidence
	p.Sheet.Witnesses, err = s.witnesses(ctx, r, signed.Officers)
	return err
}

// witnesses returns the roster entries of officers, who must be different people and serve in the case's unit.
func (s *Service) witnesses(ctx context.Context, r *casefile.Record, officers []exchange.Operator) (
	[]authority.Ticket, error) {
	tickets, err := s.cfg.Consents.Witnesses(ctx, "casework.witnesses", officers)
	for i, t := range tickets {
		if r.Unit != "" && t.Unit != r.Unit {
			return nil, otherUnit(fmt.Sprintf("/officers/%d", i))
		}
	}
	return tickets, err
}

func otherUnit(pointer string) error {
	return casefile.Invalid(pointer, "name one of this unit's operators",
		"the operator is not on the roster of this unit")
}

func (s *Service) consentOf(r *casefile.Record, law profile.Profile, b *casefile.Basis, excerpt authority.Excerpt,
	signed cases.SignedSheet) (authority.Record, error) {
	e, sh := s.member.Engine, r.Person(b.Party).Sheet
	form := exchange.ConsentForm{Covered: excerpt.Covered(), NotBefore: time.Unix(r.Created, 0),
		Notice: exchange.Notice{Template: authority.SheetTemplate, Version: sh.Version, Hash: sh.Root,
			Lang: string(r.Lang)},
		Withdraw: []string{sh.Withdrawal}, Channel: signed.Channel, Evidence: signed.Evidence,
		Officers: signed.Officers,
		Guardian: signed.Guardian, Agent: signed.Agent, Representative: signed.Representative}
	id, err := ledger.ParseID(b.ID)
	if err == nil && signed.Signature != nil {
		form.Signature = &exchange.OwnSignature{Certificate: signed.Certificate, Value: signed.Signature,
			Nonce: fmt.Sprintf("%x", excerpt.Blocks[1].Block.Nonce(e))}
		for i := range sh.Lines {
			ticked := slices.Contains(signed.Agreed, sh.Number(i))
			excerpt.Choices = append(excerpt.Choices, sh.Blocks[i+1].Choice(e, ticked))
		}
		if id, _, err = s.member.Reader.OwnID(*form.Signature); err != nil {
			return authority.Record{}, casefile.Invalid("/signature",
				"send the signer's certificate and those of its CAs, in DER",
				"the certificate cannot be read: %v", err)
		}
	}
	if err != nil {
		return authority.Record{}, err
	}
	consent, err := authority.FromConsent(id, b.Grantee, form, law, s.member.Clock())
	if err != nil {
		return consent, casefile.Invalid("", "see xinqiao manual integrate/cases for who can sign a sheet", "%v", err)
	}
	consent.Sheet = &excerpt
	return consent, nil
}

// operator returns the roster entry of an officer who can handle the case.
func (s *Service) operator(ctx context.Context, r *casefile.Record, o exchange.Operator) (
	t authority.Ticket, err error) {
	if !o.Valid() {
		return t, casefile.Invalid("/operator", "name the officer who handles the case",
			"operator is missing or malformed")
	}
	t, err = s.member.ActiveTicket(ctx, "casework.staff", "/operator", o, false)
	if err == nil && r.Unit != "" && t.Unit != r.Unit {
		err = otherUnit("/operator")
	}
	return t, err
}

// checkStaff refuses staff whom every holder would deny. The empty step stands for every need of this department.
func (s *Service) checkStaff(ctx context.Context, r *casefile.Record, law profile.Profile, st cases.Staff,
	step string) error {
	const op = "casework.staff"
	ticket, err := s.operator(ctx, r, st.Operator)
	if err != nil {
		return err
	}
	notePost(r, s.postOf(ticket, false))
	if st.Supervisor == "" {
		minor := casefile.Find(r.Needs, func(n *casefile.Need) bool {
			return n.Requested() && r.Obtainer(n.ID) == r.Self && (step == "" || r.Spec(n.ID).Step == step) &&
				policy.AgeOf(law, r.Person(n.Party).Subject, s.member.Clock()) != policy.Adult
		})
		if minor != nil {
			return casefile.Invalid("/supervisor", "name the supervisor who approved it",
				"%s is a minor, so the requests need a supervisor", minor.Party)
		}
		return nil
	}
	approver, err := s.member.ActiveTicket(ctx, op, "/supervisor", st.Supervisor, true)
	if err == nil && (approver.Role != policy.Supervisor || approver.SamePerson(ticket)) {
		err = casefile.Invalid("/supervisor", "name another person, who has the role supervisor",
			"this is not a supervisor")
	}
	notePost(r, s.postOf(approver, true))
	return err
}
