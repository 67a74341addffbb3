package fileedit

import (
	"strings"
	"testing"
)

// The templates of an endpoint have lines that look like comments, keys and entries of lists.
func TestEditsKeepTemplates(t *testing.T) {
	t.Parallel()
	const endpoints = `  endpoints:
  - name: old
    matter: 000725001000
    request: '{"sfzh": "{subject}"}'
    allowed: |
      <r>
      # sources:

      - id: 张三  
      </r>
`
	for _, rest := range []string{"", "operators:\n- {id: a}\nsources:\n  tables: {dir: x}\n"} {
		for _, newline := range []string{"\n", "\r\n"} {
			text := "systems:\n- name: counter\n  scopes: [exchange]\n" + endpoints + rest
			text = strings.ReplaceAll(text, "\n", newline)
			for _, path := range []string{"sources.tables.dir", "systems.0.scopes", "systems.0.rate", "operators"} {
				edited, err := Set([]byte(text), strings.Split(path, "."), "new")
				if err != nil || !strings.Contains(string(edited), strings.ReplaceAll(endpoints, "\n", newline)) {
					t.Errorf("set %s: %v\n%s", path, err, edited)
				}
			}
		}
	}
}
