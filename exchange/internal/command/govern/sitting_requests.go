package govern

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/joinfile"
	"xinqiao/exchange/lang"
)

// gather lists the decisions in the order in which they are signed. Features come before admissions: enabling one needs
// every member's node to run, and a new member's does not run yet.
func (s *sitting) gather(requests []string) error {
	s.gatherReviews()
	s.gatherFeatures()
	for _, path := range requests {
		if err := s.gatherFile(path); err != nil {
			return err
		}
	}
	if err := s.gatherRenewals(); err != nil {
		return err
	}
	for _, dept := range s.voters {
		admits := func(d *decision) bool { return d.Kind == kindAdmission && string(d.Department) == dept }
		if !slices.ContainsFunc(s.decisions, admits) {
			return cli.Usagef(s.cmd, "--vote %s: no join request of that department was given", dept)
		}
	}
	order := []string{kindReview, kindAdministrators, kindFeatures, kindAdmission, kindRenewal}
	slices.SortStableFunc(s.decisions, func(a, b *decision) int {
		return cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind))
	})
	return nil
}

// gatherFile adds the decision that a department's file asks for.
func (s *sitting) gatherFile(path string) error {
	file, err := fileio.ReadSmall(path)
	if err != nil {
		return err
	}
	if application, err := governance.ReadApplication(gm.Emmansun(), file); err == nil {
		s.addAdministrators(application.Department, file)
		return nil
	}
	if file, err = fileio.DecodeText(path, file); err != nil {
		return err
	}
	var request joinfile.File
	_ = json.Unmarshal(file, &request) // only for its format
	switch request.Format {
	case joinfile.Request:
		err = s.addAdmission(request)
	case joinfile.RenewalRequest:
		err = s.addRenewalFile(file)
	default:
		return cli.Hint(exchange.Errorf("%s is not a department's request, or is damaged", path),
			"use the files that xinqiao init, xinqiao renew --request and xinqiao admin apply write")
	}
	if err != nil {
		return exchange.Errorf("%s: %w", path, err)
	}
	return nil
}

func (s *sitting) addAdmission(request joinfile.File) error {
	a, err := applicantOf(request, s.snapshot.Origin, cli.Now(s.cmd))
	if err != nil {
		return err
	}
	if slices.ContainsFunc(s.decisions, func(d *decision) bool { return d.hash == a.fingerprint }) {
		return nil // the same file was named twice
	}
	a.Member.Voter = slices.Contains(s.voters, string(a.Dept))
	m := a.Member
	d := &decision{Kind: kindAdmission, Department: a.Dept, hash: a.fingerprint,
		title: cli.Sprintf(s.cmd, "Admit %s", named(s.cmd, lang.Text{ZH: m.Name, EN: m.NameEN}, a.Dept))}
	reserve := func() { // its ID, addresses and vote
		s.snapshot.Members = append(slices.Clip(s.snapshot.Members),
			governance.SnapshotMember{Department: a.Dept, Member: m, Active: true})
	}
	sign := func() error {
		err := s.admit(a)
		if err == nil {
			d.Reply = replyPath(s.dir, a.Dept)
		}
		return err
	}
	d.examine = func() (proposal, error) {
		if err := s.checkApplicant(a); err != nil {
			return proposal{}, err
		}
		if _, err := s.ledgerCA(); err != nil {
			return proposal{}, err
		}
		cli.Notef(s.cmd, "  %s / %s, %s\n  raft %s, peer %s, vote %v\n", cli.Visible(m.Name), cli.Visible(m.NameEN),
			cli.Visible(m.USCC), cli.Visible(m.Raft), cli.Visible(m.Peer), m.Voter)
		newHosts := s.noteHosts(slices.Concat(a.sign.Hosts, a.enc.Hosts), hostsOf(m))
		return proposal{newHosts, reserve, sign}, render.Administrators(s.cmd, s.cmd.ErrOrStderr(), m.Administrators)
	}
	s.decisions = append(s.decisions, d)
	return nil
}

// noteHosts shows the names that certificates would have. It returns those that are not known, and not given with
// --host.
func (s *sitting) noteHosts(wanted, known []string) (unapproved []string) {
	wanted = slices.Compact(slices.Sorted(slices.Values(wanted)))
	cli.Notef(s.cmd, "  host names: %s\n", cli.Visible(cli.Dash(cli.CommaList(wanted))))
	added := cli.Filter(wanted, func(host string) bool { return !slices.Contains(known, host) })
	if len(added) > 0 {
		cli.Notef(s.cmd, "  NEW for this department: %s\n", cli.Visible(cli.CommaList(added)))
	}
	return cli.Filter(added, func(host string) bool { return !slices.Contains(s.hosts, host) })
}

// addAdministrators adds a change of administrators. Its hash is that of the file.
func (s *sitting) addAdministrators(dept exchange.Dept, application []byte) {
	engine := gm.Emmansun()
	examine := func() (proposal, error) {
		was := s.snapshot.Member(dept)
		if !was.Active {
			return proposal{}, exchange.Errorf("%s is not a member", dept)
		}
		next := was.Member
		var err error
		next.Administrators, err = was.Appoint(engine, s.snapshot.Origin, application, cli.Now(s.cmd))
		if err != nil {
			return proposal{}, cli.Hint(err,
				"to change existing administrators, two of them must sign an application: xinqiao admin apply")
		}
		sign := func() error { return s.sign(was.Become(next)) }
		return proposal{sign: sign}, render.Administrators(s.cmd, s.cmd.ErrOrStderr(), next.Administrators)
	}
	s.decisions = append(s.decisions, &decision{Kind: kindAdministrators, Department: dept, examine: examine,
		hash:  fmt.Sprintf("%x", engine.Sum(application)),
		title: cli.Sprintf(s.cmd, "Change the administrators of %s", nameOf(s.cmd, s.snapshot, dept))})
}
