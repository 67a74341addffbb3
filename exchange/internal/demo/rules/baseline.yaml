# 共享主管部门的底线规则与代码表：任何部门都不能放宽。
# The sharing authority's baseline and code lists. No department can relax it.
baseline: authority-baseline-01
profile: {name: cn, sm3: c81ea369bca99e082b00a86e8e3ff0c5452aec2c2fb22eb5f0a22062ad8b2361}
purposes:
  - {code: housing-eligibility, zh: 住房保障资格核定, en: Housing support eligibility}
  - {code: social-subsidy, zh: 社会救助与社保补贴核定, en: Social subsidy eligibility}
  - {code: birth-registration, zh: 出生登记, en: Birth registration}
  - {code: licence-check, zh: 执业资格核验, en: Check of a licence to practise}
  - {code: emergency-care, zh: 紧急救治, en: Emergency care}
  - {code: birth-services, zh: 出生联办服务, en: Services that follow a birth}
  - {code: retirement, zh: 退休办理, en: Retirement}
  - {code: own-record, zh: 本人查询, en: A person's own request}
matters:
  - {code: 000725001000, zh: 住房保障资格核定, en: Housing support eligibility}
  - {code: 000714003000, zh: 灵活就业社保补贴, en: Social insurance subsidy for flexible employment}
  - {code: 000723004000, zh: 出生一件事, en: Birth of a child}
  - {code: 000723009000, zh: 院前医疗急救, en: Pre-hospital emergency care}
  - {code: 000714009000, zh: 退休一件事, en: Retirement}
  - {code: 000799001000, zh: 个人信息查询与代办, en: Own records and acting for another}
materials:
  - {code: household-register, zh: 居民户口簿, en: Household register}
  - {code: marriage-certificate, zh: 婚姻状况证明, en: Proof of marital status}
  - {code: insurance-record, zh: 社会保险参保证明, en: Social insurance record}
  - {code: income-certificate, zh: 收入纳税证明, en: Income tax certificate}
  - {code: property-certificate, zh: 不动产权属证明, en: Proof of home ownership}
  - {code: birth-certificate, zh: 出生医学证明, en: Birth certificate}
  - {code: lease, zh: 房屋租赁合同, en: Lease}
  - {code: only-child-certificate, zh: 独生子女父母光荣证, en: Certificate for parents of an only child}
roles:
  - {code: case_handler, zh: 经办人, en: case handler}
  - {code: reviewer, zh: 复核人, en: reviewer}
  - {code: supervisor, zh: 负责人, en: supervisor}
bases: [consent, statutory_duty, emergency, subject_request]
portal: {centre: renshe, demo_login: true}
relationships:
  - {kind: parent, holder: weijian, item: health/birth-certificate, fields: [mother_id_no, father_id_no],
     born: born_on}
forbid:
  - id: no-photo
    fields: [photo]
    above: never
    article: 个人信息保护法 第二十八条
  - id: no-id-number
    fields: [id_no, holder_id_no, spouse_id_no, mother_id_no, father_id_no]
    above: compare
    article: 个人信息保护法 第六条
  - id: health-for-birth-only
    class: health
    purposes: [housing-eligibility, social-subsidy, licence-check]
    above: never
    article: 个人信息保护法 第二十八条
  - id: income-as-answer-only
    item: tax/income-certificate
    fields: [taxable_income, tax_paid]
    above: predicate
    article: 个人信息保护法 第六条
examples:
  - allow: {dept: zhujian, item: civil/marriage-record, views: {marital_status: value}}
  - allow: {dept: zhujian, item: tax/income-certificate, views: {taxable_income: {predicate: ["taxable_income<=60000"]}}}
  - allow: {dept: gongan, item: health/birth-certificate, purpose: birth-registration, matter: 000723004000, views: {born_on: value}}
  - deny: {dept: zhujian, item: civil/marriage-record, views: {photo: exists}}
    because: baseline
  - deny: {dept: renshe, item: population/household-record, views: {id_no: value}}
    because: baseline
  - deny: {dept: zhujian, item: health/birth-certificate, views: {born_on: value}}
    because: baseline
  - deny: {dept: zhujian, item: tax/income-certificate, views: {taxable_income: value}}
    because: baseline
  - deny: {dept: weijian, item: population/household-record, basis: emergency, purpose: emergency-care, matter: 000723009000, views: {photo: value}}
    because: baseline
