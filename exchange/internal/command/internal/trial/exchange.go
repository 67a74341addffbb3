package trial

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// Grant takes a published item through a share request: the requester applies for the views, and the holder approves
// and provides them on its active host.
func (t Trial) Grant(ctx context.Context, active exchange.Dept, item exchange.Item, views []exchange.View) error {
	var specs []string
	for _, v := range views {
		specs = append(specs, viewSpec(v))
	}
	now := time.Now().Truncate(time.Second)
	wanted, err := json.Marshal(map[string]any{"provider": Holder, "item": item, "views": specs,
		"purposes": []string{Purpose}, "scenario": "试用", "basis": "政务数据共享条例 第二十条",
		"from": now.Add(-time.Hour), "to": now.AddDate(1, 0, 0)})
	if err != nil {
		return err
	}
	return t.Provide(ctx, active, Requester, wanted)
}

// Provide sends a department's share request, and has the holder approve and provide it on its active host.
func (t Trial) Provide(ctx context.Context, active, requester exchange.Dept, wanted []byte) error {
	if err := os.WriteFile(t.Path("wanted.yaml"), wanted, 0o600); err != nil {
		return err
	}
	if err := t.Sync(ctx, requester); err != nil {
		return err
	}
	out, err := t.Run(ctx, "", "share", "request", "--document", "TRIAL-1", "--config", t.Config(requester),
		"-o", "json", "--", t.Path("wanted.yaml"))
	if err != nil {
		return err
	}
	var request struct{ ID string }
	if err := json.Unmarshal(out, &request); err != nil {
		return fmt.Errorf("decode the share request: %w", err)
	}
	if err := t.Sync(ctx, requester); err != nil {
		return err
	}
	err = t.runAll(ctx,
		[]string{"share", "agree", request.ID, "--document", "TRIAL-2", "--config", t.Config(active)},
		[]string{"share", "provide", request.ID, "--config", t.Config(active)})
	if err != nil {
		return err
	}
	return t.Sync(ctx, requester)
}

// PermitDuties gives the requester's API token the scope duty, which init leaves out.
func (t Trial) PermitDuties(ctx context.Context) error {
	const scopes = "\n  scopes: [exchange, consent, catalogue, ledger"
	config := t.Config(Requester)
	text, err := os.ReadFile(config)
	if err != nil {
		return err
	}
	edited := strings.Replace(string(text), scopes+"]", scopes+", duty]", 1)
	if err := os.WriteFile(config, []byte(edited), 0o600); err != nil {
		return err
	}
	_, err = t.Run(ctx, "", "system", "reload", "--config", config)
	return err
}

func viewSpec(v exchange.View) string {
	return strings.TrimSuffix(fmt.Sprintf("%s:%s:%s", v.Field, v.Mode, v.Predicate), ":")
}

// Export writes the evidence for the output of Ask, and returns its path.
func (t Trial) Export(ctx context.Context, answer []byte) (string, error) {
	client, err := t.ClientFlags()
	if err != nil {
		return "", err
	}
	evidence := t.Path("evidence.zip")
	if err := os.WriteFile(t.Path("answer.json"), answer, 0o600); err != nil {
		return "", err
	}
	_, err = t.Run(ctx, "", slices.Concat(
		[]string{"ledger", "export", "--of", t.Path("answer.json"), "--out", evidence}, client)...)
	return evidence, err
}

// Certify writes the response certificate of an exchange to a file.
func (t Trial) Certify(ctx context.Context, id string, language lang.Language, path string) error {
	client, err := t.ClientFlags()
	if err != nil {
		return err
	}
	_, err = t.Run(ctx, "", slices.Concat(
		[]string{"ledger", "export", "--certificate", id, "--out", path, "--lang", languageCode(language)}, client)...)
	return err
}

// ClientFlags returns the flags with which a command calls the requester's API.
func (t Trial) ClientFlags() ([]string, error) {
	url, err := t.URL(Requester)
	return []string{"--node", url, "--ca", t.webCA(), "--token-file", t.tokenFile()}, err
}

func (t Trial) webCA() string { return t.Path("ca", "web-ca.pem") }

func (t Trial) tokenFile() string { return t.Path(string(Requester), "trial.token") }
