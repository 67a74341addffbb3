rule: recipients-flow-back
item: assistance/recipients
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [statutory_duty]
statute: ["政务数据共享条例 第二十四条"]
fields: {division: value, citizen_no: value, name: value, since: value}
retain: P1Y
onward: deny
valid: {from: 2026-01-01, to: 2126-01-01}
examples:
  - allow: {views: {division: value, citizen_no: value}}
  - allow: {views: {division: value, citizen_no: value, name: value, since: value}}
  - deny: {dept: renshe, views: {division: value}}
    because: no-rule
  - deny: {purpose: social-subsidy, views: {division: value}}
    because: purpose
  - deny: {basis: consent, views: {division: value}}
    because: basis
