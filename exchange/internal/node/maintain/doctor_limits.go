package maintain

import "xinqiao/exchange/internal/core/fair"

// The reasons of findings about a system or a holder that is at a limit. The detail is its name.
const (
	ReasonSystemRequests = Reason(fair.SystemRequests)
	ReasonSystemRate     = Reason(fair.SystemRate)
	ReasonSystemFiles    = Reason(fair.SystemFiles)
	ReasonSystemDenials  = Reason(fair.SystemDenials)
	ReasonHolderRequests = Reason(fair.HolderRequests)
	ReasonHolderSilent   = Reason(fair.HolderSilent)
)

// limits names each system and holder that is at a limit.
func (d *doctor) limits(list []fair.Reached) {
	for _, r := range list {
		d.add("limits", FindingWarn, Reason(r.Limit), r.Name)
	}
}
