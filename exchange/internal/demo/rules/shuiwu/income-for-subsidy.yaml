rule: shuiwu-income-02
item: tax/income-certificate
provider: shuiwu
to:
  - {dept: renshe, matters: [000714003000], roles: [case_handler]}
purposes: [social-subsidy]
basis: [consent, statutory_duty]
statute: ["就业促进法 第五十二条"]
fields:
  taxable_income: {predicate: ["taxable_income<=60000", "taxable_income<=120000"]}
  tax_paid: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {taxable_income: {predicate: ["taxable_income<=60000"]}}}
  - allow: {basis: statutory_duty, views: {taxable_income: {predicate: ["taxable_income<=120000"]}}}
  - deny: {views: {year: value}}
    because: field
  - deny: {purpose: housing-eligibility, views: {taxable_income: {predicate: ["taxable_income<=60000"]}}}
    because: purpose
  - deny: {dept: minzheng, views: {taxable_income: {predicate: ["taxable_income<=60000"]}}}
    because: no_rule
