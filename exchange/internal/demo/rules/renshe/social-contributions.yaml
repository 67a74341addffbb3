rule: renshe-contributions-01
item: social/contributions
provider: renshe
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  month: [value, {predicate: ["count(month)>=12", "count(month)>=24"]}]
  employer_name: value
  amount: {predicate: ["sum(amount)>=6000", "sum(amount)>=12000"]}
params:
  months: {max_months: 24, max_years_back: 3}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {month: value}, params: {months: 2023-08/2025-07}}
  - allow: {views: {amount: {predicate: ["sum(amount)>=6000"]}}, params: {months: 2022-01/2022-12}}
  - deny: {views: {month: value}, params: {months: 2023-07/2025-07}}
    because: param
  - deny: {views: {month: value}, params: {months: 2021-12/2022-11}}
    because: param
  - deny: {views: {amount: value}, params: {months: 2025-01/2025-06}}
    because: field
