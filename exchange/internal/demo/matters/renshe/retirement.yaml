# 退休一件事：先确认退休资格，再办理其余事项。
# Retirement: eligibility comes first, and the other steps depend on it.
matter: 000714009000
lead: renshe
title: {zh: 退休一件事, en: Retirement}
purpose: retirement
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
steps:
  - id: eligibility
    title: {zh: 退休资格确认, en: Eligibility}
    department: renshe
    working_days: 5
  - id: pension
    title: {zh: 基本养老金核定, en: Pension}
    department: renshe
    after: [eligibility]
    working_days: 10
  - id: fund
    title: {zh: 住房公积金提取, en: Withdrawal of the housing provident fund}
    department: zhujian
    after: [pension]
    working_days: 3
  - id: award
    title: {zh: 独生子女父母奖励, en: Award for parents of an only child}
    department: weijian
    after: [pension]
    working_days: 10
    optional: true
needs:
  - id: household
    title: {zh: 户籍信息, en: Household registration}
    parties: [applicant]
    type: household-register
    origin: exchange
    step: eligibility
    holder: gongan
    item: population/household-record
    views: {name: value, birth_date: value}
    must_exist: true
    basis: consent
  - id: contributions
    title: {zh: 缴费年限, en: Years of contributions}
    parties: [applicant]
    type: insurance-record
    origin: own
    step: eligibility
  - id: insurance
    title: {zh: 参保状态, en: Insurance status}
    parties: [applicant]
    type: insurance-record
    origin: exchange
    step: fund
    holder: renshe
    item: social/insurance-record
    views: {status: value}
    basis: consent
  - id: only-child
    title: {zh: 独生子女父母光荣证, en: Certificate for parents of an only child}
    parties: [applicant]
    type: only-child-certificate
    origin: upload
    step: award
form:
  - {id: name, title: {zh: 姓名, en: Name}, party: applicant, required: true, from: household.name}
  - {id: born-on, title: {zh: 出生日期, en: Date of birth}, party: applicant, from: household.birth_date}
  - {id: account, title: {zh: 银行账号, en: Bank account}, party: applicant, steps: [pension, fund, award]}
