package host

import (
	"encoding/hex"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strings"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/department"
)

// The holds of the settings that Host.CheckHold knows.
const (
	SyslogHold     = "setting:syslog"
	TimestampsHold = "setting:timestamps"
	SealRootsHold  = "setting:seal_roots"
	OIDCHold       = "setting:oidc_ca"
)

// SealRoots returns the CAs of trusted seals, or none while they are on hold.
func (h *Host) SealRoots() seal.Roots {
	if h.CheckHold(SealRootsHold) != nil {
		return seal.Roots{}
	}
	return h.ID.SealRoots
}

// OIDC returns the transport to the OpenID Connect issuers. It trusts only the system's roots while oidc_ca is on hold.
func (h *Host) OIDC() http.RoundTripper { return issuerTransport{h} }

type issuerTransport struct{ host *Host }

func (t issuerTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if t.host.CheckHold(OIDCHold) != nil {
		return http.DefaultTransport.RoundTrip(req)
	}
	return t.host.ID.OIDC.RoundTrip(req)
}

// Fingerprints returns the hash of each certificate in some files. It skips those that it cannot read, because their
// users report that.
func Fingerprints(e gm.Engine, paths ...string) (all []string) {
	for _, path := range paths {
		file, _ := os.ReadFile(path)
		blocks, _ := cert.DecodeAll(file)
		for _, block := range blocks {
			sum := e.Sum(block.Bytes)
			all = append(all, hex.EncodeToString(sum[:]))
		}
	}
	return all
}

// ServerOf returns what decides which server answers for a source: its addresses without the password, the CAs that
// it is checked with, and whether it is checked at all. It is nil for exports.
func ServerOf(e gm.Engine, c department.Config) []string {
	var values []string
	if s := c.Service; s != nil {
		values = append(Fingerprints(e, s.CA), s.URL)
		if s.Login != nil && s.Login.URL != "" {
			values = append(values, "login "+s.Login.URL)
		}
	}
	if c.Database == nil {
		return values
	}
	u, err := databaseURL(c.Database)
	if err != nil { // the source cannot be opened either
		return nil
	}
	options := u.Query()
	values = Fingerprints(e, options.Get("sslrootcert"))
	if options.Get("sslmode") == "disable" {
		values = append(values, "sslmode=disable")
	}
	maps.DeleteFunc(options, func(name string, _ []string) bool {
		return name == "password" || strings.HasPrefix(name, "ssl")
	})
	u.RawQuery = options.Encode()
	u.User = url.User(u.User.Username())
	return append(values, u.String())
}

func databaseURL(db *database.Config) (*url.URL, error) {
	text, err := os.ReadFile(db.URLFile)
	if err != nil {
		return nil, err
	}
	return url.Parse(strings.TrimSpace(string(exchange.Typed(text))))
}
