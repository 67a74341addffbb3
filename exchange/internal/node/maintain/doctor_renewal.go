package maintain

import (
	"time"

	"xinqiao/exchange/internal/node/renew"
)

// The reasons of findings about an open renewal of the certificates.
const (
	ReasonRenewalDamaged     Reason = "renewal-damaged"
	ReasonRenewalUnconfirmed Reason = "renewal-unconfirmed"
	ReasonRenewalUnanswered  Reason = "renewal-unanswered"
	ReasonRenewalTooOld      Reason = "renewal-too-old"
	ReasonRenewalWaits       Reason = "renewal-waits"
	ReasonRenewalUnfinished  Reason = "renewal-unfinished"
)

// answerWithin is how long a request may be open before doctor suspects that the authority has not got it.
const answerWithin = 7 * 24 * time.Hour

// renewal reports on an open renewal.
func (d *doctor) renewal() {
	const check = "renewal"
	p, err := renew.Read(d.cfg)
	if err != nil {
		d.add(check, FindingWarn, ReasonRenewalDamaged, err.Error())
	}
	if p == nil {
		return
	}
	value := p.Request.Made.Local().Format(time.DateOnly) + ", " + p.Request.Hash
	switch {
	case p.Begun(d.cfg):
		d.add(check, FindingWarn, ReasonRenewalUnfinished, value)
	case p.Reply != nil:
		d.add(check, FindingWarn, ReasonRenewalWaits, value)
	case p.Request.TooOld(d.clock()):
		d.add(check, FindingWarn, ReasonRenewalTooOld, value)
	case !p.Confirmed:
		d.add(check, FindingWarn, ReasonRenewalUnconfirmed, value)
	case d.clock().Sub(p.Request.Made) > answerWithin:
		d.add(check, FindingWarn, ReasonRenewalUnanswered, value)
	default:
		d.add(check, FindingOK, "", value)
	}
}
