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
		zh, en string
		dept   exchange.Dept
		people []string
	}{
		{"以住建负责人身份批准窗口的未成年人查询，或确认批量查询：",
			"As housing's supervisor, approve a request about a child at the counter, or confirm a batch:",
			demodata.Zhujian, []string{chief}},
		{"以住建系统管理员身份查看节点状态：", "As housing's system administrator, check the node's state:",
			demodata.Zhujian, []string{"system"}},
		{"住建申请民政的数据后，由民政的业务负责人审批；修改规则还须安全管理员签署：",
			"After housing applies for data of civil affairs, approve it as their owner.\n" +
				"  A change of their rules also needs their security administrator:",
			demodata.Minzheng, []string{"owner", "security"}},
		{"以卫健业务负责人身份答复一份待审批的共享申请：",
			"As health's owner, answer a share request that is already waiting:",
			demodata.Weijian, []string{"owner"}},
		{"在人社比对名单 " + roll + " ：经办人在“数据比对”上传并签署，再由负责人签署：",
			"Match the list " + roll + " at social security.\n" +
				"  The clerk uploads it under Matches and signs, and then the supervisor signs:",
			demodata.Renshe, []string{"clerk-1", chief}},
		{"以服务中心安全管理员身份答复群众的投诉和点题：",
			"As the service centre's security administrator, answer citizens' complaints and topic requests:",
			centre, []string{"security"}},
	} {
		s.suggest(job.zh, job.en, s.cluster.Site(job.dept).URL)
		if err := s.showKeys(ctx, job.dept, job.people...); err != nil {
			return err
		}
	}
	s.suggest("浏览公开网站：", "Browse the public site:", s.path(siteDir+s.text("/index.html", "/index.en.html")))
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
		fmt.Fprintf(s.Out, "    %s  %s %s\n", filepath.Join(dir, "keys.xq"), s.text("口令见", "passphrase in"),
			filepath.Join(dir, "passphrase"))
	}
	return nil
}
