rule: renshe-insurance-01
item: social/insurance-record
provider: renshe
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  status: value
  months_paid: {predicate: ["months_paid>=12", "months_paid>=24"]}
  employer_name: never
  monthly_base: never
limits: {per_case: 10, batch: 1}
watch: allowed
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {status: value}}
  - allow: {views: {months_paid: {predicate: ["months_paid>=12"]}}}
  - deny: {views: {months_paid: value}}
    because: field
  - deny: {views: {monthly_base: exists}}
    because: field
  - deny: {dept: minzheng, views: {status: value}}
    because: no_rule
