# 本部门对自己工作人员的限制：只会收紧，不会放宽。
restrictions: shuiwu-own-01
dept: shuiwu
limit:
  - {id: handlers-and-reviewers, roles: [case_handler, reviewer]}
  - {id: no-photo, never: [photo]}
examples:
  - allow: {item: housing/property-record, views: {status: value}}
  - deny: {item: civil/marriage-record, views: {photo: value}}
    because: requester
