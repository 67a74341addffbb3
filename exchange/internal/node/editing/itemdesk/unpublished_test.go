package itemdesk

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
)

func TestSignerSeesTheReadingOfAnItemThatIsOnlyOnFile(t *testing.T) {
	t.Chdir(t.TempDir())
	const export = "身份证号,金额\n990102198808080037,5\n"
	sum := gm.Emmansun().Sum([]byte(export))
	for name, content := range map[string]string{"a.csv": export, "a.csv.sm3": fmt.Sprintf("%x", sum[:]), "node.yaml": `
{department: minzheng, population: synthetic, genesis: g, data: ., keyring: k, sign_cert: s, enc_cert: e, rules: r,
 listen: {raft: "127.0.0.1:1", peer: "127.0.0.1:2", web: "127.0.0.1:3"}, web: {cert: c, key: k}, catalogue: c, vault: v,
 sources: {exports: {tables: {dir: ., items: {
   civil/relief: {about: person, file: a.csv, subject: 身份证号, fields: {amount: 金额}}}}}}}`} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cfg, err := host.Load("node.yaml")
	if err != nil {
		t.Fatal(err)
	}
	reader := unpublished{&Desk{Config: Config{Host: &host.Host{Config: cfg, Options: host.Options{Clock: time.Now}}}}}
	for item, want := range map[exchange.Item]bool{"civil/relief": true, "civil/other": false} {
		summary := reader.UnpublishedReading(t.Context(), exchange.CatalogueItem{Item: item, Holder: "minzheng",
			Fields: []exchange.CatalogueField{{Name: "amount", Type: "number"}}})
		if strings.Contains(fmt.Sprint(summary), "“身份证号”列是当事人本人的号码") != want {
			t.Errorf("%s: %v", item, summary)
		}
	}
}
