package normalize

import (
	"strings"

	"xinqiao/exchange"
)

// DamagedName reports whether an encoding has replaced or garbled a character of a name, as GBK turns 陈𬱖 into 陈?.
func DamagedName(name string) bool {
	return strings.ContainsAny(name, "?？\ufffd") || strings.Contains(name, "&#") || garbled(name)
}

// CheckName refuses a damaged name at a place in a request.
func CheckName(pointer, name string) error {
	if !DamagedName(name) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer,
		Msg:  "a character of the name was replaced by a question mark, or garbled by a wrong encoding",
		Hint: "send the name as on the person's document; store it in UTF-8 or GB 18030, not GBK"}
}
