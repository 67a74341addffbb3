matter: CODE
lead: zhujian
title: {zh: 联办事项, en: Joint matter}
purpose: housing-eligibility
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
steps:
  - {id: zhujian, title: {zh: 初审, en: First step}, department: zhujian, working_days: 60}
  - {id: OTHER, title: {zh: 复审, en: Second step}, department: OTHER, after: [zhujian], working_days: 60}
needs:
  - {id: zhujian, title: {zh: 初审材料, en: First material}, parties: [applicant], type: lease, origin: exchange,
     step: zhujian, holder: minzheng, item: register/carers, views: {value: value}, basis: consent}
  - {id: OTHER, title: {zh: 复审材料, en: Second material}, parties: [applicant], type: lease, origin: exchange,
     step: OTHER, holder: HOLDER, item: ITEM, views: {value: value}, basis: consent}
