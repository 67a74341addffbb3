package command

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
)

// serveAdmin serves h on the admin socket of a new configuration, and returns the configuration's path.
func serveAdmin(t *testing.T, h http.Handler) (config string, server *httptest.Server) {
	t.Helper()
	text, err := os.ReadFile("../../../deploy/config/node.yaml")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	config = filepath.Join(dir, "node.yaml")
	text = regexp.MustCompile(`(?m)^data: .*`).ReplaceAll(text, []byte("data: ."))
	l, err := net.Listen("unix", filepath.Join(dir, admin.SocketName))
	if err := errors.Join(err, os.WriteFile(config, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	authenticate := func(ctx context.Context, _ net.Conn) context.Context {
		return admin.WithPrincipal(ctx, admin.Principal{Via: admin.SocketUser})
	}
	server = &httptest.Server{Listener: l, Config: &http.Server{Handler: h, ConnContext: authenticate}}
	server.Start()
	t.Cleanup(server.Close)
	return config, server
}

func TestNodeErrorExitCodes(t *testing.T) {
	t.Parallel()
	check := func(config string, code int, text string) {
		t.Helper()
		root := newRoot()
		root.SetArgs([]string{"system", "list", "--config", config, "--lang", "en"})
		err := root.ExecuteContext(t.Context())
		if cli.ExitCode(err) != code || strings.Count(cli.ErrorText(cli.LocaleOf(root), err), text) != 1 {
			t.Errorf("exit code %d, %v; want %d and %q once", cli.ExitCode(err), err, code, text)
		}
	}
	failing := func(err error) string {
		s := admin.NewServer(slog.New(slog.DiscardHandler))
		admin.ListSystems().Handle(s, func(context.Context, admin.Principal, admin.None) ([]admin.Caller, error) {
			return nil, err
		})
		config, _ := serveAdmin(t, s)
		return config
	}
	for code, kinds := range map[int][]exchange.Kind{
		cli.ExitFailed: {exchange.Internal, exchange.NotFound, exchange.Conflict, exchange.Expired, exchange.Unavailable,
			exchange.Undetermined, exchange.Invalid, exchange.TooLarge, exchange.Unsupported},
		cli.ExitUnverified: {exchange.Forged, exchange.Integrity},
		cli.ExitDenied:     {exchange.Denied, exchange.Unauthenticated},
	} {
		for _, kind := range kinds {
			check(failing(&exchange.Error{Kind: kind, Msg: kind.String(), Hint: "the hint"}), code, "the hint")
		}
	}
	check(failing(errors.New("no kind")), cli.ExitFailed, "no kind")
	check(failing(&exchange.Error{Kind: exchange.Unavailable, Msg: "busy"}), cli.ExitFailed, "try again")

	config, plainText := serveAdmin(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "refused\nthe hint", http.StatusConflict)
	}))
	check(config, cli.ExitFailed, "the hint")
	plainText.Close()
	check(config, cli.ExitFailed, "check that the node is running")
}
