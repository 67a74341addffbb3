package everyday

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestSearch(t *testing.T) {
	titles := map[string]string{ // each with the searches that find only it
		"社会保险参保缴费信息": "社保缴费/缴费，社保/社保卡/养老金", "婚姻登记信息": "结婚证/离婚证/结婚\u200b登记", "常住人口信息": "户口/户口本/我要查户口证明",
		"最低生活保障证": "低保/低保户", "不动产权证书": "房产证/房本", "个税记录": "个税/个人所得税", "出生医学证明": "出生证",
		"公民身份号码": "身份证/身份证号", "民政": "民政局", "基本医疗保险": "医保/医保卡", "住房公积金缴存明细": "公积金/公积金明细",
		"机动车驾驶证": "驾照", "市场主体登记": "营业执照", "残疾人证": "残疾证", "市住房和城乡建设委员会": "住建局/住建委",
		"Tax Record": "ＴＡＸ\u3000rec", "": "社保 婚姻/社保罚款/局/(.*",
	}
	for wanted, searches := range titles {
		for search := range strings.SplitSeq(searches, "/") {
			for title := range titles {
				found := len(Parse(search).Without(title)) == 0
				if found != (title == wanted && title != "") {
					t.Errorf("%s finds %q: %t", search, title, found)
				}
			}
		}
	}
}

// FuzzParse checks that synonyms only ever add results.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", "民政局 低保证明", "Ａ\u200b局", strings.Repeat("社保", 11), table} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if missing := Parse(text).Without("<" + text + ">"); len(missing) > 0 && utf8.ValidString(text) {
			t.Errorf("%q does not find itself: %q", text, missing)
		}
	})
}
