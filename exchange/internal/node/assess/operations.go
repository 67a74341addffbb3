package assess

import (
	"fmt"
	"time"

	"xinqiao/exchange/internal/admin"
)

// The standards name no periods. These are ours, and the manual states them.
const (
	backupWithin      = 26 * time.Hour
	restoreTestWithin = 180 * 24 * time.Hour
	syslogWithin      = 15 * time.Minute
)

func (f Facts) recent(what string, at time.Time, within time.Duration, remedy string) admin.Finding {
	fact := "本机最近一次" + what + "于 " + at.Local().Format("2006-01-02 15:04 -07:00")
	switch remedy += see("operate/backup"); {
	case at.IsZero():
		return notMet("本机没有"+what+"记录", remedy)
	case at.After(f.Now):
		return notMet(fact+"，晚于当前时间", "校准时钟；"+remedy)
	case f.Now.Sub(at) > within:
		return notMet(fact+"，间隔过久", remedy)
	}
	return met(fact)
}

func (f Facts) backup() admin.Finding {
	var at time.Time
	if f.Status.LastBackup != nil {
		at = *f.Status.LastBackup
	}
	return f.recent("备份", at, backupWithin, "启用每日备份 xinqiao-backup.timer")
}

func (f Facts) restoreTest() admin.Finding {
	return f.recent("恢复演练", f.RestoreTest, restoreTestWithin, "至少每 180 天运行一次 xinqiao restore --try")
}

func (f Facts) standby() admin.Finding {
	switch pair := f.Status.Standby; {
	case pair == nil:
		return notMet("没有备用主机，本地记录只在本机和备份中", "用 xinqiao standby add 添加备用主机"+see("operate/standby"))
	case !pair.Redundant():
		return notMet("已登记备用主机，但它目前不能接管", "用 xinqiao standby status 查明原因")
	}
	return met("备用主机 " + f.Status.Standby.Other.Peer + " 持有全部写入，可自动接管")
}

func (f Facts) quorum() admin.Finding {
	if f.Status.FailureTolerance < 1 {
		return notMet("再有一个节点故障，共享就可能停止", "恢复不可达的节点，或增加投票节点和见证方"+see("operate/members"))
	}
	return met(fmt.Sprintf("集群还能承受任意 %d 个节点故障", f.Status.FailureTolerance))
}

func (f Facts) ledger() admin.Finding {
	s := f.Status
	if s.Cosigned == 0 || s.CosignQuorum < 2 {
		return notMet("台账尚无其他部门会签的检查点", "增加见证方，并用 xinqiao status 检查其状态")
	}
	return met(fmt.Sprintf("台账有 %d 条经 SM2 签名的记录，其中 %d 条已纳入会签的检查点（须 %d 个部门会签）",
		s.Entries, s.Cosigned, s.CosignQuorum))
}

func (f Facts) syslog() admin.Finding {
	const diagnose = "用 xinqiao status 查看投递状态"
	switch s := f.Status.Syslog; {
	case s == nil:
		return notMet("审计事件未发往日志平台，登录和管理操作记录只存于本部门", "配置 syslog"+see("operate/syslog"))
	case s.Error != "":
		return notMet("向日志平台 "+s.Address+" 投递失败："+s.Error, diagnose)
	case !s.OldestPending.IsZero() && f.Now.Sub(s.OldestPending) > syslogWithin:
		return notMet("发往日志平台 "+s.Address+" 的审计事件有积压", diagnose)
	case s.LastDelivery.IsZero():
		return operator("已配置日志平台 "+s.Address+"，但节点启动后尚无投递记录", "稍后重新自查")
	}
	return operator("审计事件正发往日志平台 "+f.Status.Syslog.Address+"；节点无法得知平台是否已解析并保存",
		"在平台上检索到最近的事件，并核对 framing 设置"+see("operate/syslog"))
}

func (f Facts) expiries() admin.Finding {
	due := 0
	for _, e := range f.Status.Expiries {
		if e.Due {
			due++
		}
	}
	if due > 0 {
		return operator(fmt.Sprintf("%d 项证书、凭据或规则已到期或将在 30 天内到期", due), "按 xinqiao status 的提示续期")
	}
	return met("30 天内没有到期的证书、凭据或规则")
}
