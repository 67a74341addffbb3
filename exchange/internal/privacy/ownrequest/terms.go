package ownrequest

import (
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
)

// CheckTerms returns the field of a certificate's terms that is wrong, and the name of its fault, or nothing.
func CheckTerms(t exchange.CertificateTerms, now time.Time) (field, fault string) {
	if _, fault := audit.CleanText(t.Purpose, exchange.MaxCertificatePurpose); fault != "" {
		return "purpose", string(fault)
	}
	if t.Until <= now.Unix() || t.Until > now.Add(exchange.MaxCertificateLife).Unix() {
		return "until", "until"
	}
	return "", ""
}
