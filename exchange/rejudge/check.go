package rejudge

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
	"xinqiao/policy/profile"
)

// Check is [verify.Check] with a trust file's content and with this package's judge. It is the whole check of xqverify
// and of the offline verify page. progress may be nil.
func Check(file io.ReaderAt, size int64, trustFile []byte, progress func(done, total uint64)) (verify.Report, error) {
	return CheckWith(file, size, trustFile, verify.Options{Progress: progress})
}

// CheckWith is [Check] with options. It ignores their Judge and Responses.
func CheckWith(file io.ReaderAt, size int64, trustFile []byte, o verify.Options) (verify.Report, error) {
	o.Evaluator = New()
	o.Responses = ReadResponse
	trust, err := verify.ParseTrust(trustFile)
	if f, ok := errors.AsType[*verify.Failure](err); ok {
		return verify.Report{Reason: f.Reason, Detail: f.Err.Error()}, err
	} else if err != nil {
		return verify.Report{}, err
	}
	return verify.Check(file, size, trust, o)
}

// Text returns the report in Chinese ("zh") or English ("en"), followed by the meanings of its denial codes. The
// meanings come from this program and are not proven.
func Text(r verify.Report, language string) string {
	explained := map[exchange.Code]bool{}
	var meanings strings.Builder
	for _, f := range r.Entries {
		if f.Detail == nil {
			continue
		}
		for _, code := range f.Detail.Reasons {
			if meaning, _, _ := policy.Explain(profile.Profile{}, code, language); meaning != "" && !explained[code] {
				fmt.Fprintf(&meanings, "  %s: %s\n", code, meaning)
			}
			explained[code] = true
		}
	}
	if meanings.Len() == 0 {
		return r.Text(language)
	}
	heading := lang.Text{ZH: "\n拒绝理由说明\n", EN: "\nDenial codes\n"}
	return r.Text(language) + heading.In(lang.Of(language)) + meanings.String()
}
