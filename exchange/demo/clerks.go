package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/node"
)

// clerks work at the counters of housing and of the service centre. One witnesses for the other.
func clerks() []node.Operator {
	return []node.Operator{
		{ID: "clerk-1", Name: "王敏", Role: "case_handler", Key: "clerk-1/public.pem"},
		{ID: "clerk-2", Name: "赵磊", Role: "case_handler", Key: "clerk-2/public.pem"},
	}
}

// enrolClerks makes the keys of a department's clerks, if it has any, and adds them to its configuration.
func (f *founder) enrolClerks(cfg *node.Config, dir string) error {
	if !f.counters || cfg.Department != Zhujian && cfg.Department != centre {
		return nil
	}
	for _, clerk := range clerks() {
		if err := f.makeOperatorKey(clerk, dir); err != nil {
			return err
		}
		cfg.Operators = append(cfg.Operators, clerk)
	}
	return nil
}

// makeOperatorKey writes an operator's keyring and public key in the department's directory.
func (f *founder) makeOperatorKey(o node.Operator, dir string) error {
	keys, err := f.newKeys(filepath.Join(dir, string(o.ID)))
	if err != nil {
		return err
	}
	err = os.WriteFile(filepath.Join(dir, o.Key), gm.MarshalPublicPEM(keys.SignPublic()), 0o644)
	return errors.Join(err, keys.Close())
}

// tryCounter prints how to work at the counters.
func (s *story) tryCounter(ctx context.Context) error {
	s.suggest("在住建窗口为 "+UnmarriedName+"（"+Unmarried().ID+"）办件：在两个标签页中打开签名页，一人登录办理，另一人见证。节点地址和密钥：",
		"Take an application from "+UnmarriedName+" ("+Unmarried().ID+") at housing's counter. Open the signer page\n"+
			"  in two tabs: one clerk logs in, and the other witnesses. The node and their keys:",
		s.cluster.Site(Zhujian).URL)
	if err := s.showClerks(ctx, Zhujian); err != nil {
		return err
	}
	s.suggest("服务中心的窗口还可以代群众查询：", "The service centre's counter also takes citizens' inquiries:",
		s.cluster.Site(centre).URL)
	return s.showClerks(ctx, centre)
}

// showClerks prints the clerks' keys, after it has checked that each can log in.
func (s *story) showClerks(ctx context.Context, dept exchange.Dept) error {
	site := s.cluster.Site(dept)
	for _, clerk := range clerks() {
		dir := filepath.Join(filepath.Dir(site.Config), string(clerk.ID))
		keys, err := openKeys(dir)
		if err != nil {
			return err
		}
		_, err = node.LogIn(ctx, s.cluster.http, site.URL, keys)
		if err := errors.Join(err, keys.Close()); err != nil {
			return fmt.Errorf("log in as %s: %w", clerk.ID, err)
		}
		s.showKey(dir)
	}
	return nil
}
