package trial

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"unicode"
)

const scriptHead = `#!/bin/sh
# Makes one exchange through the requester's API. Needs curl and sed.
# The last response goes to standard output, and the earlier ones to standard error.
# Exit code: 0 answered, 4 denied, 1 failed.
set -eu
node=%s
ca=%s
token_file=%s
language=%s

# Every run is a new case, with new idempotency keys.
read -r random < /proc/sys/kernel/random/uuid
case_number=TRIAL-${random%%%%-*}

# post PATH OPTION... calls the node. A pipe passes the token, so that no process list shows it.
post() {
  url=$node$1
  shift
  sed 's/^/Authorization: Bearer /' "$token_file" |
    curl -sS --noproxy '*' --cacert "$ca" -H @- -H 'Content-Type: application/json' "$@" "$url"
}
`

const scriptNotice = `
# Get the notice that the subject must be shown. The consent refers to it.
response=$(post ` + noticePath + ` -d %s)
printf '%%s\n' "$response" >&2
notice=$(printf '%%s\n' "$response" | sed -n 's/.*"notice":\({[^}]*}\).*/\1/p')
[ -n "$notice" ] || exit 1
`

const scriptBasis = `
# Register the %s. Its id is the authority of the request.
response=$(post %s \
  -H "Idempotency-Key: basis-$case_number" -H "Accept-Language: $language" -d %s)
printf '%%s\n' "$response" >&2
authority=$(printf '%%s\n' "$response" | sed -n 's/^{"id":"\([0-9a-f]*\)".*/\1/p')
[ -n "$authority" ] || exit 1
`

const scriptRequest = `
# Request the data.
response=$(post ` + requestPath + ` \
  -H "Idempotency-Key: request-$case_number" -H "Accept-Language: $language" -d %s)
printf '%%s\n' "$response"
case $response in
  *'"outcome":"allowed"'* | *'"outcome":"no_record"'*) ;;
  *'"outcome":"denied"'*) exit 4 ;;
  *) exit 1 ;;
esac
`

const scriptCertificate = `
# Download the response certificate, which contains personal data.
id=$(printf '%%s\n' "$response" | sed -n 's/^{"id":"\([^"]*\)".*/\1/p')
umask 077
post "` + requestPath + `/$id/certificate?lang=%s" --get --fail -o %s || exit 1
`

// Script returns a POSIX shell script that sends the bodies of Authorise and Ask with curl. If certificate names a
// file, the script then downloads the response certificate to it.
func (t Trial) Script(q Query, certificate string) (string, error) {
	url, urlErr := t.URL(Requester)
	ca, caErr := filepath.Abs(t.webCA())
	token, tokenErr := filepath.Abs(t.tokenFile())
	head := fmt.Sprintf(scriptHead, shellQuote(url), shellQuote(ca), shellQuote(token), q.Language)
	basis, basisErr := t.basisScript(q)
	request, requestErr := shellJSON(q.request("$case_number", "$authority"))
	script := head + basis + fmt.Sprintf(scriptRequest, request)
	if certificate != "" {
		script += fmt.Sprintf(scriptCertificate, languageCode(q.Language), shellQuote(certificate))
	}
	return script, errors.Join(urlErr, caErr, tokenErr, basisErr, requestErr)
}

// basisScript returns the calls that register the legal basis.
func (t Trial) basisScript(q Query) (string, error) {
	scope := q.scope("$case_number")
	if q.Statute != "" {
		duty, err := shellJSON(q.duty(scope))
		return fmt.Sprintf(scriptBasis, "statutory duty", dutyPath, duty), err
	}
	form, err := t.consent(scope, json.RawMessage(`"$notice"`))
	if err != nil {
		return "", err
	}
	notice, noticeErr := shellJSON(scope)
	consent, consentErr := shellJSON(form)
	script := fmt.Sprintf(scriptNotice, notice) + fmt.Sprintf(scriptBasis, "consent", consentPath, consent)
	return script, errors.Join(noticeErr, consentErr)
}

// shellJSON quotes a body as one shell word, in which only the script's three variables are expanded. No text inside a
// JSON string can match their patterns, because its quotes are escaped.
func shellJSON(body any) (string, error) {
	text, err := json.MarshalIndent(body, "", "  ")
	variables := strings.NewReplacer(
		`"case": "$case_number"`, `"case": "'"$case_number"'"`,
		`"authority": "$authority"`, `"authority": "'"$authority"'"`,
		`"notice": "$notice"`, `"notice": '"$notice"'`)
	return variables.Replace(shellQuote(string(text))), err
}

func shellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// ShellWord returns a text as one shell word, which has quotes only if it needs them.
func ShellWord(text string) string {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("./_-", r)
	}
	if text == "" || strings.ContainsFunc(text, special) {
		return shellQuote(text)
	}
	return text
}
