package command

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestSourceTrial(t *testing.T) {
	t.Parallel()
	id := demo.Wife().ID
	response := `<r><code>0</code><row id="` + id + `"><date>20170520</date><type>1</type><name>测三</name></row></r>`
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("id") == id {
			fmt.Fprint(w, response)
		} else {
			fmt.Fprint(w, "<r><code>1</code></r>")
		}
	}))
	t.Cleanup(srv.Close)
	config := nodetest.Bootstrap(t).Site(demodata.Minzheng).Config
	original, err := os.ReadFile(config)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, config, string(original)+`
sources:
  registry:
    service:
      url: `+srv.URL+`
      plain_http: true
      none: {/r/code: "1"}
      items:
        civil/marriage-history:
          about: person
          never_pages: true
          path: /search
          form: {id: "{subject}"}
          record: /r/row
          subject: /@id
          fields: {registered_on: /date, event: /type, spouse_name: /name, registry: /office}
          optional: [registry]
`)
	check := func(stdin string, args ...string) (string, error) {
		out, _, err := runHere(t, stdin, append([]string{"source", "check", "--config", config, "--item",
			string(demodata.MarriageHistory)}, args...)...)
		return strings.Join(strings.Fields(out), " "), err
	}
	for _, c := range []struct{ stdin, flags, want string }{
		{id + "\r\n", "", "registered_on /date 99999999 9999-99-99 event /type 9 9 spouse_name /name ** **"},
		{id, "-o json", `"raw": "99999999"`},
		{id, "--show-values", "20170520 2017-05-20 event /type 1 1 spouse_name /name 测三 测三 registry /office (absent)"},
		{demo.Husband().ID, "", "no_record (pages 1, rows 0)"},
	} {
		out, err := check(c.stdin, strings.Fields("--subject-file - "+c.flags)...)
		if err != nil || !strings.Contains(out, c.want) || strings.Contains(out, id) ||
			c.flags != "--show-values" && strings.ContainsAny(out, "测7") {
			t.Errorf("%s: %v: %s", c.flags, err, out)
		}
	}

	saved := filepath.Join(t.TempDir(), "saved.xml")
	writeFile(t, saved, strings.Replace(response, "20170520", "03/04/2017", 1))
	var trial service.Trial
	out, err := check("", "--response", saved, "-o", "json", "--show-values")
	if err == nil || json.Unmarshal([]byte(out), &trial) != nil || trial.Outcome != service.TrialFailed ||
		trial.Rows[0][0].Raw != "03/04/2017" || !strings.Contains(trial.Rows[0][0].Error, "date_order") ||
		trial.Rows[0][2].Value != "测三" {
		t.Errorf("a saved response with a bad date: %v: %s", err, out)
	}
	if _, err := check(""); err == nil || !strings.Contains(err.Error(), "a trial needs") {
		t.Errorf("without a subject: %v", err)
	}

	t.Run("a search by name", func(t *testing.T) { checkSearchByName(t, config, string(original), srv.URL) })
}

// checkSearchByName: without wrong_name, source check and doctor warn, and source check still succeeds.
func checkSearchByName(t *testing.T, config, original, url string) {
	var fields []string
	for _, f := range demodata.Catalogue(demodata.Minzheng)[0].Fields {
		fields = append(fields, fmt.Sprintf("%s: /%[1]s", f.Name))
	}
	original += `
sources:
  registry:
    service:
      url: ` + url + `
      plain_http: true
      none: {/r/code: "1"}
      items:
        civil/marriage-record:
          about: person
          path: /search
          form: {id: "{subject}", name: "{subject.name}"}
          record: /r/row
          subject: /@id
          fields: {` + strings.Join(fields, ", ") + `}
          `
	for setting, warns := range map[string]bool{"": true, `wrong_name: {/r/code: "2"}`: false} {
		writeFile(t, config, original+setting)
		out, _, err := runHere(t, "", "source", "check", "--config", config)
		if err != nil || strings.Contains(out, "warning: absence cannot be certified") != warns {
			t.Errorf("with %q: %v: %s", setting, err, out)
		}
		out, _, _ = runHere(t, "", "doctor", "--config", config, "--lang", "en") // it fails because no node runs
		if strings.Contains(out, "warn  source registry absence cannot be certified") != warns {
			t.Errorf("with %q: doctor: %s", setting, out)
		}
	}
}
