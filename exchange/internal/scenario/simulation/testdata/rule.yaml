rule: RULE
item: ITEM
provider: HOLDER
to:
  - {dept: zhujian, matters: [000725001000MATTERS], roles: [ROLES]}
purposes: [housing-eligibility]
TERMS
statute: ["政务数据共享条例 第二十四条"]
fields: {VIEWS}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {VIEWS}}
  - allow: {basis: statutory_duty, views: {FIRST}}
  - deny: {dept: shuiwu, views: {VIEWS}}
    because: no_rule
  - deny: {purpose: social-subsidy, views: {VIEWS}}
    because: purpose
  - deny: {role: supervisor, views: {VIEWS}}
    because: operator
