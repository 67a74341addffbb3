package node

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net"
	"time"

	"golang.org/x/net/netutil"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen/portal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/proxy"
	"xinqiao/exchange/lang"
)

// openPortal opens the citizen portal's listener, if it is configured. It serves nothing else.
func (n *Node) openPortal() error {
	h := n.host
	if h.Config.Listen.Portal == "" {
		return nil
	}
	credentials := *cmp.Or(h.Config.Portal, &host.Portal{})
	secrets, err := host.ReadClientSecrets(credentials)
	if err != nil {
		return err
	}
	certificate := h.ID.Web.Load
	if credentials.Cert != "" {
		own, err := tls.LoadX509KeyPair(credentials.Cert, credentials.Key)
		if err != nil {
			return fmt.Errorf("portal.cert and portal.key: %w", err)
		}
		certificate = func() *tls.Certificate { return &own }
	}
	c := n.front.Portal
	c.URL, c.ClientSecrets, c.Population = host.PortalURL(h.Config), secrets, h.Config.Population
	c.Engine, c.Clock, c.Log, c.Observe = h.ID.Engine, h.Clock, h.Log, n.metrics.ObserveRequest
	c.Transport = h.OIDC()
	c.Centre = h.Config.Department
	c.Contact = h.Config.Contact
	c.Departments = func() map[exchange.Dept]lang.Text {
		names := map[exchange.Dept]lang.Text{}
		for dept, m := range h.Members() {
			names[dept] = lang.Text{ZH: m.Name, EN: m.NameEN}
		}
		return names
	}
	pages, err := portal.New(c)
	if err != nil {
		return err
	}
	handler := closedForUpgrade(h, pages)
	handler = n.restored.behindProxies(handler, func(s *heldSettings) proxy.Trust { return s.portal })
	l, err := net.Listen("tcp", h.Config.Listen.Portal)
	if err != nil {
		return fmt.Errorf("listen.portal: %w", err)
	}
	server := n.serve("portal", handler)
	server.IdleTimeout = 10 * time.Second                        // an idle connection counts against the limit
	server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, // for old phones
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate(), nil }}
	h.OnClose("portal", shutdown(server))
	n.wg.Go(func() { n.served("portal", server.ServeTLS(netutil.LimitListener(l, portal.MaxConnections), "", "")) })
	return nil
}
