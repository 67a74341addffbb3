package demo

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy"
)

// clerks work at the counters of housing and of the service centre. One witnesses for the other.
func clerks() []host.Operator {
	return []host.Operator{
		{ID: "clerk-1", Name: "王敏", Role: "case_handler", Key: "clerk-1/public.pem"},
		{ID: "clerk-2", Name: "赵磊", Role: "case_handler", Key: "clerk-2/public.pem"},
	}
}

// chief is the supervisor of the clerks. Unlike the roster's other supervisor, they have a key to sign with.
const chief = "chief-1"

// handlers work in the case systems of housing and of the service centre, and so have no keys.
func handlers() []host.Operator {
	return []host.Operator{
		{ID: "op-0421", Name: "孙丽", Role: "case_handler"},
		{ID: "op-0436", Name: "吴刚", Role: "case_handler"},
		{ID: "op-0458", Name: "郑洁", Role: "case_handler"},
		{ID: "op-0462", Name: "何伟", Role: "case_handler"},
	}
}

// enrolClerks adds the staff of a department with a counter to its configuration, and makes their keys.
func (f *bootstrapper) enrolClerks(cfg *host.Config, dir string) error {
	if !f.counters || cfg.Department != demodata.Zhujian && cfg.Department != centre {
		return nil
	}
	cfg.Operators = append(cfg.Operators, handlers()...)
	approver := host.Operator{ID: chief, Name: "刘建华", Role: policy.Supervisor, Key: chief + "/public.pem"}
	for _, clerk := range append(clerks(), approver) {
		if err := f.makeOperatorKey(clerk, dir); err != nil {
			return err
		}
		cfg.Operators = append(cfg.Operators, clerk)
	}
	return nil
}

// makeOperatorKey writes an operator's keyring and public key in the department's directory.
func (f *bootstrapper) makeOperatorKey(o host.Operator, dir string) error {
	keys, err := f.newKeys(filepath.Join(dir, string(o.ID)))
	if err != nil {
		return err
	}
	err = os.WriteFile(filepath.Join(dir, o.Key), gm.MarshalPublicPEM(keys.SignPublic()), 0o644)
	return errors.Join(err, keys.Close())
}

// tryCounter prints how to work at the counters.
func (s *story) tryCounter(ctx context.Context) error {
	s.suggest(s.text("Take an application from %s (%s) at housing's counter. Open the signer page\n"+
		"  in two tabs: one clerk logs in, and the other witnesses. The node and their keys:", UnmarriedName,
		Unmarried().ID),
		s.cluster.Site(demodata.Zhujian).URL)
	if err := s.showKeys(ctx, demodata.Zhujian, "clerk-1", "clerk-2"); err != nil {
		return err
	}
	s.suggest(s.text("The service centre's counter also takes citizens' inquiries:"),
		s.cluster.Site(centre).URL)
	return s.showKeys(ctx, centre, "clerk-1", "clerk-2")
}
