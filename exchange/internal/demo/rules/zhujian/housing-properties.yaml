rule: zhujian-properties-01
item: housing/properties
provider: zhujian
to:
  - {dept: minzheng, matters: [000714003000], roles: [case_handler]}
purposes: [social-subsidy]
basis: [consent, statutory_duty]
statute: ["社会救助暂行办法 第五十八条"]
fields:
  property_no: value
  area_sqm: value
  registered_on: never
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {property_no: value, area_sqm: value}}
  - allow: {views: {area_sqm: {predicate: ["sum(area_sqm)<=60"]}}}
  - deny: {views: {registered_on: value}}
    because: field
  - deny: {dept: shuiwu, views: {property_no: value}}
    because: no_rule
  - deny: {views: {property_no: value}, case: closed}
    because: case
