# 退休一件事：核实姓名和出生日期。
rule: gongan-household-04
item: population/household-record
provider: gongan
to:
  - {dept: renshe, matters: [000714009000], roles: [case_handler]}
purposes: [retirement]
basis: [consent]
fields:
  name: value
  birth_date: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value, birth_date: value}}
  - allow: {dept: renshe, views: {name: mask}}
  - deny: {views: {address: value}}
    because: field
  - deny: {basis: statutory_duty, views: {name: value}}
    because: basis
  - deny: {authority: withdrawn, views: {name: value}}
    because: withdrawn
