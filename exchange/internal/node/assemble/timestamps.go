package assemble

import (
	"context"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/metrics"
	"xinqiao/exchange/internal/node/stamping"
)

// Timestamps is the stamping of checkpoints by an outside authority.
type Timestamps struct {
	Part
	Stamper *stamping.Stamper
}

// NewTimestamps wires the stamping, which keeps its table in db.
func NewTimestamps(b Base, db *records.DB) Timestamps {
	h := b.Host
	stamper := stamping.New(stamping.Config{Authority: h.Config.Timestamps, Ledger: h.Ledger, DB: db,
		Engine: h.ID.Engine, Clock: h.Clock, Log: h.Log,
		CheckHold: func() error { return h.CheckHold(host.TimestampsHold) }})
	return Timestamps{Stamper: stamper, Part: Part{
		Owners: []lifecycle.Owner{stamper.Owner()},
		Jobs:   []Job{stamper.Run},
		Mount: func(f *Frontends) {
			f.API.Timestamps = stamper
			admin.ExportTimestamp().Handle(f.Admin,
				anyCaller(func(ctx context.Context, r admin.TimestampRequest) ([]byte, error) {
					return stamper.Timestamp(ctx, r.Size, r.Entry)
				}))
		},
		Metrics: func(s metrics.Scrape) {
			status := stamper.Status()
			s.Gauge("timestamps_last_success_timestamp_seconds", "Time of the newest time-stamp, Unix time; 0 if none.",
				metrics.Unix(status.Newest))
			s.Gauge("timestamps_not_after_timestamp_seconds",
				"When the certificates of the newest time-stamp expire, Unix time; 0 if none.",
				metrics.Unix(status.Expires))
			s.Gauge("timestamps_failing", "1 if the last attempt to obtain a time-stamp failed.",
				metrics.Bool(status.Error != ""))
			for _, cause := range stamping.Causes() {
				s.Counter("timestamps_failures_total", "Failed attempts to obtain a time-stamp, by cause.",
					float64(status.Failures[cause]), "cause", cause)
			}
		},
	}}
}
