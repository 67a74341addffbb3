rule: minzheng-marriage-01
item: civil/marriage-record
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  marital_status: value
  spouse_name: value
  registered_on: value
  spouse_id_no: compare
  holder_name: never
  holder_id_no: never
  photo: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {marital_status: value}}
  - allow: {views: {marital_status: value, spouse_name: value}}
  - allow: {basis: statutory_duty, views: {registered_on: value, spouse_id_no: compare}}
  - deny: {dept: shuiwu, views: {marital_status: value}}
    because: no_rule
  - deny: {views: {marital_status: value, photo: value}}
    because: field
  - deny: {views: {spouse_id_no: value}}
    because: field
  - deny: {purpose: social-subsidy, views: {marital_status: value}}
    because: purpose
  - deny: {matter: 000714003000, views: {marital_status: value}}
    because: matter
  - deny: {role: reviewer, views: {marital_status: value}}
    because: operator
  - deny: {basis: emergency, views: {marital_status: value}}
    because: basis
  - deny: {authority: withdrawn, views: {marital_status: value}}
    because: withdrawn
  - deny: {at: 2126-01-01, views: {marital_status: value}}
    because: rule_expired
