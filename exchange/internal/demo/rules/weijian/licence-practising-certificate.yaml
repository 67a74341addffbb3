rule: weijian-licence-01
item: licence/practising-certificate
provider: weijian
to:
  - {dept: gongan, matters: [000723004000], roles: [case_handler, reviewer]}
purposes: [licence-check]
basis: [consent, statutory_duty]
statute: ["医师法 第十三条"]
fields:
  status: value
  licence_no: value
  id_no: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {status: value, licence_no: value}}
  - allow: {role: reviewer, views: {status: value}}
  - deny: {views: {id_no: exists}}
    because: field
  - deny: {dept: zhujian, views: {status: value}}
    because: no_rule
  - deny: {views: {status: value}, grant: missing}
    because: no_grant
