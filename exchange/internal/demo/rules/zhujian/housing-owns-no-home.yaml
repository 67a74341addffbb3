rule: zhujian-no-home-01
item: housing/properties
provider: zhujian
to:
  - {dept: renshe, matters: [000714003000], roles: [case_handler]}
purposes: [social-subsidy]
basis: [consent, statutory_duty]
statute: ["社会救助暂行办法 第五十八条"]
fields:
  property_no: {predicate: ["count(property_no)<=0"]}
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {property_no: {predicate: ["count(property_no)<=0"]}}}
  - allow: {basis: statutory_duty, views: {property_no: {predicate: ["count(property_no)<=0"]}}}
  - deny: {views: {property_no: exists}}
    because: field
  - deny: {views: {area_sqm: {predicate: ["sum(area_sqm)<=60"]}}}
    because: field
  - deny: {dept: shuiwu, views: {property_no: {predicate: ["count(property_no)<=0"]}}}
    because: no_rule
