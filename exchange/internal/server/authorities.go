package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// Bounds of a record's lists.
const (
	maxPurposes = 16
	maxEvidence = 16
	maxOfficers = 4
	maxStatutes = 16
	maxItems    = 64
)

func (s *server) register(r call, key string, in api.Consent) (any, error) {
	if err := cmp.Or(checkConsent(&in, s.cfg.PopulationOf), r.sys.admits(in.Channel)); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.Authorities.Register(r.Context(), r.sys.Name, key, in.Domain()))
}

func (s *server) declare(r call, key string, in api.Emergency) (any, error) {
	if err := checkEmergency(&in, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.Authorities.DeclareEmergency(r.Context(), r.sys.Name, key, in.Domain()))
}

func (s *server) duty(r call, key string, in api.Duty) (any, error) {
	if err := checkDuty(&in, s.cfg.PopulationOf); err != nil {
		return nil, err
	}
	return newAuthority(s.cfg.Authorities.RegisterDuty(r.Context(), r.sys.Name, key, in.Domain()))
}

func newAuthority(a exchange.AuthorityInfo, err error) (any, error) {
	return created{"/api/v1/authorities/" + a.ID, toAuthority(a)}, err
}

func (s *server) authority(r call) (any, error) {
	a, err := s.cfg.Authorities.Status(r.Context(), r.id)
	return toAuthority(a), err
}

func (s *server) printed(w http.ResponseWriter, r *http.Request, _ System) error {
	id, err := pathID(r)
	if err != nil {
		return err
	}
	text, err := s.cfg.Authorities.PrintedReceipt(r.Context(), id)
	if err != nil {
		return err
	}
	return plain(w, text)
}

func (s *server) withdraw(r call, in api.Withdrawal) (any, error) {
	if in.Signature != nil {
		if err := checkOwnSignature(in.Signature); err != nil {
			return nil, err
		}
		a, err := s.cfg.Authorities.WithdrawSigned(r.Context(), r.sys.Name, r.id, *in.Signature.Domain())
		return toAuthority(a), err
	}
	if !exchange.Purpose(in.Reason).Valid() {
		return nil, invalid(exchange.CodeField, "/reason",
			"reason is not a code of a-z, 0-9, _ and - that begins with a letter")
	}
	from, err := r.sys.witness(in.Officer)
	if err != nil {
		return nil, err
	}
	a, err := s.cfg.Authorities.Withdraw(r.Context(), r.sys.Name, r.id, from, in.Reason)
	return toAuthority(a), err
}

// witness says who has taken a person's word, as the system tells it.
func (sys System) witness(officer exchange.Operator) (exchange.Heard, error) {
	if officer != "" && !officer.Valid() {
		return exchange.Heard{}, bad("/officer", "not an operator's identifier")
	}
	return exchange.Heard{By: officer, LoggedIn: sys.permits(ScopePortal)}, nil
}

func bad(pointer, format string, args ...any) error {
	return invalid(exchange.CodeField, pointer, format, args...)
}

// checkCovered looks at the form alone; whether a record suffices is not for the API to say.
func checkCovered(c *api.Covered, p populationOf) error {
	switch {
	case !c.Provider.Valid():
		return bad("/provider", "provider must be the name of the department that holds the records")
	case !c.Matter.Valid():
		return bad("/matter", "matter must be the code of a service matter, of 6 to 31 digits")
	case !c.Case.Valid():
		return bad("/case", "case must be this department's number for the case")
	case c.NotAfter.IsZero():
		return bad("/notAfter", "notAfter is required: send the expiry as %s", timeFormat)
	case c.MaxReads == 0:
		return bad("/maxReads", "maxReads is required: send the number of permitted reads, at least 1")
	}
	if err := purposes(c.Purposes); err != nil {
		return err
	}
	if err := views(c.Views); err != nil {
		return err
	}
	if err := c.Subject.CheckAskable(p(c.Subject)); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	return nil
}

func purposes(list []exchange.Purpose) error {
	if len(list) == 0 || len(list) > maxPurposes {
		return bad("/purposes", "purposes must list 1 to %d purpose codes", maxPurposes)
	}
	if i := slices.IndexFunc(list, func(p exchange.Purpose) bool { return !p.Valid() }); i >= 0 {
		return bad(fmt.Sprintf("/purposes/%d", i), "not a purpose code")
	}
	return nil
}

func checkEmergency(e *api.Emergency, p populationOf) error {
	switch {
	case !e.Incident.Valid():
		return bad("/incident", "incident is not the number of an incident")
	case !e.Reason.Valid():
		return bad("/reason", "reason is not a code of a-z, 0-9, _ and - that begins with a letter")
	case !e.Officer.Valid():
		return bad("/officer", "not an operator's identifier")
	case !e.Second.Valid() || e.Second == e.Officer:
		return bad("/second", "second is not another operator's identifier")
	}
	return checkCovered(&e.Covered, p)
}

func checkConsent(c *api.Consent, p populationOf) error {
	if (c.Signature != nil) != (c.Channel == "subject_key") {
		return bad("/signature", "a signature goes with the channel subject_key, and the channel with a signature")
	}
	if err := checkOwnSignature(c.Signature); err != nil {
		return err
	}
	return checkConsentForm(c, p)
}

// checkConsentForm looks at everything but the subject's own signature.
func checkConsentForm(c *api.Consent, p populationOf) error {
	switch {
	case !c.NotBefore.IsZero() && !c.NotAfter.IsZero() && !c.NotBefore.Before(c.NotAfter):
		return bad("/notAfter", "notAfter is not after notBefore")
	case c.Channel != "window" && c.Channel != "authenticated" && c.Channel != "subject_key":
		return bad("/channel", `channel must be "window", "authenticated" or "subject_key"`)
	case len(c.Evidence) > maxEvidence:
		return bad("/evidence", "evidence has more than %d hashes", maxEvidence)
	case len(c.Officers) > maxOfficers:
		return bad("/officers", "officers has more than %d names", maxOfficers)
	case c.Notice == exchange.Notice{}:
		return bad("/notice", "notice is required: send the notice that POST /api/v1/authorities/notice returned")
	case !exchange.ValidTemplate(c.Notice.Template):
		return bad("/notice/template", "template is not a name of 1 to 64 letters, digits and ._-")
	case !exchange.ValidHash(c.Notice.Hash):
		return bad("/notice/hash", "hash is not 64 hexadecimal digits in lower case")
	case c.Notice.Lang == "" || len(c.Notice.Lang) > 16 || !only(c.Notice.Lang, "-"):
		return bad("/notice/lang", "lang is not a language tag")
	}
	if i := slices.IndexFunc(c.Evidence, unhashed); i >= 0 {
		return bad(fmt.Sprintf("/evidence/%d", i), "not 64 hexadecimal digits in lower case")
	}
	for i, v := range c.Officers {
		if !v.Valid() {
			return bad(fmt.Sprintf("/officers/%d", i), "not an operator's identifier")
		}
	}
	if err := checkCovered(&c.Covered, p); err != nil {
		return err
	}
	return errors.Join(checkDeputy(c.Guardian, "/guardian", p), checkDeputy(c.Agent, "/agent", p),
		checkDeputy(c.Representative, "/representative", p))
}

func checkDeputy(d *api.Deputy, at string, p populationOf) error {
	if d == nil {
		return nil
	}
	registered := at == "/guardian" || at == "/representative" && d.Mandate == nil // a register can confirm these
	if len(d.Evidence) == 0 && !registered || len(d.Evidence) > maxEvidence {
		return bad(at+"/evidence", "evidence does not have 1 to %d hashes", maxEvidence)
	}
	if i := slices.IndexFunc(d.Evidence, unhashed); i >= 0 {
		return bad(fmt.Sprintf("%s/evidence/%d", at, i), "not 64 hexadecimal digits in lower case")
	}
	if err := d.Subject.Check(p(d.Subject)); err != nil {
		err.Pointer = at + "/subject/id"
		return err
	}
	if d.MinorsView != "" && (at != "/guardian" || !slices.Contains(exchange.MinorsViews(), d.MinorsView)) {
		return bad(at+"/minorsView", "minorsView is a guardian's, and one of %q", exchange.MinorsViews())
	}
	m := d.Mandate
	switch {
	case m == nil:
		return nil
	case !m.Matter.Valid():
		return bad(at+"/mandate/matter", "matter is not a matter code of 6 to 31 digits")
	case len(m.Items) == 0 || len(m.Items) > maxItems:
		return bad(at+"/mandate/items", "items does not name 1 to %d items", maxItems)
	case m.NotBefore.IsZero() || !m.NotBefore.Before(m.NotAfter):
		return bad(at+"/mandate/notAfter", "notAfter is not after notBefore, or one of them is missing")
	}
	if i := slices.IndexFunc(m.Items, func(i exchange.Item) bool { return !i.Valid() }); i >= 0 {
		return bad(fmt.Sprintf("%s/mandate/items/%d", at, i), `not an item "class/name"`)
	}
	return nil
}

func unhashed(s string) bool { return !exchange.ValidHash(s) }

func checkDuty(d *api.Duty, p populationOf) error {
	if len(d.Statutes) == 0 || len(d.Statutes) > maxStatutes {
		return bad("/statutes", "statutes must cite 1 to %d articles, each with act, article and duty", maxStatutes)
	}
	for i, s := range d.Statutes {
		switch at := fmt.Sprintf("/statutes/%d", i); {
		case s.Act == "":
			return bad(at+"/act", "%s/act is required: send the title of the law, as the holder's rule cites it", at)
		case s.Article == "":
			return bad(at+"/article", "%s/article is required: send the article, as the holder's rule cites it", at)
		case s.Duty == "":
			return bad(at+"/duty", "%s/duty is required: say which duty of this department needs the data", at)
		}
	}
	return checkCovered(&d.Covered, p)
}
