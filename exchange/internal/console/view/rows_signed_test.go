package view

import (
	"testing"

	"xinqiao/exchange"
)

func TestRejectedSignatureIsNotShownAsSigned(t *testing.T) {
	for reason, want := range map[exchange.Reason]string{
		{Code: exchange.DenyUnsigned, Detail: "signature"}: "entry.asserted entry.asserted",
		{Code: exchange.DenyOperator}:                      "entry.asserted entry.signed",
		{Code: exchange.DenySupervisor}:                    "entry.signed entry.asserted",
		{Code: exchange.DenyOperator, Detail: "reviewer"}:  "entry.signed entry.signed",
	} {
		v := Row{LedgerRow: exchange.LedgerRow{Operator: "clerk", Supervisor: "chief",
			Signed: []exchange.Operator{"clerk", "chief"}, Reasons: []exchange.Reason{reason}}}
		if got := v.Shown("clerk") + " " + v.Shown("chief"); got != want {
			t.Errorf("%+v: got %s, want %s", reason, got, want)
		}
	}
}
