package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/simplifiedchinese"

	"xinqiao/exchange/source/internal/document"
	"xinqiao/exchange/source/internal/session"
)

// maxFailureText is how much of a failed login's response is searched for its cause.
const maxFailureText = 64 << 10

var errLoginOutage = errors.New("the login is unavailable")

// Few services follow RFC 6749, section 5.2, so their wording counts too. It decides only how long logins pause.
var (
	rejectionWords = regexp.MustCompile(`(?i)invalid_(client|grant|scope|request)|unauthorized_client|` +
		`(invalid|wrong|bad|incorrect)[\w ]{0,16}(password|secret|credential)|` +
		`(password|secret|credentials?|account)[\w ]{0,12}(invalid|wrong|incorrect|locked|expired)|` +
		`(authentication|login) failed|(密码|口令|密钥|秘钥|凭证|账号|帐号|账户)\p{Han}{0,4}(错误|有误|不正确|无效|过期|锁定)`)
	outageWords = regexp.MustCompile(`(?i)maintenance|unavailable|\bserver_error|bad.gateway|timed?.?out|upstream|` +
		`no route|\bbusy|too many requests|维护|升级|停机|繁忙|超时|限流|熔断|暂停服务|服务\p{Han}{0,3}不可用`)
	outageCode = regexp.MustCompile(`^(404|405|408|429|50[1-9]|5[1-9]\d)$`)
	htmlPage   = regexp.MustCompile(`(?is)^\W*(<\?xml.*?>\s*)?<(!doctype html|html|head|body|title|div|h\d|p|center)\b`)
	errorName  = regexp.MustCompile(`^([A-Za-z_. -]{1,40}|-?\d{1,6})$`)
)

// A loginFailure is a login's response without a token.
type loginFailure struct {
	status    int
	raw       []byte
	body      document.Value
	malformed error // why there is no body
}

// loginError quotes only the response's error code: its other texts may repeat a secret.
func (w *web) loginError(f loginFailure) error {
	detail := "no token"
	name := textAt(f.body, "/error")
	inName := func(secret string) bool { return strings.Contains(name, secret) }
	if errorName.MatchString(name) && !slices.ContainsFunc(slices.Collect(maps.Values(w.secrets)), inName) {
		detail = fmt.Sprintf("error %q", name)
	}
	cause := f.cause(w.login)
	switch {
	case cause == errLoginOutage:
		return fmt.Errorf("%w: status %d: %s", cause, f.status, detail)
	case f.status/100 == 3:
		detail = "it redirects, which is not followed: check the login's url and path"
	case f.status < 300 && f.malformed != nil:
		return fmt.Errorf("%w: %w", cause, f.malformed)
	default:
		detail += ": check the secrets, the certificate, the clock and login.token"
	}
	return fmt.Errorf("%w: %w", cause, badAnswer(f.status, detail))
}

// cause returns errLoginOutage, session.ErrRejected or session.ErrUnexplained.
func (f loginFailure) cause(l *Login) error {
	fields, text := f.content()
	code := cmp.Or(fields["/code"], fields["/status"], fields["/statusCode"])
	switch {
	case f.malformed == nil && matchesAny(l.Unavailable, f.body):
		return errLoginOutage
	case f.status <= 500 && rejectionWords.MatchString(text):
		return session.ErrRejected
	case outageWords.MatchString(text):
		return errLoginOutage
	case f.status == http.StatusUnauthorized || slices.Contains(l.RejectedStatus, f.status):
		return session.ErrRejected
	case outageCode.MatchString(fmt.Sprint(f.status)):
		return errLoginOutage
	case len(fields) == 0, len(fields) == 1 && fields["/message"] != "", outageCode.MatchString(code),
		f.status == http.StatusInternalServerError && !strings.Contains(string(f.raw), "Fault"):
		return session.ErrUnexplained // a page, nothing, or a gateway's or framework's own error
	}
	return session.ErrRejected // the service itself has responded, with a code or a SOAP fault
}

// content returns the fields of a JSON or XML response and their values, or the text of anything else.
func (f loginFailure) content() (fields map[string]string, text string) {
	start := f.raw[:min(len(f.raw), maxFailureText)]
	if f.malformed != nil || len(f.raw) > maxFailureText || htmlPage.Match(start) {
		fromGBK, _ := simplifiedchinese.GB18030.NewDecoder().Bytes(start) // pages often misstate their encoding
		return nil, string(start) + string(fromGBK)
	}
	fields = map[string]string{}
	f.body.Leaves("", fields)
	maps.DeleteFunc(fields, func(_, value string) bool { return value == "" })
	return fields, strings.Join(slices.Collect(maps.Values(fields)), "\n")
}
