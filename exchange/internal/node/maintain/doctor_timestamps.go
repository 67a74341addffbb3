package maintain

import (
	"cmp"
	"fmt"
	"os"
	"time"

	"xinqiao/exchange/internal/node/stamping"
)

// The reasons of findings about time-stamps.
const (
	ReasonTimestamps        Reason = "timestamps"         // a running node's last attempt failed
	ReasonTimestampsUntried Reason = "timestamps-untried" // this host has finished no attempt
)

// timestamps reads the files of the time-stamping authority. It sends no request, because stamps may cost money.
func (d *doctor) timestamps() {
	const check = "timestamps"
	authority := d.cfg.Timestamps
	if authority == nil {
		return
	}
	secret := cmp.Or(authority.PasswordFile, authority.TokenFile)
	if info, err := os.Stat(secret); err == nil && info.Mode().Perm()&0o077 != 0 {
		d.add(check, FindingWarn, ReasonSecretOpen, fmt.Sprintf("%s %v", secret, info.Mode().Perm()))
	}
	rootExpires, err := stamping.CheckFiles(authority)
	switch {
	case err != nil:
		d.add(check, FindingFail, ReasonConfig, err.Error())
	case d.status.TimestampError != "":
		d.add(check, FindingWarn, ReasonTimestamps, d.status.TimestampError)
	case d.status.TimestampHost == "":
		d.add(check, FindingWarn, ReasonTimestampsUntried, "")
	default:
		d.add(check, FindingOK, "", d.status.TimestampHost+", "+d.status.TimestampTime.Local().Format(time.RFC3339))
	}
	d.timestampsExpiry("timestamps.root", rootExpires)
	d.timestampsExpiry("timestamps.url", d.status.TimestampExpires)
}

// timestampsExpiry warns as early as the alert XinqiaoTimestampsExpiry. end is zero if it is not known.
func (d *doctor) timestampsExpiry(setting string, end time.Time) {
	if !end.IsZero() && end.Sub(d.clock()) <= certEndsSoon {
		d.add("expiry", FindingWarn, ReasonExpiry, fmt.Sprintf(
			"%s, %s; xinqiao manual runbooks/XinqiaoTimestampsExpiry", setting, end.Local().Format(time.RFC3339)))
	}
}
