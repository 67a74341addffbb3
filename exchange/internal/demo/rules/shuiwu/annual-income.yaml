rule: shuiwu-annual-income-01
item: tax/annual-income
provider: shuiwu
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  taxable_income: {predicate: ["taxable_income<=60000", "taxable_income<=120000"]}
params:
  year: {max_years_back: 3}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {taxable_income: {predicate: ["taxable_income<=60000"]}}, params: {year: 2024}}
  - allow: {views: {taxable_income: {predicate: ["taxable_income<=120000"]}}, params: {year: 2022}}
  - deny: {views: {taxable_income: {predicate: ["taxable_income<=60000"]}}, params: {year: 2021}}
    because: param
  - deny: {views: {year: value}, params: {year: 2024}}
    because: field
  - deny: {dept: weijian, views: {taxable_income: {predicate: ["taxable_income<=60000"]}}, params: {year: 2024}}
    because: no_rule
