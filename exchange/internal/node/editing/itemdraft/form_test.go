package itemdraft

import (
	"fmt"
	"maps"
	"net/url"
	"testing"
)

func TestForm(t *testing.T) {
	form, err := NewForm(t.Context(), newRequest(t, listRegister), t.TempDir())
	check(t, err)
	_, guessed := form.Guess()
	if _, err := form.Check(t.Context(), guessed); fmt.Sprint(err) != "fields: " {
		t.Errorf("before any column is chosen: %v", err)
	}
	for _, name := range []string{"shared-2", "shared-3", "shared-4"} {
		guessed.Set(name, "yes")
	}
	for change, want := range map[string]string{
		"":                     "&{jiao_fei_yue_fen 20} [] 0",
		"key=":                 "<nil> [] 1",
		"sum=4&least=5":        "&{jiao_fei_yue_fen 20} [sum(amount)>=5] 0",
		"period=3&unit=months": "&{jiao_fei_yue_fen 20} [] 0",

		"role-1=": "role: 身份证号", "role-1=other": "no-subject: ", "label-2=": "column: 姓名", "modes-2=x": "column: 姓名",
		"type-2=file": "column: 姓名", "codes-4=1": "codes: 金额", "key=1": "field: key", "most=0": "field: key",
		"sum=2&least=5": "field: sum", "key=&count=0": "field: count", "key=&period=3&unit=months": "params: ",
		"issuedCodes=1": "issuedCodes: ", "date-order=x": "field: date-order",
	} {
		answers := maps.Clone(guessed)
		changed, _ := url.ParseQuery(change)
		maps.Copy(answers, changed)
		report, err := form.Check(t.Context(), answers)
		got := fmt.Sprint(err)
		if e := form.d.entry; err == nil {
			got = fmt.Sprint(e.Rows, e.Fields[2].Predicates, report.Duplicates)
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", change, got, want)
		}
	}
}

func TestFormChecksNamesUnlessNoColumnHasThem(t *testing.T) {
	form, err := NewForm(t.Context(), newRequest(t, testRegister), t.TempDir())
	check(t, err)
	_, answers := form.Guess()
	answers.Set("shared-4", "yes")
	for column, want := range map[string]string{"": "name [compare]", "2": "name [compare]", "none": " []"} {
		answers.Set("name-column", column)
		_, err := form.Check(t.Context(), answers)
		check(t, err)
		name, _ := form.d.entry.Field(form.d.entry.NameField)
		if got := fmt.Sprint(name.Name, " ", name.Modes); got != want {
			t.Errorf("name-column %q: got %q, want %q", column, got, want)
		}
	}
}
