package audit_test

import (
	"testing"

	"xinqiao/exchange/internal/core/audit"
)

func TestCleanTextRefusesDocumentNumbers(t *testing.T) {
	for text, refused := range map[string]bool{
		"当事人证件H12345678已核对": true, "出生证Ｚ９９００００００１": true, "card kaz110090123105": true,
		"passport:FRA:12AB34567": true, "护照号码：12AB34567": true, "台胞证 07257456": true, "护照EA1234567": true,
		"已核对护照原件": false, "20261201 的办件 ZJ-2026-0417": false, "办件 ZJ-A202600001": false,
	} {
		if _, fault := audit.CleanText(text, 100); (fault == audit.Identifier) != refused {
			t.Errorf("%q: %q", text, fault)
		}
	}
}
