package verify

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"
)

func inUTF16(order binary.AppendByteOrder, text string) (file []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		file = order.AppendUint16(file, unit)
	}
	return file
}

// A savedTrust is a trust file as a program may save it, with the cause for which it is refused, if any.
type savedTrust struct {
	file  []byte
	cause string
}

func savedTrusts(t *testing.T, trust Trust) map[string]savedTrust {
	t.Helper()
	trust.Members = append([]Member{}, trust.Members...)
	trust.Members[0].Name = "公安𠮷"
	clean := encodedTrust(t, trust)
	var members map[string]json.RawMessage
	if err := json.Unmarshal(clean, &members); err != nil {
		t.Fatal(err)
	}
	sorted, err := json.Marshal(members)
	if err != nil {
		t.Fatal(err)
	}
	const mark = "\ufeff"
	text := mark + strings.ReplaceAll(string(clean), "\n", "\r\n")
	wide := inUTF16(binary.LittleEndian, text)
	twice := strings.Replace(text, `"quorum"`, `"quorum": 1, "quorum"`, 1)
	return map[string]savedTrust{
		"clean":             {clean, ""},
		"UTF-8 with a mark": {[]byte(text), ""},
		"UTF-16 LE":         {wide, ""},
		"UTF-16 BE":         {inUTF16(binary.BigEndian, text), ""},
		"UTF-16, no mark":   {wide[2:], "UTF-16"},
		"UTF-16, cut":       {wide[:len(wide)-1], "damaged"},
		"half a pair":       {bytes.Replace(wide, []byte{0x42, 0xd8}, nil, 1), "damaged"},
		"two marks":         {[]byte(mark + text), "invalid character"},
		"two marks, UTF-16": {inUTF16(binary.LittleEndian, mark+text), "invalid character"},
		"two quorums":       {inUTF16(binary.LittleEndian, twice), "duplicated"},
		"GBK":               {bytes.Replace(clean, []byte("公安"), []byte("\xb9\xab\xb0\xb2"), 1), "GBK"},
		"keys sorted":       {sorted, "fields were reordered"},
	}
}

func TestTrustFileSavedByAnotherProgram(t *testing.T) {
	t.Parallel()
	files := savedTrusts(t, newWorld(t).trust())
	want, err := ParseTrust(files["clean"].file)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range files {
		got, err := ParseTrust(c.file)
		if c.cause == "" && (err != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		if c.cause != "" && (reason(err) != ReasonTrust || !strings.Contains(err.Error(), c.cause)) {
			t.Errorf("%s: %v, want the cause %q", name, err, c.cause)
		}
	}
}
