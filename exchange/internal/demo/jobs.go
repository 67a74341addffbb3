package demo

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
)

// tryOtherJobs prints the node and the keys for each job in the console that the short demo leaves out.
func (s *story) tryOtherJobs(ctx context.Context) error {
	roll := s.path(rollFile)
	for _, job := range []struct {
		caption string
		dept    exchange.Dept
		people  []string
	}{
		{s.text("As housing's supervisor, approve a request about a child at the counter, or confirm a batch:"),
			demodata.Zhujian, []string{chief}},
		{s.text("As housing's system administrator, check the node's state:"),
			demodata.Zhujian, []string{"system"}},
		{s.text("After housing applies for data of civil affairs, approve it as their owner.\n" +
			"  A change of their rules also needs their security administrator:"),
			demodata.Minzheng, []string{"owner", "security"}},
		{s.text("As health's owner, answer a share request that is already waiting:"),
			demodata.Weijian, []string{"owner"}},
		{s.text("Match the list %s at social security.\n"+
			"  The clerk uploads it under Matches and signs, and then the supervisor signs:", roll),
			demodata.Renshe, []string{"clerk-1", chief}},
		{s.text("As the service centre's security administrator, answer citizens' complaints and topic requests:"),
			centre, []string{"security"}},
	} {
		s.suggest(job.caption, s.cluster.Site(job.dept).URL)
		if err := s.showKeys(ctx, job.dept, job.people...); err != nil {
			return err
		}
	}
	s.suggest(s.text("Browse the public site:"), s.path(siteDir+s.pick("/index.html", "/index.en.html")))
	return nil
}

// showKeys prints the keys of a department's people, after it has checked that each can log in.
func (s *story) showKeys(ctx context.Context, dept exchange.Dept, people ...string) error {
	site := s.cluster.Site(dept)
	for _, id := range people {
		dir := filepath.Join(filepath.Dir(site.Config), id)
		keys, err := openKeys(dir)
		if err != nil {
			return err
		}
		_, err = node.LogIn(ctx, s.cluster.http, site.URL, keys)
		if err := errors.Join(err, keys.Close()); err != nil {
			return fmt.Errorf("log in as %s: %w", id, err)
		}
		fmt.Fprintf(s.Out, "    %s  %s %s\n", filepath.Join(dir, "keys.xq"), s.text("passphrase in"),
			filepath.Join(dir, "passphrase"))
	}
	return nil
}
