package normalize_test

import (
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// mentioned is the example of GB 11643.
const mentioned = "11010519491231002X"

func mentions(text, key string, p exchange.Population) bool {
	found := normalize.AppendMentions(nil, text, p)
	return slices.ContainsFunc(normalize.MentionKeys(key), func(k string) bool { return slices.Contains(found, k) })
}

func TestMentions(t *testing.T) {
	const other = "440524188001010014"
	for key, texts := range map[string][]string{
		mentioned: {mentioned, "11010519491231002x", "１１０１０５１９４９１２３１００２ｘ", "11010519491231002×",
			`'="11010519491231002X"`, "110105\u200b19491231\ufeff002X", "110105  1949—12—31\n002 X", "110105491231002",
			"110,105,491,231,002.00", "11010519491231002", "配偶（" + mentioned + "）已迁出", "ID" + mentioned + "A",
			other + "、" + mentioned, other + mentioned, mentioned + other, "13800138000" + mentioned,
			"440524 18800101 0014 110105 19491231 002X 2024", "1 110105491231002 2", "身份证:" + mentioned,
			"110105(19491231)002X", "【110105】（491231）002", "11O1o519491231OO2X", "一一〇一〇五一九四九一二三一〇〇二X",
			"壹壹零壹零伍肆玖壹贰叁壹零零贰", "配偶：一一零一零五四九一二三一零零二", "张三110105491231002", "NO110105491231002"},
		"passport:FRA:12AB34567": {"passport:fr:12ab 34567", "配偶 护照：FRA：12AB34567，已离境", "12ab34567",
			"护照 12AB 34567", "护照No.12-AB-34567 2024"},
		"hk_macao_permit:H12345678": {"回乡证:H1234567801", "配偶H1234567801", "回乡证 H 12345678"},
		"taiwan_permit:01234567":    {"台胞证号码 01234567", "台胞证 O123 4567", "台胞证零一二三四五六七"},
		"91350100M000100Y43":        {"单位91350100m000100y43。", "M000100Y-4"},
	} {
		for _, text := range texts {
			if !mentions(text, key, exchange.Real) || !mentions(text, key, exchange.Synthetic) {
				t.Errorf("%q does not mention %s", text, key)
			}
		}
	}
	if !mentions("110105194912310021", mentioned, exchange.Real) {
		t.Error("a wrong check character hides the person")
	}
	if mentions("passport:DEU:12AB34567", "passport:FRA:12AB34567", exchange.Real) {
		t.Error("another country's passport matches")
	}
	for _, text := range []string{"张三", "2024-03-01T10:20:30Z", "13800138000", "20240301", "110105********002X"} {
		if found := normalize.AppendMentions(nil, text, exchange.Real); found != nil {
			t.Errorf("%q mentions %q", text, found)
		}
	}
}

func FuzzMentions(f *testing.F) {
	f.Add("护照:FRA:1 110105 4912", "1X")
	f.Add("出生证 Z 99O(〇一)", "二三\xffO")
	f.Fuzz(func(t *testing.T, before, after string) {
		if text := before + mentioned + " " + after; !mentions(text, mentioned, exchange.Real) {
			t.Errorf("%q hides the number", text)
		}
	})
}
