rule: minzheng-assistance-01
item: civil/assistance-certificate
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent]
fields:
  ecert_id: compare
  household_size: value
  scan: value
  monthly_amount: never
  name: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {ecert_id: compare, household_size: value}}
  - allow: {views: {ecert_id: compare}}
  - deny: {purpose: social-subsidy, views: {ecert_id: compare}}
    because: purpose
  - deny: {views: {ecert_id: value}}
    because: field
  - deny: {views: {monthly_amount: exists}}
    because: field
