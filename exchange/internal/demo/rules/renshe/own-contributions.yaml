# 门户设在人社，而部门不能向自己发起请求，所以由税务转发。
# Social security runs the portal and cannot ask itself, so taxation relays these requests.
rule: renshe-own-contributions-01
item: social/contributions
provider: renshe
to:
  - {dept: shuiwu, matters: [000799001000]}
purposes: [own-record]
basis: [subject_request]
fields:
  month: value
  employer_name: value
  amount: value
params:
  months: {max_months: 24, max_years_back: 10}
limits: {per_case: 10, batch: 1}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {login: key, views: {amount: value}, params: {months: 2025-01/2025-06}}
  - allow: {login: oidc, views: {month: value}, params: {months: 2025-01/2025-06}}
  - deny: {login: oidc, views: {amount: value}, params: {months: 2025-01/2025-06}}
    because: assurance
  - deny: {asked_by: representative, views: {month: value}, params: {months: 2025-01/2025-06}}
    because: field
  - deny: {views: {month: value}, params: {months: 2023-07/2025-07}}
    because: param
