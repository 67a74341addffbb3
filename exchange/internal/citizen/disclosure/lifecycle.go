package disclosure

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the published texts.
func (*Register) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"disclosure"},
		Restore: lifecycle.Recovered,
		Name:    lang.Text{EN: "Published texts of the disclosure register", ZH: "已公开的信息"},
		After: lang.Text{
			EN: "The node copies them from other members. A text that was taken down is deleted again.",
			ZH: "节点从其他成员复制。已撤下的内容会再次删除。"},
	}
}

// Owner declares the lifecycle of the drafts and topic requests.
func (d *Desk) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"draft", "topic", "topicindex"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Disclosure drafts and topic requests", ZH: "公开档案草稿和点题"},
		After:   lang.Text{EN: "As in the backup.", ZH: "回到备份时的状态。"},
		Repeat:  lang.Text{EN: "Enter them again.", ZH: "请重新录入。"},
		Expire:  d.Expire,
		Every:   time.Hour,
	}
}
