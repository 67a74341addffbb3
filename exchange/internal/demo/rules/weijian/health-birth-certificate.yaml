rule: weijian-birth-01
item: health/birth-certificate
provider: weijian
to:
  - {dept: gongan, matters: [000723004000], roles: [case_handler]}
purposes: [birth-registration]
basis: [consent, statutory_duty]
statute: ["户口登记条例 第七条", "母婴保健法 第二十三条"]
fields:
  certificate_no: value
  child_name: value
  born_on: value
  mother_name: value
  father_name: value
  mother_id_no: compare
  father_id_no: compare
  hospital: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {child_name: value, born_on: value, mother_name: value}}
  - allow: {basis: statutory_duty, views: {certificate_no: value, mother_id_no: compare}}
  - allow: {age: 1, basis: statutory_duty, views: {child_name: value, born_on: value}}
  - deny: {age: 1, consent_by: subject, views: {born_on: value}}
    because: guardian
  - deny: {views: {mother_id_no: value}}
    because: field
  - deny: {dept: zhujian, purpose: housing-eligibility, matter: 000725001000, views: {born_on: value}}
    because: no_rule
  - deny: {purpose: licence-check, views: {born_on: value}}
    because: purpose
