# 出生一件事：四个部门联办。新生儿还没有公民身份号码，以出生医学证明编号识别。
# Birth: a joint case of four departments. The child has no citizen number yet, and is identified by the number of
# the birth certificate.
matter: 000723004000
lead: weijian
title: {zh: 新生儿出生一件事, en: Birth of a child}
purpose: birth-registration
parties:
  - {role: mother, title: {zh: 母亲, en: Mother}}
  - {role: father, title: {zh: 父亲, en: Father}, min: 0, max: 1}
  - {role: child, title: {zh: 新生儿, en: Child}}
steps:
  - id: certificate
    title: {zh: 签发出生医学证明, en: Birth certificate}
    department: weijian
    working_days: 1
  - id: registration
    title: {zh: 出生户口登记, en: Household registration}
    department: gongan
    after: [certificate]
    working_days: 2
  - id: insurance
    title: {zh: 参保登记, en: Insurance enrolment}
    department: renshe
    purpose: birth-services
    after: [registration]
    working_days: 3
  - id: deduction
    title: {zh: 婴幼儿照护专项附加扣除, en: Tax deduction for infant care}
    department: shuiwu
    purpose: birth-services
    after: [registration]
    working_days: 3
    optional: true
needs:
  - id: parents
    title: {zh: 父母户籍信息, en: Parents' household registration}
    parties: [mother, father]
    type: household-register
    origin: exchange
    step: certificate
    holder: gongan
    item: population/household-record
    views: {name: value}
    basis: consent
  - id: birth
    title: {zh: 出生医学证明, en: Birth certificate}
    parties: [child]
    type: birth-certificate
    origin: exchange
    step: registration
    holder: weijian
    item: health/birth-certificate
    views: {child_name: value, born_on: value, mother_name: value, father_name: value}
    basis: consent
  - id: marriage
    title: {zh: 父母婚姻状况, en: Parents' marital status}
    parties: [mother]
    type: marriage-certificate
    origin: exchange
    step: registration
    holder: minzheng
    item: civil/marriage-record
    views: {marital_status: value}
    basis: consent
  - id: birth-for-insurance
    title: {zh: 出生医学证明, en: Birth certificate}
    parties: [child]
    type: birth-certificate
    origin: exchange
    step: insurance
    holder: weijian
    item: health/birth-certificate
    views: {child_name: value, born_on: value}
    basis: consent
  - id: birth-for-deduction
    title: {zh: 出生医学证明, en: Birth certificate}
    parties: [child]
    type: birth-certificate
    origin: exchange
    step: deduction
    holder: weijian
    item: health/birth-certificate
    views: {child_name: value, born_on: value}
    basis: consent
form:
  - {id: mother-name, title: {zh: 母亲姓名, en: Mother's name}, party: mother, required: true, from: parents.name}
  - {id: father-name, title: {zh: 父亲姓名, en: Father's name}, party: father, from: parents.name}
  - {id: phone, title: {zh: 联系电话, en: Telephone}, party: mother, steps: [registration, insurance]}
  - {id: address, title: {zh: 落户地址, en: Address to register}, party: child, steps: [registration]}
