# 本部门对自己工作人员的限制：只会收紧，不会放宽。
restrictions: zhujian-own-01
dept: zhujian
limit:
  - {id: handlers-and-reviewers, roles: [case_handler, reviewer]}
  - {id: no-photo, never: [photo]}
  - {id: income-by-handlers, item: tax/income-certificate, roles: [case_handler], purposes: [housing-eligibility]}
examples:
  - allow: {item: civil/marriage-record, views: {marital_status: value, spouse_name: value}}
  - allow: {item: tax/income-certificate, views: {year: value}}
  - deny: {item: tax/income-certificate, role: reviewer, views: {year: value}}
    because: requester
  - deny: {item: civil/marriage-record, views: {photo: value}}
    because: requester
