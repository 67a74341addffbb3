// Package offline builds the pages that officers open from disk: the signer page and the verify page.
//
// Each is one HTML file. It contains a Go program compiled to WebAssembly, which runs in a Web Worker, and a script
// that passes it the user's input and displays its results. No node serves these files.
package offline

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"text/template"

	"xinqiao/exchange/lang"
	"xinqiao/ledger/buildinfo"
)

//go:embed page
var files embed.FS

// Page names an offline page.
type Page string

// The pages.
const (
	Signer Page = "signer"
	Verify Page = "verify"
	// LegacySigner is Signer for Chromium 87 to 96, which compile WebAssembly only if the policy allows eval too.
	LegacySigner Page = "signer-chromium87"
)

// source returns the page whose program, script and texts p has.
func (p Page) source() Page {
	if p == LegacySigner {
		return Signer
	}
	return p
}

// FileName returns the name under which the page is installed.
func (p Page) FileName() string { return "xinqiao-" + string(p) + ".html" }

// Build returns a page. It runs the go command, so the current directory must be inside this module. The compiled
// program is kept in cacheDir, where a later call reuses it if the source is unchanged. The same source and Go version
// give the same bytes.
func Build(ctx context.Context, p Page, cacheDir string) ([]byte, error) {
	program, runtime, err := compile(ctx, p.source(), cacheDir)
	if err != nil {
		return nil, fmt.Errorf("build %s: %w", p.FileName(), err)
	}
	page, err := assemble(p, program, runtime)
	if err != nil {
		return nil, fmt.Errorf("build %s: %w", p.FileName(), err)
	}
	return page, nil
}

// compile returns the page's WebAssembly program and the toolchain's JavaScript runtime for it.
func compile(ctx context.Context, p Page, dir string) (program, runtime []byte, err error) {
	output := filepath.Join(dir, string(p)+".wasm")
	_, err = runGo(ctx, "build", "-trimpath", "-buildvcs=false", "-gcflags=all=-dwarf=false", "-ldflags=-s -w",
		"-o", output, "xinqiao/exchange/internal/oversight/offline/wasm/"+string(p))
	if err != nil {
		return nil, nil, err
	}
	if program, err = os.ReadFile(output); err != nil {
		return nil, nil, err
	}
	root, err := runGo(ctx, "env", "GOROOT")
	if err != nil {
		return nil, nil, err
	}
	runtime, err = os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js"))
	return program, runtime, err
}

func runGo(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "GOWASM=", "GOEXPERIMENT=", "GOFLAGS=", "CGO_ENABLED=0")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", args[0], err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// assemble fills in page/layout.html. All its inputs are part of this module or of the toolchain.
func assemble(p Page, program, runtime []byte) ([]byte, error) {
	source := string(p.source())
	parts := map[string]string{}
	for _, name := range []string{"page.css", "page.js", "worker.js", source + ".js"} {
		b, err := files.ReadFile("page/" + name)
		if err != nil {
			return nil, err
		}
		parts[name] = strings.ReplaceAll(string(b), "\r\n", "\n") // as the HTML parser does before it hashes
	}
	messages, err := catalogue(p.source())
	if err != nil {
		return nil, err
	}
	packed, err := pack(program)
	if err != nil {
		return nil, err
	}
	// The encoder escapes "<", so nothing in it can end the script element.
	data, err := json.Marshal(map[string]any{"messages": messages, "worker": string(runtime) + parts["worker.js"]})
	if err != nil {
		return nil, err
	}
	layout, err := template.ParseFS(files, "page/layout.html", "page/"+source+".html")
	if err != nil {
		return nil, err
	}
	style, script := parts["page.css"], parts["page.js"]+parts[source+".js"]
	values := map[string]any{
		"Policy": policy(p, style, script), "Style": style, "Script": script, "Data": string(data),
		"Program": packed, "Title": messages["title"].ZH, "Version": buildinfo.Version, "Browser": 97,
	}
	switch p {
	case Signer:
		values["Fallback"] = LegacySigner.FileName()
	case LegacySigner:
		values["Legacy"] = true
		values["Browser"] = 87
	}
	var page bytes.Buffer
	err = layout.Execute(&page, values)
	return page.Bytes(), err
}

// catalogue returns the messages of a page, with those that both pages use.
func catalogue(p Page) (map[string]lang.Text, error) {
	frame, _ := fs.Sub(files, "page/i18n/frame") // the names are valid
	own, _ := fs.Sub(files, "page/i18n/"+string(p))
	return lang.Load(frame, own).All()
}

// pack compresses a program and encodes it as base64.
func pack(program []byte) (string, error) {
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, 4) // 5 % larger than the default, in less than half the time
	if err != nil {
		return "", err
	}
	if _, err := w.Write(program); err != nil {
		return "", err
	}
	err = w.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes()), err
}

// policy returns a page's content security policy, which its worker inherits. The verify page can open no connection.
// The signer page cannot know its node in advance, and uses http: only to find out why https: has failed.
func policy(p Page, style, script string) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	connect := "'none'"
	if p.source() == Signer {
		connect = "https: http:"
	}
	eval := "'wasm-unsafe-eval'"
	if p == LegacySigner {
		eval = "'unsafe-eval'"
	}
	return "default-src 'none'; script-src " + hash(script) + " " + eval + "; style-src " + hash(style) +
		"; worker-src blob:; connect-src " + connect + "; form-action 'none'; base-uri 'none'; " +
		"require-trusted-types-for 'script'; trusted-types worker"
}
