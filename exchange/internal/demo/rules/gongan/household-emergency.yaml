# 紧急救治：没有同意书也可以查询，事后由第三方部门复核。
rule: gongan-household-02
item: population/household-record
provider: gongan
to:
  - {dept: weijian, matters: [000723009000], roles: [case_handler]}
purposes: [emergency-care]
basis: [emergency]
fields:
  name: value
  birth_date: value
  relation_to_head: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value, birth_date: value}}
  - allow: {views: {relation_to_head: value}}
  - deny: {views: {address: value}}
    because: field
  - deny: {basis: consent, views: {name: value}}
    because: basis
  - deny: {dept: renshe, views: {name: value}}
    because: no_rule
