# 出生一件事：核实父母的户籍。
rule: gongan-household-03
item: population/household-record
provider: gongan
to:
  - {dept: weijian, matters: [000723004000], roles: [case_handler]}
purposes: [birth-registration]
basis: [consent]
fields:
  name: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value}}
  - allow: {dept: weijian, views: {name: mask}}
  - deny: {views: {address: value}}
    because: field
  - deny: {basis: statutory_duty, views: {name: value}}
    because: basis
  - deny: {authority: withdrawn, views: {name: value}}
    because: withdrawn
