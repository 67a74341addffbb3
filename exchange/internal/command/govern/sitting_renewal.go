package govern

import (
	"cmp"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/renewal"
)

// A replyFile is the reply to a renewal request that came as a file.
type replyFile struct {
	path    string
	content []byte
}

// gatherRenewals adds the inbox's renewal requests. One that cannot be read is noted, and does not stop the others.
func (s *sitting) gatherRenewals() error {
	waiting, err := snapshot.Unsubmitted(cli.Flag(s.cmd, "out"), s.snapshot)
	if err != nil {
		return err
	}
	s.renewed = map[exchange.Dept]bool{}
	for _, reply := range waiting.Replies {
		s.renewed[reply.Department] = true
	}
	for _, file := range s.inbox.Renewals {
		r, err := renewal.ReadRequest(file)
		if err != nil {
			cli.Notef(s.cmd, "WARNING: a renewal request in the inbox is damaged, and is left out: %s\n",
				cli.OneLine(cli.LocaleOf(s.cmd).Translate(err)))
			continue
		}
		s.renewalOf(r).inInbox = true
	}
	return nil
}

func (s *sitting) addRenewalFile(file []byte) error {
	r, err := renewal.ReadRequest(file)
	if err == nil {
		s.renewalOf(r).inFile = true
	}
	return err
}

// renewalOf returns the decision about a request, and adds it if it is new: a request can be both in the inbox and in
// a file. Its reply goes back each way that it came.
func (s *sitting) renewalOf(r renewal.Request) *decision {
	if at := slices.IndexFunc(s.decisions, func(d *decision) bool { return d.hash == r.Hash }); at >= 0 {
		return s.decisions[at]
	}
	d := &decision{Kind: kindRenewal, Department: r.Dept, hash: r.Hash,
		title: cli.Sprintf(s.cmd, "Renew the certificates of %s", nameOf(s.cmd, s.snapshot, r.Dept))}
	sign := func() error {
		reply, err := s.renew(r)
		if err != nil {
			return err
		}
		if d.inFile {
			d.Reply = replyPath(s.dir, r.Dept)
			s.files = append(s.files, replyFile{d.Reply, reply.File})
		}
		if d.inInbox {
			s.replies = append(s.replies, reply)
		}
		return nil
	}
	d.examine = func() (proposal, error) {
		present, err := s.checkRenewal(r)
		if err != nil {
			return proposal{}, err
		}
		known, err := s.knownHosts(r)
		if err != nil {
			return proposal{}, err
		}
		cli.Notef(s.cmd, "  requested %s; the present certificates end %s, and the new ones in %d days\n",
			cli.LocalTime(r.Made), cli.LocalTime(present.NotAfter), ca.Days)
		newHosts := s.noteHosts(slices.Concat(r.Sign.Hosts, r.Enc.Hosts, r.WebHosts), known)
		return proposal{newHosts, func() { s.renewed[r.Dept] = true }, sign}, nil
	}
	s.decisions = append(s.decisions, d)
	return d
}

// checkRenewal returns the certificate whose key has signed a request, if that key may renew itself. The inbox could
// show a replaced certificate as in force, so the CAs' own records are checked too.
func (s *sitting) checkRenewal(r renewal.Request) (present cert.Identity, err error) {
	m, now := s.snapshot.Member(r.Dept), cli.Now(s.cmd)
	switch {
	case s.renewed[r.Dept]:
		return present, exchange.Errorf("a renewal of %s is already signed", r.Dept)
	case !m.Active:
		return present, exchange.Errorf("%s is not a member", r.Dept)
	case !m.CertActive:
		return present, stolenKey(r.Dept)
	}
	store, err := s.openCA(s.ca)
	if err != nil {
		return present, err
	}
	if err := snapshot.CheckProven(s.cmd, s.snapshot, s.keys, m.Become(m.Member)); err != nil { // for its addresses
		return present, err
	}
	if err := r.Verify(s.snapshot.Origin, m.SignCert, now); err != nil {
		return present, err
	}
	if present, err = store.Root().VerifyIssued(m.SignCert, now); err != nil {
		return present, exchange.Errorf("the present certificate of %s is not from this CA's root: %w", r.Dept, err)
	}
	for _, store := range s.stores {
		entry, _ := store.Registry.Find(present.Serial)
		if entry.Revoked != nil || store.Registry.Compromised(present.Key) {
			return present, stolenKey(r.Dept)
		}
		if entry.Licensed != nil {
			return present, cli.Hint(exchange.Errorf("%s has its certificates from a licensed CA", r.Dept),
				"renew them there first; see xinqiao manual operate/renewal")
		}
	}
	return present, nil
}

func stolenKey(dept exchange.Dept) error {
	return cli.Hint(exchange.Errorf("the key that signed the request of %s is withdrawn or revoked", dept),
		"such a key cannot renew itself; see xinqiao manual operate/keys")
}

// knownHosts returns the names that the authority has approved for a department before. Those of the HTTPS certificate
// in the request do not count: any member could present another's.
func (s *sitting) knownHosts(r renewal.Request) ([]string, error) {
	present, err := cert.Describe(r.PresentSign)
	if err != nil {
		return nil, err
	}
	known := slices.Concat(present.Hosts, hostsOf(s.snapshot.Member(r.Dept).Member))
	if len(r.WebKey) == 0 {
		return known, nil
	}
	web, err := s.openWebCA(r)
	if err != nil {
		return nil, err
	}
	for _, e := range web.Registry.Entries() {
		if e.Kind == cert.KindWeb && e.Name == string(r.Dept) {
			known = append(known, e.Hosts...)
		}
	}
	return known, nil
}

// openWebCA returns the CA that issued the department's present HTTPS certificate. Its node accepts no other.
func (s *sitting) openWebCA(r renewal.Request) (*ca.Store, error) {
	for _, dir := range []string{cmp.Or(s.webCA, s.ca), s.ca} {
		store, err := s.openCA(dir)
		if err != nil {
			return nil, err
		}
		certificate, err := store.WebCA()
		if err != nil {
			return nil, err
		}
		if renewal.WebIssuer(certificate, r.PresentWeb) != nil {
			return store, nil
		}
	}
	return nil, cli.Hint(exchange.Errorf("the present HTTPS certificate of %s is from another web CA", r.Dept),
		"name the directory of that CA with --web-ca")
}

// renew issues the certificates that a request asks for.
func (s *sitting) renew(r renewal.Request) (reply governance.RenewalReply, err error) {
	now := cli.Now(s.cmd)
	store, err := s.openCA(s.ca)
	if err != nil {
		return reply, err
	}
	pair, err := issuePair(store, r.Sign, r.Enc, now)
	if err != nil {
		return reply, err
	}
	var https []byte
	if len(r.WebKey) > 0 {
		web, err := s.openWebCA(r)
		if err != nil {
			return reply, err
		}
		if https, err = web.IssueWeb(string(r.Dept), r.WebKey, r.WebHosts, now); err != nil {
			return reply, err
		}
	}
	file, err := r.Reply(pair.Sign, pair.Enc, https)
	return governance.RenewalReply{Department: r.Dept, SignCert: pair.Sign, File: file}, err
}

func (s *sitting) writeRenewalReplies() error {
	for _, f := range s.files {
		if err := fileio.WriteFile(f.path, 0o644, f.content); err != nil {
			return err
		}
		cli.Notef(s.cmd, "Send %s to the department, for xinqiao renew --from.\n", f.path)
	}
	return nil
}
