package maintain

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"
)

// webhooks reads each webhook's files and opens a connection to its address. It sends no request.
func (d *doctor) webhooks(ctx context.Context) {
	for _, s := range d.cfg.Systems {
		if s.Webhook == nil {
			continue
		}
		check := "systems." + s.Name + ".webhook"
		target, err := s.Webhook.Load()
		if err != nil {
			d.add(check, FindingFail, ReasonConfig, err.Error())
			continue
		}
		if info, err := os.Stat(s.Webhook.SecretFile); err == nil && info.Mode().Perm()&0o077 != 0 {
			d.add(check, FindingWarn, ReasonSecretOpen, fmt.Sprintf("%s %v", s.Webhook.SecretFile, info.Mode().Perm()))
		}
		conn, err := (&net.Dialer{Timeout: 3 * time.Second}).DialContext(ctx, "tcp", target.Address())
		if err != nil {
			d.add(check, FindingWarn, ReasonWebhookSilent, err.Error())
			continue
		}
		conn.Close()
		d.add(check, FindingOK, "", target.Address())
	}
}
