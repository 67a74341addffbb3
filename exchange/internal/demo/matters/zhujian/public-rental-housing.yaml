# 申请公租房：夫妻各签一次同意书，材料由部门共享。
# Public rental housing: each adult signs once, and the departments share the materials.
matter: 000725001000
lead: zhujian
title: {zh: 申请公共租赁住房, en: Application for public rental housing}
purpose: housing-eligibility
parties:
  - {role: applicant, title: {zh: 申请人, en: Applicant}}
  - {role: spouse, title: {zh: 配偶, en: Spouse}, min: 0, max: 1}
  - {role: child, title: {zh: 子女, en: Child}, min: 0, max: 6}
needs:
  - id: household
    title: {zh: 户籍信息, en: Household registration}
    parties: [applicant, spouse, child]
    type: household-register
    origin: exchange
    holder: gongan
    item: population/household-record
    views: {name: value, birth_date: {predicate: ["age>=18"]}}
    must_exist: true
    basis: consent
  - id: marriage
    title: {zh: 婚姻状况, en: Marital status}
    parties: [applicant, spouse]
    type: marriage-certificate
    origin: exchange
    holder: minzheng
    item: civil/marriage-history
    views: {event: value, registered_on: value, spouse_name: value}
    basis: consent
  - id: contributions
    title: {zh: 社会保险缴费, en: Social insurance contributions}
    parties: [applicant, spouse]
    type: insurance-record
    origin: exchange
    holder: renshe
    item: social/contributions
    views: {month: [value, {predicate: ["count(month)>=12"]}], employer_name: value}
    params: {months: last-24-months}
    basis: consent
  - id: income
    title: {zh: 上年度收入, en: Last year's income}
    parties: [applicant, spouse]
    type: income-certificate
    origin: exchange
    holder: shuiwu
    item: tax/annual-income
    views: {taxable_income: {predicate: ["taxable_income<=120000"]}}
    params: {year: last-year}
    basis: consent
  - id: homes
    title: {zh: 自有住房情况, en: Homes owned}
    parties: [applicant, spouse]
    type: property-certificate
    origin: own
  - id: lease
    title: {zh: 现住房租赁合同, en: Lease of the present home}
    parties: [applicant]
    type: lease
    origin: deposit
    optional: true
    holders: [renshe, minzheng]
    item: deposit/lease
    views: {address: value, ends_on: value, scan: value}
    provenance: [submitted, original_seen]
    basis: consent
    max_age_days: 365
form:
  - {id: name, title: {zh: 姓名, en: Name}, party: applicant, required: true, from: household.name}
  - {id: marriage, title: {zh: 婚姻登记, en: Marital event}, party: applicant, from: marriage.event}
  - {id: address, title: {zh: 现住址, en: Present address}, party: applicant, from: lease.address}
  - {id: phone, title: {zh: 联系电话, en: Telephone}, party: applicant}
  - {id: spouse-name, title: {zh: 配偶姓名, en: Spouse's name}, party: spouse, required: true, from: household.name}
  - {id: child-name, title: {zh: 子女姓名, en: Child's name}, party: child, required: true, from: household.name}
