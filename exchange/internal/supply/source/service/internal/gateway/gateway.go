// Package gateway signs requests for government API gateways. The schemes follow integrators' public client code and
// have not been tested against the real gateways. None of them signs the body.
package gateway

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The schemes.
const (
	national = "national"         // the national government service platform
	Sharing  = "national-sharing" // the national data sharing and exchange platform
	tif      = "x-tif"
	irs      = "zhejiang-irs"
)

// Signer holds the credentials that a gateway has issued.
type Signer struct {
	Scheme    string
	ID        string // rid, PaaS ID or access key
	Secret    string
	ServiceID string // a national platform's sid; optional with TIF
	LowerCase bool   // TIF: the signature is in lower-case hexadecimal
}

// Check reports an unknown scheme and settings that do not fit the scheme.
func (s Signer) Check() error {
	switch {
	case !slices.Contains([]string{national, Sharing, tif, irs}, s.Scheme):
		return errors.New("scheme must be national, national-sharing, x-tif or zhejiang-irs")
	case s.ID == "":
		return errors.New("id is missing")
	case (s.Scheme == national || s.Scheme == Sharing) && s.ServiceID == "":
		return errors.New("service_id is missing")
	case s.Scheme == irs && s.ServiceID != "", s.Scheme != tif && s.LowerCase:
		return errors.New("lower_case is only for x-tif, and zhejiang-irs has no service_id")
	}
	return nil
}

// Headers returns the headers that authenticate one request. Their names are spelt as the gateways' clients send them.
func (s Signer) Headers(method string, u *url.URL, now time.Time) map[string]string {
	switch s.Scheme {
	case national:
		return s.nationalFields("gjzwfwpt_", now)
	case Sharing:
		return s.nationalFields(sharingPrefix, now)
	case tif:
		at, nonce := strconv.FormatInt(now.Unix(), 10), rand.Text()
		signature := fmt.Sprintf("%X", sha256.Sum256([]byte(at+s.Secret+nonce+at)))
		if s.LowerCase {
			signature = strings.ToLower(signature)
		}
		headers := map[string]string{"x-tif-paasid": s.ID, "x-tif-timestamp": at, "x-tif-nonce": nonce,
			"x-tif-signature": signature}
		if s.ServiceID != "" {
			headers["x-tif-serviceid"] = s.ServiceID
		}
		return headers
	case irs:
		date := now.UTC().Format("Mon, 02 Jan 2006 15:04:05 GMT")
		signed := strings.Join([]string{method, u.Path, sortedQuery(u.Query()), s.ID, date, ""}, "\n")
		return map[string]string{"X-BG-HMAC-ACCESS-KEY": s.ID, "X-BG-HMAC-ALGORITHM": "hmac-sha256",
			"X-BG-DATE-TIME": date, "X-BG-HMAC-SIGNATURE": s.mac(signed)}
	}
	return nil
}

func (s Signer) nationalFields(prefix string, now time.Time) map[string]string {
	at := strconv.FormatInt(now.UnixMilli(), 10)
	return map[string]string{prefix + "rid": s.ID, prefix + "sid": s.ServiceID, prefix + "rtime": at,
		prefix + "sign": s.mac(s.ServiceID + s.ID + at)}
}

func (s Signer) mac(text string) string {
	h := hmac.New(sha256.New, []byte(s.Secret))
	h.Write([]byte(text))
	return base64.StdEncoding.EncodeToString(h.Sum(nil))
}

// sortedQuery orders the query by key and value, and escapes both as JavaScript's encodeURIComponent does.
func sortedQuery(query url.Values) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(query)) {
		for _, value := range slices.Sorted(slices.Values(query[key])) {
			pairs = append(pairs, url.QueryEscape(key)+"="+url.QueryEscape(value))
		}
	}
	return strings.NewReplacer("+", "%20", "%21", "!", "%27", "'", "%28", "(", "%29", ")", "%2A", "*").
		Replace(strings.Join(pairs, "&"))
}
