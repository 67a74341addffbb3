# 出生一件事：参保登记和专项附加扣除。
rule: weijian-birth-02
item: health/birth-certificate
provider: weijian
to:
  - {dept: renshe, matters: [000723004000], roles: [case_handler]}
  - {dept: shuiwu, matters: [000723004000], roles: [case_handler]}
purposes: [birth-services]
basis: [consent]
fields:
  child_name: value
  born_on: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {child_name: value, born_on: value}}
  - allow: {dept: shuiwu, views: {child_name: mask}}
  - deny: {views: {mother_name: value}}
    because: field
  - deny: {basis: statutory_duty, views: {child_name: value}}
    because: basis
  - deny: {authority: withdrawn, views: {child_name: value}}
    because: withdrawn
