package command

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// complainAboutCentre has the centre request the wife's data, and the wife complain. It returns the complaint's id.
func complainAboutCentre(t *testing.T, c *nodetest.Cluster) string {
	a, err := c.Clients[demodata.Renshe].Ask(t.Context(), "snooping-0001", exchange.Question{Holder: demodata.Minzheng,
		Item: demodata.MarriageRecord, Subject: demo.Wife(), Purpose: demodata.StoryPurpose, Matter: demo.StoryMatter,
		Case: "RS-1", Operator: "op-0417", Views: []exchange.View{{Field: "marital_status", Mode: exchange.Value}}})
	if err != nil {
		t.Fatal(err)
	}
	var got struct{ Data struct{ Token, ID string } }
	for _, post := range [][2]string{
		{"/login", fmt.Sprintf(`{"method": "demo", "subject": %q}`, demo.Wife().ID)},
		{fmt.Sprintf("/accesses/%d/complaint", a.Receipt.Index), `{"text": "我没有\n申请过"}`},
	} {
		req, err := http.NewRequest(http.MethodPost, c.Portal+"/api/v1"+post[0], strings.NewReader(post[1]))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+got.Data.Token)
		res, err := c.HTTP.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if err := json.NewDecoder(res.Body).Decode(&got); err != nil || res.StatusCode != http.StatusOK {
			t.Fatalf("POST %s: %s, %v", post[0], res.Status, err)
		}
	}
	return got.Data.ID
}

func checkComplaintCommands(t *testing.T, c *nodetest.Cluster) {
	id, dir := complainAboutCentre(t, c), t.TempDir()
	export, answer := filepath.Join(dir, "complaints.json"), filepath.Join(dir, "answer.xq")
	keysIn := func(dir string) string {
		return fmt.Sprintf(" --keyring %s/keys.xq --passphrase-file %[1]s/passphrase", dir)
	}
	centre, authority := " --config "+c.Site(demodata.Renshe).Config, keysIn(filepath.Join(c.Dir, "authority"))
	read := "read " + export + " --enc-cert " + filepath.Join(c.Dir, "authority", "enc.pem")
	for _, step := range []struct{ command, prints, fails string }{
		{command: "export --out " + export + centre},
		{command: read + authority, prints: demo.Wife().ID},
		{command: read + authority, prints: "  我没有\n  申请过\n"},
		{command: read + keysIn(c.NodeDir(demodata.Renshe)), fails: "decrypt complaint"},
		{command: "answer " + id + " --text 属实 --out " + answer + authority, fails: "upheld"},
		{command: "answer " + id + " --upheld=true --text 属实 --out " + answer + authority},
		{command: "submit " + export + centre, fails: "not an answer"},
		{command: "submit " + answer + centre, prints: id},
		{command: "export --out -" + centre, prints: "[]"},
	} {
		out, _, err := runHere(t, "", strings.Fields("complaint "+step.command)...)
		if (err != nil) != (step.fails != "") || !strings.Contains(fmt.Sprint(err), step.fails) ||
			!strings.Contains(out, step.prints) {
			t.Errorf("%+v: %v\n%s", step, err, out)
		}
	}
}
