//go:build long

package command

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
)

// TestRenewCommands takes the department's steps as an operator might, with the usual mistakes.
func TestRenewCommands(t *testing.T) {
	t.Parallel()
	s := foundAgingSite(t)
	s.start(s.depts...)
	s.ready()
	s.moveTo(s.now().Add(time.Second))
	s.refusesMistakes()
	s.servesAgent("witness")
	hashes := []string{s.confirmsOnlyCopies(), s.renewsWithoutHTTPS(), s.renewsWithAgent()}

	s.run("authority fetch --config requester/node.yaml --out inbox.json")
	s.run("authority sign inbox.json holder/holder.request --ca issuing --keyring authority/keys.xq --dir . "+
		"--out outbox.json --host=standby.example --request-sm3 %s", strings.Join(hashes, " --request-sm3 "))
	s.refused("is the reply for holder", "renew --from holder.reply --config witness/node.yaml")
	s.refused("want xinqiao-renewal-reply/1", "renew --from holder/holder.request --config holder/node.yaml")
	before := map[string]string{}
	for _, name := range []string{"holder/web.key", "requester/sign.pem", "requester/web.pem", "witness/sign.pem"} {
		before[name] = s.read(name)
	}
	for _, want := range []string{`"installed"`, `"already-installed"`} {
		if out := s.run("renew --from holder.reply --config holder/node.yaml -o json"); !strings.Contains(out, want) {
			t.Errorf("got %s, want %s", out, want)
		}
	}
	s.run("authority submit outbox.json --config requester/node.yaml")
	for name, content := range before {
		if kept := s.read(name) == content; kept != (name == "requester/web.pem") {
			t.Errorf("%s is unchanged: %t", name, kept)
		}
	}
	if out := s.run("pki show holder/web.pem -o json"); !strings.Contains(out, "standby.example") {
		t.Errorf("the added name is missing: %s", out)
	}
	s.ready()
	s.stop("witness") // before its agent
}

func (s *agingSite) refusesMistakes() {
	const config = " --config holder/node.yaml"
	s.refused("only one of", "renew --request --forget"+config)
	s.refused("require --request", "renew --anew"+config)
	s.refused("needs the name of a file", "renew --from ''"+config)
	s.refused("in lower case", "renew --request --host Node_1"+config)
	s.write("usb/keys.xq", s.read("holder/keys.xq"))
	s.refused("no open request", "renew --confirm usb/keys.xq"+config)
	s.write("holder/licensed-sign.pem", s.read("holder/sign.pem"))
	s.refused("a licensed CA", "renew --request"+config)
	s.check(os.Remove(s.path("holder/licensed-sign.pem")))
	if s.read("usb/keys.xq") != s.read("holder/keys.xq") {
		s.Error("a refusal has changed the keyring")
	}
}

func (s *agingSite) confirmsOnlyCopies() (hash string) {
	const config = " --config holder/node.yaml"
	first := s.requestRenewal("holder", "renew --request"+config)
	if again := s.requestRenewal("holder", "renew --request"+config); again != first {
		s.Errorf("the hash has changed from %s to %s", first, again)
	}
	s.write("usb/first.xq", s.read("usb/keys.xq"))
	s.run("renew --confirm usb/first.xq" + config)
	s.refused("--anew", "renew --request --host=standby.example"+config)
	hash = s.requestRenewal("holder", "renew --request --anew --host=standby.example"+config)

	s.check(os.Symlink(s.path("holder/keys.xq"), s.path("usb/symbolic.xq")))
	s.check(os.Link(s.path("holder/keys.xq"), s.path("usb/hard.xq")))
	s.write("usb/cut.xq", s.read("usb/keys.xq")[:400])
	for file, cause := range map[string]string{"holder/keys.xq": "own keyring", "usb/symbolic.xq": "own keyring",
		"usb/hard.xq": "own keyring", "usb/first.xq": "lacks the new keys", "usb/cut.xq": "cut.xq",
		"holder/sign.pem": "not a keyring"} {
		s.refused(cause, "renew --confirm "+file+config)
	}
	if out, _ := s.try("doctor --lang en" + config); !strings.Contains(out, "until a copy of the keyring") {
		s.Errorf("doctor does not ask for the confirmation:\n%s", out)
	}
	s.check(os.Chmod(s.path("usb/keys.xq"), 0o777)) // as on a FAT drive
	s.run("renew --confirm usb/keys.xq" + config)

	var keys []struct{ Key, Kind string }
	s.check(json.Unmarshal([]byte(s.run("keyring show --keyring holder/keys.xq -o json")), &keys))
	s.refused("the open request", "keyring retire --keyring holder/keys.xq --accept-loss --key-id "+keys[len(keys)-1].Key)
	return hash
}

func (s *agingSite) renewsWithoutHTTPS() (hash string) {
	s.check(os.Remove(s.path("requester/web-ca.pem")))
	s.refused("--keep-https", "renew --request --config requester/node.yaml")
	hash = s.requestRenewal("requester", "renew --request --keep-https --config requester/node.yaml")
	s.run("renew --confirm usb/keys.xq --config requester/node.yaml")
	return hash
}

// servesAgent restarts a node with its keyring behind an agent.
func (s *agingSite) servesAgent(dept string) {
	keys, err := keyring.Open(s.path(dept+"/keys.xq"), []byte(s.read("passphrase")), gm.Emmansun())
	s.check(err)
	listener, err := keyring.Listen(s.path(dept + "/agent/s"))
	s.check(err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- keyring.NewAgent(keys, slog.New(slog.DiscardHandler)).Serve(ctx, listener) }()
	s.Cleanup(func() {
		cancel()
		s.check(<-done)
	})
	s.stop(dept)
	config := regexp.MustCompile(`(?m)^passphrase_file:.*\n`).ReplaceAllString(s.read(dept+"/node.yaml"), "")
	s.write(dept+"/node.yaml", regexp.MustCompile(`(?m)^keyring:.*`).ReplaceAllString(config, "keyring: unix:agent/s"))
	s.start(dept)
	s.ready()
}

func (s *agingSite) renewsWithAgent() (hash string) {
	const config = " --config witness/node.yaml"
	s.refused("keyring rotate", "renew --request"+config)
	s.write("usb/earlier.xq", s.read("witness/keys.xq"))
	s.run("keyring rotate --keyring witness/keys.xq --sign --enc")
	hash = s.requestRenewal("witness", "renew --request"+config)
	s.refused("lacks the new keys", "renew --confirm usb/earlier.xq"+config)
	s.run("renew --confirm usb/keys.xq" + config)
	return hash
}
