# 出生一件事：户口登记时核实婚姻状况。
rule: minzheng-marriage-02
item: civil/marriage-record
provider: minzheng
to:
  - {dept: gongan, matters: [000723004000], roles: [case_handler]}
purposes: [birth-registration]
basis: [consent]
fields:
  marital_status: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {marital_status: value}}
  - allow: {dept: gongan, views: {marital_status: mask}}
  - deny: {views: {spouse_name: value}}
    because: field
  - deny: {basis: statutory_duty, views: {marital_status: value}}
    because: basis
  - deny: {authority: withdrawn, views: {marital_status: value}}
    because: withdrawn
