package start

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
)

// defaultAddresses fills in the addresses that the flags leave out.
func (f *nodeInit) defaultAddresses() {
	public := cli.First(f.hosts)
	bind := cmp.Or(f.listen, public)
	for _, a := range []struct {
		listen, advertised *string
		port               string
	}{{&f.raft, &f.advertise.Raft, "7443"}, {&f.peer, &f.advertise.Peer, "7444"}, {&f.web, &f.advertise.Web, "8443"}} {
		if *a.listen == "" && bind != "" {
			*a.listen = net.JoinHostPort(bind, a.port)
		}
		_, port, err := net.SplitHostPort(*a.listen)
		if err == nil && public != "" && (f.listen != "" || governance.CheckAddress(*a.listen) != nil) {
			*a.advertised = cmp.Or(*a.advertised, net.JoinHostPort(public, port))
		}
	}
}

// checkAddresses refuses addresses that the node could not listen on, or that others could not dial.
func (f *nodeInit) checkAddresses(cmd *cobra.Command) error {
	listening, advertised := map[string]string{}, map[string]string{}
	for _, a := range [][3]string{
		{"raft", f.raft, f.advertise.Raft}, {"peer", f.peer, f.advertise.Peer}, {"web", f.web, f.advertise.Web},
	} {
		flag, listen, public := a[0], a[1], cmp.Or(a[2], a[1])
		if _, port, _ := net.SplitHostPort(listen); governance.CheckAddress("localhost:"+port) != nil {
			return cli.Usagef(cmd,
				"--%s %q is not host:port with a port from 1 to 65535: set --host, or --raft, --peer and --web",
				flag, listen)
		}
		if err := governance.CheckAddress(public); err != nil {
			return cli.UsageError(cmd, cli.Hint(exchange.Errorf("--%s: %w", flag, err),
				"set --host to the name or address that others connect to"))
		}
		for _, other := range [][2]string{{listening[listen], listen}, {advertised[public], public}} {
			if other[0] != "" {
				return cli.Usagef(cmd, "--%s and --%s are both %s: use different ports", flag, other[0], other[1])
			}
		}
		listening[listen], advertised[public] = flag, flag
	}
	return nil
}

// names returns the hosts that the certificates must name.
func (f *nodeInit) names() []string {
	hosts := slices.Clone(f.hosts)
	for _, addr := range []string{
		cmp.Or(f.advertise.Raft, f.raft), cmp.Or(f.advertise.Peer, f.peer), cmp.Or(f.advertise.Web, f.web),
	} {
		host, _, _ := net.SplitHostPort(strings.ToLower(addr))
		if governance.CheckAddress(addr) == nil && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// advertiseSection returns the advertise key of node.yaml, or "" if the node advertises its listen addresses.
func (f *nodeInit) advertiseSection() (text string) {
	for _, a := range [][2]string{{"raft", f.advertise.Raft}, {"peer", f.advertise.Peer}, {"web", f.advertise.Web}} {
		if a[1] != "" {
			text = cmp.Or(text, "advertise:\n") + "  " + a[0] + ": " + quoted(a[1]) + "\n"
		}
	}
	return text
}
