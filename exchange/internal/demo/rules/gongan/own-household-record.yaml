rule: gongan-own-household-01
item: population/household-record
provider: gongan
to:
  - {dept: renshe, matters: [000799001000]}
purposes: [own-record]
basis: [subject_request]
fields:
  name: value
  sex: value
  birth_date: value
  address: value
  relation_to_head: value
representatives: [name, sex, birth_date]
limits: {per_case: 10, batch: 1}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {login: key, views: {address: value}}
  - allow: {asked_by: representative, age: 6, login: oidc, views: {name: value}}
  - deny: {login: oidc, views: {address: value}}
    because: assurance
  - deny: {asked_by: representative, views: {address: value}}
    because: field
  - deny: {views: {ethnicity: value}}
    because: field
