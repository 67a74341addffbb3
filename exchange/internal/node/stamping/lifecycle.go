package stamping

import (
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the stamps.
func (s *Stamper) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{s.stamps.table.Kind()},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Time-stamps", ZH: "时间戳"},
		After: lang.Text{
			EN: "Newer stamps are lost, so the next stamp dates their entries later. " +
				"Stamp files already exported verify until their certificates expire.",
			ZH: "较新的时间戳丢失，相应条目改由下一个时间戳证明，时间因此偏晚。已导出的时间戳文件在其证书到期前仍可验证。"},
	}
}
