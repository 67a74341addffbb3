// Package deploy embeds the manual and its example files, so that an installed program needs no checkout.
package deploy

import (
	"embed"
	"io/fs"
)

//go:embed CHANGELOG.md docs runbooks config examples grafana haproxy nginx
//go:embed prometheus/prometheus.yml prometheus/xinqiao.rules.yml systemd
var manual embed.FS

// Manual returns the embedded files under their paths in this directory.
func Manual() fs.FS { return manual }
