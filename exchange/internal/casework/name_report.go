package casework

import (
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/exchange/lang"
)

func reportName(r *casefile.Record, party string, l lang.Language) *cases.NameCheck {
	name := r.NameOf(party)
	out := &cases.NameCheck{State: name.State, Holder: name.Holder, Reason: name.Reason,
		Confirmable: confirmable(r, party)}
	for _, t := range name.Officers {
		out.Officers = append(out.Officers, t.Operator)
	}
	if name.At != 0 {
		out.At = time.Unix(name.At, 0).UTC()
	}
	switch {
	case r.State == cases.Closed:
	case r.State == cases.Draft && name.State == cases.NameUnchecked:
		out.Remedy = lang.Text{ZH: "没有提供部门能核对该姓名。请两名工作人员在提交时对照证件确认。",
			EN: "No holder can check the name. Have two officers confirm it from the document when you submit."}.In(l)
	case r.HeldByLead(party):
		out.Remedy = lang.Text{ZH: "请等待牵头部门核对姓名。", EN: "Wait for the lead department to check the name."}.In(l)
	default:
		out.Remedy = nameRemedies()[name.State].In(l)
	}
	return out
}

func nameRemedies() map[cases.NameState]lang.Text {
	return map[cases.NameState]lang.Text{
		cases.NameUnchecked: {ZH: "没有提供部门能核对该姓名。请两名工作人员对照证件确认，之后才查询和显示材料。",
			EN: "No holder could check the name. Nothing is requested or shown until two officers confirm it from " +
				"the document."},
		cases.NamePending: {ZH: "提供部门核对姓名后，才查询其余材料。",
			EN: "The other materials are requested once a holder has checked the name."},
		cases.NameDiffers: {ZH: "该号码登记的是另一个姓名。如录入有误，请更正后重新受理；" +
			"如系改名或者生僻字，请两名工作人员对照证件确认。",
			EN: "This number is registered under another name. After a typing error, replace the case with a " +
				"corrected one. For a changed name or a rare character, two officers confirm from the document."},
		cases.NameIncomparable: {ZH: "姓名含生僻字或者登记不全，无法比对。请先核对号码，再由两名工作人员对照证件确认。",
			EN: "A rare character or an incomplete record prevents the comparison. " +
				"Check the number; then two officers confirm from the document."},
		cases.NameRefused: {ZH: "对该号码的比对次数已用完，提供部门不再核对任何姓名。请两名工作人员对照证件确认。",
			EN: "The holder's quota for this number is spent, so it checks no name. " +
				"Two officers confirm from the document."},
	}
}
