# 拒绝所依据的条文 / The article behind each denial.
XQ-DENY-NO-RULE: {zh: 政务数据共享条例 第十四条, en: Government Data Sharing Regulation Art. 14}
XQ-DENY-PURPOSE: {zh: 政务数据共享条例 第二十五条, en: Government Data Sharing Regulation Art. 25}
XQ-DENY-MATTER: {zh: 政务数据共享条例 第二十条, en: Government Data Sharing Regulation Art. 20}
XQ-DENY-FIELD: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-PARAM: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-BASIS: {zh: 个人信息保护法 第十三条, en: Personal Information Protection Law Art. 13}
XQ-DENY-NO-AUTHORITY: {zh: 个人信息保护法 第十三条, en: Personal Information Protection Law Art. 13}
XQ-DENY-WITHDRAWN: {zh: 个人信息保护法 第十五条, en: Personal Information Protection Law Art. 15}
XQ-DENY-AUTH-EXPIRED: {zh: 个人信息保护法 第十四条, en: Personal Information Protection Law Art. 14}
XQ-DENY-AUTH-SCOPE: {zh: 个人信息保护法 第十四条, en: Personal Information Protection Law Art. 14}
XQ-DENY-EXHAUSTED: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-NO-GRANT: {zh: 政务数据共享条例 第二十条, en: Government Data Sharing Regulation Art. 20}
XQ-DENY-GRANT-SCOPE: {zh: 政务数据共享条例 第二十五条, en: Government Data Sharing Regulation Art. 25}
XQ-DENY-CASE: {zh: 国务院关于在线政务服务的若干规定 第七条, en: Online Government Services Provisions (Decree 716) Art. 7}
XQ-DENY-ROSTER: {zh: 个人信息保护法 第五十一条, en: Personal Information Protection Law Art. 51}
XQ-DENY-OPERATOR: {zh: 个人信息保护法 第五十一条, en: Personal Information Protection Law Art. 51}
XQ-DENY-SUPERVISOR: {zh: 未成年人网络保护条例 第三十六条, en: Regulation on the Protection of Minors Online Art. 36}
XQ-DENY-UNSIGNED: {zh: 个人信息保护法 第五十一条, en: Personal Information Protection Law Art. 51}
XQ-DENY-PROBES: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-GUARDIAN: {zh: 个人信息保护法 第三十一条, en: Personal Information Protection Law Art. 31}
XQ-DENY-UNCONFIRMED: {zh: 个人信息保护法 第十四条, en: Personal Information Protection Law Art. 14}
XQ-DENY-SUBJECT-KEY: {zh: 电子签名法 第十三条, en: Electronic Signature Law Art. 13}
XQ-DENY-ASSURANCE: {zh: 个人信息保护法 第十四条, en: Personal Information Protection Law Art. 14}
XQ-DENY-EMERGENCY: {zh: 个人信息保护法 第十三条第一款第四项, en: Personal Information Protection Law Art. 13(1)(4)}
XQ-DENY-BASELINE: {zh: 政务数据共享条例 第三十五条, en: Government Data Sharing Regulation Art. 35}
XQ-DENY-REQUESTER: {zh: 个人信息保护法 第五十一条, en: Personal Information Protection Law Art. 51}
XQ-DENY-MEMBER: {zh: 政务数据共享条例 第三十五条, en: Government Data Sharing Regulation Art. 35}
XQ-DENY-RULE-EXPIRED: {zh: 政务数据共享条例 第二十条, en: Government Data Sharing Regulation Art. 20}
XQ-DENY-BAD-MESSAGE: {zh: 政务数据共享条例 第二十条, en: Government Data Sharing Regulation Art. 20}
XQ-DENY-JUDGES: {zh: 政务数据共享条例 第三十五条, en: Government Data Sharing Regulation Art. 35}
XQ-DENY-MATERIAL: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-IDENTITY: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-QUARANTINED: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-INCOMPLETE: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-ROWS: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-DOCUMENT: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-VALUE: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-DATA-INCOMPARABLE: {zh: 政务数据共享条例 第十八条, en: Government Data Sharing Regulation Art. 18}
XQ-DENY-UNKNOWN-ITEM: {zh: 政务数据共享条例 第十二条, en: Government Data Sharing Regulation Art. 12}
XQ-DENY-UNDETERMINED: {zh: 政务数据共享条例 第三十五条, en: Government Data Sharing Regulation Art. 35}
XQ-DENY-ROLL-UNLISTED: {zh: 个人信息保护法 第五十一条, en: Personal Information Protection Law Art. 51}
XQ-DENY-ROLL-SIZE: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-ROLL-NAMES: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-ROLL-UNKNOWN: {zh: 政务数据共享条例 第二十条, en: Government Data Sharing Regulation Art. 20}
XQ-DENY-MATCHES: {zh: 个人信息保护法 第六条, en: Personal Information Protection Law Art. 6}
XQ-DENY-PROOF: {zh: 个人信息保护法 第四十五条, en: Personal Information Protection Law Art. 45}
XQ-DENY-RELATIONSHIP: {zh: 民法典 第三十四条, en: Civil Code Art. 34}
