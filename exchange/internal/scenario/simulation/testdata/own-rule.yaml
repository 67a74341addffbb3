rule: RULE
item: ITEM
provider: HOLDER
to: [{dept: renshe, matters: [000799001000]}OTHERS]
purposes: [own-record]
basis: [subject_request]
fields: {VIEWS}
TERMS
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {login: key, views: {VIEWS}}
  - allow: {login: key, age: 16, views: {VIEWS}}
  - deny: {dept: shuiwu, views: {VIEWS}}
    because: no_rule
  - deny: {purpose: social-subsidy, views: {VIEWS}}
    because: purpose
  - deny: {matter: 000714003000, views: {VIEWS}}
    because: matter
