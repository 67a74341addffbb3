package command

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/lang"
)

const (
	configDocsFile      = "testdata/config_reference.yaml"
	updateConfigCommand = "go test ./exchange/internal/command -run TestConfigReference -update"
)

// configDocs is the content of configDocsFile.
type configDocs struct {
	Intro    lang.Text
	Sections []configSection
}

type configSection struct {
	Title    lang.Text
	Prefixes []string // every key exists under each prefix; none means the top level
	Keys     []configKey
}

type configKey struct {
	Key         string
	Default     lang.Text
	Description lang.Text `yaml:",inline"`
}

// paths returns the full names of a key of the section.
func (s configSection) paths(k configKey) []string {
	if len(s.Prefixes) == 0 {
		return []string{k.Key}
	}
	var paths []string
	for _, prefix := range s.Prefixes {
		paths = append(paths, prefix+"."+k.Key)
	}
	return paths
}

func TestConfigReference(t *testing.T) {
	t.Parallel()
	raw, err := os.ReadFile(configDocsFile)
	if err != nil {
		t.Fatal(err)
	}
	var docs configDocs
	if err := yaml.UnmarshalWithOptions(raw, &docs, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	types := configTypes("", reflect.TypeFor[host.Config]())
	if problems := docs.check(types); len(problems) > 0 {
		t.Fatalf("%s does not match node.Config:\n%s", configDocsFile, strings.Join(problems, "\n"))
	}
	for code, name := range map[string]string{"en": "configuration.md", "zh": "configuration.zh-CN.md"} {
		path, want := "../../../deploy/docs/reference/"+name, docs.render(newLocale(t, code).Content(), types)
		if *updateReference {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s is stale (read error: %v); run %s", name, err, updateConfigCommand)
		}
	}
}

func TestConfigReferenceFindsMismatches(t *testing.T) {
	t.Parallel()
	type config struct {
		Peers []struct {
			Port int `yaml:"port"`
		} `yaml:"peers"`
	}
	text := lang.Text{ZH: "无", EN: "none"}
	docs := configDocs{Sections: []configSection{{Keys: []configKey{
		{Key: "peers", Default: text, Description: lang.Text{EN: "Other nodes."}},
		{Key: "removed", Default: text, Description: text},
	}}}}
	want := []string{
		"peers needs a description and a default in both languages",
		"peers[].port is not documented",
		"removed does not exist, or is documented twice",
	}
	if got := docs.check(configTypes("", reflect.TypeFor[config]())); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// configTypes returns the type of every YAML key below path, by full name. "[]" stands for a list element and "*" for
// a map key.
func configTypes(path string, t reflect.Type) map[string]string {
	types := map[string]string{}
	switch t.Kind() {
	case reflect.Pointer:
		return configTypes(path, t.Elem())
	case reflect.Slice:
		return configTypes(path+"[]", t.Elem())
	case reflect.Map:
		return configTypes(path+".*", t.Elem())
	case reflect.Struct:
		for field := range t.Fields() {
			name, options, _ := strings.Cut(field.Tag.Get("yaml"), ",")
			if !field.IsExported() || name == "-" {
				continue
			}
			if name == "" {
				name = strings.ToLower(field.Name)
			}
			key := path
			if !strings.Contains(options, "inline") {
				key = strings.TrimPrefix(path+"."+name, ".")
				types[key] = configTypeName(field.Type)
			}
			maps.Copy(types, configTypes(key, field.Type))
		}
	}
	return types
}

func configTypeName(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t == reflect.TypeFor[exchange.Mode]():
		return "string"
	case t.Kind() == reflect.Pointer:
		return configTypeName(t.Elem())
	case t.Kind() == reflect.Slice:
		return "list(" + configTypeName(t.Elem()) + ")"
	case t.Kind() == reflect.Map:
		return "map(" + configTypeName(t.Elem()) + ")"
	case t.Kind() == reflect.Struct:
		return "object"
	case zero.CanInt() || zero.CanUint():
		return "integer"
	case zero.CanFloat():
		return "number"
	default:
		return t.Kind().String()
	}
}

// check lists the differences between the documented keys and the existing ones.
func (d configDocs) check(types map[string]string) []string {
	var problems []string
	undocumented := maps.Clone(types)
	for _, s := range d.Sections {
		for _, k := range s.Keys {
			for _, path := range s.paths(k) {
				if _, ok := undocumented[path]; !ok {
					problems = append(problems, path+" does not exist, or is documented twice")
				}
				if slices.Contains([]string{k.Description.EN, k.Description.ZH, k.Default.EN, k.Default.ZH}, "") {
					problems = append(problems, path+" needs a description and a default in both languages")
				}
				delete(undocumented, path)
			}
		}
	}
	for path := range undocumented {
		problems = append(problems, path+" is not documented")
	}
	slices.Sort(problems)
	return problems
}

func (d configDocs) render(l lang.Language, types map[string]string) string {
	location := lang.Text{ZH: "以下配置项位于：", EN: "These keys go under:"}
	header := lang.Text{ZH: "| 配置项 | 类型 | 默认值 | 说明 |", EN: "| Key | Type | Default | Description |"}
	var page strings.Builder
	fmt.Fprintf(&page, "%s\n<!-- Generated by: %s -->\n", d.Intro.In(l), updateConfigCommand)
	for _, s := range d.Sections {
		fmt.Fprintf(&page, "\n## %s\n\n", s.Title.In(l))
		if len(s.Prefixes) > 0 {
			fmt.Fprintf(&page, "%s\n\n- `%s`\n\n", location.In(l), strings.Join(s.Prefixes, "`\n- `"))
		}
		fmt.Fprintf(&page, "%s\n| --- | --- | --- | --- |\n", header.In(l))
		for _, k := range s.Keys {
			fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n",
				k.Key, types[s.paths(k)[0]], k.Default.In(l), k.Description.In(l))
		}
	}
	return page.String()
}
