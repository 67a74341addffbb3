package casework

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the cases.
func (s *Service) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"case", "caseindex", "casedue", "joint", "jointdue"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Cases and their steps", ZH: "办件及其办理步骤"},
		After: lang.Text{
			EN: "A case that was closed is closed again, with its result but without the reason. Others are as in " +
				"the backup, but a legal basis that has ended stays ended, a corrected material stays invalid, and " +
				"a name that a holder has rejected stops the case again. " +
				"Newer cases give status 404, and for 30 days that error mentions the time of the backup. In joint " +
				"cases, the other departments send their referrals and reports again, and close their parts of a " +
				"case that the lead has lost.",
			ZH: "已办结的办件会再次办结，结果不变，但理由丢失。" +
				"其余办件回到备份时的状态，但已终止的授权依据不会恢复，已被更正的材料仍然无效，" +
				"提供部门未认可的姓名仍会使办件暂停。" +
				"较新的办件返回 404，30 天内该错误会注明备份时间。" +
				"联办办件由其他部门重新发送转交和报告；牵头部门丢失的办件，其他部门自动办结各自的部分。"},
		Repeat: lang.Text{
			EN: "Have the client systems repeat their changes and closings. For a newer case, the parties must sign " +
				"a new sheet.",
			ZH: "请业务系统重做其变更和办结。较新的办件须由当事人重新签署。"},
		Reconcile: s.reconcile,
		Expire:    s.store.Expire,
		Every:     time.Hour,
	}
}

func (s *Service) reconcile(ctx context.Context, restore lifecycle.Restore) (holds []string, err error) {
	correctAgain := func(mark lifecycle.Mark) error {
		return s.follow(ctx, exchange.Event{Type: exchange.EventExchangeCorrected, Ref: mark.ID.String()})
	}
	errCorrections := restore.Replay(correction.MarkTopic, correctAgain)
	errNames := restore.Replay(nameTopic, s.replayRejection)
	errClosings := restore.Replay(closedTopic, s.replayClosing)
	err = restore.Replay(lineTopic, s.replayWithdrawal)
	if err == nil {
		err = s.joint.NotifyRestore(ctx)
	}
	return nil, errors.Join(errCorrections, errNames, errClosings, err)
}
