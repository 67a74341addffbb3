package maintain

import (
	"strings"
	"time"
)

// ReasonForwardedCert means that a certificate in a header is a system's only credential.
const ReasonForwardedCert Reason = "forwarded-certificate"

// forwardedCertificates fails for systems that need no secret. A certificate is public, and the node cannot tell a
// gateway that has verified it from a TCP balancer at the same address that passes on anybody's header.
func (d *doctor) forwardedCertificates() {
	if d.cfg.Web.ProxyCertHeader == "" {
		return
	}
	var exposed []string
	for _, s := range d.cfg.Systems {
		until, err := time.Parse(time.RFC3339, s.Expires)
		expired := err == nil && !d.clock().Before(until)
		if len(s.Certificates) > 0 && s.Token == "" && s.Key == "" && !expired {
			exposed = append(exposed, s.Name)
		}
	}
	if len(exposed) > 0 {
		d.add("web.proxy_cert_header", FindingFail, ReasonForwardedCert, strings.Join(exposed, ", "))
	}
}
