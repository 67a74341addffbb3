rule: shuiwu-income-01
item: tax/income-certificate
provider: shuiwu
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  year: value
  taxable_income: {predicate: ["taxable_income<=60000", "taxable_income<=120000"]}
  tax_paid: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {year: value, taxable_income: {predicate: ["taxable_income<=120000"]}}}
  - allow: {views: {taxable_income: {predicate: ["taxable_income<=60000"]}}}
  - deny: {views: {taxable_income: value}}
    because: field
  - deny: {dept: renshe, purpose: social-subsidy, matter: 000714003000, views: {year: value}}
    because: no_rule
  - deny: {views: {year: value}, authority: expired}
    because: auth_expired
