package signer

import (
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// defaultPort is the HTTPS port that xinqiao init configures.
const defaultPort = "8443"

// hostName matches a DNS name. A browser would read one whose last label is a number as an IP address.
var hostName = regexp.MustCompile(`^([a-z0-9_-]+\.)*[a-z][a-z0-9_-]*$`)

// parseAddress returns a node's host as a browser sends it in the Host header. It accepts what people type or paste:
// a bare host, full-width characters from a Chinese input method, or the URL of any page of the node. The port
// defaults to 8443, or to 443 in a URL.
func parseAddress(text string) (host string, err error) {
	text = strings.ToLower(strings.Trim(strings.Map(halfWidth, text), " \t\r\n\u00a0\u200b\ufeff\"'“”<>,;."))
	port := "443"
	scheme, rest, isURL := strings.Cut(text, "://")
	if !isURL {
		scheme, rest, port = "https", text, defaultPort
	}
	if end := strings.IndexAny(rest, `/\?#`); end >= 0 {
		rest = rest[:end]
	}
	if ip, err := netip.ParseAddr(rest); err == nil && ip.Is6() {
		rest = "[" + rest + "]"
	}
	u, err := url.Parse("https://" + rest)
	if err != nil || u.User != nil || scheme != "https" && scheme != "http" {
		return "", errAddress
	}
	if u.Port() != "" {
		n, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || n == 0 {
			return "", errAddress
		}
		port = strconv.FormatUint(n, 10)
	}
	name := u.Hostname()
	if ip, err := netip.ParseAddr(name); err == nil && ip.Zone() == "" {
		name = ip.Unmap().String()
	} else if !hostName.MatchString(name) {
		return "", errAddress
	}
	return strings.TrimSuffix(net.JoinHostPort(name, port), ":443"), nil
}

func halfWidth(r rune) rune {
	switch {
	case r == '。':
		return '.'
	case r == '\u3000':
		return ' '
	case '！' <= r && r <= '～':
		return r - '！' + '!'
	}
	return r
}
