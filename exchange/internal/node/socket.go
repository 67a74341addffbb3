package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/node/assemble"
	"xinqiao/exchange/internal/node/host"
)

// openAdmin opens the local socket. It takes new certificates and signed rules, carries between the ledger and the authority, and gives out backups.
func (n *Node) openAdmin(ctx context.Context) error {
	path := filepath.Join(n.host.Config.Data, admin.SocketName)
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(path) > admin.MaxSocketPath {
		return fmt.Errorf("admin socket: the path of the data directory is too long by %d bytes: choose a shorter one", len(path)-admin.MaxSocketPath)
	}
	l, err := listenPrivately(path)
	if err != nil {
		return err
	}
	server := n.serve("admin", n.front.Admin)
	server.BaseContext = func(net.Listener) context.Context { return ctx } // nobody's backup keeps the node from stopping
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return admin.WithPrincipal(ctx, admin.Principal{Via: admin.SocketUser, Name: userOf(c)})
	}
	n.host.OnClose("admin", shutdown(server))
	n.wg.Go(func() { n.served("admin", server.Serve(l)) })
	// Without the socket, no backup could save a data directory that was deleted under the running node.
	replaceIfDeleted := func(context.Context) error {
		if _, err := os.Lstat(path); !errors.Is(err, os.ErrNotExist) {
			return nil
		}
		for _, dir := range []string{n.host.Config.Data, n.host.Config.Vault} { // a backup needs both
			_ = os.Mkdir(dir, 0o700) // it may still be there
		}
		l, err := listenPrivately(path)
		if err == nil {
			n.wg.Go(func() { n.served("admin", server.Serve(l)) })
		}
		return err
	}
	n.wg.Go(func() {
		jobs.Every(ctx, n.host.Log, host.DataWatchEvery, "failed to replace the deleted admin socket", replaceIfDeleted)
	})
	return nil
}

func listenPrivately(path string) (net.Listener, error) {
	l, err := net.Listen("unix", path)
	if err != nil {
		return nil, fmt.Errorf("admin socket: %w", err)
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// userOf names who has connected to the administrator's socket, as far as the operating system
// knows: who has logged in to the machine, and as whom they act now.
func userOf(c net.Conn) string {
	uid, login, ok := callerOf(c)
	if !ok {
		return ""
	}
	name := userName(uid)
	if login != "" && login != uid {
		name = userName(login) + " (" + name + ")"
	}
	return name
}

func userName(uid string) string {
	if u, err := user.LookupId(uid); err == nil {
		return u.Username
	}
	return "uid-" + uid
}

// noLogin is the login of processes that no log-in has started, proc_pid_loginuid(5).
const noLogin = 1<<32 - 1

func loginID(text string) string {
	if id, err := strconv.ParseUint(text, 10, 32); err != nil || id == noLogin {
		return ""
	}
	return text
}

// adminServer returns a server with the operations on the node itself. The domains add theirs.
func (n *Node) adminServer() *admin.Server {
	s := newAdminServer(n.host)
	n.pair.mount(s)
	admin.Assess().Handle(s,
		assemble.NoInput(func(ctx context.Context) (admin.Assessment, error) { return assessNode(ctx, n) }))
	admin.ListSystems().Handle(s, assemble.NoInput(n.Systems))
	admin.SystemHistory().Handle(s, assemble.NoInput(n.systemLog.History))
	admin.ReloadSystems().Handle(s, assemble.NoInput(n.ReloadSystems))
	admin.PublishSystems().Handle(s, assemble.NoInput(signedSystems{n}.publish))
	admin.SignedSystems().Handle(s, assemble.NoInput(signedSystems{n}.status))
	admin.ListRestoreHolds().Handle(s, assemble.NoInput(n.restored.holds))
	admin.MissingAfterRestore().Handle(s, assemble.NoInput(n.services.Recovery.Missing))
	admin.ConfirmRestoreHold().Handle(s, n.restored.confirm)
	return s
}
