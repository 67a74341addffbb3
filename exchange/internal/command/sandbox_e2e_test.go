//go:build e2e

package command

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"xinqiao/exchange/internal/command/internal/cli"
)

// TestSandbox: each sample brings about what it says, which the sandbox checks before it prints its address, and the
// examples of the API reference work.
func TestSandbox(t *testing.T) {
	t.Parallel()
	s := startSandbox(t)
	doc, err := openapi3.NewLoader().LoadFromFile("../../api/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("missing parts of a consent", func(t *testing.T) { s.omitFromConsent(t, doc) })
	t.Run("examples", func(t *testing.T) { s.sendExamples(t, doc) }) // they withdraw that consent
	t.Run("pending", s.askPending)
	t.Run("endpoints", s.callEndpoints)
	t.Run("client from the OpenAPI document", s.runGeneratedClient)
}

type sandbox struct {
	dir, url, token string
	client          *http.Client
	curls           []string // the printed commands that call its endpoints
}

func startSandbox(t *testing.T) sandbox {
	s := sandbox{dir: filepath.Join(t.TempDir(), "s")}
	cmd := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "sandbox", "--dir", s.dir)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = io.Copy(io.Discard, out)
		_ = cmd.Wait() // it reports the cancelled context
	})
	var printed string
	for lines := bufio.NewScanner(out); !strings.Contains(printed, "\nOpenAPI: ") && lines.Scan(); {
		printed += lines.Text() + "\n"
		if strings.HasPrefix(lines.Text(), "curl ") {
			s.curls = append(s.curls, lines.Text())
		}
		if url, ok := strings.CutSuffix(lines.Text(), "/docs"); ok {
			s.url = url
		}
	}
	if s.url == "" {
		t.Fatalf("the sandbox did not start:\n%s", printed)
	}
	pool, err := cli.ReadPool(filepath.Join(s.dir, "web-ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	s.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	s.token = strings.TrimSpace(s.file(t, "zhujian/token"))
	return s
}

func (s sandbox) file(t *testing.T, name string) string {
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// send makes one call, and requires the status. prefer may be empty.
func (s sandbox) send(t *testing.T, method, path, body, prefer string, status int) (response map[string]any) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, s.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header = http.Header{"Authorization": {"Bearer " + s.token}, "Content-Type": {"application/json"},
		"Idempotency-Key": {rand.Text()}, "Prefer": {prefer}}
	got, err := s.client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Body.Close()
	if err := json.NewDecoder(got.Body).Decode(&response); err != nil || got.StatusCode != status {
		t.Fatalf("%s %s: status %d, want %d: %v %v", method, path, got.StatusCode, status, response, err)
	}
	return response
}

// exampleBody encodes an example with an expiry that is still ahead, as /docs shows it.
func exampleBody(t *testing.T, example any) string {
	var text bytes.Buffer
	if err := json.NewEncoder(&text).Encode(example); err != nil {
		t.Fatal(err)
	}
	expiry := `"notAfter":"` + time.Now().UTC().AddDate(0, 0, 14).Format(time.RFC3339) + `"`
	return regexp.MustCompile(`"notAfter":"[^"]*"`).ReplaceAllString(text.String(), expiry)
}

func (s sandbox) sendExamples(t *testing.T, doc *openapi3.T) {
	operations, methods := map[any]*openapi3.Operation{}, map[any]string{}
	for _, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			operations[op.OperationID] = op
			methods[op.OperationID] = method
		}
	}
	steps := doc.Extensions["x-examples"].([]any)
	if len(steps) < 20 {
		t.Errorf("only %d operations have examples", len(steps))
	}
	ids := exampleIDs{}
	for _, entry := range steps {
		step := entry.(map[string]any)
		op, body := operations[step["operation"]], ""
		if op.RequestBody != nil {
			body = exampleBody(t, op.RequestBody.Value.Content["application/json"].Example)
		}
		status, want := exampleResponse(op)
		got := s.send(t, methods[op.OperationID], ids.in(step["url"].(string)), ids.in(body), "", status)
		ids.compare(t, op.OperationID, want, got)
	}
}

func exampleResponse(op *openapi3.Operation) (status int, example any) {
	for code, response := range op.Responses.Map() {
		for _, media := range response.Value.Content {
			if media.Example != nil {
				status, _ = strconv.Atoi(code) // 0 fails the call
				return status, media.Example
			}
		}
	}
	return 0, nil
}

// exampleIDs maps the ids in the example responses so far to those that the sandbox returned in their place.
type exampleIDs map[string]string

// in replaces the ids that are a whole JSON string or path segment.
func (ids exampleIDs) in(text string) string {
	return regexp.MustCompile(`["/][0-9a-f]+\b`).ReplaceAllStringFunc(text, func(found string) string {
		if id, ok := ids[found[1:]]; ok {
			return found[:1] + id
		}
		return found
	})
}

// compare requires every field of an example in the real response, and the same outcomes. It notes the ids.
func (ids exampleIDs) compare(t *testing.T, path string, want, got any) {
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for name, value := range want {
			ids.compare(t, path+"/"+name, value, object[name])
		}
	case []any:
		list, _ := got.([]any)
		if len(list) < len(want) {
			t.Errorf("%s: got %v, want %v", path, got, want)
			return
		}
		for i := range want {
			ids.compare(t, path+"/"+strconv.Itoa(i), want[i], list[i])
		}
	default:
		name := path[strings.LastIndex(path, "/")+1:]
		exact := slices.Contains([]string{"outcome", "state", "status", "ready", "value", "basis", "hash"}, name)
		if got == nil && want != nil || exact && got != want {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
		if name == "id" || name == "root" || name == "index" {
			ids[fmt.Sprint(want)] = fmt.Sprint(got)
		}
	}
}

func (s sandbox) omitFromConsent(t *testing.T, doc *openapi3.T) {
	const path = "/api/v1/authorities"
	example := doc.Paths.Find(path).Post.RequestBody.Value.Content["application/json"].Example.(map[string]any)
	for name := range example {
		body := maps.Clone(example)
		delete(body, name)
		problem := s.send(t, http.MethodPost, path, exampleBody(t, body), "", http.StatusBadRequest)
		if !strings.HasPrefix(fmt.Sprint(problem["pointer"]), "/"+name) {
			t.Errorf("without %s: %v", name, problem)
		}
		if name == "evidence" && !strings.Contains(fmt.Sprint(problem["detail"]), "send a list with the SM3 hash") {
			t.Errorf("the error does not say what to send: %v", problem)
		}
	}
}

func (s sandbox) askPending(t *testing.T) {
	const path = "/api/v1/exchanges"
	pending := s.send(t, http.MethodPost, path, s.file(t, "pending.json"), "respond-async", http.StatusAccepted)
	location := fmt.Sprint(path, "/", pending["id"])
	if got := s.send(t, http.MethodGet, location, "", "", http.StatusAccepted); got["outcome"] != "undecided" {
		t.Errorf("polling gives %v", got)
	}
	s.send(t, http.MethodDelete, location, "", "", http.StatusOK)
}
