# 当事人交来并同意留存的租赁合同，经其再次同意后可在住房保障中复用。
rule: renshe-lease-01
item: deposit/lease
provider: renshe
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent]
fields:
  provenance: value
  deposited_on: value
  address: value
  ends_on: value
  scan: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {provenance: value, deposited_on: value, address: value, ends_on: value}}
  - allow: {views: {scan: value}}
  - deny: {basis: statutory_duty, views: {address: value}}
    because: basis
  - deny: {dept: shuiwu, views: {address: value}}
    because: no_rule
  - deny: {authority: withdrawn, views: {address: value}}
    because: withdrawn
