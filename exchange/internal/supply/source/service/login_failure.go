package service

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

	"xinqiao/exchange/internal/core/document"
	"xinqiao/exchange/internal/supply/source/service/internal/session"
)

// maxFailureText is how much of a failed login's response is searched for its cause.
const maxFailureText = 64 << 10

var errLoginOutage = errors.New("the login is unavailable")

// Few services follow RFC 6749, section 5.2, so their wording counts too. It decides only how long logins pause.
var (
	rejectionWords = regexp.MustCompile(`(?i)invalid_(client|grant|scope|request)|unauthorized_client|` +
		`(invalid|wrong|bad|incorrect)[\w ]{0,16}(password|secret|credential)|` +
		`(password|secret|credentials?|account)[\w ]{0,12}(invalid|wrong|incorrect|locked|expired)|` +
		`(authentication|login) failed|(登录|认证|鉴权)失败|` +
		`(密码|口令|密钥|秘钥|凭证|账号|帐号|账户|签名|secret|password|app_?key|app_?id) ?\p{Han}{0,4}` +
		`(错误|有误|不正确|不匹配|不存在|[不未]通过|失败|无效|过期|锁定)`)
	outageWords = regexp.MustCompile(`(?i)maintenance|unavailable|\bserver_error|bad.gateway|timed?.?out|upstream|` +
		`no route|\bbusy|too many requests|维护|升级|停机|繁忙|超时|限流|熔断|暂停服务|服务\p{Han}{0,3}不可用|` +
		`internal (server )?error|database|connection (refused|reset|failed)|数据库|连接失败|(内部|系统|服务器?)(错误|异常)`)
	contactWords = regexp.MustCompile(`(?i)维护(人|员|电话|热线|单位|部门|厂商)|maintenance (staff|team|hotline)`) // no outage

	outageCode = regexp.MustCompile(`^(404|405|408|429|50[1-9]|5[1-9]\d)$`)
	htmlPage   = regexp.MustCompile(`(?is)^\W*(<\?xml.*?>\s*)?<(!doctype html|html|head|body|title|div|h\d|p|center)\b`)
	markup     = regexp.MustCompile(`(?is)<!--.*?(-->|$)|<script\b.*?(</script\s*>|$)|<style\b.*?(</style\s*>|$)|` +
		`</?[a-z][^<>]*>`)
	shortCode = regexp.MustCompile(`^-?\d{1,6}$`)
	errorName = regexp.MustCompile(`^([A-Za-z_. -]{1,40}|-?\d{1,6})$`)
)

// A loginFailure is a login's response without a token.
type loginFailure struct {
	status    int
	raw       []byte
	body      document.Value
	malformed error // why there is no body
}

// loginError quotes only the response's error code: its other texts may repeat a secret.
func (w *Client) loginError(f loginFailure) error {
	detail := "no token"
	if name := textAt(f.body, "/error"); errorName.MatchString(name) && !w.hasSecret(name) {
		detail = fmt.Sprintf("error %q", name)
	}
	if code := textAt(f.body, "/code"); shortCode.MatchString(code) && !w.hasSecret(code) {
		detail += ", code " + code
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
	if f.malformed == nil {
		detail += "; if this response means an outage, list it under login.unavailable"
	}
	return fmt.Errorf("%w: %w", cause, badResponse(f.status, detail))
}

func (w *Client) hasSecret(text string) bool {
	inText := func(secret string) bool { return secret != "" && strings.Contains(text, secret) }
	return inText(w.keySigner.Secret) || slices.ContainsFunc(slices.Collect(maps.Values(w.secrets)), inText)
}

// cause returns errLoginOutage, session.ErrRejected or session.ErrUnexplained. Wording alone never gives
// errLoginOutage, whose short pause would lock the account after a wrong guess.
func (f loginFailure) cause(l *Login) error {
	fields, text := f.content()
	code := cmp.Or(fields["/code"], fields["/status"], fields["/statusCode"])
	rejects := f.status <= 500 && rejectionWords.MatchString(text) ||
		f.status == http.StatusUnauthorized || slices.Contains(l.RejectedStatus, f.status)
	saysOutage := outageWords.MatchString(contactWords.ReplaceAllString(text, " "))
	switch {
	case f.malformed == nil && matchesAny(l.Unavailable, f.body), fields["/error"] == "temporarily_unavailable":
		return errLoginOutage
	case fields["/error"] == "invalid_client", rejects && !saysOutage:
		return session.ErrRejected
	case rejects:
		return session.ErrUnexplained
	case outageCode.MatchString(fmt.Sprint(f.status)):
		return errLoginOutage
	case saysOutage, len(fields) == 0, len(fields) == 1 && fields["/message"] != "",
		outageCode.MatchString(code), code == "500",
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
		return nil, markup.ReplaceAllString(string(start), "\n") + markup.ReplaceAllString(string(fromGBK), "\n")
	}
	fields = map[string]string{}
	f.body.Leaves("", fields)
	maps.DeleteFunc(fields, func(_, value string) bool { return value == "" })
	return fields, strings.Join(slices.Collect(maps.Values(fields)), "\n")
}
