rule: deaths-match
item: civil/deaths-match
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [statutory_duty]
statute: ["政务数据共享条例 第二十条"]
fields: {name: exists}
limits: {batch: 500000, matches: 12}
retain: P30D
onward: deny
valid: {from: 2026-01-01, to: 2126-01-01}
examples:
  - allow: {views: {name: exists}}
  - allow: {people: 500000, matches: 11, views: {name: exists}}
  - deny: {people: 500001, views: {name: exists}}
    because: roll-size
  - deny: {matches: 12, views: {name: exists}}
    because: matches
  - deny: {signature: missing, views: {name: exists}}
    because: unsigned
  - deny: {basis: consent, views: {name: exists}}
    because: basis
