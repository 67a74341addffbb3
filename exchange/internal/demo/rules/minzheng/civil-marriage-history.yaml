rule: minzheng-marriage-history-01
item: civil/marriage-history
provider: minzheng
to:
  - {dept: zhujian, matters: [000725001000], roles: [case_handler]}
purposes: [housing-eligibility]
basis: [consent, statutory_duty]
statute: ["公共租赁住房管理办法 第七条"]
fields:
  registered_on: value
  event: value
  spouse_name: value
  registry: value
limits: {per_case: 10, batch: 1}
retain: P30D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {views: {registered_on: value, event: value}}
  - allow: {basis: statutory_duty, views: {spouse_name: value}}
  - deny: {dept: shuiwu, views: {event: value}}
    because: no_rule
  - deny: {views: {event: value}, authority: withdrawn}
    because: withdrawn
  - deny: {views: {event: value}, case: closed}
    because: case
