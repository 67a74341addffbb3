#!/bin/bash
# Bootstraps three voters with the xinqiao in PATH. minzheng and zhujian each share a record with the other,
# and minzheng also issues licences.
# Usage: bootstrap.sh DIRECTORY, then a Raft, a peer and a web address for each department.
set -euo pipefail
cd "$1"
shift
depts=(minzheng zhujian gongan)
declare -A uscc=([minzheng]=11990100MB1A000221 [zhujian]=11990100MB1A000330 [gongan]=11990100MB1A000110)
year=$(date +%Y)
from=$((year - 1))-01-01 to=$((year + 9))-01-01
subject=990102198808080037
echo $subject >subject.txt

xinqiao pki init --dir ca --name 'Test root'
xinqiao pki issue --ca ca --dept authority --keyring authority/keys.xq --out authority
for dept in "${depts[@]}"; do
	xinqiao init --synthetic --dept "$dept" --name 部门 --name-en "$dept" --uscc "${uscc[$dept]}" \
		--raft "$1" --peer "$2" --web "$3"
	shift 3
	for role in owner security; do
		xinqiao admin key --keyring "$dept-$role.xq" --role $role >>"$dept/administrators.yaml"
	done
	xinqiao pki issue --ca ca --dept "$dept" --csr "$dept" --host 127.0.0.1 --web --out "$dept"
done

cat >baseline.yaml <<EOF
baseline: test-baseline-01
profile: {name: cn, sm3: c81ea369bca99e082b00a86e8e3ff0c5452aec2c2fb22eb5f0a22062ad8b2361}
purposes: [{code: eligibility, zh: 资格核定, en: Eligibility}]
matters: [{code: 000725001000, zh: 资格核定, en: Eligibility}]
roles: [{code: case_handler, zh: 经办人, en: case handler}]
bases: [consent]
examples:
  - allow: {dept: zhujian, item: minzheng/record, views: {origin: value}}
EOF
cat >charter.yaml <<EOF
origin: upgrade.example/ledger
root: ca/root.pem
sign_cert: authority/sign.pem
enc_cert: authority/enc.pem
baseline: baseline.yaml
members:
  - {department: minzheng, voter: true, admission: minzheng/admission.yaml}
  - {department: zhujian, voter: true, admission: zhujian/admission.yaml}
  - {department: gongan, voter: true, admission: gongan/admission.yaml}
grants:
EOF

# export_records connects a holder's item "record" to a file.
export_records() {
	local holder=$1
	local export=$holder/exports/records.csv
	mkdir "$holder/exports"
	printf 'id,origin\n%s,%s\n' $subject "$holder" >"$export"
	xinqiao sm hash "$export" >"$export.sm3"
	touch -d '1 hour ago' "$export" "$export.sm3"
	cat >>"$holder/node.yaml" <<EOF
sources:
  register:
    tables:
      dir: exports
      items:
        $holder/record: {about: person, file: records.csv, subject: id, fields: {origin: origin}}
EOF
}

# share writes the grant and the rule of an item, and prints its catalogue entry with any further fields.
share() {
	local holder=$1 requester=$2 name=$3 fields=${4-}
	cat >>charter.yaml <<EOF
  - {provider: $holder, requester: $requester, item: $holder/$name, views: ["origin:value"], purposes: [eligibility],
     scenario: 资格核定, basis: 政务数据共享条例 第二十条, from: "${from}T00:00:00Z", to: "${to}T00:00:00Z"}
EOF
	cat <<EOF
{
  "item": "$holder/$name", "version": 1, "holder": "$holder", "title": "登记信息", "titleEn": "Record",
  "provider": "${uscc[$holder]}", "sourceDepartment": "$holder", "about": ["person"],
  "fields": [
    {"name": "origin", "title": "来源", "titleEn": "Origin", "type": "text", "sensitive": false, "modes": ["value"]}
    $fields
  ],
  "format": "spreadsheet", "updated": "monthly", "methods": ["interface"], "class": "登记", "grade": "general",
  "sharing": "conditional", "conditions": {"scope": ["资格核定"], "purposes": ["eligibility"]},
  "privacyAssessment": {"document": "PIA-1", "sm3": "$(xinqiao sm hash subject.txt | cut -c1-64)"},
  "noStateSecret": true, "noWorkSecret": true, "approval": "函〔2026〕1号"
}
EOF
	cat >"$holder/rules/$name.yaml" <<EOF
rule: $holder-$name-01
item: $holder/$name
provider: $holder
to: [{dept: $requester, matters: [000725001000], roles: [case_handler]}]
purposes: [eligibility]
basis: [consent]
fields: {origin: value}
limits: {per_case: 1000, batch: 1}
retain: P30D
onward: deny
valid: {from: $from, to: $to}
examples:
  - allow: {views: {origin: value}}
  - allow: {at: $((year + 4))-01-01, views: {origin: value}}
  - {deny: {dept: gongan, views: {origin: value}}, because: no_rule}
  - {deny: {authority: withdrawn, views: {origin: value}}, because: withdrawn}
  - {deny: {at: $to, views: {origin: value}}, because: rule_expired}
EOF
}
export_records minzheng
export_records zhujian
identifier=', {"name": "ecert_id", "title": "证照标识", "titleEn": "Identifier", "type": "code", "sensitive": false,
  "modes": ["value"]}'
echo "[$(share minzheng zhujian record), $(share minzheng zhujian licence "$identifier")]" >minzheng/catalogue.json
echo "[$(share zhujian minzheng record)]" >zhujian/catalogue.json

xinqiao genesis --charter charter.yaml --keyring authority/keys.xq
cp trust.json first-trust.json
for dept in "${depts[@]}"; do
	xinqiao join --config "$dept/node.yaml" --from .
	for role in owner security; do
		xinqiao policy sign --config "$dept/node.yaml" --keyring "$dept-$role.xq"
		xinqiao roster sign --config "$dept/node.yaml" --keyring "$dept-$role.xq"
	done
done
