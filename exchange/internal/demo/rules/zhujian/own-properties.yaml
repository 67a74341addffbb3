rule: zhujian-own-properties-01
item: housing/properties
provider: zhujian
to:
  - {dept: renshe, matters: [000799001000]}
purposes: [own-record]
basis: [subject_request]
fields:
  property_no: value
  area_sqm: value
  registered_on: value
limits: {per_case: 10, batch: 1}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {login: key, views: {property_no: value}}
  - allow: {login: oidc, views: {property_no: value}}
  - deny: {dept: shuiwu, views: {property_no: value}}
    because: no_rule
  - deny: {asked_by: representative, views: {property_no: value}}
    because: field
  - deny: {purpose: social-subsidy, views: {property_no: value}}
    because: purpose
