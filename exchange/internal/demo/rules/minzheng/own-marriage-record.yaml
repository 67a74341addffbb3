rule: minzheng-own-marriage-01
item: civil/marriage-record
provider: minzheng
to:
  - {dept: renshe, matters: [000799001000]}
purposes: [own-record]
basis: [subject_request]
fields:
  marital_status: value
  registered_on: value
  registry: value
  holder_name: value
  spouse_name: value
  certificate_no: value
limits: {per_case: 10, batch: 1}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {login: key, views: {marital_status: value}}
  - allow: {login: oidc, views: {marital_status: value}}
  - deny: {views: {remarks: value}}
    because: field
  - deny: {asked_by: representative, views: {marital_status: value}}
    because: field
  - deny: {purpose: social-subsidy, views: {marital_status: value}}
    because: purpose
