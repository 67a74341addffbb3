#!/usr/bin/env bash
# Adds a person's signature to a question, so that it is no longer the calling system's word
# who asks. Needs bash, python3 and openssl 3; openapi.yaml (QuestionSignature) says what is signed.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: sign.sh --ledger ORIGIN --department NAME --by PERSON --key FILE QUESTION

Signs QUESTION, a JSON file as openapi.yaml describes it, or - for standard input, and
writes it with the signature to standard output. Sign last, and ask within an hour: the
signature is good for one answer to this very question.

  --ledger ORIGIN    the first line of what GET /api/v1/ledger/checkpoint gives: no other ledger takes the signature
  --department NAME  the department that asks, as in its node's configuration
  --by PERSON        the question's operator or its supervisor
  --key FILE         that person's SM2 private key: openssl genpkey -algorithm SM2 -out FILE
                     operators in the node's configuration has the public one: openssl pkey -in FILE -pubout
TEXT
}

fail() {
  echo "sign.sh: $2" >&2
  exit "$1"
}

ledger='' department='' by='' key='' question=''
while (($#)); do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --ledger | --department | --by | --key)
      (($# >= 2)) || fail 2 "$1 needs a value"
      case $1 in
        --ledger) ledger=$2 ;;
        --department) department=$2 ;;
        --by) by=$2 ;;
        --key) key=$2 ;;
      esac
      shift 2 ;;
    -?*) fail 2 "unknown option $1; try --help" ;;
    *)
      [[ -z $question ]] || fail 2 'more than one question'
      question=$1
      shift ;;
  esac
done
[[ -n $ledger && -n $department && -n $by && -n $key && -n $question ]] || fail 2 '--ledger, --department, --by, --key and a question are required; try --help'

umask 077
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat -- "$question" >"$work/question" || fail 1 'the question cannot be read'
at=$(date -u +%Y-%m-%dT%H:%M:%SZ)

# json writes the question as canonical JSON, members in order and no spaces: what is signed
# or, given the signature, what is sent.
json() {
  python3 -c '
import json, sys
path, ledger, department, by, at, *signature = sys.argv[1:]
with open(path, encoding="utf-8") as f:
    q = json.load(f, object_hook=lambda o: {k: v for k, v in o.items() if v is not None and (k, v) != ("params", {})})
if signature:
    q["signatures"] = q.get("signatures", []) + [{"by": by, "at": at, "value": signature[0]}]
else:
    q.pop("signatures", None)
    q.update(ledger=ledger, requester=department, signedBy=by, signedAt=at)
sys.stdout.buffer.write(json.dumps(q, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode())
' "$work/question" "$ledger" "$department" "$by" "$at" "$@" || fail 1 'the question is not a JSON object'
}

{
  printf 'SM-1\0xinqiao/question/v1\0'
  json
} >"$work/statement"
openssl pkeyutl -sign -rawin -digest sm3 -pkeyopt distid:1234567812345678 -inkey "$key" -in "$work/statement" -out "$work/sig" ||
  fail 1 'openssl did not sign; is the key an SM2 key, and openssl version 3 or later?'
json "$(openssl base64 -A -in "$work/sig")"
