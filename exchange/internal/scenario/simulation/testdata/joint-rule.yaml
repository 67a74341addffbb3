rule: RULE
item: ITEM
provider: HOLDER
to: [RECIPIENTS]
purposes: [housing-eligibility]
basis: [consent]
fields: {value: value}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {value: value}}
  - allow: {role: reviewer, views: {value: value}}
  - deny: {dept: shuiwu, views: {value: value}}
    because: no_rule
  - deny: {purpose: social-subsidy, views: {value: value}}
    because: purpose
  - deny: {matter: 000714003000, views: {value: value}}
    because: matter
