matter: 000725001000
lead: zhujian
title: {zh: 住房补贴, en: Housing allowance}
purpose: housing-eligibility
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
needs:
  - {id: job, title: {zh: 单位, en: Job (edition 0)}, parties: [applicant], type: lease, origin: exchange,
     holder: minzheng, item: register/job, views: {value: value}, basis: consent}
  - {id: home, title: {zh: 户籍, en: Home}, parties: [applicant], type: lease, origin: exchange, holder: gongan,
     item: register/home, views: {value: value}, basis: statutory_duty,
     statute: [{act: 政务数据共享条例, article: 第二十四条, duty: 资格核定}]}
  - {id: deed, title: {zh: 契约, en: Deed}, parties: [applicant], type: lease, origin: deposit, optional: true,
     holders: [gongan], item: deposit/deed, views: {value: value, scan: value}, provenance: [submitted], basis: consent}
form:
  - {id: job, title: {zh: 单位, en: Job}, party: applicant, from: job.value}
