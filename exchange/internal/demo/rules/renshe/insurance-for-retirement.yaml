# 退休一件事：提取住房公积金时核实参保状态。
rule: renshe-insurance-02
item: social/insurance-record
provider: renshe
to:
  - {dept: zhujian, matters: [000714009000], roles: [case_handler]}
purposes: [retirement]
basis: [consent]
fields:
  status: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {status: value}}
  - allow: {dept: zhujian, views: {status: mask}}
  - deny: {views: {employer_name: value}}
    because: field
  - deny: {basis: statutory_duty, views: {status: value}}
    because: basis
  - deny: {authority: withdrawn, views: {status: value}}
    because: withdrawn
