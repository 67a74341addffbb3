package reading

import "regexp"

// birthDateWord matches the end of a folded title.
var birthDateWord = regexp.MustCompile(`的?(?:出生(?:日期|时间|年月日)|生日)$|` +
	`(?:birth(?:day|date)|dateofbirth|bornon|csrq|aac006)$|^dob$`)

// IsBirthDate reports whether a title is that of the subject's own date of birth, and not of a relative's.
func IsBirthDate(title string) bool {
	if isThirdParty(fold(title)) && lastName(title) != title { // a path such as /guardian/birthday
		return false
	}
	word := headword(title)
	role := birthDateWord.ReplaceAllString(word, "")
	return role != word && (role == "" || role == "新生儿" || role == "婴儿" || isOwn(role))
}
