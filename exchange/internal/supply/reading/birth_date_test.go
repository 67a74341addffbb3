package reading

import "testing"

func TestIsBirthDate(t *testing.T) {
	for title, want := range map[string]bool{
		"出生日期": true, "出生日期（年月日）": true, "学生出生日期": true, "新生儿出生时间": true, "Date of birth": true,
		"birth_date": true, "_CSRQ": true, "/data/birthday": true,
		"配偶出生日期": false, "子女出生日期": false, "母亲生日": false, "/guardian/birthday": false,
		"spouse_birth_date": false, "出生地": false, "出生年月": false, "出生证签发日期": false, "": false,
	} {
		if got := IsBirthDate(title); got != want {
			t.Errorf("%q: got %t", title, got)
		}
	}
}
