//go:build e2e

package command

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// callEndpoints runs the printed curl commands with each sample.
func (s sandbox) callEndpoints(t *testing.T) {
	if !installed("curl") {
		t.Skip("curl is not installed")
	}
	if len(s.curls) != 2 {
		t.Fatalf("want a command for each of two endpoints, got %q", s.curls)
	}
	sh := terminal{t, t.TempDir()}
	plain := func(sample string) string { return strings.Replace(s.curls[0], "allowed.json", sample+".json", 1) }
	old := func(sample string) string { return strings.Replace(s.curls[1], "allowed.json", sample+".json", 1) }
	sh.expect(plain("allowed"), `"outcome":"allowed"`, `"spouse_name":"李浩然"`)
	sh.expect(plain("no-value"), `"outcome":"allowed"`, `"spouse_name":null`)
	sh.expect(plain("no-record"), `"outcome":"no_record"`)
	sh.expect("!"+plain("denied")+" --fail-with-body", "XQ-DENY-OPERATOR")
	sh.expect(old("allowed"), `"code": "0"`, `"poxm": "李浩然"`)
	sh.expect(old("no-record"), `"code": "1"`)
	sh.expect("!"+old("denied")+" --fail-with-body", `"code": "9"`)
}

// runGeneratedClient generates a client from the node's document of its endpoints, and uses it unchanged.
func (s sandbox) runGeneratedClient(t *testing.T) {
	if !installed("go") {
		t.Skip("go is not installed")
	}
	script, err := os.ReadFile("../../../.ci/generate") // it pins the generator and its runtime
	if err != nil {
		t.Fatal(err)
	}
	module := regexp.MustCompile(`(?s)<<'MOD'\n(.*\n)MOD\n`).FindSubmatch(script)[1]
	generator := regexp.MustCompile(`\S+/oapi-codegen@\S+`).Find(script)
	contract, err := json.Marshal(s.send(t, http.MethodGet, "/api/v1/endpoints/openapi.json", "", "", http.StatusOK))
	if err != nil {
		t.Fatal(err)
	}
	sh := terminal{t, t.TempDir()}
	if err := os.CopyFS(sh.dir, os.DirFS("testdata/generated")); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(sh.dir, "go.mod"), string(module))
	writeFile(t, filepath.Join(sh.dir, "openapi.json"), string(contract))
	sh.expect("go run " + string(generator) + " -generate types,client -package main -o api.go openapi.json\n" +
		"go build -mod=mod -o caller .")
	call := func(sample string) string {
		return "./caller " + s.url + " " + s.dir + " < " + filepath.Join(s.dir, "endpoint-"+sample+".json")
	}
	sh.expect(call("allowed"), "allowed: registered in 20", "spouse 李浩然")
	sh.expect(call("no-value"), "no spouse")
	sh.expect(call("no-record"), "no_record")
	sh.expect(call("denied"), "status 403: XQ-DENY-OPERATOR")
}
