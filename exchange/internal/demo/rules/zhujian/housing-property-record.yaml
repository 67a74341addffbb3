rule: zhujian-property-01
item: housing/property-record
provider: zhujian
to:
  - {dept: minzheng, matters: [000714003000], roles: [case_handler]}
purposes: [social-subsidy]
basis: [consent, statutory_duty]
statute: ["社会救助暂行办法 第五十八条"]
fields:
  status: value
  address: never
  mortgage: never
limits: {per_case: 10, batch: 1}
confirm: required
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {status: value}}
  - allow: {basis: statutory_duty, views: {status: value}}
  - deny: {confirmation: missing, views: {status: value}}
    because: unconfirmed
  - deny: {views: {status: value, address: value}}
    because: field
  - deny: {dept: shuiwu, views: {status: value}}
    because: no_rule
  - deny: {views: {status: value}, case: closed}
    because: case
