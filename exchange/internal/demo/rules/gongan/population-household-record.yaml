rule: gongan-household-01
item: population/household-record
provider: gongan
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  name: value
  birth_date: {predicate: ["age>=18", "age>=60"]}
  id_no: never
  address: never
  photo: never
limits: {per_case: 10, batch: 1}
minor: {guardian: required, supervisor_approval: required}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {name: value}}
  - allow: {views: {birth_date: {predicate: ["age>=18", "age>=60"]}}}
  - allow: {age: 15, consent_by: guardian, views: {name: value}}
  - deny: {age: 15, consent_by: subject, views: {name: value}}
    because: guardian
  - deny: {age: 15, supervisor: missing, views: {name: value}}
    because: supervisor
  - deny: {views: {id_no: value}}
    because: field
  - deny: {views: {birth_date: value}}
    because: field
  - deny: {dept: renshe, views: {name: value}}
    because: no_rule
  - deny: {views: {name: value}, role: reviewer}
    because: operator
