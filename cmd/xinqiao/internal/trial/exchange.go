package trial

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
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

func viewSpec(v exchange.View) string {
	return strings.TrimSuffix(fmt.Sprintf("%s:%s:%s", v.Field, v.Mode, v.Predicate), ":")
}

// Ask registers the subject's consent for a new case, and requests the views as the requester. It returns the output of
// xinqiao ask, also if the request was denied.
func (t Trial) Ask(ctx context.Context, item exchange.Item, views []exchange.View, params exchange.Params,
	s exchange.Subject) ([]byte, error) {
	client, err := t.ClientFlags()
	if err != nil {
		return nil, err
	}
	number := "TRIAL-" + rand.Text()[:8]
	register := []string{"consent", "register", "--provider", string(Holder), "--subject-file", "-",
		"--matter", matter, "--purpose", Purpose, "--case", number, "--officer", "op-1", "--officer", "op-2",
		"--evidence", t.Placeholder(), "--get", "id"}
	if s.Kind == exchange.Organisation {
		if err := t.writeRepresentative(t.Path("form.json")); err != nil {
			return nil, err
		}
		register = append(register, "--organisation", "--form", t.Path("form.json"))
	}
	for _, v := range views {
		register = append(register, "--view", string(item)+":"+viewSpec(v))
	}
	ask := []string{"ask", "-"}
	for name, value := range params {
		register = append(register, "--param", string(item)+":"+name+"="+value)
		ask = append(ask, "--param", name+"="+value)
	}
	consent, err := t.Run(ctx, s.ID, slices.Concat(register, client)...)
	if err != nil {
		return nil, err
	}
	request, err := json.Marshal(map[string]any{"holder": Holder, "item": item, "fields": views,
		"subject": map[string]any{"kind": s.Kind, "id": s.ID}, "purpose": Purpose, "matter": matter, "case": number,
		"operator": "op-1", "authority": strings.TrimSpace(string(consent))})
	if err != nil {
		return nil, err
	}
	return t.Run(ctx, string(request), slices.Concat(ask, client)...)
}

// writeRepresentative writes the form that names who consents for an organisation: a person of a district that does not
// exist.
func (t Trial) writeRepresentative(path string) error {
	population, err := t.Population()
	if err != nil {
		return err
	}
	const digits = "99010219800101001"
	id := digits + string(exchange.CitizenCheck(digits))
	if population == exchange.Synthetic {
		id = digits + string(exchange.CitizenCheck(digits[:16]+"2"))
	}
	papers := gm.Emmansun().Sum([]byte(placeholder))
	const form = `{"representative": {"subject": {"kind": "person", "id": %q}, "evidence": ["%x"]}}`
	return os.WriteFile(path, fmt.Appendf(nil, form, id, papers[:]), 0o600)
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

// ClientFlags returns the flags with which a command calls the requester's API.
func (t Trial) ClientFlags() ([]string, error) {
	url, err := t.URL(Requester)
	return []string{"--node", url, "--ca", t.Path("ca", "web-ca.pem"),
		"--token-file", t.Path(string(Requester), "trial.token")}, err
}
