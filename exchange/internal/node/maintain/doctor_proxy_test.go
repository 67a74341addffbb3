package maintain

import (
	"testing"
	"time"

	"xinqiao/exchange/internal/node/host"
)

func TestDoctorFailsForAForwardedCertificateAlone(t *testing.T) {
	t.Parallel()
	d := doctor{clock: time.Now}
	files := []string{"client.pem"}
	d.cfg.Systems = []host.System{
		{Name: "first", Certificates: files, Expires: time.Now().Add(time.Hour).Format(time.RFC3339)},
		{Name: "expired", Certificates: files, Expires: time.Now().Add(-time.Hour).Format(time.RFC3339)},
		{Name: "token", Certificates: files, Token: "01"},
		{Name: "key", Certificates: files, Key: "key.pub"},
		{Name: "second", Certificates: files},
	}
	d.forwardedCertificates() // without the header, the handshake proves the key
	d.cfg.Web.ProxyCertHeader = "X-Client-Cert"
	d.forwardedCertificates()
	if len(d.found) != 1 || d.found[0].State != FindingFail || d.found[0].Value != "first, second" {
		t.Errorf("%+v", d.found)
	}
}
