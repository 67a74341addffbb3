openapi: 3.1.0
info:
  title: 信桥数据共享接口 / Xinqiao exchange API
  version: 1.0.0
  license:
    name: Apache 2.0
    identifier: Apache-2.0
  description: |
    部门业务系统通过本部门节点向其他部门查询经认证的材料。每次查询，无论准予或拒绝，均先记入台账，再返回结果。

    - 字段名用小驼峰，时间为 UTC（RFC 3339），文本为 UTF-8。含有未知或重复字段的请求，以及超过 64 KiB 的 JSON 请求体，一律拒收；错误中会指明该字段。
    - 请求中任何层级的可选字段或映射值为 `null`，等同于未提供，对幂等键和个人签名也是如此。必填字段或数组元素为 `null`，按缺失报错。
    - 错误以问题文档（RFC 9457）返回，其中的 `code` 固定不变，全部代码见 ERRORS.md。`Accept-Language` 选择 zh-CN（默认）或 en。
    - 发起查询或登记同意的 POST 须带 `Idempotency-Key`。收到 202、503 或连接中断后，用同一个键重发同一请求，不会重复执行；但 4.5 分钟后仍未获响应的查询会重新发起。
    - 部门设有备用主机时，非主用主机返回 503 `XQ-NODE-STANDBY`。请用同一个键向另一台主机重发，签名请求须重新签名。
    - 单位（不设节点的乡镇街道或窗口）的系统只能以本单位经办人的名义查询，也只能查看本单位的记录。
    - 任何请求都可以带 W3C `traceparent` 请求头。其中的追踪 ID 会写入双方节点的日志，并传给提供部门的 HTTP 服务，但不记入台账；`tracestate` 不转发。请求头无效，或追踪 ID 含有当事人的证件号码时，节点改用随机 ID。响应头 `Trace-Id` 给出实际使用的 ID。

    ---

    A department's system calls its own node to request certified data from another department, the holder. Every
    exchange, allowed or denied, is recorded on the ledger before any data is released.

    - Field names are camelCase, times are UTC in RFC 3339, and text is UTF-8. The node rejects unknown or duplicate
      fields, which the error names, and JSON bodies over 64 KiB.
    - At any depth of a request, `null` for an optional field or a map's value means absent, also for idempotency keys
      and personal signatures. `null` for a required field or an array's element is reported as missing.
    - Errors are problem documents (RFC 9457) with a stable `code`; ERRORS.md lists all codes. `Accept-Language` selects
      zh-CN (default) or en.
    - A POST that starts an exchange or registers a consent needs an `Idempotency-Key`. After a 202, a 503 or a broken
      connection, resend the request with the same key. It takes effect at most once, except that a request which is
      still unanswered after 4.5 minutes starts a new exchange.
    - In a department with a standby, the host that is not active returns 503 `XQ-NODE-STANDBY`. Resend the request to
      the other host with the same key and, if it is signed, a new signature.
    - A unit (单位) is a township or service counter without its own node. Its system can act only for the unit's
      operators and read only the unit's records. Other records return 404.
    - Any request may have a W3C `traceparent` header. Both nodes log its trace id, and the holder's HTTP service
      receives it. It is not recorded on the ledger, and `tracestate` is not forwarded. If the header is invalid, or the
      id contains the subject's number, the node uses a random id. The response header `Trace-Id` has the id in use.
servers:
  - url: /
security:
  - token: []
  - signature: []
  - certificate: []
tags:
  - {name: endpoints, description: '端点 / Prepared requests, each made with one call'}
  - {name: catalogue, description: '目录 / Data catalogue'}
  - {name: authorities, description: '授权依据 / Consents and other legal bases'}
  - {name: exchanges, description: '查询 / Data requests to other departments'}
  - {name: cases, description: '办件 / Applications and their materials'}
  - {name: events, description: '事件 / Node events'}
  - {name: notices, description: '告知 / Notices to data subjects'}
  - {name: ledger, description: '台账 / Access ledger'}
  - {name: disposals, description: '数据处置 / Data disposal'}
  - {name: corrections, description: '校核纠错 / Data corrections'}
  - {name: watches, description: '变更订阅 / Change subscriptions'}
  - {name: matches, description: '数据比对 / Matches of a roll against a register'}
  - {name: licences, description: '电子证照 / Electronic licences'}
  - {name: oversight, description: '预警与核查 / Misuse flags and review cases'}
  - {name: bureau, description: '数据主管部门 / The data bureau'}
  - {name: contract, description: '接口契约 / API contract'}
# The operations with examples, in an order in which they can be sent to xinqiao sandbox. A later example uses the ids
# in the responses of earlier ones. Set notAfter to a time within the next 30 days, as /docs does. Long lists and texts
# in the responses are shortened.
x-examples:
  - {operation: catalogue, url: '/api/v1/catalogue?q=marriage&limit=1'}
  - {operation: catalogueItem, url: '/api/v1/catalogue/civil/marriage-record'}
  - {operation: schema, url: '/api/v1/schemas/minzheng/civil/marriage-record'}
  - {operation: toShow, url: '/api/v1/authorities/notice'}
  - {operation: register, url: '/api/v1/authorities'}
  - {operation: ask, url: '/api/v1/exchanges'}
  - {operation: answered, url: '/api/v1/exchanges/01a2d2d079387c5282a05f54501d2a4f'}
  - {operation: receipt, url: '/api/v1/exchanges/01a2d2d079387c5282a05f54501d2a4f/receipt'}
  - {operation: authority, url: '/api/v1/authorities/01a2d2d0792577d693935ea69e6a1b4a'}
  - {operation: withdraw, url: '/api/v1/authorities/01a2d2d0792577d693935ea69e6a1b4a/withdrawal'}
  - {operation: registerDuty, url: '/api/v1/duties'}
  - {operation: matters, url: '/api/v1/matters?limit=1'}
  - {operation: matter, url: '/api/v1/matters/000725001000'}
  - {operation: planCase, url: '/api/v1/cases/plan'}
  - {operation: submitCase, url: '/api/v1/cases'}
  - {operation: showCase, url: '/api/v1/cases/01a2d2d079db761cacc22b06b1cda49b'}
  - {operation: closeCase, url: '/api/v1/cases/01a2d2d079db761cacc22b06b1cda49b/closing'}
  - {operation: events, url: '/api/v1/events?limit=1'}
  - {operation: entries, url: '/api/v1/ledger/entries?case=ZJ-2027-0101&outcome=allowed'}
  - {operation: proof, url: '/api/v1/ledger/entries/172/proof'}
paths:
  /api/v1/endpoints/{system}/{name}:
    post:
      tags: [endpoints]
      operationId: callEndpoint
      summary: 调用端点 / Call an endpoint
      description: >-
        Scope `exchange`, and `duty` if the endpoint registers a statutory duty. An endpoint is a request that the node's
        operator has prepared for one system. A call adds the subject, the operator and the case, and makes an ordinary
        exchange. The body is plain JSON, or the caller's own message if the endpoint has templates. Only status 200 is
        a result: an outcome that is still open gives 503. `GET /api/v1/endpoints/openapi.json` has the exact types.
      x-description-zh:
        "需要权限 `exchange`；端点登记法定职责的，还需要 `duty`。端点是节点运维人员为某个系统预先配置的查询。调用时补\
        上当事人、经办人和办件编号，节点即发起一次普通查询。请求体为普通 JSON；端点配有模板的，则为调用方原有的报文。\
        只有状态 200 表示有结果，结果未定时返回 503。确切的类型见 `GET /api/v1/endpoints/openapi.json`。"
      parameters:
        - {name: system, in: path, required: true, description: 'The calling system.', schema: {type: string}}
        - {name: name, in: path, required: true, description: 'One of its endpoints.', schema: {type: string}}
        - name: Idempotency-Key
          in: header
          description: Optional. Without it, each retry is another access, which the ledger records.
          schema: {type: string}
        - name: Prefer
          in: header
          description: With `handling=strict`, an endpoint that has a request template refuses the call.
          schema: {type: string}
        - {name: Xinqiao-Operator, in: header, description: 'If the body lacks it.', schema: {type: string}}
        - {name: Xinqiao-Case, in: header, description: 'If the body lacks it.', schema: {type: string}}
        - {name: Xinqiao-Authority, in: header, description: 'The id of a consent.', schema: {type: string}}
        - {name: Xinqiao-Supervisor, in: header, description: 'Who has approved the access.', schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {}
          text/xml:
            schema: {type: string}
      responses:
        '200':
          description: The holder has released the record, or has certified that there is none.
          headers:
            Xinqiao-Outcome: {required: true, schema: {type: string, enum: [allowed, no_record]}}
            Xinqiao-Exchange-Id: {required: true, schema: {$ref: '#/components/schemas/ID'}}
            Xinqiao-Authority: {required: true, description: 'The legal basis.', schema: {type: string}}
            Xinqiao-Receipt: {required: true, description: 'The ledger entry''s index and id.', schema: {type: string}}
          content:
            '*/*': {}
        default:
          description: >-
            A denial or an error. It is a problem document if the endpoint has no templates for its responses. Otherwise
            it is the endpoint's error template, a SOAP fault or plain text.
          headers:
            Xinqiao-Outcome: {required: true, schema: {type: string, enum: [denied, undecided, error]}}
            Xinqiao-Error-Code: {required: true, schema: {type: string}}
          content:
            application/problem+json:
              schema: {$ref: '#/components/schemas/Problem'}
            '*/*': {}
  /api/v1/endpoints/openapi.json:
    get:
      tags: [endpoints]
      operationId: endpointsContract
      summary: 本系统端点的接口契约 / Get the OpenAPI document of the system's endpoints
      description: >-
        Scope `exchange`. The document (OpenAPI 3.0) has a type for each endpoint's record, with only the endpoint's
        fields, in their modes. Generate a client from it.
      x-description-zh:
        "需要权限 `exchange`。该文档（OpenAPI 3.0）为每个端点的记录定义一个类型，只含该端点的字段，并与各字段的提供方\
        式一致，可用于生成客户端。"
      parameters:
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: The document.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {type: object, required: [openapi, paths]}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/catalogue:
    get:
      tags: [catalogue]
      operationId: catalogue
      summary: 目录检索 / Search the catalogue
      description: >-
        Scope `catalogue`. Lists the items that departments offer, and the modes in which each field can be requested.
      x-description-zh: "需要权限 `catalogue`。列出各部门提供的目录项，以及各字段允许的提供方式。"
      parameters:
        - name: q
          in: query
          description: >-
            Words that must all occur in the names of the item, its holder or its fields, or in its keywords.
            Everyday words such as 社保 also find the official terms.
          schema: {type: string}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: A page of items.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CataloguePage'}
              example:
                items:
                  - item: civil/marriage-history
                    holder: minzheng
                    title: 婚姻登记历史
                    titleEn: 'Marriage history'
                    version: 1
                    fields:
                      - name: registered_on
                        title: 登记日期
                        titleEn: 'Date of registration'
                        type: date
                        sensitive: false
                        modes: [exists, compare, mask, value]
                      - name: event
                        title: 登记事项
                        titleEn: Event
                        type: code
                        sensitive: false
                        modes: [exists, compare, mask, value]
                    sharing: conditional
                    provider: '11990100MB1A000221'
                    sourceDepartment: minzheng
                    about: [person]
                    format: database
                    updated: realtime
                    methods: [interface]
                    class: '人口基础信息 / 婚姻登记'
                    grade: general
                    conditions:
                      scope: [依法办理需要核实婚姻状况的政务服务事项]
                      purposes: [housing-eligibility, social-subsidy, birth-registration]
                    privacyAssessment:
                      document: PIA-2026-civil/marriage-history
                      sm3: 'ae21489824d6942004ce960398670084e2f80c4ecf5eb41f112d8f6fc6b20350'
                    noStateSecret: true
                    noWorkSecret: true
                    approval: '民函〔2026〕3号'
                    rows: {key: registered_on, max: 20}
                    materialType: marriage-certificate
                next: bWluemhlbmcgY2l2aWwvbWFycmlhZ2UtaGlzdG9yeQ.i-jS0llx3-gGf8KSlFIagg
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/catalogue/{class}/{name}:
    get:
      tags: [catalogue]
      operationId: catalogueItem
      summary: 查看目录项 / Get an item from each of its holders
      description: >-
        Scope `catalogue`. Returns one entry for each department that holds the item.
      x-description-zh: "需要权限 `catalogue`。同一目录项有多个提供部门时，每个部门各返回一条。"
      parameters:
        - {name: class, in: path, required: true, schema: {type: string}}
        - {name: name, in: path, required: true, schema: {type: string}}
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200': {$ref: '#/components/responses/Catalogue'}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/schemas/{holder}/{class}/{name}:
    get:
      tags: [catalogue]
      operationId: schema
      summary: 目录项的数据结构 / Get the JSON Schema of an item
      description: >-
        Scope `catalogue`. The schema (JSON Schema 2020-12) is generated from the catalogue entry and shares its
        version. It describes one whole record at the holder: an object with a string for each field, or null for a
        missing value. The holder's node validates licences and source system responses against it. An endpoint returns
        the requested part of a record in this form. `POST /api/v1/exchanges` does not: it returns a list of fields.
      x-description-zh:
        "需要权限 `catalogue`。数据结构（JSON Schema 2020-12）由目录项生成，版本与目录项一致。它描述提供部门的一条完\
        整记录：一个对象，每个字段为字符串，没有值时为 null。提供部门的节点用它校验证照和业务系统的响应。端点按这种形\
        式返回所查询的字段；`POST /api/v1/exchanges` 则不同，返回的是字段列表。"
      parameters:
        - {name: holder, in: path, required: true, schema: {type: string}}
        - {name: class, in: path, required: true, schema: {type: string}}
        - {name: name, in: path, required: true, schema: {type: string}}
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: The schema.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/json:
              schema: {type: object, required: [$schema, $id, properties]}
              example:
                $id: 'urn:xinqiao:minzheng:civil/marriage-record:1'
                $schema: 'https://json-schema.org/draft/2020-12/schema'
                additionalProperties: false
                description: 'Marriage registration record'
                properties:
                  marital_status:
                    description: 'Marital status'
                    minLength: 1
                    title: 婚姻状况
                    type: [string, 'null']
                  spouse_name: {description: 'Spouse''s name', minLength: 1, title: 配偶姓名, type: [string, 'null']}
                required: [record_no, marital_status]
                title: 婚姻登记信息
                type: object
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matters:
    get:
      tags: [catalogue]
      operationId: matters
      summary: 事项列表 / List current matter definitions
      description: Scope `catalogue`. Sorted by code. Includes all needs and exceptions.
      x-description-zh: "需要权限 `catalogue`。按事项编码排序，包含每个事项的全部所需材料和例外情形。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: A page of definitions.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MatterPage'}
              example:
                matters:
                  - matter: '000714009000'
                    version: 1
                    lead: renshe
                    title: {zh: 退休一件事, en: Retirement}
                    purpose: retirement
                    parties: [{role: applicant, title: {zh: 申请人, en: Applicant}, min: 1, max: 1}]
                    needs:
                      - id: household
                        title: {zh: 户籍信息, en: 'Household registration'}
                        parties: [applicant]
                        type: household-register
                        origin: exchange
                        step: eligibility
                        holders: [gongan]
                        item: population/household-record
                        views: [{field: name, mode: value}]
                        basis: consent
                        mustExist: true
                    form:
                      - id: name
                        title: {zh: 姓名, en: Name}
                        party: applicant
                        required: true
                        need: household
                        from: name
                    steps:
                      - id: eligibility
                        title: {zh: 退休资格确认, en: Eligibility}
                        department: renshe
                        purpose: retirement
                        workingDays: 5
                next: MDAwNzE0MDA5MDAwIHJlbnNoZQ.jZOqtCtrt5KxTw47_V7fEw
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matters/{code}:
    get:
      tags: [catalogue]
      operationId: matter
      summary: 查看事项定义 / Get a matter definition
      description: Scope `catalogue`. The node has verified the signatures of the lead's two administrators.
      x-description-zh: "需要权限 `catalogue`。节点已验证牵头部门两名管理员的签名。"
      parameters:
        - {name: code, in: path, required: true, schema: {type: string}}
        - name: version
          in: query
          description: An earlier version, such as the one that a case uses. Archived versions are unavailable.
          schema: {type: integer, minimum: 1}
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: The definition in force.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MatterDefinition'}
              example:
                matter: '000725001000'
                version: 1
                lead: zhujian
                title: {zh: 申请公共租赁住房, en: 'Application for public rental housing'}
                purpose: housing-eligibility
                parties:
                  - {role: applicant, title: {zh: 申请人, en: Applicant}, min: 1, max: 1}
                  - {role: spouse, title: {zh: 配偶, en: Spouse}, min: 0, max: 1}
                needs:
                  - id: household
                    title: {zh: 户籍信息, en: 'Household registration'}
                    parties: [applicant, spouse, child]
                    type: household-register
                    origin: exchange
                    holders: [gongan]
                    item: population/household-record
                    views: [{field: name, mode: value}]
                    basis: consent
                    mustExist: true
                form:
                  - id: name
                    title: {zh: 姓名, en: Name}
                    party: applicant
                    required: true
                    need: household
                    from: name
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/notice:
    post:
      tags: [authorities]
      operationId: toShow
      summary: 征得同意前的告知书 / Get the notice to show before consent
      description: >-
        Scope `consent`. Send the scope of the intended consent, show the returned `text` to the person, and register
        the consent with the returned `notice`. The node rejects a consent that cites an unknown notice.
        `Accept-Language` selects the language. This call registers nothing.
      x-description-zh:
        "需要权限 `consent`。发送拟取得同意的范围，向当事人出示返回的 `text`，再带上返回的 `notice` 登记同意。同意引\
        用了未知的告知书时，节点不予登记。告知书的语言由 `Accept-Language` 选择。本接口不登记任何内容。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ToShow'}
            example:
              provider: minzheng
              subject: {kind: person, id: '990102199403120023'}
              matter: '000725001000'
              case: ZJ-2027-0101
              purposes: [housing-eligibility]
              views:
                - {item: civil/marriage-record, field: marital_status, mode: value}
                - {item: civil/marriage-record, field: spouse_name, mode: value}
              notAfter: '2027-01-15T00:00:00Z'
              maxReads: 1
      responses:
        '200':
          description: The notice text and its reference.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Shown'}
              example:
                notice:
                  template: consent
                  version: 1
                  hash: '9fa34c077b2b64e55abd91a7932011d2365d5f9ec0550cb4932b771ad1a8d0c8'
                  lang: zh-CN
                text: "个人信息查询告知书\n\n住建办理“住房保障资格核定”（办件编号：ZJ-2027-0101），需要向民政查询您的下列信息：\n- 婚姻登记信息: 婚姻状况、配偶姓名\n…"
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities:
    post:
      tags: [authorities]
      operationId: register
      summary: 登记同意 / Register a consent
      description: >-
        Scope `consent`, plus `portal` for the channel `authenticated`. Returns once the consent is recorded on the
        ledger. Send the returned `id` as the request's `authority`.
      x-description-zh:
        "需要权限 `consent`；渠道为 `authenticated` 时，还需要 `portal`。同意记入台账后才返回。查询时，把返回的 `id` \
        填入 `authority`。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Consent'}
            example:
              provider: minzheng
              subject: {kind: person, id: '990102199403120023'}
              matter: '000725001000'
              case: ZJ-2027-0101
              purposes: [housing-eligibility]
              views:
                - {item: civil/marriage-record, field: marital_status, mode: value}
                - {item: civil/marriage-record, field: spouse_name, mode: value}
              notAfter: '2027-01-15T00:00:00Z'
              maxReads: 1
              notice:
                template: consent
                version: 1
                hash: '9fa34c077b2b64e55abd91a7932011d2365d5f9ec0550cb4932b771ad1a8d0c8'
                lang: zh-CN
              channel: window
              officers: [op-0417, op-0502]
              evidence: ['a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5']
      responses:
        '201':
          description: The legal basis record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
              example:
                id: '01a2d2d0792577d693935ea69e6a1b4a'
                state: active
                basis: consent
                provider: minzheng
                grantee: zhujian
                notBefore: '2027-01-01T19:53:27Z'
                notAfter: '2027-01-15T00:00:00Z'
                maxReads: 1
                reads: 0
                receipt:
                  origin: demo.xinqiao.example/ledger
                  entry: '01a2d2d079257d259aa320748e690158'
                  author: zhujian
                  index: 171
                  leafHash: 'f81a9e5af4280c2425056e61bf0769f8b54373457aa3332b70463069db131cef'
                  time: '2027-01-01T19:53:27.592Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/duties:
    post:
      tags: [authorities]
      operationId: registerDuty
      summary: 登记法定职责 / Register a statutory duty
      description: >-
        Scope `duty`. Registers a statutory duty as the legal basis for a case (PIPL Arts. 13(1)(3) and 34). The person
        is notified but is not asked for consent. The holder's rule must accept the basis `statutory_duty` and list one
        of the cited articles as `act article`; otherwise requests are denied with `XQ-DENY-BASIS`. Send the record's id
        as the request's `authority`.
      x-description-zh:
        "需要权限 `duty`。把法定职责登记为一个办件的授权依据（《个人信息保护法》第十三条第一款第三项、第三十四条）。\
        当事人会收到告知，但无需同意。提供部门的规则必须接受 `statutory_duty`，并以“法律名称 条款”的形式列有所引用的\
        某一条款，否则查询以 `XQ-DENY-BASIS` 拒绝。查询时，把返回的 `id` 填入 `authority`。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Duty'}
            example:
              provider: minzheng
              subject: {kind: person, id: '990102199403120023'}
              matter: '000725001000'
              case: ZJ-2027-0102
              purposes: [housing-eligibility]
              views:
                - {item: civil/marriage-record, field: marital_status, mode: value}
                - {item: civil/marriage-record, field: spouse_name, mode: value}
              notAfter: '2027-01-15T00:00:00Z'
              maxReads: 1
              statutes: [{act: 公共租赁住房管理办法, article: 第七条, duty: 审核申请人的婚姻状况}]
      responses:
        '201':
          description: The legal basis record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
              example:
                id: '01a2d2d079a27b28a8e4ed23508e75fd'
                state: active
                basis: statutory_duty
                provider: minzheng
                grantee: zhujian
                notBefore: '2027-01-01T19:53:27Z'
                notAfter: '2027-01-15T00:00:00Z'
                maxReads: 1
                reads: 0
                receipt:
                  origin: demo.xinqiao.example/ledger
                  entry: '01a2d2d079a27e918bb3b9608e65ee1d'
                  author: zhujian
                  index: 176
                  leafHash: '9dc797864fee6adbad07993b3015974e503991663cf1e51112b7b8ac59c96cda'
                  time: '2027-01-01T19:53:27.717Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}:
    get:
      tags: [authorities]
      operationId: authority
      summary: 查看授权依据的状态 / Get the status of a legal basis
      description: >-
        Scope `consent`. Returns the state, the expiry and the number of reads used.
      x-description-zh: "需要权限 `consent`。返回一条授权依据的状态、有效期和已用的查询次数。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The legal basis record.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
              example:
                id: '01a2d2d0792577d693935ea69e6a1b4a'
                state: exhausted
                basis: consent
                provider: minzheng
                grantee: zhujian
                notBefore: '2027-01-01T19:53:27Z'
                notAfter: '2027-01-15T00:00:00Z'
                maxReads: 1
                reads: 1
                receipt:
                  origin: demo.xinqiao.example/ledger
                  entry: '01a2d2d079257d259aa320748e690158'
                  author: zhujian
                  index: 171
                  leafHash: 'f81a9e5af4280c2425056e61bf0769f8b54373457aa3332b70463069db131cef'
                  time: '2027-01-01T19:53:27.592Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}/receipt:
    get:
      tags: [authorities]
      operationId: printedReceipt
      summary: 可打印的授权回执 / Get a printable consent receipt
      description: >-
        Scope `consent`. The receipt is for a person who gives or withdraws consent at a service counter. It states the
        recipient, data, purpose, expiry and withdrawal procedure in Chinese and English, with a verifiable ledger
        receipt. It names no person. Call the node that registered the consent.
      x-description-zh:
        "需要权限 `consent`。回执交给在窗口作出或撤回同意的当事人，用中英文写明接收方、数据、用途、有效期和撤回方式，\
        并附有可验证的台账回执。回执不含任何人的姓名。请调用登记该同意的节点。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The notice text and its reference.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/search:
    post:
      tags: [authorities]
      operationId: given
      summary: 查找当事人的同意 / Find a person's consents
      description: >-
        Scope `consent`, plus `portal` for the channel `authenticated`. Lists the consents that this department, or the
        system's unit, has registered for a person and that can still be withdrawn, newest first. Use `authority.id` to
        withdraw one. The search is audited before results are returned, with the officer or the evidence of the
        person's login. The call is read-only, and uses POST to keep identifiers out of URLs.
      x-description-zh:
        "需要权限 `consent`；渠道为 `authenticated` 时，还需要 `portal`。列出本部门（或本系统所属单位）为某人登记、且\
        仍可撤回的同意，最新的在前。撤回时使用其中的 `authority.id`。返回结果之前，本次查找连同经办人或当事人的登录\
        凭据记入审计。接口只读，使用 POST 是为了避免证件号码出现在 URL 中。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GivenSearch'}
      responses:
        '200':
          description: The consents.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GivenList'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}/withdrawal:
    post:
      tags: [authorities]
      operationId: withdraw
      summary: 撤回授权依据 / Withdraw a legal basis
      description: >-
        Scope `consent`. Once the call returns, no node releases data under this record. At a service counter, `officer`
        names the witness and is recorded; omitting it returns 400 with the pointer `/officer`. No officer is needed for
        a self-service system (scope `portal`), or to end a duty or an emergency. The call is idempotent and needs no
        idempotency key.
      x-description-zh:
        "需要权限 `consent`。接口返回后，任何节点都不再凭这条授权依据提供数据。在窗口撤回时，须在 `officer` 中填写见\
        证人，节点会予以记录；不填则返回 400，`pointer` 为 `/officer`。自助系统（权限 `portal`）撤回，以及终止法定职\
        责或应急访问，都不需要见证人。接口是幂等的，不需要幂等键。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Withdrawal'}
            example: {reason: subject-request, officer: op-0417}
      responses:
        '200':
          description: The legal basis record.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
              example:
                id: '01a2d2d0792577d693935ea69e6a1b4a'
                state: withdrawn
                basis: consent
                provider: minzheng
                grantee: zhujian
                notBefore: '2027-01-01T19:53:27Z'
                notAfter: '2027-01-15T00:00:00Z'
                maxReads: 1
                reads: 1
                receipt:
                  origin: demo.xinqiao.example/ledger
                  entry: '01a2d2d079887264bff42e0be84afc51'
                  author: zhujian
                  index: 174
                  leafHash: '161ddcfd1c86260660b0aeb171cf07771a6093c1526ca6e8ab892d6bc7890d9a'
                  time: '2027-01-01T19:53:27.69Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}/narrowing:
    post:
      tags: [authorities]
      operationId: narrow
      summary: 缩小同意的范围 / Narrow a consent
      description: >-
        Scope `consent`. Reduces the scope of a consent without asking the person again. The id, the used reads and any
        omitted fields stay unchanged. Once the call returns, no node releases data outside the new scope. Widening
        returns 400, because it needs a new consent. A consent can be narrowed up to 8 times. `officer` works as in a
        withdrawal. The call is idempotent and needs no idempotency key.
      x-description-zh:
        "需要权限 `consent`。缩小同意的范围，无需再次征求当事人同意。编号、已用的查询次数和请求中省略的字段保持不变。\
        接口返回后，任何节点都不再提供新范围之外的数据。扩大范围须重新取得同意，因此返回 400。一条同意最多可缩小 8 \
        次。`officer` 的用法与撤回相同。接口是幂等的，不需要幂等键。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Narrowing'}
      responses:
        '200': {$ref: '#/components/responses/AuthorityResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/statement:
    post:
      tags: [authorities]
      operationId: statement
      summary: 获取待当事人签名的内容 / Get the statements for a subject to sign
      description: >-
        Scope `consent`. For a consent that a person or organisation signs with their own SM2 key (mobile shield,
        hardware token or organisation certificate). Send the registration body with the channel `subject_key` and no
        `signature`. The subject signs the returned `consent` bytes, and can later sign `withdrawal` to withdraw. Use
        SM2 with SM3 and the default id, as `openssl pkeyutl -sign -rawin -digest sm3` does. Within a day, register the
        same body with `notBefore` and `signature`. This call changes nothing and needs no idempotency key.
      x-description-zh:
        "需要权限 `consent`。用于个人或组织以自己的 SM2 密钥（手机盾、硬件密钥或单位证书）签署的同意。请发送登记同意\
        的请求体，渠道填 `subject_key`，不带 `signature`。当事人对返回的 `consent` 字节签名；日后撤回时，对 \
        `withdrawal` 签名。签名使用 SM2、SM3 和默认标识，与 `openssl pkeyutl -sign -rawin -digest sm3` 相同。请在一\
        天之内，给同一请求体加上 `notBefore` 和 `signature` 后登记。本接口不改变任何数据，不需要幂等键。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Consent'}
      responses:
        '200':
          description: The bytes to sign.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ToSign'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/refusals/search:
    post:
      tags: [authorities]
      operationId: refused
      summary: 可否征求同意 / Check for a recent refusal
      description: >-
        Scope `consent`. Call it before asking a person for consent. Each disclosure of a refusal, here or through
        `XQ-REQ-REFUSED`, is audited. The call is read-only, and uses POST to keep identifiers out of URLs.
      x-description-zh:
        "需要权限 `consent`。请在征求同意之前调用。无论通过本接口还是 `XQ-REQ-REFUSED` 得知某人曾经拒绝，都记入审计。\
        接口只读，使用 POST 是为了避免证件号码出现在 URL 中。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Refusal'}
      responses:
        '200': {$ref: '#/components/responses/SilenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/refusals:
    post:
      tags: [authorities]
      operationId: refuse
      summary: 登记当事人拒绝同意 / Record a refusal to consent
      description: >-
        Scope `consent`. For 30 days the department cannot register this person's consent for these purposes and this
        provider (`XQ-REQ-REFUSED`). This prevents repeated solicitation (Network Data Security Regulation Art. 22).
        Repeating the call restarts the period; no idempotency key is needed. The call is audited first, because a false
        refusal could keep the person from a service.
      x-description-zh:
        "需要权限 `consent`。此后 30 天内，本部门不能就这些用途和该提供部门登记此人的同意（`XQ-REQ-REFUSED`），以免反\
        复征求同意（《网络数据安全管理条例》第二十二条）。重复调用会重新起算期限，不需要幂等键。虚假的拒绝记录可能使\
        当事人办不了事，因此调用先记入审计。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Refusal'}
      responses:
        '200': {$ref: '#/components/responses/SilenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/refusals/end:
    post:
      tags: [authorities]
      operationId: reconsider
      summary: 应当事人要求解除拒绝记录 / Lift a refusal at the person's request
      description: >-
        Scope `consent`. Ends a refusal, including one that someone else entered in the person's name, so that a consent
        can be registered. Use it only on the person's own initiative. `officer` is the witness and must be on the
        roster. The call is audited first.
      x-description-zh:
        "需要权限 `consent`。解除拒绝记录（包括他人冒名登记的），之后即可登记同意。只能在当事人主动提出时使用。\
        `officer` 是见证人，必须在名册中。调用先记入审计。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Reconsidered'}
      responses:
        '200': {$ref: '#/components/responses/SilenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/emergencies:
    post:
      tags: [authorities]
      operationId: declare
      summary: 登记应急访问 / Declare an emergency
      description: >-
        Scope `emergency`. Use it when protecting life, health or property cannot wait for consent or notice (PIPL Art.
        13(1)(4)). Two people on the roster declare the emergency, for one subject and at most four hours. It gives
        access to the fields that the holder's rule permits under the basis `emergency`. Every department sees the
        declaration immediately, and another department must review it within three working days of its end. An overdue
        review or a finding of unjustified use suspends the department's emergency access (`XQ-DENY-EMERGENCY`). Send
        the record's id as the request's `authority`.
      x-description-zh:
        "需要权限 `emergency`。用于为保护生命健康或财产安全，来不及取得同意或告知的情形（《个人信息保护法》第十三条第\
        一款第四项）。须由名册中的两人共同登记，只针对一名当事人，最长四小时。可查询的字段，以提供部门的规则对 \
        `emergency` 开放的为限。各部门立即可以看到这次登记；应急访问结束后三个工作日内，须由另一部门复核。逾期未复核\
        或被认定为不当使用的，暂停本部门的应急访问（`XQ-DENY-EMERGENCY`）。查询时，把返回的 `id` 填入 `authority`。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Emergency'}
      responses:
        '201':
          description: The legal basis record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deceased:
    post:
      tags: [authorities]
      operationId: registerDeceased
      summary: 登记死者近亲属的查阅申请 / Register a close relative's access to a deceased person's data
      description: >-
        Scope `consent`. A close relative may access a deceased person's records for their own lawful interest, unless
        the deceased arranged otherwise (PIPL Art. 49). The relative's signed application states that no such
        arrangement exists. The record covers one case for at most 30 days. Requests are denied with
        `XQ-DENY-UNCONFIRMED` until the holder confirms it. Notices go to the relative. Send the record's id as the
        request's `authority`.
      x-description-zh:
        "需要权限 `consent`。近亲属为了自身的合法利益，可以查阅死者的记录，死者生前另有安排的除外（《个人信息保护法》\
        第四十九条）。近亲属须在签字的申请中声明没有这类安排。一条记录只用于一个办件，有效期最长 30 天。提供部门确认\
        之前，查询以 `XQ-DENY-UNCONFIRMED` 拒绝。告知发给该近亲属。查询时，把返回的 `id` 填入 `authority`。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Deceased'}
      responses:
        '201':
          description: The legal basis record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/court-orders/statement:
    post:
      tags: [authorities]
      operationId: courtOrderToSign
      summary: 司法文书的待签内容 / Get what officers sign for a court order
      description: >-
        Scope `duty`; not for units. Stores nothing, and ignores `signatures`.
      x-description-zh: "需要权限 `duty`，单位的系统不能调用。不保存任何数据，并忽略 `signatures`。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CourtOrder'}
      responses:
        '200':
          description: The bytes to sign.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OfficersStatement'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/court-orders:
    post:
      tags: [authorities]
      operationId: registerCourtOrder
      summary: 登记司法文书 / Register a court order
      description: >-
        Scope `duty`; not for units. A member that the baseline lists under `courts` registers an order that two
        officers have signed. The holder's rule must accept the basis `legal_claim`. Send the record's id as the
        request's `authority`. Registering the same order again returns the first record in its present state.
      x-description-zh:
        "需要权限 `duty`，单位的系统不能调用。基线的 `courts` 所列的成员，可以登记经两名工作人员签名的司法文书。提供\
        部门的规则必须接受 `legal_claim`。查询时，把返回的 `id` 填入 `authority`。重复登记同一文书，返回首次登记的记\
        录及其当前状态。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CourtOrder'}
      responses:
        '201':
          description: The legal basis record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/blocks:
    post:
      tags: [authorities]
      operationId: addBlock
      summary: 禁止代办 / Block a relationship
      description: >-
        Scope `block`; only at the holder of an item that the baseline lists under `relationships`. From the response
        on, no department lets the actor act for the subject, whatever evidence they bring.
      x-description-zh:
        "需要权限 `block`，仅限基线的 `relationships` 所列目录项的提供部门。接口返回后，无论代办人出示什么证明，各部\
        门都不再允许其代当事人办事。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BlockForm'}
      responses:
        '200':
          description: The block.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Block'}
        default: {$ref: '#/components/responses/ProblemResult'}
    get:
      tags: [authorities]
      operationId: blocks
      summary: 禁止代办记录 / List blocks
      description: >-
        Scope `block`. This department's blocks and those of its withdrawn predecessors, lifted ones too. Each
        register's are listed oldest first. The read is audited.
      x-description-zh:
        "需要权限 `block`。列出本部门及已退出的前身部门的禁止代办记录，包括已解除的。同一登记簿的记录按时间从早到晚排\
        列。本次查阅记入审计。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of blocks.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BlockList'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/blocks/{id}/statement:
    post:
      tags: [authorities]
      operationId: liftingToSign
      summary: 解除禁止的待签内容 / Get what officers sign to lift a block
      description: >-
        Scope `block`. Stores nothing, and ignores `signatures`.
      x-description-zh: "需要权限 `block`。不保存任何数据，并忽略 `signatures`。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Lifting'}
      responses:
        '200':
          description: The bytes to sign.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OfficersStatement'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/blocks/{id}/lifting:
    post:
      tags: [authorities]
      operationId: liftBlock
      summary: 解除禁止代办 / Lift a block
      description: >-
        Scope `block`. Needs two serving officers' signatures. Other blocks of the same people stay in force. Repeating
        the request changes nothing.
      x-description-zh:
        "需要权限 `block`，并须有两名在岗工作人员的签名。涉及相同人员的其他禁止代办记录继续有效。重复调用不产生变化。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Lifting'}
      responses:
        '200':
          description: The lifted block.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Block'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges:
    post:
      tags: [exchanges]
      operationId: ask
      summary: 向其他部门查询 / Request data from another department
      description: >-
        Scope `exchange`. First register a consent or a statutory duty, and send its `id` as `authority`. With `Prefer:
        respond-async`, the call returns 202 if the holder is unavailable or the person must first confirm the consent
        (`XQ-DENY-UNCONFIRMED`). The node then retries for seven days, across restarts. Fetch the result from the URL in
        `Location`.
      x-description-zh:
        "需要权限 `exchange`。先登记同意或法定职责，再把返回的 `id` 填入 `authority`。带上 `Prefer: respond-async` \
        时，如果提供部门暂不可用，或者当事人须先确认同意（`XQ-DENY-UNCONFIRMED`），接口返回 202。此后节点自动重试七\
        天，重启不影响重试。结果从 `Location` 给出的地址获取。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - {name: Prefer, in: header, schema: {type: string}, example: respond-async}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Question'}
            example:
              holder: minzheng
              item: civil/marriage-record
              subject: {kind: person, id: '990102199403120023'}
              fields: [{field: marital_status, mode: value}, {field: spouse_name, mode: value}]
              purpose: housing-eligibility
              matter: '000725001000'
              case: ZJ-2027-0101
              operator: op-0417
              authority: '01a2d2d0792577d693935ea69e6a1b4a'
      responses:
        '200': {$ref: '#/components/responses/Ended'}
        '202': {$ref: '#/components/responses/Undetermined'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}:
    get:
      tags: [exchanges]
      operationId: answered
      summary: 获取查询结果 / Get the result of an exchange
      description: >-
        Scope `exchange`; only the requesting system. Returns the same responses as the POST. A response cannot be
        fetched again after its legal basis is withdrawn, or after its retention period (422, `XQ-LEDGER-RELEASE-LATE`).
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。响应与发起查询时相同。授权依据撤回后，不能再获取结果；超过保存期限\
        后也不能（422，`XQ-LEDGER-RELEASE-LATE`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200': {$ref: '#/components/responses/Ended'}
        '202': {$ref: '#/components/responses/Undetermined'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/ProblemResult'}
    delete:
      tags: [exchanges]
      operationId: cancel
      summary: 取消待处理的查询 / Cancel a pending request
      description: >-
        Scope `exchange`; only the requesting system. Stops the retries of a request sent with `Prefer: respond-async`.
        A completed exchange is unaffected; GET returns its result.
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。对带 `Prefer: respond-async` 发出的查询，停止重试。已完成的查询不受\
        影响，仍可用 GET 获取结果。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The request is no longer pending.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [id]
                properties:
                  id: {$ref: '#/components/schemas/ID'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/receipt:
    get:
      tags: [exchanges]
      operationId: receipt
      summary: 台账回执 / Get the receipt of an exchange
      description: Scope `exchange`. Denials have receipts too.
      x-description-zh: "需要权限 `exchange`。被拒绝的查询也有回执。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The receipt for the exchange's ledger entry.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Receipt'}
              example:
                origin: demo.xinqiao.example/ledger
                entry: '01a2d2d0793d7781a38f5306948c9fca'
                author: minzheng
                index: 172
                leafHash: '1f3aa691a8013fc423b55d55dd4b76efca648d3011b9704f8463fcd4efa87e13'
                time: '2027-01-01T19:53:27.615Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/files/{field}:
    get:
      tags: [exchanges]
      operationId: file
      summary: 下载附件的加注件 / Download an annotated copy of an attachment
      description: >-
        Scope `exchange`; only the requesting system. A field of type `file` identifies a PDF, OFD, PNG or JPEG file by
        SM3 hash, size and media type. This call returns a ZIP archive with that file and a holder-signed annotation of
        the recipient and purpose; verify it with `xinqiao copy check`. The archive is streamed from the holder and is
        available for an hour after the response. If the legal basis is withdrawn during the download, the stream ends
        short of `Content-Length`. `Range: bytes=N-` resumes at byte N; other ranges are ignored.
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。`file` 类型的字段用 SM3 杂凑值、大小和媒体类型标识一个 PDF、OFD、\
        PNG 或 JPEG 文件。本接口返回一个 ZIP 包，内含该文件和提供部门签名的加注（写明接收方和用途），可用 \
        `xinqiao copy check` 验证。ZIP 包从提供部门流式传输，在得到查询结果后一小时内可以下载。如果下载过程中授权依\
        据被撤回，传输会中止，收到的长度小于 `Content-Length`。`Range: bytes=N-` 表示从第 N 字节续传，其他形式的范围\
        会被忽略。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - name: field
          in: path
          required: true
          description: The field name. For a list, append a dot and the 1-based row number, as in `scan.2`.
          schema: {type: string, pattern: '^[a-z][a-z0-9_-]{0,63}(\.[1-9][0-9]{0,2})?$'}
        - {name: Range, in: header, schema: {type: string}}
      responses:
        '200': {$ref: '#/components/responses/Copy'}
        '206': {$ref: '#/components/responses/Copy'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/files/{field}/readable:
    get:
      tags: [exchanges]
      operationId: readableFile
      summary: 带可见加注的加注件 / Download a copy with a visible annotation
      description: >-
        Scope `exchange`; only the requesting system. Returns the archive of the `file` operation plus a copy of the PDF
        or OFD document, signed by this node, that shows the recipient, purpose, expiry and a QR code on every page. The
        copy is generated for each call, so `Range` is ignored. Returns 415 (`XQ-REQ-DOCUMENT`) if the document has a
        different type, is damaged or encrypted, or exceeds 32 MiB or 500 pages. The `file` operation still returns such
        documents.
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。在 `file` 接口的 ZIP 包之外，另附一份由本节点签名的 PDF 或 OFD 副\
        本，每页标有接收方、用途、有效期和二维码。副本每次调用时重新生成，因此不支持 `Range`。文件是其他类型、已损坏\
        或加密，或者超过 32 MiB 或 500 页时，返回 415（`XQ-REQ-DOCUMENT`）；这类文件仍可通过 `file` 接口下载。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - name: field
          in: path
          required: true
          description: The field name, as in the `file` operation.
          schema: {type: string, pattern: '^[a-z][a-z0-9_-]{0,63}(\.[1-9][0-9]{0,2})?$'}
      responses:
        '200': {$ref: '#/components/responses/Copy'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/certificate:
    get:
      tags: [exchanges]
      operationId: responseCertificate
      summary: 下载共享材料证明 / Download the certificate of a response
      description: >-
        Scope `exchange`; only the requesting system. Returns one HTML file with the material or the result "no record",
        the holder's signature and the proof of the ledger entry. Anyone with the trust file can check it, also years
        later. Each call is an audited read. It is refused whenever reading the response is. A denial has no
        certificate (404, `XQ-REQ-NO-CERTIFICATE`).
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。返回一个 HTML 文件，内含材料或“无记录”的结果、提供部门的签名和台账\
        条目的证明。任何人凭信任文件都能核验，多年以后也可以。每次调用都作为一次查阅记入台账。不能再读取响应时，\
        也不能下载。被拒绝的查询没有证明（404，`XQ-REQ-NO-CERTIFICATE`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - $ref: '#/components/parameters/PageLanguage'
      responses:
        '200': {$ref: '#/components/responses/Certificate'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/plan:
    post:
      tags: [cases]
      operationId: planCase
      summary: 办件预审 / Plan a case
      description: >-
        Scopes `consent` and `exchange`, plus `duty` if a material is requested under a statutory duty. Stores a draft
        for 24 hours, and returns a consent sheet for each person and the list of materials to bring. No data is
        requested yet.
      x-description-zh:
        "需要权限 `consent` 和 `exchange`；有材料依法定职责查询的，还需要 `duty`。生成一份保存 24 小时的草稿，返回每\
        位当事人的同意书和需要自带的材料清单。此时还不会查询数据。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CasePlan'}
            example:
              matter: '000725001000'
              case: ZJ-2027-0103
              parties:
                - {role: applicant, name: 陈𬱖, subject: {kind: person, id: '990102199403120023'}}
                - {role: spouse, name: 李浩然, subject: {kind: person, id: '990102199208250017'}}
              materials: [{party: applicant, need: homes}, {party: spouse, need: homes}]
      responses:
        '201':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseReport'}
              example:
                id: '01a2d2d079db761cacc22b06b1cda49b'
                state: draft
                matter: '000725001000'
                version: 1
                title: 申请公共租赁住房
                case: ZJ-2027-0103
                lead: zhujian
                created: '2027-01-01T19:53:27Z'
                ready: false
                expires: '2027-01-02T19:53:27Z'
                spared: 2
                parties:
                  - party: applicant
                    role: applicant
                    name: 陈𬱖
                    subject: {kind: person, id: '990102199403120023'}
                    sheet:
                      root: 'c3fb68e28a783c709059d3fd8133ac642d36c81f769e24fdf39cf2568009540c'
                      text: "个人信息查询同意书\n\n事项：申请公共租赁住房\n办件编号：ZJ-2027-0103\n…"
                      lines: [{number: 1, kind: main, provider: gongan, recipient: zhujian, state: unticked}]
                      ledger: demo.xinqiao.example/ledger
                  - party: spouse
                    role: spouse
                    name: 李浩然
                    subject: {kind: person, id: '990102199208250017'}
                    sheet:
                      root: 'd7f40ba892643255d2a7cb2cb0bbc31422f81d7647b4c8b4ec2611be0944e3c9'
                      text: "个人信息查询同意书\n\n事项：申请公共租赁住房\n办件编号：ZJ-2027-0103\n…"
                      lines: [{number: 1, kind: main, provider: gongan, recipient: zhujian, state: unticked}]
                      ledger: demo.xinqiao.example/ledger
                bring: [{party: applicant, need: lease, title: 现住房租赁合同, required: false, department: zhujian}]
                form: [{party: applicant, field: name, value: '', title: 姓名, required: true}]
                needs:
                  - party: applicant
                    need: household
                    title: 户籍信息
                    origin: exchange
                    required: true
                    status: waiting
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/sheets/{party}:
    get:
      tags: [cases]
      operationId: printSheet
      summary: 打印同意书 / Get a printable consent sheet
      description: >-
        Scope `consent`. Returns one party's consent sheet as an A4 page.
      x-description-zh: "需要权限 `consent`。返回一位当事人的同意书，是可直接打印的 A4 页面。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - {name: party, in: path, required: true, schema: {type: string}}
      responses:
        '200':
          description: An A4 page without scripts.
          content:
            text/html:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/certificate:
    get:
      tags: [cases]
      operationId: caseCertificate
      summary: 下载办件的共享材料证明 / Download the certificate of a case's materials
      description: >-
        Scope `exchange`. Returns one certificate for all materials that this department has received in the case. It
        leaves out those that can no longer be read, and states their number. Download it before you close the case:
        a closed case gives 409.
      x-description-zh:
        "需要权限 `exchange`。为本部门在该办件中收到的全部材料出具一份证明。已无法读取的材料不列入，证明中注明其份\
        数。请在办结之前下载，办结后返回 409。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - $ref: '#/components/parameters/PageLanguage'
      responses:
        '200': {$ref: '#/components/responses/Certificate'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases:
    post:
      tags: [cases]
      operationId: submitCase
      summary: 提交办件 / Submit a planned case
      description: >-
        Scopes `consent` and `exchange`. Registers a consent for each ticked line and requests all materials at once. An
        outage or denial at one holder affects only that holder's materials. The plan id makes the call idempotent. A
        4xx error leaves the draft unchanged.
      x-description-zh:
        "需要权限 `consent` 和 `exchange`。为同意书上勾选的每一项登记同意，并一次查询全部材料。某个提供部门故障或拒\
        绝，只影响该部门的材料。接口按草稿编号保证幂等。返回 4xx 时，草稿保持不变。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseApplication'}
            example:
              plan: '01a2d2d079db761cacc22b06b1cda49b'
              operator: op-0417
              sheets:
                - party: applicant
                  root: 'c3fb68e28a783c709059d3fd8133ac642d36c81f769e24fdf39cf2568009540c'
                  agreed: [1, 2, 3, 4, 5]
                  channel: window
                  officers: [op-0417, op-0502]
                  evidence: ['b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6']
                - party: spouse
                  root: 'd7f40ba892643255d2a7cb2cb0bbc31422f81d7647b4c8b4ec2611be0944e3c9'
                  agreed: [1, 2, 3, 4, 5]
                  channel: window
                  officers: [op-0417, op-0502]
                  evidence: ['b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6b6']
      responses:
        '201':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseReport'}
              example:
                id: '01a2d2d079db761cacc22b06b1cda49b'
                state: open
                matter: '000725001000'
                version: 1
                title: 申请公共租赁住房
                case: ZJ-2027-0103
                lead: zhujian
                created: '2027-01-01T19:53:27Z'
                ready: true
                expires: '2027-01-31T16:00:00Z'
                spared: 10
                parties:
                  - party: applicant
                    role: applicant
                    name: 陈𬱖
                    subject: {kind: person, id: '990102199403120023'}
                    nameCheck: {state: matched, holder: gongan}
                bring: [{party: applicant, need: lease, title: 现住房租赁合同, required: false, department: zhujian}]
                form: [{party: applicant, field: name, value: 陈𬱖, title: 姓名, required: true, origin: exchange}]
                needs:
                  - party: applicant
                    need: household
                    title: 户籍信息
                    origin: exchange
                    required: true
                    holder: gongan
                    item: population/household-record
                    status: fetched
                    answer:
                      id: '01a2d2d079ff7f3ea7b641d21309a136'
                      outcome: allowed
                      holder: gongan
                      item: population/household-record
                      asOf: '2027-01-01T19:53:27.82Z'
                      issuedAt: '2027-01-01T19:53:16Z'
                      fields:
                        - {field: name, mode: value, value: 陈𬱖}
                        - {field: birth_date, mode: predicate, predicate: 'age>=18', holds: true}
                      retain: P30D
                      receipt:
                        origin: demo.xinqiao.example/ledger
                        entry: '01a2d2d07a0d7e7e9dc8c3ca2f3e9989'
                        author: gongan
                        index: 181
                        leafHash: '37e4ec8434d8b6d5737e87f71542670fc648820736929d46597bf4eac379fa78'
                        time: '2027-01-01T19:53:27.826Z'
        default: {$ref: '#/components/responses/ProblemResult'}
    get:
      tags: [cases]
      operationId: openCases
      summary: 在办办件 / List open cases
      description: >-
        Scope `exchange`. The system's open cases and the referrals that no system has accepted, oldest first.
      x-description-zh: "需要权限 `exchange`。列出本系统的在办办件，以及尚无系统受理的转办件，按时间从早到晚排列。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of cases. A short page is not necessarily the last.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CasePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}:
    get:
      tags: [cases]
      operationId: showCase
      summary: 查看办件 / Get a case
      description: >-
        Scope `exchange`. Materials are checked against the ledger each time, so this needs a quorum.
      x-description-zh: "需要权限 `exchange`。每次调用都会对照台账核验材料，因此要求多数节点在线。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseReport'}
              example:
                id: '01a2d2d079db761cacc22b06b1cda49b'
                state: open
                matter: '000725001000'
                version: 1
                title: 申请公共租赁住房
                case: ZJ-2027-0103
                lead: zhujian
                created: '2027-01-01T19:53:27Z'
                ready: true
                expires: '2027-01-31T16:00:00Z'
                spared: 10
                parties:
                  - party: applicant
                    role: applicant
                    name: 陈𬱖
                    subject: {kind: person, id: '990102199403120023'}
                    nameCheck: {state: matched, holder: gongan}
                bring: [{party: applicant, need: lease, title: 现住房租赁合同, required: false, department: zhujian}]
                form: [{party: applicant, field: name, value: 陈𬱖, title: 姓名, required: true, origin: exchange}]
                needs:
                  - party: applicant
                    need: household
                    title: 户籍信息
                    origin: exchange
                    required: true
                    holder: gongan
                    item: population/household-record
                    status: fetched
                    answer:
                      id: '01a2d2d079ff7f3ea7b641d21309a136'
                      outcome: allowed
                      holder: gongan
                      item: population/household-record
                      asOf: '2027-01-01T19:53:27.82Z'
                      issuedAt: '2027-01-01T19:53:16Z'
                      fields:
                        - {field: name, mode: value, value: 陈𬱖}
                        - {field: birth_date, mode: predicate, predicate: 'age>=18', holds: true}
                      retain: P30D
                      receipt:
                        origin: demo.xinqiao.example/ledger
                        entry: '01a2d2d07a0d7e7e9dc8c3ca2f3e9989'
                        author: gongan
                        index: 181
                        leafHash: '37e4ec8434d8b6d5737e87f71542670fc648820736929d46597bf4eac379fa78'
                        time: '2027-01-01T19:53:27.826Z'
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/search:
    post:
      tags: [cases]
      operationId: caseProgress
      summary: 查询办理进度 / Get a party's case progress
      description: >-
        Scope `consent`, plus `portal` for another system's case. Call the lead department's node. Returns the same 404
        whether the case does not exist or the subject is not a party to it.
      x-description-zh:
        "需要权限 `consent`；查询其他系统的办件，还需要 `portal`。请调用牵头部门的节点。办件不存在和此人不是该办件的\
        当事人，返回的 404 完全相同。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseLookup'}
      responses:
        '200':
          description: The steps, and the materials that this person must bring.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseProgress'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/updates:
    post:
      tags: [cases]
      operationId: updateCase
      summary: 补充材料 / Add to a case
      description: >-
        Scope `exchange`. Records materials and form values, retries failed needs, and hands the case to a colleague
        if its officers have left. It is idempotent.
      x-description-zh:
        "需要权限 `exchange`。可以登记材料和表单内容、重新查询失败的材料，也可以在原经办人离岗后把办件交给同事。接口\
        是幂等的。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseUpdate'}
      responses:
        '200': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/withdrawal:
    post:
      tags: [cases]
      operationId: withdrawLine
      summary: 撤回一项同意 / Withdraw one line of a sheet
      description: >-
        Scopes `consent` and `exchange`. Call the lead department's node. A 200 means that the withdrawal is in effect
        on every node. After a 503 the node keeps trying; repeat the call until it returns 200.
      x-description-zh:
        "需要权限 `consent` 和 `exchange`。请调用牵头部门的节点。返回 200 表示撤回已在所有节点生效。返回 503 后节点会\
        继续尝试，请重复调用，直到返回 200。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LineWithdrawal'}
      responses:
        '200': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/progress:
    post:
      tags: [cases]
      operationId: reportStep
      summary: 报告联办进度 / Report on a step
      description: >-
        Scope `exchange`. Accepting a step requests its materials, and makes a referral this system's case. A step
        cannot be approved while a material is `invalid`. It is idempotent.
      x-description-zh:
        "需要权限 `exchange`。受理一个环节时，节点查询该环节的材料，转办件随之成为本系统的办件。有材料处于 `invalid` \
        状态时，该环节不能审批通过。接口是幂等的。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/StepReport'}
      responses:
        '200': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/closing:
    post:
      tags: [cases]
      operationId: closeCase
      summary: 办结 / Close a case
      description: >-
        Scope `exchange`. Withdraws the case's legal bases and deletes the entered values. Its responses can no longer
        be read. When the lead department closes a case, the other departments' parts close too. Closing a draft deletes
        it.
      x-description-zh:
        "需要权限 `exchange`。撤回该办件的全部授权依据，删除已录入的内容，此后不能再读取其查询结果。牵头部门办结后，\
        其他部门的环节一并办结。对草稿调用本接口，会删除草稿。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseClosing'}
            example: {operator: op-0417, result: approved}
      responses:
        '200':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseReport'}
              example:
                id: '01a2d2d079db761cacc22b06b1cda49b'
                state: closed
                matter: '000725001000'
                version: 1
                title: 申请公共租赁住房
                case: ZJ-2027-0103
                lead: zhujian
                created: '2027-01-01T19:53:27Z'
                ready: true
                expires: '2027-01-31T16:00:00Z'
                spared: 10
                parties:
                  - party: applicant
                    role: applicant
                    name: 陈𬱖
                    subject: {kind: person, id: '990102199403120023'}
                    nameCheck: {state: matched, holder: gongan}
                bring: []
                form: [{party: applicant, field: name, value: '', title: 姓名, required: true}]
                decision: {result: approved, at: '2027-01-01T19:53:27Z'}
                needs:
                  - party: applicant
                    need: household
                    title: 户籍信息
                    origin: exchange
                    required: true
                    status: fetched
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events:
    get:
      tags: [events]
      operationId: events
      summary: 事件列表 / List events
      description: >-
        Any scope. A system receives events about the resources that it may read. The node keeps events for 14 days. If
        events after the cursor have expired, the call returns 422 (`XQ-REQ-CURSOR-EXPIRED`).
      x-description-zh:
        "具有任一权限即可调用。系统只会收到其有权读取的资源的事件。事件保留 14 天。游标之后的事件已过期时，返回 422\
        （`XQ-REQ-CURSOR-EXPIRED`）。"
      parameters:
        - $ref: '#/components/parameters/EventCursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of events, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventPage'}
              example:
                events:
                  - id: '3595ddc8afe3de245ac60b267ad1b3f5'
                    type: notice.due
                    timestamp: '2027-01-01T19:53:23.026903Z'
                    ref: '01a2d2d066627e58858466846afd0951'
                    cursor: '000664077e139bd7'
                next: '000664077e139bd7'
                more: true
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/stream:
    get:
      tags: [events]
      operationId: stream
      summary: 事件流 / Stream events
      description: |
        Server-sent events. Each has its cursor as `id` and an `Event` as `data`. A keep-alive comes every 15 seconds.
        The stream ends when the node stops or the system's access changes. A system may have 16 streams.
      x-description-zh:
        "以服务器推送事件（SSE）的方式返回。每个事件的 `id` 是游标，`data` 是一个 `Event`。每 15 秒发送一次心跳。节点\
        停止或本系统的权限变化时，连接结束。每个系统最多同时打开 16 个事件流。"
      parameters:
        - $ref: '#/components/parameters/EventCursor'
        - {name: Last-Event-ID, in: header, description: Overrides `cursor`., schema: {type: string}}
      responses:
        '200':
          description: The stream.
          content:
            text/event-stream:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/dead-letters:
    get:
      tags: [events]
      operationId: deadLetters
      summary: 死信列表 / List dead letters
      description: |
        Any scope. The events that the system's webhook did not accept, kept for 90 days.
      x-description-zh: "具有任一权限即可调用。列出本系统的 webhook 未能接收的事件，这些事件保留 90 天。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of dead letters, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeadLetterPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/dead-letters/{id}/redelivery:
    post:
      tags: [events]
      operationId: redeliver
      summary: 重发死信 / Redeliver a dead letter
      description: |
        Any scope. The node makes one attempt. If it fails, the dead letter stays (409, `XQ-REQ-WEBHOOK`).
      x-description-zh: "具有任一权限即可调用。节点只重发一次；如果失败，死信继续保留（409，`XQ-REQ-WEBHOOK`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The webhook accepted the event, and the dead letter is deleted.
          content:
            application/json:
              schema: {type: object, additionalProperties: false}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/dead-letters/{id}:
    delete:
      tags: [events]
      operationId: discard
      summary: 丢弃死信 / Discard a dead letter
      description: Any scope. `id` is the event id.
      x-description-zh: "具有任一权限即可调用。`id` 是事件编号。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The dead letter is deleted.
          content:
            application/json:
              schema: {type: object, additionalProperties: false}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/feedback/{id}:
    get:
      tags: [events]
      operationId: feedback
      summary: 投诉或回访的通知对象 / Get the person to notify about a complaint or follow-up
      description: |
        Scope `notice`, at the service centre; not for a unit's systems. `id` is the `ref` of a `complaint.*` or
        `followup.*` event. The response names no department or access. The read is audited.
      x-description-zh:
        "需要权限 `notice`，在政务服务中心的节点调用，单位的系统不能调用。`id` 是 `complaint.*` 或 `followup.*` 事件\
        的 `ref`。响应不含部门和访问的信息。本次查阅记入审计。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The person and the current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FeedbackNotice'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/notices:
    get:
      tags: [notices]
      operationId: notices
      summary: 应告知事项 / List due notices
      description: >-
        Scope `notice`. Covers all of the department's systems. The subject of a response must be notified under every
        legal basis, even if the holder has no record (PIPL Arts. 17, 18, 23, 35). A notice is listed until it is
        delivered or deferred, oldest first. If a deferral expires during pagination, the notice appears in the next
        listing. Reads are audited once per system every 15 minutes, so the call returns 503 without a quorum.
      x-description-zh:
        "需要权限 `notice`，范围包括本部门的所有系统。无论使用哪种授权依据，即使提供部门没有记录，也必须告知当事人\
        （《个人信息保护法》第十七、十八、二十三、三十五条）。告知在送达或暂缓之前一直列出，最早的在前。翻页期间暂缓\
        到期的告知，下次列出时才会出现。每个系统的查阅每 15 分钟记入一次审计，因此多数节点不在线时返回 503。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of notices. A short page is not necessarily the last.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NoticePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/notices/{id}/delivery:
    post:
      tags: [notices]
      operationId: deliver
      summary: 登记已告知 / Record the delivery of a notice
      description: >-
        Scope `notice`. `id` is the notice's id, which for a single access is the exchange id. The call is idempotent
        and needs no idempotency key. A repeat with different content returns 409 (`XQ-REQ-NOTICE-DONE`).
      x-description-zh:
        "需要权限 `notice`。`id` 是告知的编号；告知只涉及一次访问时，它就是交换编号。接口是幂等的，不需要幂等键。以不\
        同内容重复登记，返回 409（`XQ-REQ-NOTICE-DONE`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Delivery'}
      responses:
        '200': {$ref: '#/components/responses/NoticeResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/notices/{id}/deferral:
    post:
      tags: [notices]
      operationId: defer
      summary: 暂缓告知 / Defer a notice
      description: >-
        Scope `notice`. The notice becomes due again on the given date, and can then be deferred again. The call is
        idempotent.
      x-description-zh: "需要权限 `notice`。到了指定日期，该告知重新列为待办，届时可以再次暂缓。接口是幂等的。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Deferral'}
      responses:
        '200': {$ref: '#/components/responses/NoticeResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/confirmations:
    get:
      tags: [notices]
      operationId: inquiries
      summary: 待向当事人核实的同意 / List consents awaiting confirmation
      description: >-
        Scope `notice`. Lists consents that other departments have registered for this department's data, where a rule
        requires confirmation by the person (`confirm: required`). Use this department's own contact details for the
        person, not the requester's. A consent is listed until the person replies or it expires. Reads are audited as
        for `/api/v1/notices`.
      x-description-zh:
        "需要权限 `notice`。列出其他部门为查询本部门数据而登记、且规则要求当事人确认（`confirm: required`）的同意。联\
        系当事人时，请用本部门掌握的联系方式，不要用需求部门提供的。同意在当事人答复或到期之前一直列出。审计方式与 \
        `/api/v1/notices` 相同。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of consents to confirm. A short page is not necessarily the last.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InquiryPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/confirmations/{id}:
    post:
      tags: [notices]
      operationId: confirm
      summary: 登记当事人的答复 / Record the person's reply
      description: >-
        Scope `notice`. The reply is recorded on the ledger without identifying the person. A negative reply permanently
        invalidates the consent before the call returns. The call is idempotent and needs no idempotency key. A
        different reply returns 409 (`XQ-REQ-ANSWERED`).
      x-description-zh:
        "需要权限 `notice`。答复记入台账，但不暴露当事人的身份。当事人否认的，该同意在接口返回前即永久失效。接口是幂\
        等的，不需要幂等键。再次登记不同的答复，返回 409（`XQ-REQ-ANSWERED`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Reply'}
      responses:
        '200': {$ref: '#/components/responses/AuthorityResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries:
    get:
      tags: [ledger]
      operationId: entries
      summary: 台账检索 / Search the ledger
      description: >-
        Scope `ledger`. Searches this node's replica, newest first. `item`, `purpose`, `case`, `operator`, `unit`,
        `authority` and `reason` match only entries to which this department is a party. `operator` also matches this
        department's audited reads (`kind` view). Set that kind to find the searches for a case, legal basis or subject.
        To search by subject, use POST /api/v1/ledger/entries/search. While the node builds its index after a start, it
        returns 503 (`XQ-LEDGER-INDEXING`) with its progress instead of partial results. After a restore, a search by
        a field of the access details returns the same error until the other members have returned the newer details.
        The error names those members. With `partial`, the call returns what the node has, and names them in `missing`.
      x-description-zh:
        "需要权限 `ledger`。检索本节点的台账副本，最新的在前。`item`、`purpose`、`case`、`operator`、`unit`、\
        `authority` 和 `reason` 只匹配本部门参与的条目。`operator` 还匹配本部门的查阅记录（`kind` 为 view）；指定这\
        一类型，可以查到针对某个办件、授权依据或当事人的检索。按当事人检索，请用 POST \
        /api/v1/ledger/entries/search。节点启动后建立索引期间，接口返回 503（`XQ-LEDGER-INDEXING`）和进度，不返回不\
        完整的结果。节点从备份恢复后，在其他成员交回较新的访问明细之前，按访问明细中的字段检索也返回这一错误，并列出这些成\
        员。指定 `partial` 后，接口返回节点现有的结果，并在 `missing` 中列出这些成员。"
      parameters:
        - {name: department, in: query, description: 'Matches the holder, requester or author. With `operator`, it is that operator''s department.', schema: {$ref: '#/components/schemas/Dept'}}
        - {name: outcome, in: query, schema: {$ref: '#/components/schemas/EndedOutcome'}}
        - {name: kind, in: query, description: Kind of entry., schema: {$ref: '#/components/schemas/Name'}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: item, in: query, schema: {$ref: '#/components/schemas/Item'}}
        - {name: purpose, in: query, schema: {$ref: '#/components/schemas/Name'}}
        - {name: case, in: query, schema: {$ref: '#/components/schemas/CaseNumber'}}
        - {name: operator, in: query, description: 'The person who made the request, approved it or performed the audited read.', schema: {$ref: '#/components/schemas/Reference'}}
        - {name: unit, in: query, schema: {$ref: '#/components/schemas/Unit'}}
        - {name: authority, in: query, description: 'The id of the access''s legal basis (consent, duty or emergency).', schema: {$ref: '#/components/schemas/ID'}}
        - {name: reason, in: query, description: 'A denial code.', schema: {$ref: '#/components/schemas/Code'}}
        - {name: partial, in: query, description: 'Accept a result that lacks the members that a restored node still awaits. `missing` names them.', schema: {type: boolean}}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of rows, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LedgerPage'}
              example:
                rows:
                  - index: 172
                    entry: '01a2d2d0793d7781a38f5306948c9fca'
                    kind: access
                    result: committed
                    time: '2027-01-01T19:53:27.615Z'
                    author: minzheng
                    holder: minzheng
                    requester: zhujian
                    class: civil
                    outcome: allowed
                    leafHash: '1f3aa691a8013fc423b55d55dd4b76efca648d3011b9704f8463fcd4efa87e13'
                    cosigned: false
                    open: true
                    item: civil/marriage-record
                    fields: [{field: marital_status, mode: value}, {field: spouse_name, mode: value}]
                    purpose: housing-eligibility
                    case: ZJ-2027-0101
                    operator: op-0417
                    authority: '01a2d2d0792577d693935ea69e6a1b4a'
                    rule: minzheng-marriage-01
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/search:
    post:
      tags: [ledger]
      operationId: search
      summary: 按当事人检索台账 / Search the ledger by subject or other filters
      description: >-
        Scope `ledger`. The call is read-only, and uses POST to keep identifiers out of URLs. After a restore, a search
        by subject returns 503 (`XQ-LEDGER-INDEXING`) until the other members have returned the newer access details.
        The error names those members. With `partial`, the call returns what the node has, and names them in `missing`.
      x-description-zh:
        "需要权限 `ledger`。接口只读，使用 POST 是为了避免证件号码出现在 URL 中。节点从备份恢复后，在其他成员交回较新的\
        访问明细之前，按当事人检索返回 503（`XQ-LEDGER-INDEXING`），并列出这些成员。指定 `partial` 后，接口返回节点现\
        有的结果，并在 `missing` 中列出这些成员。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LedgerSearch'}
      responses:
        '200': {$ref: '#/components/responses/LedgerPageResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/{index}:
    get:
      tags: [ledger]
      operationId: entry
      summary: 查看条目 / Get an entry
      description: >-
        Scope `ledger`. Returns one ledger entry by its index.
      x-description-zh: "需要权限 `ledger`。按序号返回一个台账条目。"
      parameters:
        - $ref: '#/components/parameters/Index'
      responses:
        '200':
          description: The entry, with the fields visible to this department.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Row'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/{index}/proof:
    get:
      tags: [ledger]
      operationId: proof
      summary: 条目的存在证明 / Get the inclusion proof of an entry
      description: Scope `ledger`. An RFC 9162 proof with SM3, which can be verified without this node.
      x-description-zh: "需要权限 `ledger`。返回符合 RFC 9162、使用 SM3 的证明，不依赖本节点即可验证。"
      parameters:
        - $ref: '#/components/parameters/Index'
      responses:
        '200':
          description: The proof.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Proof'}
              example:
                index: 172
                leaf: pwFZAc6mAWRTTS0xAgEDUAGi0tB5PXeBo49TBpSMn8oE
                frame: owFYnKgBZFNNLTECeBtkZW1vLnhpbnFpYW8uZXhhbXBs
                size: 222
                path: ['mET1i6PDN6yVprHw3sVxowSTIaTdzDpw88T/8R2rvUc=']
                checkpoint: "demo.xinqiao.example/ledger\n222\nXc145r98sTCw5h+VM1fgwpeRMeC1fg7Dm97BDFsgHFk=\n\n…"
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/checkpoint:
    get:
      tags: [ledger]
      operationId: checkpoint
      summary: 最新检查点 / Get the latest cosigned checkpoint
      description: Scope `ledger`. A C2SP signed note (SM profile).
      x-description-zh: "需要权限 `ledger`。格式为 C2SP 签名便笺（signed note）的国密版本。"
      responses:
        '200':
          description: The note.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/evidence:
    get:
      tags: [ledger]
      operationId: evidence
      summary: 导出证据文件 / Export an evidence file
      description: Scope `ledger`. xqverify checks the file offline.
      x-description-zh: "需要权限 `ledger`。导出的文件可用 xqverify 离线验证。"
      parameters:
        - name: entry
          in: query
          required: true
          description: An entry index. Repeat the parameter for up to 100 entries.
          explode: true
          schema: {type: array, minItems: 1, maxItems: 100, items: {$ref: '#/components/schemas/Count'}}
      responses:
        '200':
          description: The file.
          headers:
            Content-Disposition: {schema: {type: string}}
          content:
            application/zip:
              schema: {type: string, format: binary}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/timestamp:
    get:
      tags: [ledger]
      operationId: timestamp
      summary: 获取时间戳文件 / Get a stamp file
      description: >-
        Any scope. With this file, xqverify shows when the entries of a piece of evidence existed at the latest. Fetch
        it again to renew it. If no stamp covers the entry, the call returns 404: `XQ-LEDGER-NOT-STAMPED` with the time
        at which the next stamp is due, or `XQ-LEDGER-NO-STAMPS` if the node has no time-stamping authority.
      x-description-zh:
        "任一权限均可调用。xqverify 可凭该文件证明证据中的条目不晚于何时已经存在。再次获取即可续期。条目还没有时间戳\
        时返回 404：`XQ-LEDGER-NOT-STAMPED` 会给出下一次加盖的时间，`XQ-LEDGER-NO-STAMPS` 表示节点未配置时间戳机构。"
      parameters:
        - name: size
          in: query
          required: true
          description: The number of entries in the evidence's checkpoint.
          schema: {$ref: '#/components/schemas/Count'}
        - name: entry
          in: query
          required: true
          description: The index of the newest entry in the evidence.
          schema: {$ref: '#/components/schemas/Count'}
      responses:
        '200':
          description: The file, as section 12 of ledger/FORMAT.md specifies it.
          headers:
            Content-Disposition: {schema: {type: string}}
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/feed:
    get:
      tags: [ledger]
      operationId: feed
      summary: 台账新增条目 / Follow new ledger entries
      description: >-
        Scope `ledger`. For log collectors. Returns the entries after a given index, oldest first, without gaps or
        duplicates, even across restarts. An entry appears once a cosigned checkpoint covers it, with any detail that
        this department holds. After an empty page, poll again later. If the next entries are in an unreadable archive,
        the call returns 404 (`XQ-LEDGER-ARCHIVED`) with the index from which to continue.
      x-description-zh:
        "需要权限 `ledger`，供日志采集系统使用。按从早到晚的顺序返回指定序号之后的条目，不遗漏、不重复，节点重启也不\
        例外。条目被经会签的检查点覆盖后才会出现，并带有本部门持有的明细。收到空页时，请稍后再查。后续条目所在的归档\
        无法读取时，返回 404（`XQ-LEDGER-ARCHIVED`），并给出可以继续读取的序号。"
      parameters:
        - name: after
          in: query
          description: The index of the last entry received. Omit it, or send -1, to start from the beginning.
          schema: {type: integer, minimum: -1, maximum: 9007199254740991, default: -1}
        - $ref: '#/components/parameters/Limit'
      responses:
        '200': {$ref: '#/components/responses/LedgerPageResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/disposals:
    get:
      tags: [disposals]
      operationId: overdue
      summary: 已到期应处置的数据 / List data overdue for disposal
      description: >-
        Scope `disposal`. Covers all of the department's systems. Lists responses whose retention period (`retain`) has
        expired without a disposal certificate. It includes both data that this department received and data that it
        provided.
      x-description-zh:
        "需要权限 `disposal`，范围包括本部门的所有系统。列出保存期限（`retain`）已过、但还没有处置证明的查询结果，既\
        有本部门收到的，也有本部门提供的。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of overdue responses, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OverduePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
    post:
      tags: [disposals]
      operationId: dispose
      summary: 出具处置证明 / Certify that data was disposed of
      description: >-
        Scope `disposal`. Dispose of the data in the department's own systems first. The node deletes its copies of the
        responses and records a signed certificate for each access on the ledger (State Council Decree 809 Art. 27). The
        certificates are spread over a day, so that the ledger does not reveal which accesses share a case. Each then
        appears as `disposed` in the access's entry. You can certify early, once the purpose is achieved. The call is
        idempotent.
      x-description-zh:
        "需要权限 `disposal`。请先在本部门的业务系统中处置数据。节点随后删除自己保存的查询结果，并为每次访问在台账上\
        记录一份签名的处置证明（国务院令第 809 号第二十七条）。这些证明分散在一天之内写入，以免从台账看出哪些访问属\
        于同一办件。写入后，相应的访问条目中出现 `disposed`。用途已经实现的，可以提前出具证明。接口是幂等的。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DisposalForm'}
      responses:
        '200':
          description: The node has deleted its copies and scheduled the certificates.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Certified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/corrections:
    get:
      tags: [corrections]
      operationId: corrections
      summary: 校核纠错事项 / List corrections
      description: >-
        Scope `correction`. Covers all of the department's systems. Sorted by id. At the requester, the state
        `corrected` marks a case that used a value which the holder has since corrected, regardless of who reported it;
        request the value again with a new idempotency key. At the holder, the state `asked` marks a request that awaits
        a ruling.
      x-description-zh:
        "需要权限 `correction`，范围包括本部门的所有系统，按编号排序。对需求部门，状态 `corrected` 表示某个办件用过的\
        值已被提供部门更正（不论由谁提出），请用新的幂等键重新查询。对提供部门，状态 `asked` 表示有申请等待答复。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of corrections.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CorrectionPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
    post:
      tags: [corrections]
      operationId: correct
      summary: 提出校核申请 / Ask the holder to correct a value
      description: >-
        Scope `correction`. Disputes one field of a response that this department received (State Council Decree 809
        Art. 26). The holder has ten working days to rule. All members see that a request is pending, but only the
        holder receives its content. The call is idempotent and needs no idempotency key. A different request about the
        same field returns 409 (`XQ-REQ-CORRECTION`).
      x-description-zh:
        "需要权限 `correction`。对本部门收到的查询结果中的一个字段提出异议（国务院令第 809 号第二十六条）。提供部门应\
        在十个工作日内答复。所有成员都能看到有申请待答复，但只有提供部门能收到申请的内容。接口是幂等的，不需要幂等\
        键。对同一字段提出内容不同的申请，返回 409（`XQ-REQ-CORRECTION`）。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CorrectionForm'}
      responses:
        '200': {$ref: '#/components/responses/CorrectionResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/corrections/{id}/answer:
    post:
      tags: [corrections]
      operationId: rule
      summary: 答复校核申请 / Rule on a correction request
      description: >-
        Scope `correction`; holder only. Correct the source record first, because the node then notifies every
        department whose responses depended on the value. The call is idempotent. A different ruling returns 409
        (`XQ-REQ-CORRECTION`).
      x-description-zh:
        "需要权限 `correction`，仅限提供部门。请先更正源数据再答复，因为节点随后会通知所有用到该值的部门。接口是幂等\
        的。再次提交不同的答复，返回 409（`XQ-REQ-CORRECTION`）。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CorrectionRuling'}
      responses:
        '200': {$ref: '#/components/responses/CorrectionResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/recalls:
    get:
      tags: [corrections]
      operationId: recalls
      summary: 数据召回 / List recalls
      description: |
        Scope `correction`. The recalls that this department has made or is affected by, newest first.
      x-description-zh: "需要权限 `correction`。列出本部门发起的或涉及本部门的召回，最新的在前。"
      responses:
        '200':
          description: The recalls.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecallList'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/recalls/{id}:
    get:
      tags: [corrections]
      operationId: recall
      summary: 召回涉及的交换 / Read a recall and its exchanges
      description: >-
        Scope `correction`. Resolves the reference of a `recall.issued` event. A short page is not necessarily the last.
      x-description-zh:
        "需要权限 `correction`。可用于查看 `recall.issued` 事件所指的召回。某一页不满，不代表它是最后一页。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: The recall and a page of its exchanges, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecallDetail'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/recalls/{id}/confirmation:
    post:
      tags: [corrections]
      operationId: confirmRecall
      summary: 确认已复核 / Confirm the re-examination
      description: |
        Scope `correction`. A recipient states on the ledger that it has re-examined every recalled exchange.
        Repeating the request changes nothing.
      x-description-zh: "需要权限 `correction`。接收方在台账上声明，已复核全部被召回的交换。重复调用不产生变化。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The recall.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Recall'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/watches:
    post:
      tags: [watches]
      operationId: createWatch
      summary: 订阅变更 / Create a watch
      description: |
        Scope `exchange`. The request needs a periodic legal basis and fields in the mode `value`, and has no
        `subjectName`, `params` or `signatures`. A denial is recorded on the ledger and answered with 403.
        Each change is an access that uses one read, and comes as the event `watch.changed`.
      x-description-zh:
        "需要权限 `exchange`。请求须使用允许持续提供（periodic）的授权依据，字段的提供方式须为 `value`，且不能带 \
        `subjectName`、`params` 或 `signatures`。被拒绝时记入台账，并返回 403。每次变更算一次访问，消耗一次查询次\
        数，以 `watch.changed` 事件通知。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Question'}
      responses:
        '201':
          description: The watch.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Watch'}
        default: {$ref: '#/components/responses/ProblemResult'}
    get:
      tags: [watches]
      operationId: watches
      summary: 变更订阅列表 / List watches
      description: Scope `exchange`. Lists the calling system's watches. An ended watch is listed for 14 days.
      x-description-zh: "需要权限 `exchange`。列出本系统的变更订阅。已结束的订阅继续列出 14 天。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of watches.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WatchPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/watches/{id}:
    get:
      tags: [watches]
      operationId: watch
      summary: 查看变更订阅 / Get a watch
      description: |
        Scope `exchange`; only the system that created it.
      x-description-zh: "需要权限 `exchange`，仅限创建该订阅的系统。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The watch.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Watch'}
        default: {$ref: '#/components/responses/ProblemResult'}
    delete:
      tags: [watches]
      operationId: cancelWatch
      summary: 取消变更订阅 / Cancel a watch
      description: Scope `exchange`; only the system that created it. Cancelling an ended watch has no effect.
      x-description-zh: "需要权限 `exchange`，仅限创建该订阅的系统。取消已结束的订阅不产生变化。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The watch.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Watch'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/changes:
    post:
      tags: [watches]
      operationId: reportChange
      summary: 报告记录变更 / Report that a record has changed
      description: |
        Scope `change`. The holder's system calls this once the new values can be read. The node informs the departments
        that watch one of the fields. The response does not show whether there are any.
      x-description-zh:
        "需要权限 `change`。提供部门的系统在新值可以读到之后调用。节点随即通知订阅了其中任一字段的部门。从响应中看不\
        出是否有部门订阅。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChangeReport'}
      responses:
        '200':
          description: The report is stored.
          content:
            application/json:
              schema: {type: object, additionalProperties: false}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matches:
    post:
      tags: [matches]
      operationId: prepareMatch
      summary: 上传名单，准备比对 / Upload a roll and prepare its match
      description: >-
        Scopes `duty` and `exchange`. Send the part `form`, then the part `file`, within ten minutes. The node stores
        the roll encrypted and registers its statutory duty. Nothing reaches the holder until the operator and the
        supervisor have signed. The people on bad lines are not checked.
      x-description-zh:
        "需要权限 `duty` 和 `exchange`。请在十分钟内依次发送 `form` 和 `file` 两部分。节点加密保存名单，并登记相应的\
        法定职责。经办人和负责人都签名之前，不会向提供部门发送任何内容。有错误的行所列的人员不参加比对。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              additionalProperties: false
              required: [form, file]
              properties:
                form: {$ref: '#/components/schemas/MatchFormInput'}
                file:
                  type: string
                  format: binary
                  description: A CSV file or .xlsx workbook with citizen numbers and names. At most 128 MiB and 1,000,000 people.
      responses:
        '201': {$ref: '#/components/responses/MatchResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
    get:
      tags: [matches]
      operationId: matches
      summary: 本系统的比对 / List this system's matches
      description: Scope `exchange`. Newest first.
      x-description-zh: "需要权限 `exchange`。最新的在前。"
      responses:
        '200':
          description: The matches.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [matches]
                properties:
                  matches: {type: array, items: {$ref: '#/components/schemas/Match'}}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matches/{id}/signatures:
    post:
      tags: [matches]
      operationId: signMatch
      summary: 提交比对的签名 / Submit the officers' signatures
      description: >-
        Scope `exchange`. The operator and the supervisor sign as for an ordinary request, together or within an hour
        of each other. That request has the form's `holder`, `item`, `purpose`, `matter`, `case`, `operator` and
        `supervisor`, the match's `authority`, the subject `{"id":ROLL,"kind":"roll"}` and the fields
        `[{"field":"name","mode":"exists"}]`. The match starts with the second signature. One that is waiting
        after a failure retries at once, also with an empty list.
      x-description-zh:
        "需要权限 `exchange`。经办人和负责人按普通查询的方式签名，可以一起提交，也可以在一小时内先后提交。被签名的查\
        询由以下内容组成：表单中的 `holder`、`item`、`purpose`、`matter`、`case`、`operator` 和 `supervisor`，比对的 \
        `authority`，当事人 `{\"id\":ROLL,\"kind\":\"roll\"}`，以及字段 `[{\"field\":\"name\",\"mode\":\"exists\"}]`。收到第二个签\
        名后，比对开始。对失败后正在等待的比对调用本接口，会立即重试，签名列表为空也可以。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [signatures]
              properties:
                signatures: {type: array, maxItems: 2, items: {$ref: '#/components/schemas/QuestionSignature'}}
      responses:
        '200': {$ref: '#/components/responses/MatchResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matches/{id}:
    get:
      tags: [matches]
      operationId: match
      summary: 查看比对进度 / Get the state of a match
      description: >-
        Scope `exchange`; only the system that prepared it. Poll while `state` is `admitting`, `sending` or `matching`,
        or `confirmation.running` is true. The node resumes both after a restart.
      x-description-zh:
        "需要权限 `exchange`，仅限准备该比对的系统。`state` 为 `admitting`、`sending` 或 `matching`，或者 \
        `confirmation.running` 为 true 时，请继续轮询。节点重启后，比对和核实都会继续。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200': {$ref: '#/components/responses/MatchResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
    delete:
      tags: [matches]
      operationId: cancelMatch
      summary: 取消比对 / Cancel a match
      description: Scope `exchange`. Stops a match and deletes its roll, or stops a running confirmation.
      x-description-zh: "需要权限 `exchange`。停止比对并删除名单，或者停止正在进行的核实。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200': {$ref: '#/components/responses/MatchResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matches/{id}/reports/{report}:
    get:
      tags: [matches]
      operationId: matchReport
      summary: 下载比对报告 / Download a report of a match
      description: >-
        Scope `exchange`. `hits` has the columns `id`, `name`, `result` (`found` or `unsure`) and `line`. `confirmed`
        adds `outcome`, `reasons`, `exchange`, `entry` and the requested fields. `roll` has `id` and `name` of
        everybody on an unfinished match's roll, for the officers to check before they sign. `not-sent` lists every bad line with
        its cause. A cell that could be a formula, or that starts with an apostrophe, has an apostrophe in front. If a
        report fails midway, the node breaks the connection; discard what has arrived.
      x-description-zh:
        "需要权限 `exchange`。`hits` 报告有 `id`、`name`、`result`（`found` 或 `unsure`）和 `line` 四列。`confirmed` \
        另有 `outcome`、`reasons`、`exchange`、`entry` 和所查询的字段。`roll` 列出未完成的比对中名单上所有人的 `id` \
        和 `name`，供签名前核对。`not-sent` 列出每个有错误的行及其原因。可能被当作公式或以单引号开头的单元格，前面会\
        加一个单引号。报告中途出错时，节点断开连接，请丢弃已收到的内容。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - {name: report, in: path, required: true, schema: {type: string, enum: [roll, hits, not-sent, confirmed]}}
      responses:
        '200':
          description: UTF-8 text with a header row.
          content:
            text/csv:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matches/{id}/confirmation:
    post:
      tags: [matches]
      operationId: confirmMatch
      summary: 逐人核实命中人员 / Confirm the hits by ordinary requests
      description: >-
        Scopes `duty` and `exchange`. Verify each hit before you stop anyone's benefit. In the background, the node
        registers one statutory duty and sends one request for each hit. Repeat the call to resume.
      x-description-zh:
        "需要权限 `duty` 和 `exchange`。命中结果须逐人核实，不得仅凭比对结果停发任何人的待遇。节点在后台为每名命中人\
        员登记一条法定职责，并发起一次查询。中断后再次调用即可继续。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MatchConfirmFormInput'}
      responses:
        '200': {$ref: '#/components/responses/MatchResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/files:
    post:
      tags: [licences]
      operationId: upload
      summary: 上传证照文件 / Start or resume a file upload
      description: >-
        Scope `licence`. Upload a PDF, OFD, PNG or JPEG file of up to 512 MiB in chunks of 1048576 bytes (the last may
        be shorter), each with `PUT /api/v1/files/{id}/pieces/{number}`. To resume, repeat this call: it returns the
        next chunk number. The response to the last chunk has the `value` for the licence's field of type `file`. The
        node deletes abandoned uploads and unreferenced files after a day. It refuses an OFD file that was changed after
        sealing, with status 400 for the last chunk.
      x-description-zh:
        "需要权限 `licence`。可上传不超过 512 MiB 的 PDF、OFD、PNG 或 JPEG 文件。文件按 1048576 字节分片（最后一片可\
        以较短），每片用 `PUT /api/v1/files/{id}/pieces/{number}` 上传。续传时再次调用本接口，即可得到下一片的序号。\
        最后一片的响应带有 `value`，用于填写证照中 `file` 类型的字段。未完成的上传和未被引用的文件，一天后删除。OFD \
        文件在盖章后被改动过的，上传最后一片时返回 400。"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [subject, item, sm3, size]
              properties:
                subject: {$ref: '#/components/schemas/SubjectInput'}
                item: {$ref: '#/components/schemas/Item'}
                sm3: {type: string, pattern: '^[0-9a-f]{64}$', description: 'The hash of the whole file.'}
                size: {type: integer, minimum: 1, maximum: 536870912}
      responses:
        '200': {$ref: '#/components/responses/Upload'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/files/{id}/pieces/{number}:
    put:
      tags: [licences]
      operationId: piece
      summary: 上传文件分片 / Upload a chunk
      description: >-
        Scope `licence`; only the system that started the upload. Send chunks in order; resending one has no effect.
        After the last chunk, the node checks the hash and size and stores the file encrypted. It rejects an archive
        with path traversal or an excessive unpacked size.
      x-description-zh:
        "需要权限 `licence`，仅限开始该上传的系统。请按顺序发送分片，重发同一片不产生变化。收到最后一片后，节点核对杂\
        凑值和大小，再加密保存文件。含有路径穿越或解压后过大的压缩包会被拒收。"
      parameters:
        - $ref: '#/components/parameters/PathID'
        - {name: number, in: path, required: true, schema: {type: integer, minimum: 0}, description: 'The 0-based chunk number.'}
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary, maxLength: 1048576}
      responses:
        '200': {$ref: '#/components/responses/Upload'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences:
    post:
      tags: [licences]
      operationId: issue
      summary: 签发或换发电子证照 / Issue a licence, or its next version
      description: >-
        Scope `licence`. A catalogue item is a licence if it has the field `ecert_id`. The node generates the identifier
        (GB/T 36904) and signs the licence. A subject has one licence per item. Set `replaces` to issue a new version,
        which invalidates the previous one. The call is idempotent and needs no idempotency key.
      x-description-zh:
        "需要权限 `licence`。含有字段 `ecert_id` 的目录项即为证照。节点生成证照标识（GB/T 36904）并签名。同一目录项\
        下，每个当事人只有一份证照。换发时填写 `replaces`，原证照随即失效。接口是幂等的，不需要幂等键。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LicenceForm'}
      responses:
        '200': {$ref: '#/components/responses/LicenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences/search:
    post:
      tags: [licences]
      operationId: licence
      summary: 查看本部门签发的证照 / Find a licence issued by this department
      description: Scope `licence`. The call is read-only, and uses POST to keep identifiers out of URLs.
      x-description-zh: "需要权限 `licence`。接口只读，使用 POST 是为了避免证照标识出现在 URL 中。"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id]
              properties:
                id: {$ref: '#/components/schemas/ECertID'}
      responses:
        '200': {$ref: '#/components/responses/LicenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences/changes:
    post:
      tags: [licences]
      operationId: change
      summary: 暂停、恢复或吊销电子证照 / Suspend, resume or revoke a licence
      description: >-
        Scope `licence`. Once a suspension or revocation returns, no node reports the licence as valid, and every
        department that received it can see the new status. The call is idempotent.
      x-description-zh:
        "需要权限 `licence`。暂停或吊销的调用返回后，任何节点都不再把该证照报告为有效，收到过它的部门都能看到新的状\
        态。接口是幂等的。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LicenceChange'}
      responses:
        '200': {$ref: '#/components/responses/LicenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences/lapsed:
    get:
      tags: [licences]
      operationId: lapsed
      summary: 查询过且现已失效的证照 / List received licences that are no longer valid
      description: >-
        Scope `exchange`; only the requesting system. Each item identifies a case that used a licence which has since
        expired or been suspended, revoked or replaced. Review the case, and request the licence again with a new
        idempotency key.
      x-description-zh:
        "需要权限 `exchange`，仅限发起查询的系统。每一条对应一个办件，其用过的证照此后已过期，或者被暂停、吊销或换\
        发。请复核该办件，并用新的幂等键重新查询证照。"
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of consents to confirm. A short page is not necessarily the last.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LapsedPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deposits:
    post:
      tags: [licences]
      operationId: deposit
      summary: 留存材料 / Deposit a material that a person has handed in
      description: >-
        Scope `licence`; a consent with the channel `authenticated` also needs `portal`. Upload files first, with
        `POST /api/v1/files`. The department signs the fields with `provenance` and `deposited_on`. Another department
        reuses the deposit by an ordinary exchange. A file that this department has fetched from another is refused.
      x-description-zh:
        "需要权限 `licence`；同意的渠道为 `authenticated` 时，还需要 `portal`。请先用 `POST /api/v1/files` 上传文件。\
        本部门对各字段连同 `provenance` 和 `deposited_on` 签名。其他部门通过普通查询复用留存材料。本部门从其他部门取\
        得的文件不能留存。"
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DepositForm'}
      responses:
        '200': {$ref: '#/components/responses/DepositResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deposits/search:
    post:
      tags: [licences]
      operationId: deposits
      summary: 当事人的留存材料 / List a person's deposits
      description: Scope `licence`. Newest first, including expired and withdrawn deposits. The read is audited.
      x-description-zh: "需要权限 `licence`。最新的在前，包括已过期和已撤回的留存材料。本次查阅记入审计。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GivenSearch'}
      responses:
        '200':
          description: The deposits.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [deposits]
                properties:
                  deposits: {type: array, items: {$ref: '#/components/schemas/Deposit'}}
                  onHold:
                    type: array
                    items: {type: string}
                    description: >-
                      The items of which a restore may have lost deposits. While there are any, a search that finds
                      nothing gives status 503 instead of an empty list.
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deposits/{id}:
    delete:
      tags: [licences]
      operationId: withdrawDeposit
      summary: 撤回留存 / Withdraw a deposit
      description: >-
        Scope `licence`. Revokes the deposit on the ledger and deletes its fields and files. Repeating it changes
        nothing. A node that has been restored also revokes an id that it does not know, and responds with 409 and
        `XQ-REQ-MAYBE-LOST`, because it cannot tell a lost deposit from a mistyped id.
      x-description-zh:
        "需要权限 `licence`。在台账上撤销该留存材料，并删除其字段和文件。重复调用不产生变化。恢复过的节点分不清材料\
        丢失与编号输错，因此对不认识的编号同样予以撤销，并返回 409 和 `XQ-REQ-MAYBE-LOST`。"
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, pattern: '^[0-9a-f]{32}$'}}
      responses:
        '200': {$ref: '#/components/responses/DepositResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/flags:
    get:
      tags: [oversight]
      operationId: flags
      summary: 预警列表 / List misuse flags
      description: >-
        Scope `ledger`; not for a unit's systems. The read is audited. To poll for changes, read all pages, then send
        the first page's `asOf` as `since`. An item may be returned twice.
      x-description-zh:
        "需要权限 `ledger`，单位的系统不能调用。本次查阅记入审计。如需轮询变化，请读完所有页，下次把第一页的 `asOf` \
        作为 `since` 传入。同一条预警可能返回两次。"
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/FlagState'}}
        - {name: rule, in: query, description: 'Matches the rule of any of a flag''s reasons.', schema: {type: string}}
        - $ref: '#/components/parameters/Since'
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of flags, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FlagPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/flags/{id}:
    get:
      tags: [oversight]
      operationId: flag
      summary: 查看预警 / Get a misuse flag
      description: |
        Scope `ledger`; not for a unit's systems. The read is audited.
      x-description-zh: "需要权限 `ledger`，单位的系统不能调用。本次查阅记入审计。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The flag.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Flag'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/reviews:
    get:
      tags: [oversight]
      operationId: reviews
      summary: 核查列表 / List review cases
      description: >-
        Scope `ledger`; not for a unit's systems. The read is audited. To poll for changes, read all pages, then send
        the first page's `asOf` as `since`. An item may be returned twice.
      x-description-zh:
        "需要权限 `ledger`，单位的系统不能调用。本次查阅记入审计。如需轮询变化，请读完所有页，下次把第一页的 `asOf` \
        作为 `since` 传入。同一项核查可能返回两次。"
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/ReviewState'}}
        - $ref: '#/components/parameters/Since'
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of cases, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReviewPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/reviews/{id}:
    get:
      tags: [oversight]
      operationId: review
      summary: 查看核查 / Get a review case
      description: >-
        Scope `ledger`; not for a unit's systems. The read is audited. The node verifies the verdict against its ledger
        entry, and returns the data needed to repeat that check.
      x-description-zh:
        "需要权限 `ledger`，单位的系统不能调用。本次查阅记入审计。节点会对照台账条目验证核查结论，并返回自行复验所需\
        的数据。"
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Review'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/bureau/overview:
    get:
      tags: [bureau]
      operationId: bureauOverview
      summary: 收集各成员的报告 / Collect the members' reports
      description: >-
        Scope `bureau`. Used by `xinqiao overview`, which verifies the signed reports. Scripts should read that
        command's JSON, because this route's format may change. The four routes of this scope also work in upgrade mode.
      x-description-zh:
        "需要权限 `bureau`，供 `xinqiao overview` 使用，由该命令验证各成员签名的报告。本接口的格式可能变化，脚本请读取\
        该命令输出的 JSON。此权限的四个接口在升级模式下同样可用。"
      parameters:
        - name: challenge
          in: query
          required: true
          description: A random text that each member signs with its report, so that an old report cannot be replayed.
          schema: {type: string}
      responses:
        '200':
          description: The members' reports, and what the ledger says about them.
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/bureau/inbox:
    get:
      tags: [bureau]
      operationId: bureauInbox
      summary: 获取待办文件 / Fetch the sharing authority's inbox
      description: Scope `bureau`. Used by `xinqiao authority fetch`. The inbox names no data subject and no access.
      x-description-zh: "需要权限 `bureau`，供 `xinqiao authority fetch` 使用。待办文件不含任何当事人和访问记录。"
      responses:
        '200':
          description: The governance snapshot, and the members' renewal requests.
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/bureau/changes:
    post:
      tags: [bureau]
      operationId: bureauChange
      summary: 提交已签署的变更 / Submit a signed change
      description: >-
        Scope `bureau`. Used by `xinqiao authority submit`. The ledger takes only what the sharing authority has signed.
        Repeating the call is harmless. If another change came first, it returns 409 (`XQ-LEDGER-OUTDATED`).
      x-description-zh:
        "需要权限 `bureau`，供 `xinqiao authority submit` 使用。台账只接受共享主管部门签署的变更，重复调用没有影响。已有\
        其他变更先行记入时，返回 409（`XQ-LEDGER-OUTDATED`）。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BureauFile'}
      responses:
        '200':
          description: The result of each entry.
          content:
            application/json:
              schema: {type: array, items: {type: object}}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/bureau/replies:
    post:
      tags: [bureau]
      operationId: bureauReply
      summary: 送达续期批复 / Deliver the reply to a renewal request
      description: >-
        Scope `bureau`. Used by `xinqiao authority submit`. The node passes the reply to the department that asked,
        whose node checks and installs the certificates. Repeating the call is harmless.
      x-description-zh:
        "需要权限 `bureau`，供 `xinqiao authority submit` 使用。本节点把批复转交给申请部门，由该部门的节点核验并安装证\
        书。重复调用没有影响。"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BureauFile'}
      responses:
        '200':
          description: Whether the certificates are installed.
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/openapi.yaml:
    get:
      tags: [contract]
      operationId: spec
      summary: 接口契约 / Get this OpenAPI document
      description: >-
        Returns this contract in YAML, from which a client can be generated.
      x-description-zh: "以 YAML 格式返回本接口契约，可用于生成客户端代码。"
      security: []
      parameters:
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: OpenAPI 3.1.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          content:
            application/yaml:
              schema: {}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: |
        令牌由节点运维人员发给单个业务系统，带有权限范围和到期时间，以 `Authorization: Bearer` 发送。

        The node's administrator issues each system a token with scopes and an expiry. Send it as `Authorization:
        Bearer`.
    signature:
      type: apiKey
      in: header
      name: Signature
      description: |
        用业务系统的 SM2 密钥对每个请求签名（RFC 9421），代替令牌；两者同时出现的请求一律拒收。`xinqiao manual examples/ask.sh` 是用 openssl 签名的示例。

        HTTP Message Signatures (RFC 9421) with the system's SM2 key, instead of a token. A request with both is
        rejected. `xinqiao manual examples/ask.sh` shows how to sign with openssl.

        - Send exactly one signature. It covers "@method" "@authority" "@target-uri", and each of "content-digest"
          "content-type" "idempotency-key" that is present. It also covers those of an endpoint's headers that are present:
          "xinqiao-operator" "xinqiao-case" "xinqiao-authority" "xinqiao-supervisor".
        - A request with a body needs `Content-Digest: sm3=:base64:` and `Content-Type`.
        - `Signature-Input` has created, expires (at most 300 s later), nonce (16 to 64 characters, new for every
          attempt, including retries), keyid (the system's name) and tag="xinqiao-v1". It has no alg.
        - Sign the signature base using SM2 with SM3 and the id 1234567812345678. Encode the signature in DER, or as r
          and s of 32 bytes each.
        - Failures return XQ-MSG-SIGNATURE, XQ-MSG-EXPIRED, XQ-MSG-REPLAY or XQ-AUTH-CREDENTIALS. XQ-NODE-BUSY (503)
          means that the signature predates the node's start or that too many arrived at once: sign again and retry.
    certificate:
      type: mutualTLS
      description: |
        由节点运维人员登记的 TLS 客户端证书。登记了证书的系统每次连接都须出示；另有令牌或签名密钥的，仍须发送令牌或签名。

        A TLS client certificate that the node's administrator has registered for the system. The system must present it
        on every connection, in addition to any token or signature that it uses. Other systems' credentials are rejected
        on that connection.
  headers:
    Location: {description: 'The URL of the resource.', schema: {type: string}}
    ETag: {description: 'The version of the content. Send it as `If-None-Match` in the next request.', schema: {type: string}}
    RetryAfter: {description: Seconds to wait., schema: {type: integer, minimum: 1}}
    TraceId: {description: 'Identifies the request in the logs of both nodes. It is the trace id of `traceparent`, unless the node had to replace it. Quote it when you report a problem.', schema: {$ref: '#/components/schemas/ID'}}
  parameters:
    PageLanguage:
      name: lang
      in: query
      description: The language of the page. The default follows `Accept-Language`.
      schema: {type: string, enum: [zh, en]}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      required: true
      description: >-
        Use a new key for each request or consent, and the same key for retries. The node keeps a key for at least 14
        days, and until the legal basis expires. A later retry counts as a new request and is denied or rejected.
        For other text, such as a Chinese case number, send `sm3:` and the lower-case hexadecimal SM3 hash of its UTF-8.
      schema: {type: string, pattern: '^[A-Za-z0-9._:-]{8,128}$'}
    PathID: {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/ID'}}
    Index: {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Count'}}
    Cursor: {name: cursor, in: query, description: 'The previous page''s `next`. It is valid only for the same system, list and filters.', schema: {type: string, maxLength: 256}}
    EventCursor: {name: cursor, in: query, description: 'A page''s `next`, an event''s `cursor`, or `latest`. Without it, the oldest event comes first.', schema: {type: string, maxLength: 256}}
    Since: {name: since, in: query, description: 'Returns only items changed at or after this RFC 3339 time, or since the start of this date in Beijing time.', schema: {type: string}}
    IfNoneMatch: {name: If-None-Match, in: header, description: 'The `ETag` of the cached response.', schema: {type: string}}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
  responses:
    Upload:
      description: The progress of the upload.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [id, pieces, received]
            properties:
              id: {$ref: '#/components/schemas/ID'}
              pieces: {type: integer, description: 'The total number of chunks.'}
              received: {type: integer, description: 'The number of chunks received, which is also the next chunk''s number.'}
              value: {type: string, description: 'The value for the licence''s file field. Present once the upload is complete.'}
    Ended:
      description: >-
        The request is allowed and exactly the requested fields are returned, or the holder has no record as of the
        stated time.
      headers:
        Trace-Id: {$ref: '#/components/headers/TraceId'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Answer'}
          example:
            id: '01a2d2d079387c5282a05f54501d2a4f'
            outcome: allowed
            holder: minzheng
            item: civil/marriage-record
            asOf: '2027-01-01T19:53:27.611Z'
            issuedAt: '2027-01-01T19:53:27Z'
            fields:
              - {field: marital_status, mode: value, value: 已婚}
              - {field: spouse_name, mode: value, value: 李浩然}
            retain: P30D
            receipt:
              origin: demo.xinqiao.example/ledger
              entry: '01a2d2d0793d7781a38f5306948c9fca'
              author: minzheng
              index: 172
              leafHash: '1f3aa691a8013fc423b55d55dd4b76efca648d3011b9704f8463fcd4efa87e13'
              time: '2027-01-01T19:53:27.615Z'
    Undetermined:
      description: The result is pending. Retry with the same idempotency key, or poll the URL in `Location`.
      headers:
        Location: {$ref: '#/components/headers/Location'}
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Undecided'}
    Denied:
      description: >-
        The policy denies the request (`outcome` is "denied", with all reasons and a ledger receipt), or the system
        lacks the scope (`XQ-AUTH-SCOPE`).
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    ProblemResult:
      description: >-
        400 malformed request, 401 invalid token or signature, 403 missing scope, 404 not found, 405 method not allowed,
        409 conflict, 413 too large, 415 unsupported content type, 422 expired, 429 rate limit exceeded, 500 internal
        error, 502 the other node's message failed verification, 503 unavailable or result unknown (with `Retry-After`).
      headers:
        Trace-Id: {$ref: '#/components/headers/TraceId'}
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    CaseResult:
      description: The case.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/CaseReport'}
    AuthorityResult:
      description: The legal basis record.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Authority'}
    NoticeResult:
      description: The current state of the notice.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/OwedNotice'}
    CorrectionResult:
      description: The current state of the correction.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Correction'}
    Copy:
      description: The archive, or the requested range of it.
      headers:
        Content-Disposition: {schema: {type: string}}
        Content-Range: {schema: {type: string}}
        ETag: {schema: {type: string}}
      content:
        application/zip:
          schema: {type: string, format: binary}
    Certificate:
      description: A page without scripts. Save its bytes unchanged, because `xqverify` checks every one.
      headers:
        Content-Disposition: {schema: {type: string}}
      content:
        text/html:
          schema: {type: string}
    MatchResult:
      description: The match.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Match'}
    DepositResult:
      description: The deposit, without its fields and consent.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Deposit'}
    LicenceResult:
      description: The current state of the licence.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Licence'}
    SilenceResult:
      description: The waiting period before the person may be asked for consent again.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Silence'}
    NotModified:
      description: The cached response is still current.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
    Catalogue:
      description: A page of items.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/CataloguePage'}
          example:
            items:
              - item: civil/marriage-record
                holder: minzheng
                title: 婚姻登记信息
                titleEn: 'Marriage registration record'
                version: 1
                fields:
                  - name: marital_status
                    title: 婚姻状况
                    titleEn: 'Marital status'
                    type: code
                    sensitive: false
                    modes: [exists, compare, mask, value]
                  - name: spouse_name
                    title: 配偶姓名
                    titleEn: 'Spouse''s name'
                    type: text
                    sensitive: false
                    modes: [exists, compare, mask, value]
                sharing: conditional
                provider: '11990100MB1A000221'
                sourceDepartment: minzheng
                about: [person]
                format: database
                updated: realtime
                methods: [interface]
                class: '人口基础信息 / 婚姻登记'
                grade: general
                conditions:
                  scope: [依法办理需要核实婚姻状况的政务服务事项]
                  purposes: [housing-eligibility, social-subsidy, birth-registration, own-record]
                privacyAssessment:
                  document: PIA-2026-civil/marriage-record
                  sm3: '607aa88c2ad7e77e6dd4f69f87f06be35e1473ffe3cd09f0d718ae1a0ba2a8a2'
                noStateSecret: true
                noWorkSecret: true
                approval: '民函〔2026〕3号'
                nameField: holder_name
                materialType: marriage-certificate
    LedgerPageResult:
      description: A page of rows, newest first.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LedgerPage'}
  schemas:
    BureauFile:
      type: object
      required: [file]
      additionalProperties: false
      properties:
        file: {type: string, format: byte, description: One document from the sharing authority's outbox.}
    ID: {type: string, pattern: '^[0-9a-f]{32}$'}
    Hash: {type: string, pattern: '^[0-9a-f]{64}$', description: 'An SM3 hash.'}
    Count: {type: integer, minimum: 0, maximum: 9007199254740991}
    Dept: {type: string, pattern: '^[a-z][a-z0-9-]{1,31}$', examples: [minzheng]}
    Item: {type: string, pattern: '^[a-z][a-z0-9-]{1,31}/[a-z][a-z0-9-]{1,47}$', examples: [civil/marriage-record]}
    Name: {type: string, pattern: '^[a-z][a-z0-9_-]{0,63}$'}
    Matter: {type: string, pattern: '^[0-9]{6,31}$'}
    Reference: {type: string, pattern: '^[A-Za-z0-9][A-Za-z0-9._/-]{0,63}$'}
    CaseNumber:
      type: string
      description: >-
        Up to 64 letters, digits, Chinese characters and `()〔〕·._/-`, such as `ZJ-2026-0012` or `住建〔2026〕12号`. The node
        converts full-width characters to half-width and square brackets to `〔〕`.
      pattern: '^([A-Za-z0-9(]|[^\x00-\x7F])([A-Za-z0-9()._/-]|[^\x00-\x7F]){0,63}$'
    Unit:
      type: string
      minLength: 2
      maxLength: 40
      description: >-
        单位. The township or service counter of the requesting operator. Absent if the operator belongs to the department
        itself.
      examples: [城关镇便民服务中心]
    Code: {type: string, pattern: '^XQ-[A-Z]+(-[A-Z]+)*$'}
    EndedOutcome: {type: string, enum: [allowed, no_record, denied]}
    Mode:
      type: string
      description: The level of disclosure for a field. Request the lowest level that serves the purpose.
      enum: [exists, compare, predicate, mask, value]
    Subject:
      type: object
      description: >-
        当事人. A person's citizen identification number or an organisation's unified social credit code. The node also
        accepts lower case, full-width characters, white space and, in a real population, 15-digit citizen numbers.
        Responses and signatures use the canonical 18 characters. Identify a person without a citizen number by
        `document`, the document number and `birthDate`. Residence permits of Hong Kong, Macao and Taiwan residents and
        the 2023 foreign permanent resident's card have 18 characters; send them as citizen numbers. Use the kind
        `area`, with this department's six-digit division code, to request a table or register the statutory duty for
        one.
      additionalProperties: false
      required: [kind, id]
      properties:
        kind: {type: string, enum: [person, organisation, area]}
        id: {type: string, minLength: 5, maxLength: 19, description: '18 characters in a response without `document`.'}
        document: {$ref: '#/components/schemas/Document'}
        country: {type: string, description: 'The three-letter code of a passport''s issuing state.', examples: [FRA]}
        birthDate: {type: string, format: date, description: 'Required with `document`. It determines the person''s age.'}
    SubjectInput:
      description: '`Subject` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [kind, id]
      properties:
        kind: {type: string, enum: [person, organisation, area]}
        id: {type: string, minLength: 5, maxLength: 19}
        document: {oneOf: [{$ref: '#/components/schemas/Document'}, {type: 'null'}]}
        country: {type: [string, 'null']}
        birthDate: {type: [string, 'null'], format: date}
    Document:
      type: string
      description: 身份证件类型. `foreign_resident` is the foreign permanent resident's card with 15 characters.
      enum: [passport, hk_macao_permit, taiwan_permit, foreign_resident, birth_certificate]
    Field:
      type: object
      additionalProperties: false
      required: [field, mode]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: string, minLength: 1, description: 'Required in the mode `predicate`, and forbidden otherwise.', examples: ['age>=18']}
    FieldInput:
      description: '`Field` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [field, mode]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: [string, 'null'], minLength: 1}
    Wanted:
      type: object
      additionalProperties: false
      required: [field, mode]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: [string, 'null'], minLength: 1, description: 'Required in the mode `predicate`, and forbidden otherwise.', examples: ['age>=18']}
        expect:
          type: [string, 'null']
          minLength: 1
          maxLength: 1024
          description: >-
            The value to compare with. Required in the mode `compare`, and forbidden otherwise. Numbers compare as
            decimals and dates as days. Text comparison ignores width, spacing and the kind of middle dot. Each request
            counts as a read and is recorded.
    Question:
      type: object
      additionalProperties: false
      required: [holder, item, subject, fields, purpose, matter, case, operator]
      properties:
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        subjectName:
          description: >-
            The subject's name, to check against the holder's record. Only for items with a `nameField`. The check
            ignores width, spacing and middle dots. A mismatch is denied with `XQ-DENY-IDENTITY` and counts towards the
            record's comparison limit. At the limit, the request is denied with `XQ-DENY-PROBES` without comparing.
          type: [string, 'null']
          minLength: 1
          maxLength: 1024
        fields:
          type: array
          minItems: 1
          maxItems: 64
          items: {$ref: '#/components/schemas/Wanted'}
        params: {oneOf: [{$ref: '#/components/schemas/ParamsInput'}, {type: 'null'}]}
        purpose: {$ref: '#/components/schemas/Name'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          description: >-
            The approver, who must have the roster role `supervisor` and differ from the operator. Required if the
            subject is under 18.
          oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]
        authority:
          description: >-
            The id of the request's legal basis, usually a consent or a statutory duty. It is the `id` in the response
            to `POST /api/v1/authorities` (a consent) or `POST /api/v1/duties` (a duty). That record must cover the
            request's holder, subject, case, purpose and fields. A request without it is denied with
            `XQ-DENY-NO-AUTHORITY`.
          oneOf: [{$ref: '#/components/schemas/ID'}, {type: 'null'}]
        signatures:
          description: >-
            The operator's and supervisor's signatures, which a holder's rule can require. Without a signature, the
            calling system asserts the operator's identity.
          type: [array, 'null']
          maxItems: 2
          items: {$ref: '#/components/schemas/QuestionSignature'}
        deferral:
          description: >-
            Defers the notice, and keeps the access off the subject's list in the citizen portal, until a time at most
            a year ahead. It needs a `supervisor`. Signatures cover `until` in UTC.
          type: [object, 'null']
          additionalProperties: false
          required: [reason, until]
          properties:
            reason: {type: string, enum: [confidentiality, obstructs_duty]}
            until: {type: string, format: date-time, description: In whole seconds.}
    Params:
      description: >-
        A value for each parameter that the catalogue item declares: a year, as `2025`, or a range of months with both
        ends included, as `2024-01/2025-12`. The holder's rule bounds them (`XQ-DENY-PARAM`).
      type: object
      maxProperties: 4
      additionalProperties: {type: string, pattern: '^[0-9]{4}(-[0-9]{2}/[0-9]{4}-[0-9]{2})?$'}
    ParamsInput:
      description: '`Params` in a request, where null means absent.'
      type: object
      maxProperties: 4
      additionalProperties: {type: [string, 'null'], pattern: '^[0-9]{4}(-[0-9]{2}/[0-9]{4}-[0-9]{2})?$'}
    CoveredParams:
      description: The permitted periods for each item. Required for every item with parameters.
      type: object
      additionalProperties: {$ref: '#/components/schemas/Params'}
    CoveredParamsInput:
      description: '`CoveredParams` in a request, where null means absent.'
      type: object
      additionalProperties: {oneOf: [{$ref: '#/components/schemas/ParamsInput'}, {type: 'null'}]}
    QuestionSignature:
      type: object
      description: >-
        A person's SM2 signature of the request, made with their roster key. It is valid for one response within an
        hour. Sign the bytes `SM-1`, 00, `xinqiao/question/v1`, 00, followed by the request as canonical JSON (RFC
        8785). In that JSON, omit `signatures`, null fields and empty `params`, and add `ledger` (the origin, which is a
        checkpoint's first line), `requester` (this department), `signedBy` (equal to `by`) and `signedAt` (equal to
        `at`). `xinqiao manual examples/sign.sh` shows this with Python and openssl.
      additionalProperties: false
      required: [by, at, value]
      properties:
        by: {$ref: '#/components/schemas/Reference'}
        at: {type: string, format: date-time, description: 'In whole seconds, UTC, ending in Z.'}
        value: {type: string, format: byte, description: 'DER, or r and s of 32 bytes each; standard base64.'}
    Released:
      type: object
      additionalProperties: false
      required: [field, mode]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: string}
        value:
          type: string
          description: >-
            In the modes value and mask. An empty string means that the record has no value for the field: the item's
            schema and an endpoint's record have null there.
        holds: {type: boolean, description: 'In the modes exists, compare and predicate.'}
      oneOf:
        - required: [value]
        - required: [holds]
    Answer:
      type: object
      additionalProperties: false
      required: [id, outcome, holder, item, receipt]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        outcome: {type: string, enum: [allowed, no_record]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        asOf: {type: string, format: date-time, description: 'The time at which the data was current. For a file source, the time the file was written.'}
        issuedAt: {type: string, format: date-time}
        fields:
          description: >-
            The requested fields. For a list, only the totals, such as the predicate `count(property_no)<=0`.
          type: array
          items: {$ref: '#/components/schemas/Released'}
        rows:
          description: All selected rows of a list, ordered by its key. Missing if only totals were requested.
          type: array
          maxItems: 500
          items:
            type: object
            additionalProperties: false
            required: [fields]
            properties:
              fields: {type: array, items: {$ref: '#/components/schemas/Released'}}
              licence: {$ref: '#/components/schemas/LicenceStanding'}
        retain: {type: string, description: 'The period for which the requester may keep the data (ISO 8601 duration).'}
        licence: {$ref: '#/components/schemas/LicenceStanding'}
        manifest: {$ref: '#/components/schemas/Manifest'}
        receipt: {$ref: '#/components/schemas/Receipt'}
    Manifest:
      type: object
      description: >-
        Describes a delivered table. `fields` then has only `table`; download the file from
        GET /api/v1/exchanges/{id}/files/table. The holder signs the manifest together with the file's hash.
      additionalProperties: false
      required: [schema, columns, asOf, rows, invalidRows, unassignedRows]
      properties:
        area: {type: string, description: 'The administrative division that the rows belong to. Absent for reference data.'}
        schema: {type: integer, minimum: 1, description: The version of the catalogue item.}
        columns: {type: array, items: {$ref: '#/components/schemas/Name'}}
        asOf: {type: string, format: date-time, description: 'The time at which the data was current.'}
        rows: {type: integer, minimum: 0, description: 'The number of rows for the area, both in the source and in the file.'}
        invalidRows: {type: integer, minimum: 0, description: 'The number of delivered rows with an unreadable value.'}
        unassignedRows: {type: integer, minimum: 0, description: 'The number of source rows with an unreadable area.'}
        absent: {type: integer, minimum: 0, description: 'In the result of a match, the number of people of whom the holder has no record.'}
        previous:
          description: The ledger entry of the last delivery of this item to this department.
          allOf: [{$ref: '#/components/schemas/ID'}]
    LicenceStanding:
      type: object
      description: >-
        The electronic licence is valid as of this ledger index. GET /api/v1/licences/lapsed reports later changes.
      additionalProperties: false
      required: [state, position]
      properties:
        state: {type: string, enum: [valid]}
        position: {$ref: '#/components/schemas/Count'}
        validFrom: {type: string, format: date-time}
        validTo: {type: string, format: date-time, description: 'The expiry time (exclusive). Absent if the licence does not expire.'}
    ECertID:
      type: string
      description: 电子证照标识 (GB/T 36904), exactly as printed on the licence.
      pattern: '^1\.2\.156\.3005\.2\.[0-9A-Z]{18}[0-9]{3}\.[0-9A-Z]{18}\.[0-9A-Z]{1,32}\.[0-9]{3}\.[0-9A-Z]$'
      examples: [1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y]
    LicenceForm:
      type: object
      additionalProperties: false
      required: [item, subject, type, serial, fields]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        type:
          type: string
          pattern: '^[0-9A-Z]{18}[0-9]{3}$'
          description: 证照类型代码. The code of the organisation responsible for the type, and three digits.
        serial: {type: string, pattern: '^[0-9A-Z]{1,32}$', description: 'The department''s own serial number. It must not be reused for another licence.'}
        validFrom: {type: [string, 'null'], format: date-time}
        validTo: {type: [string, 'null'], format: date-time, description: 'The expiry time (exclusive).'}
        fields:
          type: array
          minItems: 1
          maxItems: 63
          description: >-
            All fields of the catalogue item except `ecert_id`. An empty string certifies that the field has no value.
          items:
            type: object
            additionalProperties: false
            required: [field, value]
            properties:
              field: {$ref: '#/components/schemas/Name'}
              value: {type: string}
        replaces:
          description: The current version, which this one replaces.
          oneOf: [{$ref: '#/components/schemas/ECertID'}, {type: 'null'}]
    MatchForm:
      type: object
      additionalProperties: false
      required: [holder, item, purpose, matter, case, operator, supervisor, statutes, notAfter]
      properties:
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        purpose: {$ref: '#/components/schemas/Name'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor: {$ref: '#/components/schemas/Reference'}
        statutes:
          type: array
          minItems: 1
          maxItems: 16
          items:
            type: object
            additionalProperties: false
            required: [act, article, duty]
            properties:
              act: {type: string, minLength: 1, examples: [社会保险经办条例]}
              article: {type: string, minLength: 1, examples: [第二十六条]}
              duty: {type: string, minLength: 1, examples: [核验社会保险待遇享受资格]}
        notAfter: {type: string, format: date-time, description: 'The end of the statutory duty. The hits cannot be read after it.'}
        layout:
          type: object
          description: How to read the file. What is absent is detected.
          additionalProperties: false
          properties:
            idColumn: {type: string}
            nameColumn: {type: string}
            sheet: {type: string}
            encoding: {type: string, examples: [utf-8, utf-16, gb18030]}
            inForce:
              type: array
              description: 'The values with which a row counts, each as `COLUMN:VALUE,VALUE`. `COLUMN:*` says that the column never ends a row.'
              items: {type: string}
            notInForce:
              type: array
              description: The values with which a row does not count, in the same form.
              items: {type: string}
    MatchFormInput:
      description: '`MatchForm` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [holder, item, purpose, matter, case, operator, supervisor, statutes, notAfter]
      properties:
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        purpose: {$ref: '#/components/schemas/Name'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor: {$ref: '#/components/schemas/Reference'}
        statutes:
          type: array
          minItems: 1
          maxItems: 16
          items:
            type: object
            additionalProperties: false
            required: [act, article, duty]
            properties:
              act: {type: string, minLength: 1}
              article: {type: string, minLength: 1}
              duty: {type: string, minLength: 1}
        notAfter: {type: string, format: date-time}
        layout:
          type: [object, 'null']
          additionalProperties: false
          properties:
            idColumn: {type: [string, 'null']}
            nameColumn: {type: [string, 'null']}
            sheet: {type: [string, 'null']}
            encoding: {type: [string, 'null']}
            inForce: {type: [array, 'null'], items: {type: string}}
            notInForce: {type: [array, 'null'], items: {type: string}}
    Match:
      type: object
      additionalProperties: false
      required: [id, state, form, created, expires, ledger, requester, roll, authority, signed, people, repeats, notSent, badLines, chunks, chunksSent]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state:
          type: string
          enum: [prepared, admitting, sending, matching, done, denied, failed, cancelled]
          description: A match returns to `prepared` if its signatures expire before the holder admits it.
        form: {$ref: '#/components/schemas/MatchForm'}
        created: {type: string, format: date-time}
        expires: {type: string, format: date-time, description: When the match fails unless it is done.}
        ledger: {type: string, description: 'The ledger''s origin, for the officers'' statement.'}
        requester: {$ref: '#/components/schemas/Dept'}
        roll: {type: string, description: 'The roll''s size and salted hash, which the officers sign.'}
        authority: {$ref: '#/components/schemas/ID'}
        signed: {type: array, items: {$ref: '#/components/schemas/Reference'}, description: Whose valid signatures the node has.}
        people: {type: integer, description: The number of people on the roll.}
        repeats: {type: integer, description: The number of lines that repeat a person.}
        notSent: {type: integer, description: The number of bad lines. Their people are not checked.}
        badLines:
          type: array
          description: The first 100 bad lines. The report `not-sent` has them all.
          items:
            type: object
            additionalProperties: false
            required: [line, cause]
            properties:
              line: {type: integer}
              cause:
                type: string
                examples: [malformed, struck, no_id, damaged_id, rounded_id, other_document, real_id, no_name, damaged_name, names_differ, not_in_force, open_question]
        notChecked:
          type: integer
          description: '`notSent`, and the people whose numbers are only in columns or on sheets that are not read. Absent if it is 0.'
        hidden: {type: integer, description: The number of lines that a spreadsheet hides or filters out. They are sent only if `layout.inForce` says that they count.}
        warnings:
          type: array
          description: Which parts of the file are not read, why it may be incomplete, and which questions about its rows are open. Show them before the officers sign.
          items:
            type: object
            additionalProperties: false
            required: [message, key]
            properties:
              message: {type: string, description: In English.}
              key:
                type: object
                description: The message's format and its arguments, for translation.
                additionalProperties: false
                required: [key]
                properties:
                  key: {type: string}
                  args: {type: array, items: {type: string}}
        chunks: {$ref: '#/components/schemas/Count'}
        chunksSent: {$ref: '#/components/schemas/Count'}
        admission: {$ref: '#/components/schemas/MatchAccess'}
        result: {$ref: '#/components/schemas/MatchAccess'}
        recalled: {type: boolean, description: 'The holder has recalled the result. Hits and absences may be wrong.'}
        counts:
          type: object
          description: Present while the result may be read, except in a list. The three counts add up to `people`.
          additionalProperties: false
          required: [found, unsure, absent, asOf]
          properties:
            found: {$ref: '#/components/schemas/Count'}
            unsure: {$ref: '#/components/schemas/Count'}
            absent: {$ref: '#/components/schemas/Count'}
            asOf: {type: string, format: date-time, description: 'The time of the holder''s data.'}
        confirmation:
          type: object
          additionalProperties: false
          required: [form, running, allowed, noRecord, denied]
          properties:
            form: {$ref: '#/components/schemas/MatchConfirmForm'}
            running: {type: boolean}
            allowed: {$ref: '#/components/schemas/Count'}
            noRecord: {$ref: '#/components/schemas/Count'}
            denied: {$ref: '#/components/schemas/Count'}
            problem: {$ref: '#/components/schemas/MatchProblem'}
        problem: {$ref: '#/components/schemas/MatchProblem'}
    MatchAccess:
      type: object
      description: One of a match's two exchanges, with its ledger entry.
      additionalProperties: false
      required: [exchange, entry, index]
      properties:
        exchange: {$ref: '#/components/schemas/ID'}
        entry: {$ref: '#/components/schemas/ID'}
        index: {$ref: '#/components/schemas/Count'}
    MatchProblem:
      type: object
      description: Why the work has stopped, or is waiting.
      additionalProperties: false
      required: [code, message]
      properties:
        code: {$ref: '#/components/schemas/Code'}
        message: {type: string}
        hint: {type: string}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
    MatchConfirmForm:
      type: object
      description: >-
        The request to send about each hit. Its holder, purpose, matter, case, operator and statutes are those of the
        match. A request about a minor needs `supervisor`.
      additionalProperties: false
      required: [item, fields]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/Field'}}
        params: {$ref: '#/components/schemas/Params'}
        supervisor: {$ref: '#/components/schemas/Reference'}
    MatchConfirmFormInput:
      description: '`MatchConfirmForm` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [item, fields]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/FieldInput'}}
        params: {oneOf: [{$ref: '#/components/schemas/ParamsInput'}, {type: 'null'}]}
        supervisor: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
    DepositForm:
      type: object
      additionalProperties: false
      required: [item, subject, provenance, fields, keepUntil, consent]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        provenance: {$ref: '#/components/schemas/Provenance'}
        fields: {$ref: '#/components/schemas/DepositFields'}
        keepUntil: {type: string, format: date-time, description: At most five years from now.}
        consent: {$ref: '#/components/schemas/KeepConsentInput'}
    Provenance:
      type: string
      description: '`submitted`: the person handed in a copy. `original_seen`: an officer compared it with the original.'
      enum: [submitted, original_seen]
    DepositFields:
      type: array
      description: The item's fields, except `ecert_id`, `provenance` and `deposited_on`.
      items:
        type: object
        additionalProperties: false
        required: [field, value]
        properties:
          field: {$ref: '#/components/schemas/Name'}
          value: {type: string}
    KeepConsent:
      type: object
      description: The person's consent to storing the material. It does not permit disclosure.
      additionalProperties: false
      required: [channel, evidence]
      properties:
        channel: {type: string, enum: [window, authenticated]}
        evidence:
          type: array
          description: SM3 hashes of the signed form or the login's assertion, and of any proof of guardianship.
          minItems: 1
          maxItems: 8
          items: {type: string, pattern: '^[0-9a-f]{64}$'}
        officers: {type: array, maxItems: 2, items: {type: string}, description: 'The two witnesses at a service counter.'}
        guardian: {$ref: '#/components/schemas/Subject'}
    KeepConsentInput:
      description: '`KeepConsent` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [channel, evidence]
      properties:
        channel: {type: string, enum: [window, authenticated]}
        evidence: {type: array, minItems: 1, maxItems: 8, items: {type: string, pattern: '^[0-9a-f]{64}$'}}
        officers: {type: [array, 'null'], maxItems: 2, items: {type: string}}
        guardian: {oneOf: [{$ref: '#/components/schemas/SubjectInput'}, {type: 'null'}]}
    Deposit:
      type: object
      additionalProperties: false
      required: [id, item, state, provenance, depositedAt, keepUntil]
      properties:
        id: {type: string}
        item: {$ref: '#/components/schemas/Item'}
        state: {type: string, enum: [valid, suspended, expired, revoked], description: '`revoked` means withdrawn.'}
        provenance: {$ref: '#/components/schemas/Provenance'}
        depositedAt: {type: string, format: date-time}
        keepUntil: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        consent: {$ref: '#/components/schemas/KeepConsent'}
        fields: {$ref: '#/components/schemas/DepositFields'}
        seals: {$ref: '#/components/schemas/SealReport'}
    LicenceChange:
      type: object
      additionalProperties: false
      required: [id, state, reason]
      properties:
        id: {$ref: '#/components/schemas/ECertID'}
        state: {type: string, enum: [valid, suspended, revoked], description: '`valid` resumes a suspended licence. `revoked` is permanent.'}
        reason:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code from the department's own list, not free text. It is not shared with other departments.
          examples: [court-order]
    LicenceState: {type: string, enum: [valid, suspended, expired, replaced, revoked]}
    Licence:
      type: object
      additionalProperties: false
      required: [id, item, issuer, subject, state, since, issuedAt, material]
      properties:
        id: {$ref: '#/components/schemas/ECertID'}
        item: {$ref: '#/components/schemas/Item'}
        issuer: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        state: {$ref: '#/components/schemas/LicenceState'}
        since: {type: string, format: date-time}
        issuedAt: {type: string, format: date-time}
        validFrom: {type: string, format: date-time}
        validTo: {type: string, format: date-time}
        reason: {type: string}
        material:
          description: The ledger's identifier for this version.
          allOf: [{$ref: '#/components/schemas/ID'}]
        seals: {$ref: '#/components/schemas/SealReport'}
    SealVerdict:
      type: string
      enum: [trusted, unknown_maker, changed, not_understood, none]
      description: Only `trusted` means valid. `unknown_maker` is intact, but anybody could have made the seal.
    SealReport:
      type: object
      description: >-
        The electronic seals of the OFD files, in the response to issuing or depositing them. The verdict is that of the
        worst finding, which comes first.
      additionalProperties: false
      required: [verdict, findings]
      properties:
        verdict: {$ref: '#/components/schemas/SealVerdict'}
        findings:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [verdict, zh, en]
            properties:
              field: {type: string}
              verdict: {$ref: '#/components/schemas/SealVerdict'}
              name: {type: string, description: 'The name of the seal, or else the path of its description.'}
              signer: {type: string}
              maker: {type: string}
              signedAt: {type: string, format: date-time, description: As the signer states it.}
              file: {type: string, description: The path inside the document that caused the verdict.}
              zh: {type: string, description: 'The name, the verdict and its reason in Chinese.'}
              en: {type: string, description: The same in English.}
    LapsedPage:
      type: object
      additionalProperties: false
      required: [lapsed]
      properties:
        lapsed:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [exchange, holder, item, state]
            properties:
              exchange: {$ref: '#/components/schemas/ID'}
              holder: {$ref: '#/components/schemas/Dept'}
              item: {$ref: '#/components/schemas/Item'}
              case: {$ref: '#/components/schemas/CaseNumber'}
              state: {$ref: '#/components/schemas/LicenceState'}
              row: {type: integer, minimum: 1, description: The licence's row if the response was a list.}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    Undecided:
      type: object
      additionalProperties: false
      required: [id, outcome]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        outcome: {type: string, enum: [undecided]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
    Receipt:
      type: object
      description: Identifies a ledger entry, as reported by this node. Fetch the entry's proof to verify it.
      additionalProperties: false
      required: [origin, entry, author, index, leafHash, time]
      properties:
        origin: {type: string}
        entry: {$ref: '#/components/schemas/ID'}
        author: {$ref: '#/components/schemas/Dept'}
        index: {$ref: '#/components/schemas/Count'}
        leafHash: {$ref: '#/components/schemas/Hash'}
        time: {type: string, format: date-time}
    CaseState: {type: string, enum: [draft, open, closed]}
    CasePerson:
      type: object
      additionalProperties: false
      required: [role, name, subject]
      properties:
        role: {type: string, description: 'A role in the matter''s definition.'}
        name: {type: string, description: 'At most 100 characters. It is printed on the sheet.'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
    NeedRef:
      type: object
      description: >-
        Identifies a material needed for one party. A party is named by its role, with a number if the role can repeat
        (`child-1`, `child-2`).
      additionalProperties: false
      required: [party, need]
      properties:
        party: {type: string}
        need: {type: string}
    CaseMaterial:
      type: object
      description: >-
        A need that is met without an exchange: by the department's own system, a statement or paper.
      additionalProperties: false
      required: [party, need]
      properties:
        party: {type: string}
        need: {type: string}
        reason:
          oneOf: [{$ref: '#/components/schemas/Name'}, {type: 'null'}]
          description: >-
            The reason for accepting paper although the material can be shared. Required unless its request has failed.
        fields:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/CaseValue'}
          description: >-
            Values that prefill the form.
    CaseValue:
      type: object
      additionalProperties: false
      required: [field, value]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        value: {type: string}
    FormValue:
      type: object
      description: >-
        A value entered in the form: one line of at most 1,000 characters. An empty string removes the value.
      additionalProperties: false
      required: [party, field, value]
      properties:
        party: {type: string}
        field: {type: string}
        value: {type: string}
    CaseDeposit:
      type: object
      description: The department where the person previously deposited a material.
      additionalProperties: false
      required: [party, need, holder]
      properties:
        party: {type: string}
        need: {type: string}
        holder: {$ref: '#/components/schemas/Dept'}
    CasePlan:
      type: object
      additionalProperties: false
      description: A new case needs `matter`, `case` and `parties`. An extension needs `extends` instead.
      properties:
        extends:
          oneOf: [{$ref: '#/components/schemas/ID'}, {type: 'null'}]
          description: >-
            An open case to extend. Only `lang`, `notAfter` and `deposits` go with it. Submitting the draft returns that
            case, with its materials requested again.
        matter: {oneOf: [{$ref: '#/components/schemas/Matter'}, {type: 'null'}]}
        case: {oneOf: [{$ref: '#/components/schemas/CaseNumber'}, {type: 'null'}]}
        parties: {type: [array, 'null'], items: {$ref: '#/components/schemas/CasePerson'}, description: 'The parties, starting with the applicant.'}
        lang: {type: [string, 'null'], description: 'The language of the consent sheets: `zh-CN` (default) or `en`.'}
        notAfter:
          type: [string, 'null']
          format: date-time
          description: >-
            An earlier expiry for the consents than the default of 30 days. It is rounded down to midnight in Beijing.
        deposits: {type: [array, 'null'], items: {$ref: '#/components/schemas/CaseDeposit'}}
        materials:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/CaseMaterial'}
          description: Materials that are already available. They are omitted from the consent sheets.
        without: {type: [array, 'null'], items: {type: string}, description: 'Optional steps that the applicant does not want.'}
    SignedSheet:
      type: object
      description: >-
        One person's completed consent sheet. `channel` and the following fields are as in a single consent. Omit them
        if no line is ticked.
      additionalProperties: false
      required: [party, root, agreed]
      properties:
        party: {type: string}
        root: {type: string, description: 'The checksum that is printed on the signed sheet.'}
        agreed: {type: array, items: {type: integer, minimum: 0}, description: 'The numbers of the ticked lines.'}
        channel: {type: [string, 'null'], enum: [window, authenticated, subject_key, null]}
        evidence: {type: [array, 'null'], items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: [array, 'null'], items: {$ref: '#/components/schemas/Reference'}}
        guardian: {oneOf: [{$ref: '#/components/schemas/Guardian'}, {type: 'null'}]}
        agent: {oneOf: [{$ref: '#/components/schemas/Agent'}, {type: 'null'}]}
        representative: {oneOf: [{$ref: '#/components/schemas/Representative'}, {type: 'null'}]}
        certificate:
          type: [string, 'null']
          contentEncoding: base64
          description: >-
            For `subject_key`: the signer's certificate and those of its CAs, in DER.
        signature:
          type: [string, 'null']
          contentEncoding: base64
          description: >-
            For `subject_key`: see `xinqiao manual integrate/cases`.
    CaseHeir:
      type: object
      description: A near relative's application for the records of a party who has died, as in `POST /api/v1/deceased`.
      additionalProperties: false
      required: [deceased, relative, kinship, interest, evidence, kinshipEvidence, officers]
      properties:
        deceased: {type: string, description: 'The party who has died.'}
        relative: {type: string, description: 'The party who applies.'}
        kinship: {type: string, enum: [spouse, parent, child, sibling, grandparent, grandchild]}
        interest: {type: string, pattern: '^[a-z][a-z0-9_-]{0,63}$', examples: [inheritance]}
        evidence: {type: array, minItems: 1, maxItems: 16, description: 'Hashes of the proof of death and the signed application.', items: {$ref: '#/components/schemas/Hash'}}
        kinshipEvidence: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: array, minItems: 2, maxItems: 2, items: {$ref: '#/components/schemas/Reference'}}
    CaseApplication:
      type: object
      additionalProperties: false
      required: [plan, operator]
      properties:
        plan: {$ref: '#/components/schemas/ID'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]
          description: >-
            Required if a request is about a minor.
        sheets: {type: [array, 'null'], items: {$ref: '#/components/schemas/SignedSheet'}}
        heirs: {type: [array, 'null'], items: {$ref: '#/components/schemas/CaseHeir'}}
        names:
          type: [array, 'null']
          description: >-
            Names that two officers confirm in advance, with the reason `not-compared`. A holder that can compare a
            name still does.
          items: {$ref: '#/components/schemas/NameConfirmation'}
        materials: {type: [array, 'null'], items: {$ref: '#/components/schemas/CaseMaterial'}}
        form: {type: [array, 'null'], items: {$ref: '#/components/schemas/FormValue'}}
        signatures: {oneOf: [{$ref: '#/components/schemas/BatchSignatures'}, {type: 'null'}]}
    CaseBatch:
      type: object
      description: >-
        The requests that one call can send. Each officer signs all of them at once.
      additionalProperties: false
      required: [for, ledger, requester, root, requests]
      properties:
        for: {type: string, enum: [application, acceptance, retry]}
        step: {type: string, description: 'The step whose acceptance sends this batch.'}
        ledger: {type: string, description: 'The ledger''s origin.'}
        requester: {$ref: '#/components/schemas/Dept'}
        root:
          type: string
          description: >-
            Hexadecimal root of the Merkle tree (RFC 9162, with SM3) whose leaves are each request's salt followed by
            its statement.
        requests: {type: array, items: {$ref: '#/components/schemas/BatchRequest'}}
    BatchRequest:
      type: object
      additionalProperties: false
      required: [party, need, salt, statement]
      properties:
        party: {type: string}
        need: {type: string}
        salt: {type: string, description: '32 bytes in hexadecimal.'}
        statement: {type: string, description: 'The request as canonical JSON, without officers and legal basis.'}
    BatchSignatures:
      type: array
      description: >-
        The operator's and supervisor's signatures of this call's batch in `toSign`, for rules that require them. Each
        is valid for one response per request within an hour. A request that is delayed longer is sent unsigned.
      items: {$ref: '#/components/schemas/BatchSignature'}
    BatchSignature:
      type: object
      description: >-
        An SM2 signature made with the roster key. Sign the bytes `SM-1`, 00, `xinqiao/batch/v1`, 00, followed by
        canonical JSON (RFC 8785) with the batch's `ledger`, `requester` and `root`, the call's `operator` and any
        `supervisor`, `signedBy` (equal to `by`) and `signedAt` (equal to `at`).
      additionalProperties: false
      required: [by, at, value]
      properties:
        by: {$ref: '#/components/schemas/Reference'}
        at: {type: string, format: date-time, description: 'In whole seconds, UTC, ending in Z.'}
        value: {type: string, format: byte, description: 'DER, or r and s of 32 bytes each; standard base64.'}
    CaseUpdate:
      type: object
      additionalProperties: false
      properties:
        materials: {type: [array, 'null'], items: {$ref: '#/components/schemas/CaseMaterial'}}
        form: {type: [array, 'null'], items: {$ref: '#/components/schemas/FormValue'}}
        retry:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/NeedRef'}
          description: The materials to request again after a denial, correction or revocation.
        names:
          type: [array, 'null']
          description: Names that no holder has matched, and that two officers confirm from the identity document.
          items: {$ref: '#/components/schemas/NameConfirmation'}
        signatures: {oneOf: [{$ref: '#/components/schemas/BatchSignatures'}, {type: 'null'}]}
        operator:
          oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]
          description: >-
            The operator for the retry. Defaults to the case's officers. Required with `signatures`. With or without a
            retry, this operator takes over from officers who have left their posts or are suspended.
        supervisor: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
    LineWithdrawal:
      type: object
      additionalProperties: false
      required: [party, line]
      properties:
        party: {type: string}
        line: {type: integer, minimum: 0}
        officer:
          oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]
          description: The officer who served the person. Optional with the scope `portal`.
    StepReport:
      type: object
      additionalProperties: false
      required: [step, state, operator]
      properties:
        step: {type: string}
        state: {type: string, enum: [accepted, supplement_needed, decided, overdue]}
        result: {type: [string, 'null'], enum: [approved, rejected, null]}
        reason:
          type: [string, 'null']
          description: >-
            An explanation for the applicant, of at most 500 characters. Required unless the step is accepted or
            approved.
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]
          description: >-
            Required to accept a step with a request about a minor.
        signatures: {oneOf: [{$ref: '#/components/schemas/BatchSignatures'}, {type: 'null'}]}
    CaseClosing:
      type: object
      additionalProperties: false
      required: [operator]
      properties:
        operator: {$ref: '#/components/schemas/Reference'}
        result:
          type: [string, 'null']
          enum: [approved, rejected, withdrawn, null]
          description: The lead's decision. Omit it to close the case without one.
        reason: {type: [string, 'null'], maxLength: 500, description: 'Shown to every party. A rejection needs one.'}
    CaseDecision:
      type: object
      description: How a case ended.
      additionalProperties: false
      required: [result, at]
      properties:
        result: {type: string, enum: [approved, rejected, withdrawn]}
        reason: {type: string}
        at: {type: string, format: date-time}
    CaseLookup:
      type: object
      additionalProperties: false
      required: [case, subject]
      properties:
        case: {$ref: '#/components/schemas/CaseNumber'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
    CaseSummary:
      type: object
      additionalProperties: false
      required: [id, state, matter, version, title, case, lead, created, ready]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {$ref: '#/components/schemas/CaseState'}
        matter: {$ref: '#/components/schemas/Matter'}
        version: {type: integer, minimum: 0, description: 'The version of the matter definition, which is fixed for the case.'}
        title: {type: string}
        case: {$ref: '#/components/schemas/CaseNumber'}
        lead: {$ref: '#/components/schemas/Dept'}
        created: {type: string, format: date-time}
        ends: {type: string, format: date-time, description: "The earliest end of an open case's legal bases and materials."}
        ending: {type: boolean, description: 'True from seven days before `ends`. Extend the case, or decide it.'}
        ready:
          type: boolean
          description: >-
            This department has every required material and form value, and none has become invalid.
    CasePage:
      type: object
      additionalProperties: false
      required: [cases]
      properties:
        cases: {type: array, items: {$ref: '#/components/schemas/CaseSummary'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    CaseReport:
      type: object
      description: >-
        An application as one department sees it.
      additionalProperties: false
      required: [id, state, matter, version, title, case, lead, created, ready, expires, spared, parties, needs, bring, form]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {$ref: '#/components/schemas/CaseState'}
        matter: {$ref: '#/components/schemas/Matter'}
        version: {type: integer, minimum: 0, description: 'The version of the matter definition, which is fixed for the case.'}
        title: {type: string}
        case: {$ref: '#/components/schemas/CaseNumber'}
        lead: {$ref: '#/components/schemas/Dept'}
        created: {type: string, format: date-time}
        ends: {type: string, format: date-time, description: "The earliest end of an open case's legal bases and materials."}
        ending: {type: boolean, description: 'True from seven days before `ends`. Extend the case, or decide it.'}
        extends:
          allOf: [{$ref: '#/components/schemas/ID'}]
          description: The case that a draft extends.
        ready:
          type: boolean
          description: >-
            This department has every required material and form value, and none has become invalid.
        expires:
          type: string
          format: date-time
          description: The deadline for submitting a draft, or the expiry of an open case's consents.
        decision: {$ref: '#/components/schemas/CaseDecision'}
        spared: {type: integer, minimum: 0, description: 'The number of materials that the applicants did not have to bring. It includes this department''s own records. To count only materials from other departments, count the needs with the status `fetched`, `reused` or `no_record`.'}
        parties: {type: array, items: {$ref: '#/components/schemas/CaseParty'}}
        needs: {type: array, items: {$ref: '#/components/schemas/CaseNeed'}, description: 'The materials that this department needs.'}
        bring: {type: array, items: {$ref: '#/components/schemas/ToBring'}}
        form: {type: array, items: {$ref: '#/components/schemas/FormField'}}
        steps: {type: array, items: {$ref: '#/components/schemas/CaseStep'}}
        toSign:
          type: array
          items: {$ref: '#/components/schemas/CaseBatch'}
          description: >-
            A batch for each call that can send requests now.
        history:
          type: array
          items: {$ref: '#/components/schemas/HistoryLink'}
          description: Present only at the lead department of a joint case.
        anchor: {$ref: '#/components/schemas/HistoryAnchor'}
    CaseParty:
      type: object
      additionalProperties: false
      required: [party, role, name, subject]
      properties:
        party: {type: string}
        role: {type: string}
        name: {type: string}
        subject: {$ref: '#/components/schemas/Subject'}
        sheet: {$ref: '#/components/schemas/ConsentSheet'}
        receipt: {type: string, description: 'The receipt to give to the person.'}
        deceased: {type: boolean, description: 'The person has died. Requests about them need an entry in the application''s `heirs`.'}
        nameCheck: {$ref: '#/components/schemas/NameCheck'}
    NameConfirmation:
      type: object
      additionalProperties: false
      required: [party, reason, officers, number]
      properties:
        party: {type: string}
        reason:
          type: string
          enum: [not-compared, rare-character, changed-name, quota]
          description: '`not-compared` counts only while no holder can compare the name. The others overrule a holder.'
        officers: {type: array, minItems: 2, maxItems: 2, items: {$ref: '#/components/schemas/Reference'}}
        number:
          type: string
          description: >-
            The party's identifier. The second officer enters it from the document, without seeing the first entry.
    NameCheck:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state:
          type: string
          enum: [matched, confirmed, unchecked, pending, differs, incomparable, refused]
          description: Only in the first two states are the party's other materials requested.
        remedy: {type: string, description: 'The suggested next step, in the language of the request.'}
        holder: {$ref: '#/components/schemas/Dept'}
        confirmable: {type: boolean, description: 'An update can confirm the name now.'}
        reason: {type: string, description: 'The reason of a confirmation by officers, or else `login` or `own-key`.'}
        officers: {type: array, items: {$ref: '#/components/schemas/Reference'}}
        at: {type: string, format: date-time}
    ConsentSheet:
      type: object
      additionalProperties: false
      required: [root, ledger, lines]
      properties:
        root: {$ref: '#/components/schemas/Hash'}
        ledger: {type: string, description: 'The origin that a digital signature covers.'}
        evidenceReused: {type: boolean, description: 'An earlier case of the department has one of the same scans.'}
        text: {type: string, description: 'In a draft: the sheet to show or print.'}
        blocks:
          type: array
          items: {$ref: '#/components/schemas/SheetBlock'}
          description: >-
            In a draft: the leaves of the Merkle tree whose root is `root`.
        lines: {type: array, items: {$ref: '#/components/schemas/SheetLine'}}
    SheetBlock:
      type: object
      additionalProperties: false
      required: [text, salt, terms]
      properties:
        text: {type: string}
        salt: {$ref: '#/components/schemas/Hash'}
        terms: {$ref: '#/components/schemas/Hash'}
    SheetLine:
      type: object
      additionalProperties: false
      required: [number, kind, provider, recipient, state]
      properties:
        number: {type: integer, minimum: 0}
        kind: {type: string, enum: [main, sensitive, referral]}
        provider: {$ref: '#/components/schemas/Dept'}
        recipient: {$ref: '#/components/schemas/Dept'}
        optional: {type: boolean, description: The line covers no required need.}
        state: {type: string, enum: [unticked, agreed, declined, withdrawn]}
        withdrawalPending: {type: boolean, description: 'The line was withdrawn, but the ledger does not show that yet, so its state is still agreed.'}
        authority: {$ref: '#/components/schemas/ID'}
        agree:
          allOf: [{$ref: '#/components/schemas/Hash'}]
          description: 'In a draft: the value that represents a ticked line in a digital signature.'
        decline: {allOf: [{$ref: '#/components/schemas/Hash'}], description: 'In a draft: the value that represents an unticked line.'}
        nonce:
          allOf: [{$ref: '#/components/schemas/ID'}]
          description: 'In a draft: identifies the consent in a signed withdrawal.'
    CaseNeed:
      type: object
      additionalProperties: false
      required: [party, need, title, origin, required, status]
      properties:
        party: {type: string}
        need: {type: string}
        title: {type: string}
        origin: {type: string, enum: [exchange, own, deposit, declared, upload]}
        required: {type: boolean}
        step: {type: string}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        holders:
          type: array
          items: {$ref: '#/components/schemas/Dept'}
          description: The departments that may hold the deposit. Present until one is chosen.
        status:
          type: string
          enum: [fetched, reused, no_record, supplied, waiting, declined, denied, invalid, bring]
          description: '`fetched`, `reused`, `no_record` and `supplied` satisfy the need.'
        cause:
          type: string
          description: An error code, a denial code, or a cause listed in `xinqiao manual integrate/cases`.
        remedy: {type: string, description: 'The suggested next step, in the language of the request.'}
        reason: {type: string, description: 'The reason for accepting paper.'}
        ends: {type: string, format: date-time, description: "The end of its legal basis, or of its response's retention period if that is earlier."}
        exchange: {$ref: '#/components/schemas/ID'}
        answer: {$ref: '#/components/schemas/Answer'}
    ToBring:
      type: object
      additionalProperties: false
      required: [party, need, title, required, department]
      properties:
        party: {type: string}
        need: {type: string}
        title: {type: string}
        required: {type: boolean}
        department: {$ref: '#/components/schemas/Dept'}
    FormField:
      type: object
      additionalProperties: false
      required: [party, field, title, required, value]
      properties:
        party: {type: string}
        field: {type: string}
        title: {type: string}
        required: {type: boolean}
        value: {type: string}
        origin: {type: string, enum: [exchange, own, deposit, declared, upload]}
        source: {$ref: '#/components/schemas/ValueSource'}
        correctable:
          type: boolean
          description: >-
            The person has changed a released value. `source` has the inputs for `POST /api/v1/corrections`.
    ValueSource:
      type: object
      description: >-
        A released value and its receipt.
      additionalProperties: false
      required: [holder, item, field, value, asOf, exchange, index, entry]
      properties:
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        value: {type: string}
        asOf: {type: string, format: date-time}
        exchange: {$ref: '#/components/schemas/ID'}
        index: {$ref: '#/components/schemas/Count'}
        entry: {$ref: '#/components/schemas/ID'}
    CaseStep:
      type: object
      additionalProperties: false
      required: [id, title, department, state, changed, overdue]
      properties:
        id: {type: string}
        title: {type: string}
        department: {$ref: '#/components/schemas/Dept'}
        after: {type: array, items: {type: string}}
        state: {type: string, enum: [pending, referred, accepted, supplement_needed, decided, skipped, cancelled]}
        result: {type: string, enum: [approved, rejected]}
        reason: {type: string}
        changed: {type: string, format: date-time}
        due: {type: string, format: date-time}
        overdue: {type: boolean, description: 'The step is overdue, or was decided late.'}
        daysLate: {type: integer, minimum: 0, description: 'The delay in working days.'}
        overdueReason: {type: string}
        undelivered: {type: boolean, description: 'A message about the step is pending delivery to the other department.'}
        withdrawalPending: {type: boolean, description: "A withdrawal or the closing is not in effect yet at the step's department."}
    HistoryLink:
      type: object
      additionalProperties: false
      required: [at, state, by, hash, signed]
      properties:
        at: {type: string, format: date-time}
        step: {type: string}
        state: {type: string}
        result: {type: string}
        reason: {type: string}
        by: {$ref: '#/components/schemas/Dept'}
        hash: {$ref: '#/components/schemas/Hash'}
        signed: {type: string, contentEncoding: base64}
    HistoryAnchor:
      type: object
      description: Proves that the first links of the history existed when the statement at `index` was recorded.
      additionalProperties: false
      required: [links, index, position, size, path]
      properties:
        links: {type: integer, minimum: 0}
        index: {$ref: '#/components/schemas/Count'}
        position: {$ref: '#/components/schemas/Count'}
        size: {$ref: '#/components/schemas/Count'}
        path: {type: array, items: {$ref: '#/components/schemas/Hash'}}
    CaseProgress:
      type: object
      description: The part of a case that is visible to one party.
      additionalProperties: false
      required: [matter, title, case, lead, state, bring, steps]
      properties:
        matter: {$ref: '#/components/schemas/Matter'}
        title: {type: string}
        case: {$ref: '#/components/schemas/CaseNumber'}
        lead: {$ref: '#/components/schemas/Dept'}
        state: {$ref: '#/components/schemas/CaseState'}
        bring: {type: array, items: {$ref: '#/components/schemas/ToBring'}}
        steps: {type: array, items: {$ref: '#/components/schemas/CaseStep'}}
        decision: {$ref: '#/components/schemas/CaseDecision'}
    ConsentView:
      type: object
      additionalProperties: false
      required: [item, field, mode]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: string, minLength: 1}
    ConsentViewInput:
      description: '`ConsentView` in a request, where null means absent.'
      type: object
      additionalProperties: false
      required: [item, field, mode]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: [string, 'null'], minLength: 1}
    ToShow:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: [boolean, 'null'], description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: string, format: date-time}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        template: {type: [string, 'null'], pattern: '^[A-Za-z0-9._-]{1,64}$', description: 'The name of a department''s own notice template. Defaults to `consent`.'}
    Shown:
      type: object
      additionalProperties: false
      required: [notice, text]
      properties:
        notice: {$ref: '#/components/schemas/Notice'}
        text: {type: string}
    Notice:
      type: object
      description: >-
        Identifies the notice shown to the subject (PIPL Art. 17), as returned by `/api/v1/authorities/notice`.
      additionalProperties: false
      required: [template, version, hash, lang]
      properties:
        template: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}
        version: {type: integer, minimum: 0, maximum: 4294967295}
        hash: {$ref: '#/components/schemas/Hash'}
        lang: {type: string, pattern: '^[A-Za-z0-9-]{1,16}$'}
    Consent:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, notice, channel]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: [boolean, 'null'], description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notBefore: {type: [string, 'null'], format: date-time, description: 'Defaults to the time of registration.'}
        notAfter: {type: string, format: date-time}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        notice: {$ref: '#/components/schemas/Notice'}
        channel:
          type: string
          enum: [window, authenticated, subject_key]
          description: >-
            `window`: two officers witnessed the consent at a service counter. `authenticated`: the person logged in to
            the calling system. `subject_key`: the subject signed digitally; omit `evidence` and `officers`.
        signature: {oneOf: [{$ref: '#/components/schemas/OwnSignature'}, {type: 'null'}]}
        evidence:
          type: [array, 'null']
          maxItems: 16
          description: The SM3 hashes of the signed form or of the login record. Required unless the subject signs digitally.
          items: {$ref: '#/components/schemas/Hash'}
        officers: {type: [array, 'null'], maxItems: 4, description: 'The witnesses. A service counter needs two people on the roster.', items: {$ref: '#/components/schemas/Reference'}}
        guardian: {oneOf: [{$ref: '#/components/schemas/Guardian'}, {type: 'null'}]}
        agent: {oneOf: [{$ref: '#/components/schemas/Agent'}, {type: 'null'}]}
        representative: {oneOf: [{$ref: '#/components/schemas/Representative'}, {type: 'null'}]}
    Duty:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, statutes]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: [boolean, 'null'], description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: string, format: date-time, description: At most a year from now.}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        statutes:
          type: array
          minItems: 1
          maxItems: 16
          items:
            type: object
            additionalProperties: false
            required: [act, article, duty]
            properties:
              act: {type: string, minLength: 1, examples: [公共租赁住房管理办法]}
              article: {type: string, minLength: 1, examples: [第七条]}
              duty: {type: string, minLength: 1, description: 'The duty that the article assigns to the department.', examples: [审核申请人的婚姻状况]}
    CourtOrder:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, number, document]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: [boolean, 'null'], description: Must not be true.}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: string, format: date-time, description: At most a year from now.}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        number: {type: string, minLength: 1, maxLength: 64, description: The person sees it.}
        document: {type: string, pattern: '^[0-9a-f]{64}$', description: SM3 of the order or ruling.}
        signatures: {type: [array, 'null'], maxItems: 2, items: {$ref: '#/components/schemas/OfficerSignature'}}
    OfficerSignature:
      type: object
      additionalProperties: false
      required: [by, value]
      properties:
        by: {type: string, description: Roster ID.}
        value: {type: string, contentEncoding: base64, description: 'SM2 with SM3 over the message, DER.'}
    OfficersStatement:
      type: object
      required: [message]
      properties:
        message: {type: string, contentEncoding: base64, description: 'The bytes to sign, domain included.'}
    BlockForm:
      type: object
      description: Lists every known identifier of the protected person (`subject`) and of the blocked one (`actor`).
      additionalProperties: false
      required: [subject, actor, reason, document, officer]
      properties:
        subject: {type: array, minItems: 1, maxItems: 4, items: {$ref: '#/components/schemas/SubjectInput'}}
        actor: {type: array, minItems: 1, maxItems: 4, items: {$ref: '#/components/schemas/SubjectInput'}}
        reason: {type: string, enum: [custody, protection_order]}
        document: {type: string, pattern: '^[0-9a-f]{64}$', description: SM3 of the order or ruling.}
        officer: {type: string, description: Roster ID of the officer who has seen the ruling.}
    Block:
      type: object
      description: The people are missing if it is lifted, is a predecessor's, or is newer than a restored backup.
      required: [id, register, since]
      properties:
        id: {type: string}
        register: {$ref: '#/components/schemas/Dept'}
        subject: {type: array, minItems: 1, maxItems: 4, items: {$ref: '#/components/schemas/Subject'}}
        actor: {type: array, minItems: 1, maxItems: 4, items: {$ref: '#/components/schemas/Subject'}}
        reason: {type: string, enum: [custody, protection_order]}
        document: {type: string, pattern: '^[0-9a-f]{64}$', description: SM3 of the order or ruling.}
        officer: {type: string, description: Roster ID of the officer who has seen the ruling.}
        since: {type: string, format: date-time}
        lifted: {type: string, format: date-time}
        liftedBy: {type: array, items: {type: string}}
    BlockList:
      type: object
      required: [blocks]
      properties:
        blocks: {type: array, items: {$ref: '#/components/schemas/Block'}}
        next: {type: string}
    Lifting:
      type: object
      additionalProperties: false
      required: [document]
      properties:
        document: {type: string, pattern: '^[0-9a-f]{64}$', description: SM3 of the order or ruling.}
        signatures: {type: [array, 'null'], maxItems: 2, items: {$ref: '#/components/schemas/OfficerSignature'}}
    Emergency:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, incident, reason, officer, second]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: string, format: date-time, description: 'At most four hours from now, and at most four hours after the first declaration for this incident and person.'}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        incident: {$ref: '#/components/schemas/Reference'}
        reason:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code from the department's own list, not free text.
          examples: [next-of-kin]
        officer: {$ref: '#/components/schemas/Reference'}
        second: {$ref: '#/components/schemas/Reference'}
    Deceased:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, relative, kinship, interest, evidence, officers]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: string, format: date-time, description: At most 30 days from now.}
        params: {oneOf: [{$ref: '#/components/schemas/CoveredParamsInput'}, {type: 'null'}]}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        relative:
          type: object
          description: 近亲属. The close relative, who must be an adult.
          additionalProperties: false
          required: [subject, evidence]
          properties:
            subject: {$ref: '#/components/schemas/SubjectInput'}
            evidence: {type: array, minItems: 1, maxItems: 16, description: 'Hashes of the proof of kinship.', items: {$ref: '#/components/schemas/Hash'}}
        kinship: {type: string, enum: [spouse, parent, child, sibling, grandparent, grandchild], description: 'The relative''s relationship to the deceased.'}
        interest:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: The relative's own lawful interest. A code from the department's own list, not free text.
          examples: [inheritance]
        evidence: {type: array, minItems: 1, maxItems: 16, description: 'Hashes of the proof of death and the signed application.', items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: array, minItems: 2, maxItems: 2, description: 'The two officers who checked the documents. Both must be on the roster.', items: {$ref: '#/components/schemas/Reference'}}
    Guardian:
      type: object
      description: >-
        监护人. The guardian who consents for a minor. Required under the age of 14, or under 18 if the holder's rule
        requires it. The consent expires no later than the minor's 14th or 18th birthday, respectively. For an adult,
        it is their appointed guardian. Without evidence, the node asks the registers in the name of the first officer,
        or of a case's operator. A pair that is not confirmed, or is blocked, gets 403 XQ-DENY-RELATIONSHIP.
      additionalProperties: false
      required: [subject]
      properties:
        subject: {$ref: '#/components/schemas/SubjectInput'}
        evidence: {type: [array, 'null'], maxItems: 16, description: 'Hashes of the proof of guardianship.', items: {$ref: '#/components/schemas/Hash'}}
        minorsView:
          type: [string, 'null']
          enum: [agrees, objects, unable, null]
          description: >-
            未成年人本人意见. The minor's own view, or their inability to form or express one. Required from the age of 8 (Civil
            Code Art. 35).
    Agent:
      type: object
      description: >-
        代理人. An adult who consents for another adult under a written mandate (Civil Code Arts. 161 to 169). The agent
        cannot delegate. Both the subject and the agent are notified of each access.
      additionalProperties: false
      required: [subject, evidence, mandate]
      properties:
        subject: {$ref: '#/components/schemas/SubjectInput'}
        evidence: {type: array, minItems: 1, maxItems: 16, description: 'Hashes of the signed mandate.', items: {$ref: '#/components/schemas/Hash'}}
        mandate: {$ref: '#/components/schemas/Mandate'}
    Representative:
      type: object
      description: >-
        法定代表人或经办人. The person who consents for an organisation. Required if the subject is an organisation. Anyone other
        than the legal representative needs a mandate and evidence. Without both, the node asks the registers.
      additionalProperties: false
      required: [subject]
      properties:
        subject: {$ref: '#/components/schemas/SubjectInput'}
        evidence: {type: [array, 'null'], maxItems: 16, description: 'Hashes of the documents that bear the organisation''s seal.', items: {$ref: '#/components/schemas/Hash'}}
        mandate: {oneOf: [{$ref: '#/components/schemas/Mandate'}, {type: 'null'}]}
    Mandate:
      type: object
      description: 授权委托书. The scope of a written mandate. The consent must stay within it.
      additionalProperties: false
      required: [matter, items, notBefore, notAfter]
      properties:
        matter: {$ref: '#/components/schemas/Matter'}
        items: {type: array, minItems: 1, maxItems: 64, description: 'The items whose disclosure the agent may consent to.', items: {$ref: '#/components/schemas/Item'}}
        notBefore: {type: string, format: date-time}
        notAfter: {type: string, format: date-time}
    Authority:
      type: object
      additionalProperties: false
      required: [id, state, basis, provider, grantee, notAfter, maxReads, reads]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state:
          type: string
          enum: [active, pending_confirmation, withdrawn, invalid, expired, exhausted]
          description: >-
            `pending_confirmation`: the holder's rule requires confirmation by the person, who is contacted once a
            request passes all other checks. `invalid`: the person denied giving the consent, or this node lost the
            record in a restore (`XQ-REQ-LOST`).
        basis: {type: string}
        provider: {$ref: '#/components/schemas/Dept'}
        grantee: {$ref: '#/components/schemas/Dept'}
        notBefore: {type: string, format: date-time}
        notAfter: {type: string, format: date-time}
        maxReads: {type: integer, minimum: 0}
        reads: {type: integer, minimum: 0}
        confirmation: {type: string, enum: [confirmed, denied], description: 'The person''s reply to the holder. Absent until they reply.'}
        receipt: {$ref: '#/components/schemas/Receipt'}
    GivenSearch:
      type: object
      description: >-
        With the channel `window`, send `officer`: the person searching, who must be on the department's or unit's
        roster. With `authenticated`, send `evidence` of the subject's own login.
      additionalProperties: false
      required: [subject, channel]
      properties:
        subject: {$ref: '#/components/schemas/SubjectInput'}
        channel: {type: string, enum: [window, authenticated]}
        officer: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
        evidence: {type: [array, 'null'], minItems: 1, maxItems: 16, description: 'The SM3 hash of the proof of login, such as the identity service''s assertion. Keep the original, so that auditors can compare it with the audit record.', items: {$ref: '#/components/schemas/Hash'}}
    GivenList:
      type: object
      additionalProperties: false
      required: [consents]
      properties:
        consents:
          type: array
          maxItems: 1000
          items:
            type: object
            additionalProperties: false
            required: [authority, matter, case, purposes, views]
            properties:
              authority: {$ref: '#/components/schemas/Authority'}
              matter: {$ref: '#/components/schemas/Matter'}
              case: {$ref: '#/components/schemas/CaseNumber'}
              purposes: {type: array, items: {$ref: '#/components/schemas/Name'}}
              views: {type: array, items: {$ref: '#/components/schemas/ConsentView'}}
    Narrowing:
      type: object
      description: The new scope of the consent. Send at least one field besides `officer`.
      additionalProperties: false
      minProperties: 1
      properties:
        purposes: {type: [array, 'null'], minItems: 1, maxItems: 16, description: 'A subset of the current purposes.', items: {$ref: '#/components/schemas/Name'}}
        views: {type: [array, 'null'], minItems: 1, maxItems: 64, description: 'A subset of the current views. A `value` view can be replaced by a mode that discloses less.', items: {$ref: '#/components/schemas/ConsentViewInput'}}
        notAfter: {type: [string, 'null'], format: date-time, description: 'No later than the current expiry.'}
        maxReads: {type: [integer, 'null'], minimum: 1, maximum: 4294967295, description: 'At most the current limit. Reads already used count towards it.'}
        officer: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
    OwnSignature:
      type: object
      description: A signature made with the subject's own key. See `/api/v1/authorities/statement`.
      additionalProperties: false
      required: [certificate, nonce, value]
      properties:
        certificate:
          type: string
          description: >-
            The PEM certificate chain, from the subject to a root listed in the sharing authority's baseline. A
            withdrawal needs only the subject's certificate, which may have expired.
        nonce: {$ref: '#/components/schemas/ID'}
        value: {type: string, format: byte, description: 'The signature: DER, or r and s of 32 bytes each.'}
    ToSign:
      type: object
      additionalProperties: false
      required: [nonce, notBefore, consent, withdrawal]
      properties:
        nonce: {$ref: '#/components/schemas/ID'}
        notBefore: {type: string, format: date-time}
        consent:
          type: string
          format: byte
          description: >-
            `SM-1`, a zero byte, `xinqiao/consent/v1`, a zero byte, and the consent as canonical JSON (RFC 8785),
            including the ledger, the requester and the nonce.
        withdrawal: {type: string, format: byte, description: 'The same encoding with the domain `xinqiao/withdrawal/v1`, covering only the ledger and the nonce.'}
    Withdrawal:
      type: object
      description: Send either a reason, or a signature by the consent's signer.
      additionalProperties: false
      properties:
        officer: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
        signature: {oneOf: [{$ref: '#/components/schemas/OwnSignature'}, {type: 'null'}]}
        reason:
          type: [string, 'null']
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code from the department's own list, not free text.
          examples: [subject-request]
    NoticePage:
      type: object
      additionalProperties: false
      required: [notices]
      properties:
        notices: {type: array, items: {$ref: '#/components/schemas/OwedNotice'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    OwedNotice:
      type: object
      description: >-
        A notice of an access: recipient, holder, fields, purpose, legal basis and retention period. It contains no
        field values.
      additionalProperties: false
      required: [id, state, due, subject, holder, requester, item, fields, outcome, purpose, matter, case, basis, at, receipt, template, text, textEn]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {type: string, enum: [due, deferred, delivered]}
        due: {type: string, format: date-time, description: 'The time at which the notice became due or, if deferred, becomes due again.'}
        subject: {$ref: '#/components/schemas/Subject'}
        guardian:
          description: 监护人. The guardian who consented. Notify them instead of the subject.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        agent:
          description: 代理人. The agent who consented. Notify them as well as the subject.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        relative:
          description: 近亲属. The relative who requested a deceased subject's data. Notify them instead of the subject.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        blocked:
          type: boolean
          description: >-
            True if the guardian, agent or relative is left out because of a block. Do not send the notice to them, or
            to contact details that they have given.
        holder: {$ref: '#/components/schemas/Dept'}
        requester: {$ref: '#/components/schemas/Dept'}
        unit: {$ref: '#/components/schemas/Unit'}
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, minItems: 1, items: {$ref: '#/components/schemas/Field'}}
        outcome: {type: string, enum: [allowed, no_record]}
        purpose: {$ref: '#/components/schemas/Name'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        basis: {type: string, enum: [consent, statutory_duty, emergency, legal_claim, subject_request, deceased]}
        at: {type: string, format: date-time, description: 'The time at which this department received the response.'}
        retain: {type: string, description: 'The retention period (ISO 8601 duration).'}
        receipt: {$ref: '#/components/schemas/Receipt'}
        template:
          type: object
          description: The template of the texts. Each version is immutable.
          additionalProperties: false
          required: [name, version, hash]
          properties:
            name: {type: string}
            version: {type: integer, minimum: 1}
            hash: {$ref: '#/components/schemas/Hash'}
        text: {type: string, description: 'The Chinese text, ready to send.'}
        textEn: {type: string, description: 'The English text, ready to send.'}
        deferral: {$ref: '#/components/schemas/Deferral'}
        deferred: {type: integer, minimum: 1, description: 'The number of deferrals.'}
        delivery: {$ref: '#/components/schemas/Delivery'}
        exchanges:
          type: array
          items: {$ref: '#/components/schemas/ID'}
          description: >-
            Present if the notice covers several accesses of one case. The texts then cover all of them, the other
            fields describe the first, and `id` is the notice's own.
    Delivery:
      type: object
      additionalProperties: false
      required: [channel, at]
      properties:
        channel:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code from the department's own list, not free text.
          examples: [sms, window, post]
        at: {type: string, format: date-time, description: 'The time of notification, between the access and now.'}
    Deferral:
      type: object
      additionalProperties: false
      required: [reason, until, supervisor]
      properties:
        reason:
          type: string
          enum: [confidentiality, obstructs_duty]
          description: >-
            `confidentiality`: a law requires secrecy (PIPL Art. 18). `obstructs_duty`: notifying would obstruct a
            statutory duty (Art. 35).
        until: {type: string, format: date-time, description: 'The end of the deferral, at most a year from now.'}
        supervisor:
          description: The approver, who must have the roster role `supervisor`.
          allOf: [{$ref: '#/components/schemas/Reference'}]
    Recall:
      type: object
      additionalProperties: false
      required: [id, holder, item, from, to, reason, published, recipients]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        holder: {type: string}
        item: {type: string}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time, description: 'The end of the period (exclusive).'}
        reason: {type: string}
        load: {type: integer, description: 'If present, only the responses from the load with this ledger index.'}
        published: {type: string, format: date-time}
        recipients:
          type: array
          description: The holder sees all recipients. A recipient sees only itself.
          items: {$ref: '#/components/schemas/RecallRecipient'}
        incomplete: {type: boolean, description: A part of the period is in archives that this node cannot read.}
        missing: {$ref: '#/components/schemas/Missing'}
    RecallRecipient:
      type: object
      additionalProperties: false
      required: [department, responses]
      properties:
        department: {type: string}
        responses: {type: integer}
        confirmed: {type: string, format: date-time, description: 'Absent until the recipient confirms its re-examination.'}
        confirmedBy: {type: string}
    RecalledExchange:
      type: object
      additionalProperties: false
      required: [access, time, requester, outcome]
      description: >-
        If `case` is absent, this node lacks the entry's detail, and the exchange may concern another item of the same
        class.
      properties:
        access: {type: integer, format: int64, description: The index of the ledger entry.}
        time: {type: string, format: date-time}
        requester: {type: string}
        outcome: {type: string, examples: [allowed, no_record]}
        exchange: {$ref: '#/components/schemas/ID'}
        case: {type: string}
    RecallDetail:
      type: object
      additionalProperties: false
      required: [recall, exchanges]
      properties:
        recall: {$ref: '#/components/schemas/Recall'}
        exchanges: {type: array, items: {$ref: '#/components/schemas/RecalledExchange'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    RecallList:
      type: object
      additionalProperties: false
      required: [recalls]
      properties:
        recalls: {type: array, items: {$ref: '#/components/schemas/Recall'}}
    CorrectionPage:
      type: object
      additionalProperties: false
      required: [corrections]
      properties:
        corrections: {type: array, items: {$ref: '#/components/schemas/Correction'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    CorrectionForm:
      type: object
      additionalProperties: false
      required: [exchange, field, evidence, wish]
      properties:
        exchange:
          description: The exchange id.
          allOf: [{$ref: '#/components/schemas/ID'}]
        field: {$ref: '#/components/schemas/Name'}
        value: {type: [string, 'null'], maxLength: 1024, description: 'The correct value, at most 1024 bytes. Omit it if the field should be empty.'}
        evidence: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Hash'}, description: 'Hashes of the supporting documents.'}
        wish: {type: string, minLength: 1, maxLength: 1000, description: 'The outcome that the person requests, at most 1000 bytes.'}
    CorrectionRuling:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state:
          type: string
          enum: [corrected, kept, void]
          description: >-
            `kept`: the value is correct. `void`: the request cannot be assessed, because its detail did not arrive or
            was erased.
        reason: {type: [string, 'null'], maxLength: 1000, description: 'The reason for keeping the value, at most 1000 bytes. Required with `kept`, and forbidden otherwise. Do not include values that the requester has not received.'}
    Correction:
      type: object
      description: >-
        `access` and the following fields are visible only to the two departments. They are absent if the detail was
        erased or has not arrived.
      additionalProperties: false
      required: [id, state, holder, requester]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {type: string, enum: [asked, corrected, kept, void]}
        holder: {$ref: '#/components/schemas/Dept'}
        requester: {$ref: '#/components/schemas/Dept'}
        filed: {type: string, format: date-time, description: 'Absent if the requester was notified of a correction that it did not request.'}
        due: {type: string, format: date-time, description: 'The deadline for the holder''s ruling.'}
        late: {type: integer, minimum: 1, description: 'The number of working days by which the ruling is or was late.'}
        answered: {type: string, format: date-time}
        access:
          description: The index of the access on the ledger.
          allOf: [{$ref: '#/components/schemas/Count'}]
        exchange:
          description: The requester's exchange id.
          allOf: [{$ref: '#/components/schemas/ID'}]
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        case:
          description: The requester's case that used the value.
          allOf: [{$ref: '#/components/schemas/Reference'}]
        subject: {$ref: '#/components/schemas/Subject'}
        value: {type: string, description: 'The proposed value.'}
        evidence: {type: array, items: {$ref: '#/components/schemas/Hash'}}
        wish: {type: string}
        reason: {type: string, description: 'The holder''s reason for keeping the value.'}
        filedBy:
          type: string
          enum: [subject, representative]
          description: >-
            Holder only. Present if a person asked in the portal. Such a request has no evidence, and may propose no
            value. It has no `field` if a record or row is missing, nor have the notifications that follow from it.
        others: {type: integer, minimum: 1, description: 'Holder only. The number of other responses that depended on the value.'}
        untold: {type: integer, minimum: 1, description: 'Holder only. The number of those responses whose requester has not been notified yet.'}
        missing: {$ref: '#/components/schemas/Missing'}
    OverduePage:
      type: object
      additionalProperties: false
      required: [overdue]
      properties:
        overdue: {type: array, items: {$ref: '#/components/schemas/Overdue'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    Overdue:
      type: object
      additionalProperties: false
      required: [access, holder, requester, until]
      properties:
        access:
          description: The index of the access on the ledger.
          allOf: [{$ref: '#/components/schemas/Count'}]
        holder: {$ref: '#/components/schemas/Dept'}
        requester:
          description: The department that received the data.
          allOf: [{$ref: '#/components/schemas/Dept'}]
        until: {type: string, format: date-time, description: 'The end of the retention period.'}
        exchange:
          description: The requester's exchange id.
          allOf: [{$ref: '#/components/schemas/ID'}]
        item: {$ref: '#/components/schemas/Item'}
        case: {$ref: '#/components/schemas/CaseNumber'}
    DisposalForm:
      type: object
      additionalProperties: false
      required: [accesses, how]
      properties:
        accesses:
          description: Indices of the accesses on the ledger.
          type: array
          minItems: 1
          maxItems: 256
          items: {$ref: '#/components/schemas/Count'}
        how:
          type: string
          enum: [destroyed, anonymised, archived]
          description: '`archived`: the law requires the data to be kept, and it is not otherwise processed.'
    Certified:
      type: object
      additionalProperties: false
      required: [by]
      properties:
        by: {type: string, format: date-time, description: 'The latest time by which all certificates will be on the ledger.'}
    InquiryPage:
      type: object
      additionalProperties: false
      required: [inquiries]
      properties:
        inquiries: {type: array, items: {$ref: '#/components/schemas/Inquiry'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    Inquiry:
      type: object
      additionalProperties: false
      required: [id, provider, subject, matter, case, purposes, views, notAfter, maxReads, requester, assurance, askBy, given, text, textEn]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time}
        params: {$ref: '#/components/schemas/CoveredParams'}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        requester: {$ref: '#/components/schemas/Dept'}
        assurance: {type: string, enum: [C2, C3, C4, C5, C6, D], description: 'The consent channel, according to the requester: C2 identity platform, C3 service counter, C4 guardian, C5 agent, C6 organisation. D is a close relative''s request about a deceased subject.'}
        deputy:
          description: >-
            The person who consented for the subject according to the requester, or the relative for D. For a child,
            contact the guardian in this department's own records; otherwise contact the subject.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        blocked: {type: boolean, description: 'True if `deputy` is left out because of a block. Do not contact them.'}
        askBy: {type: string, format: date-time, description: 'The deadline for contacting the person.'}
        given: {type: boolean, description: 'True for a follow-up check: this department has already released data under the consent.'}
        text: {type: string, description: 'The Chinese text, ready to send.'}
        textEn: {type: string, description: 'The English text, ready to send.'}
    Refusal:
      type: object
      additionalProperties: false
      required: [provider, subject, purposes]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
    Reconsidered:
      type: object
      additionalProperties: false
      required: [provider, subject, purposes, officer]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        officer: {$ref: '#/components/schemas/Reference'}
    Silence:
      type: object
      additionalProperties: false
      properties:
        until: {type: string, format: date-time, description: 'The end of the waiting period. Absent if the person may be asked now.'}
    Reply:
      type: object
      additionalProperties: false
      required: [given, channel]
      properties:
        given: {type: boolean, description: 'True if the person confirms giving the consent.'}
        channel:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: >-
            The contact channel. A code from the department's own list, not free text. `window` requires an officer.
          examples: [sms]
        officer: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
    CataloguePage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/CatalogueItem'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    CatalogueItem:
      type: object
      additionalProperties: false
      description: >-
        A catalogue entry: the nine attributes of the Government Data Sharing Regulation, Art. 13, and the assessments
        and approval made before publication.
      required: [item, holder, title, titleEn, version, fields, sharing, provider, sourceDepartment, about, format, updated, methods, class, grade, noStateSecret,
        noWorkSecret, approval]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        holder: {$ref: '#/components/schemas/Dept'}
        title: {type: string}
        titleEn: {type: string}
        version: {type: integer, minimum: 0}
        fields:
          type: array
          items: {$ref: '#/components/schemas/CatalogueField'}
        sharing:
          type: string
          enum: [unconditional, conditional, denied]
          description: >-
            An item that is not shared cannot be requested; `denial` gives the reason. A share request for it goes to
            the sharing authority.
        provider: {type: string, description: 'The unified social credit code of the providing organisation.'}
        sourceDepartment:
          description: >-
            The department where the data originates (数源部门). It differs from the holder if the holder has a copy.
          allOf: [{$ref: '#/components/schemas/Dept'}]
        about: {type: array, items: {type: string, enum: [person, organisation, area]}, description: 'The kinds of subject that the item covers. Empty if `match` is true.'}
        match: {type: boolean, description: 'The item is about rolls, and is used only through POST /api/v1/matches.'}
        table:
          description: The item is delivered as one file. Every request includes the fields that are named here.
          type: object
          additionalProperties: false
          properties:
            area:
              description: The field with each row's division code. Without it, every requester receives all rows.
              allOf: [{$ref: '#/components/schemas/Name'}]
            person:
              description: The field that identifies each row's subject.
              allOf: [{$ref: '#/components/schemas/Name'}]
        format: {type: string, enum: [database, document, spreadsheet, image, media]}
        updated: {type: string, enum: [realtime, daily, weekly, monthly, quarterly, yearly, irregular]}
        methods: {type: array, items: {type: string, enum: [interface, batch, file]}, description: 'The sharing methods. Exchanges support only `interface`, unless the item is a table.'}
        class: {type: string, description: 'The holder''s classification of the data.'}
        grade: {type: string, enum: [general, important]}
        rows:
          description: The item is a list. `key` identifies and orders a subject's rows; more than `max` are denied.
          type: object
          additionalProperties: false
          required: [key, max]
          properties:
            key: {$ref: '#/components/schemas/Name'}
            max: {type: integer, minimum: 1, maximum: 500}
        params:
          description: >-
            Parameters that every request must supply. Each selects the rows whose `field` is within the period.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, type, field, title, titleEn]
            properties:
              name: {$ref: '#/components/schemas/Name'}
              type: {type: string, enum: [year, months]}
              field: {$ref: '#/components/schemas/Name'}
              title: {type: string}
              titleEn: {type: string}
        conditions: {$ref: '#/components/schemas/Conditions'}
        denial:
          type: object
          additionalProperties: false
          required: [reason, basis]
          properties:
            reason: {type: string}
            basis: {type: array, items: {$ref: '#/components/schemas/LegalBasis'}}
        privacyAssessment: {$ref: '#/components/schemas/Assessment'}
        riskAssessment: {$ref: '#/components/schemas/Assessment'}
        noStateSecret: {type: boolean}
        noWorkSecret: {type: boolean}
        approval: {type: string, description: 'The document number of the department head''s approval.'}
        nameField:
          description: The field that contains the subject's name. If it is set, requests can include `subjectName`.
          allOf: [{$ref: '#/components/schemas/Name'}]
        materialType: {type: string, description: 材料类型. The baseline's code of the paper that the item replaces.}
        keywords:
          type: array
          description: The holder's own search words for the item.
          items: {type: string}
        issuedCodes:
          type: array
          description: Credit codes that can be requested although their check character is wrong.
          items: {type: string}
        documents:
          type: array
          description: The identity documents by which the holder can find a person, besides the citizen number.
          items: {$ref: '#/components/schemas/Document'}
    MatterPage:
      type: object
      additionalProperties: false
      required: [matters]
      properties:
        matters: {type: array, items: {$ref: '#/components/schemas/MatterDefinition'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
    MatterTitle:
      type: object
      additionalProperties: false
      required: [zh, en]
      properties:
        zh: {type: string}
        en: {type: string}
    MatterDefinition:
      type: object
      description: 事项定义. It grants nothing; the holders' rules decide every request.
      additionalProperties: false
      required: [matter, version, lead, title, purpose, parties, needs]
      properties:
        matter: {type: string}
        version: {type: integer, minimum: 1, description: 'Increases whenever the lead department publishes its matters.'}
        lead: {$ref: '#/components/schemas/Dept'}
        title: {$ref: '#/components/schemas/MatterTitle'}
        purpose: {$ref: '#/components/schemas/Name'}
        parties:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [role, title, min, max]
            properties:
              role: {$ref: '#/components/schemas/Name'}
              title: {$ref: '#/components/schemas/MatterTitle'}
              min: {type: integer}
              max: {type: integer}
        needs: {type: array, items: {$ref: '#/components/schemas/MatterNeed'}}
        form:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, title, party]
            properties:
              id: {$ref: '#/components/schemas/Name'}
              title: {$ref: '#/components/schemas/MatterTitle'}
              party: {$ref: '#/components/schemas/Name'}
              required: {type: boolean}
              need: {type: string, description: The need whose value fills the field.}
              from: {type: string, description: The field of that need.}
              steps: {type: array, items: {type: string}, description: The steps that receive a declared value.}
        steps:
          type: array
          description: The steps, each listed after its prerequisites.
          items:
            type: object
            additionalProperties: false
            required: [id, title, department, purpose, workingDays]
            properties:
              id: {$ref: '#/components/schemas/Name'}
              title: {$ref: '#/components/schemas/MatterTitle'}
              department: {$ref: '#/components/schemas/Dept'}
              purpose: {$ref: '#/components/schemas/Name'}
              after: {type: array, items: {type: string}}
              workingDays: {type: integer}
              optional: {type: boolean}
    MatterNeed:
      type: object
      additionalProperties: false
      required: [id, title, parties, type, origin]
      properties:
        id: {$ref: '#/components/schemas/Name'}
        title: {$ref: '#/components/schemas/MatterTitle'}
        parties: {type: array, items: {type: string}}
        type: {type: string, description: The material type in the baseline.}
        origin: {type: string, enum: [exchange, own, deposit, declared, upload]}
        optional: {type: boolean}
        step: {type: string, description: 'The step whose department obtains the material. Defaults to the lead department.'}
        holders: {type: array, items: {$ref: '#/components/schemas/Dept'}}
        item: {$ref: '#/components/schemas/Item'}
        views: {type: array, items: {$ref: '#/components/schemas/Field'}}
        params:
          type: object
          description: A value may be `this-year`, `last-year`, `last-month` or `last-N-months`.
          additionalProperties: {type: string}
        basis: {type: string, enum: [consent, statutory_duty]}
        deceased: {type: boolean, description: 'True, in place of `basis`, if a near relative applies for the records of a party who has died.'}
        statute:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [act, article, duty]
            properties:
              act: {type: string}
              article: {type: string}
              duty: {type: string}
        maxAgeDays: {type: integer}
        mustExist: {type: boolean, description: '"No record" leaves the need unmet.'}
        provenance: {type: array, items: {type: string, enum: [submitted, original_seen]}}
        exception:
          type: object
          description: The reason and expiry of an exception that requires people to bring a shareable material.
          additionalProperties: false
          required: [reason, until]
          properties:
            reason: {type: string}
            until: {type: string, format: date}
    Conditions:
      type: object
      additionalProperties: false
      required: [scope, purposes]
      properties:
        scope: {type: array, items: {type: string}}
        purposes: {type: array, items: {$ref: '#/components/schemas/Name'}, description: 'The only purposes for which the item can be requested.'}
        terms:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [text, basis]
            properties:
              text: {type: string}
              basis: {$ref: '#/components/schemas/LegalBasis'}
    LegalBasis:
      type: object
      additionalProperties: false
      required: [kind, title, document, article]
      properties:
        kind: {type: string, enum: [law, administrative-regulation, state-council-decision]}
        title: {type: string}
        document: {type: string, description: 'The promulgation number.'}
        article: {type: string}
    Assessment:
      type: object
      additionalProperties: false
      required: [document, sm3]
      description: A reference to an assessment report, which the department keeps.
      properties:
        document: {type: string}
        sm3: {type: string, description: 'The hash of the report.'}
    CatalogueField:
      type: object
      additionalProperties: false
      required: [name, title, titleEn, type, sensitive, modes]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        title: {type: string}
        titleEn: {type: string}
        type: {type: string, enum: [text, date, number, code, image, file]}
        sensitive: {type: boolean}
        category:
          type: string
          enum: [biometric, belief, status, medical, financial, whereabouts, other]
          description: >-
            The category of a sensitive field. Without one, the field is treated as biometric or medical, and a consent
            given at a service counter does not cover its value.
        predicates: {type: array, items: {type: string}}
        values: {type: array, items: {type: string}, description: 'The permitted values of a text or code field.'}
        pattern: {type: string, description: A regular expression for the whole value of a text or code.}
        unit: {type: string, description: 'What a number is measured in.', examples: [元]}
        keyPart: {type: boolean, description: 'The field follows `rows.key` in the key of a list.'}
        modes: {type: array, items: {type: string, enum: [exists, compare, predicate, mask, value]}, description: 'The disclosure modes that rules may permit.'}
    LedgerSearch:
      type: object
      additionalProperties: false
      properties:
        department: {oneOf: [{$ref: '#/components/schemas/Dept'}, {type: 'null'}]}
        outcome: {oneOf: [{$ref: '#/components/schemas/EndedOutcome'}, {type: 'null'}]}
        kind: {oneOf: [{$ref: '#/components/schemas/Name'}, {type: 'null'}]}
        from: {type: [string, 'null'], format: date-time}
        to: {type: [string, 'null'], format: date-time}
        item: {oneOf: [{$ref: '#/components/schemas/Item'}, {type: 'null'}]}
        purpose: {oneOf: [{$ref: '#/components/schemas/Name'}, {type: 'null'}]}
        case: {oneOf: [{$ref: '#/components/schemas/CaseNumber'}, {type: 'null'}]}
        operator: {oneOf: [{$ref: '#/components/schemas/Reference'}, {type: 'null'}]}
        unit: {oneOf: [{$ref: '#/components/schemas/Unit'}, {type: 'null'}]}
        authority: {oneOf: [{$ref: '#/components/schemas/ID'}, {type: 'null'}]}
        reason: {oneOf: [{$ref: '#/components/schemas/Code'}, {type: 'null'}]}
        subject: {type: [string, 'null'], minLength: 18, maxLength: 18}
        cursor: {type: [string, 'null'], maxLength: 256}
        limit: {type: [integer, 'null'], minimum: 1, maximum: 200}
        partial: {type: [boolean, 'null'], description: 'Accept a result that lacks the members that a restored node still awaits. `missing` names them.'}
    Missing:
      type: object
      description: >-
        Present only at a restored node. The result may lack accesses with these members, because they have not
        returned the access details that are newer than the node's backup.
      additionalProperties: false
      properties:
        awaited: {type: array, items: {$ref: '#/components/schemas/Dept'}, description: The node keeps asking them.}
        removed: {type: array, items: {$ref: '#/components/schemas/Dept'}, description: 'They are no longer members, so the node has stopped asking.'}
    LedgerPage:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, items: {$ref: '#/components/schemas/Row'}}
        next: {type: string}
        missing: {$ref: '#/components/schemas/Missing'}
        unsearched:
          type: object
          description: >-
            The entries that were skipped because their archives are unreadable. Absent if the search was complete.
          additionalProperties: false
          required: [entries, before]
          properties:
            entries: {$ref: '#/components/schemas/Count'}
            before: {type: string, format: date-time, description: 'All skipped entries are older than this time.'}
    Row:
      type: object
      additionalProperties: false
      required: [index, entry, kind, result, time, author, leafHash, cosigned, open]
      properties:
        index: {$ref: '#/components/schemas/Count'}
        entry: {$ref: '#/components/schemas/ID'}
        kind: {$ref: '#/components/schemas/Name'}
        result: {type: string, description: 'committed, stale or refused.'}
        time: {type: string, format: date-time}
        author: {$ref: '#/components/schemas/Dept'}
        holder: {$ref: '#/components/schemas/Dept'}
        requester: {$ref: '#/components/schemas/Dept'}
        class: {type: string}
        outcome: {$ref: '#/components/schemas/EndedOutcome'}
        emergency: {$ref: '#/components/schemas/ID', description: 'The emergency that the entry declares, or that is the access''s legal basis.'}
        leafHash: {$ref: '#/components/schemas/Hash'}
        cosigned: {type: boolean, description: 'A checkpoint cosigned by a quorum covers the entry.'}
        open: {type: boolean, description: 'This department is a party, and the fields from `item` to `reasons` are present.'}
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, items: {$ref: '#/components/schemas/Field'}}
        purpose: {$ref: '#/components/schemas/Name'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        unit: {$ref: '#/components/schemas/Unit'}
        supervisor: {$ref: '#/components/schemas/Reference'}
        load:
          type: integer
          description: The ledger index of the load from which the holder answered. Searches leave it out.
        deferredUntil:
          description: The request deferred its notice. Do not tell the subject of the access before this time.
          type: string
          format: date-time
        authority: {$ref: '#/components/schemas/ID', description: 'The access''s legal basis (consent, duty or emergency).'}
        signed:
          description: >-
            The operator and supervisor, if their signatures accompanied the request. An invalid signature causes a
            denial. The calling system asserts the identity of anyone not listed.
          type: array
          items: {$ref: '#/components/schemas/Reference'}
        rule: {type: string, description: 'The holder''s rule that permitted the access or, for a denial, matched best. Absent if the holder has no rule for the item.'}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        erasure: {$ref: '#/components/schemas/Erasure'}
        disposed:
          type: object
          description: The requester's disposal certificate. Visible to both parties of the access.
          additionalProperties: false
          required: [how, entry, time]
          properties:
            how: {type: string, enum: [destroyed, anonymised, archived]}
            entry: {$ref: '#/components/schemas/Count'}
            time: {type: string, format: date-time}
        viewing: {$ref: '#/components/schemas/Viewing'}
    Viewing:
      type: object
      description: >-
        An audited read of ledger data about people or cases at the author's department. Only that department sees the
        reader and the query, for as long as it keeps its logs.
      additionalProperties: false
      required: [action, entries]
      properties:
        action: {type: string, enum: [search, show, export]}
        entries: {type: integer, minimum: 0, description: 'The number of entries initially shown.'}
        sight: {type: string, enum: [officer, system, user], description: 'The source of the reader''s identity: an administrator''s login, a system''s credentials or the node''s operating system.'}
        by: {type: string, description: 'The administrator, system or user. Absent if unknown.'}
        for: {type: object, additionalProperties: {type: string}, description: 'The search or export parameters, by name. A person appears as a pseudonym that is stable on this node. `officer` is the counter officer, as asserted by the calling system.'}
    Erasure:
      type: object
      description: The erasure of an access's detail. It appears on both the access entry and the erasure entry.
      additionalProperties: false
      required: [access, entry, by, reason, time]
      properties:
        access: {$ref: '#/components/schemas/Count'}
        entry: {$ref: '#/components/schemas/Count'}
        by: {$ref: '#/components/schemas/Dept'}
        reason: {type: string, enum: [retention, request, court, error]}
        time: {type: string, format: date-time}
    FlagPage:
      type: object
      additionalProperties: false
      required: [flags, asOf]
      properties:
        flags: {type: array, items: {$ref: '#/components/schemas/Flag'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
        asOf: {type: string, format: date-time, description: 'Send the first page''s value as `since` in the next poll.'}
    FlagState: {type: string, enum: [open, muted, in_review, closed]}
    Flag:
      type: object
      description: One incident that a misuse rule has found. It does not name the subjects.
      additionalProperties: false
      required: [id, rule, state, department, entries, raised, updated, reasons]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        rule: {type: string, description: 'The rule of the first reason.', examples: [case-subjects]}
        state: {$ref: '#/components/schemas/FlagState'}
        department: {$ref: '#/components/schemas/Dept'}
        operator: {type: string}
        unit: {$ref: '#/components/schemas/Unit'}
        officer: {type: string, description: An administrator's ID; instead of `operator`.}
        entries: {type: array, description: Ledger indices., items: {$ref: '#/components/schemas/Count'}}
        truncated: {type: boolean, description: The incident has more entries than are listed.}
        raised: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        first: {type: string, format: date-time, description: 'The time of the earliest entry.'}
        last: {type: string, format: date-time, description: 'The time of the latest entry.'}
        review: {$ref: '#/components/schemas/ID'}
        reasons:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [rule, observed, threshold, windowSeconds]
            properties:
              rule: {type: string}
              variant: {type: string, description: 'The threshold of the rule that applied.'}
              observed: {type: integer}
              threshold: {type: integer}
              windowSeconds: {type: integer}
              base: {type: integer, description: 'The reference value for `observed`.'}
        mutes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [by, at, until, reason]
            properties:
              by: {type: string}
              at: {type: string, format: date-time}
              until: {type: string, format: date-time}
              reason: {type: string}
              liftedBy: {type: string}
        group:
          type: object
          description: What the accesses of several operators have in common; instead of `operator`.
          additionalProperties: false
          required: [scope, name, operators]
          properties:
            scope: {type: string, examples: [case, unit, system, department]}
            name: {type: string}
            operators: {type: array, items: {type: string}}
        batches:
          type: array
          description: The entries that name a supervisor who had not signed them.
          items:
            type: object
            additionalProperties: false
            required: [supervisor, entries]
            properties:
              supervisor: {type: string}
              entries: {$ref: '#/components/schemas/Count'}
              confirmed: {type: string, format: date-time, description: 'Absent until the supervisor confirms them.'}
              unverified:
                type: string
                format: date-time
                description: When the requester reported a confirmation whose signature this node could not verify.
    ReviewPage:
      type: object
      additionalProperties: false
      required: [reviews, asOf]
      properties:
        reviews: {type: array, items: {$ref: '#/components/schemas/Review'}}
        next: {type: string, description: 'The cursor of the next page. Absent on the last page.'}
        asOf: {type: string, format: date-time, description: 'Send the first page''s value as `since` in the next poll.'}
    ReviewState: {type: string, enum: [open, awaiting_justification, awaiting_signature, closed]}
    Verdict: {type: string, enum: [justified, procedural_lapse, misuse, false_alarm]}
    Review:
      type: object
      description: A review case. Its verdict is a proposal until the case is closed.
      additionalProperties: false
      required: [id, state, entries, opened, updated, steps]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {$ref: '#/components/schemas/ReviewState'}
        flag: {$ref: '#/components/schemas/ID'}
        rule: {type: string, description: 'The rule that raised the flag.'}
        operators:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [department, operator]
            properties:
              department: {$ref: '#/components/schemas/Dept'}
              operator: {type: string}
        viewers: {type: array, description: 'The people whose audited reads are under review.', items: {type: string}}
        entries: {type: array, description: Ledger indices., items: {$ref: '#/components/schemas/Count'}}
        opened: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        due: {type: string, format: date-time, description: 'The deadline for the pending justification.'}
        justification: {type: string}
        verdict: {$ref: '#/components/schemas/Verdict'}
        reason: {type: string}
        commitment:
          type: object
          description: >-
            In lists and erased cases, `salt` and `signed` are absent, and the state is `pending` or `recorded`.
          additionalProperties: false
          required: [state, digest]
          properties:
            state: {type: string, enum: [pending, recorded, verified, mismatch]}
            entry: {$ref: '#/components/schemas/Count'}
            digest: {$ref: '#/components/schemas/Hash'}
            salt: {type: string, contentEncoding: base64}
            signed: {type: string, contentEncoding: base64, description: The signed statements as CBOR.}
        steps:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [action, at]
            properties:
              action:
                type: string
                enum: [opened, justification_requested, justification_recorded, verdict_proposed, verdict_returned,
                  verdict_confirmed, operator_suspended, erased]
              by: {type: string, description: An administrator's ID.}
              at: {type: string, format: date-time}
              text: {type: string}
              verdict: {$ref: '#/components/schemas/Verdict'}
              due: {type: string, format: date-time}
              operator: {type: string, description: 'The suspended operator.'}
    Proof:
      type: object
      additionalProperties: false
      required: [index, leaf, frame, size, path, checkpoint]
      properties:
        index: {$ref: '#/components/schemas/Count'}
        leaf: {type: string, contentEncoding: base64, description: The exact bytes that are hashed.}
        frame: {type: string, contentEncoding: base64, description: The author's signed frame.}
        size: {$ref: '#/components/schemas/Count'}
        path: {type: array, items: {type: string, contentEncoding: base64}}
        checkpoint: {type: string}
    Event:
      type: object
      additionalProperties: false
      required: [id, type, timestamp, ref, cursor]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        type: {type: string, examples: [licence.lapsed], description: 'See `xinqiao manual integrate/events`. Ignore unknown types.'}
        timestamp: {type: string, format: date-time}
        ref: {type: string, description: 'The id of the exchange, legal basis, correction, recall, case, watch, complaint or follow-up; for `node.restored`, the time of the backup.'}
        cursor: {type: string}
    FeedbackNotice:
      type: object
      additionalProperties: false
      required: [id, kind, state, subject, due]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        kind: {type: string, enum: [complaint, followup]}
        state: {type: string, enum: [open, overdue, closed]}
        subject: {$ref: '#/components/schemas/Subject'}
        due: {type: string, format: date-time, description: 'The deadline for the reply (exclusive).'}
    EventPage:
      type: object
      additionalProperties: false
      required: [events, next, more]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/Event'}}
        next: {type: string}
        more: {type: boolean, description: Further events are waiting.}
    DeadLetter:
      type: object
      additionalProperties: false
      required: [system, event, failed, error]
      properties:
        system: {type: string}
        event: {$ref: '#/components/schemas/Event'}
        failed: {type: string, format: date-time}
        error: {type: string}
    DeadLetterPage:
      type: object
      additionalProperties: false
      required: [deadLetters]
      properties:
        deadLetters: {type: array, items: {$ref: '#/components/schemas/DeadLetter'}}
        next: {type: string}
    Watch:
      type: object
      additionalProperties: false
      required: [id, state, holder, item, fields, authority, created, changes]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {type: string, enum: [pending, active, blocked, denied, cancelled, withdrawn, exhausted, expired, lost]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, items: {$ref: '#/components/schemas/Name'}}
        authority: {$ref: '#/components/schemas/ID'}
        created: {type: string, format: date-time}
        changes: {$ref: '#/components/schemas/Count'}
        lastChange: {type: string, format: date-time}
        lastEntry: {$ref: '#/components/schemas/Count'}
        lastGap: {type: string, format: date-time, description: 'The holder was restored, so changes before this time may be unreported. Request the record again.'}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
    WatchPage:
      type: object
      additionalProperties: false
      required: [watches]
      properties:
        watches: {type: array, items: {$ref: '#/components/schemas/Watch'}}
        next: {type: string}
    ChangeReport:
      type: object
      additionalProperties: false
      required: [item, subject, fields]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/SubjectInput'}
        fields: {type: array, minItems: 1, items: {$ref: '#/components/schemas/Name'}}
    Reason:
      type: object
      additionalProperties: false
      required: [code]
      properties:
        code: {$ref: '#/components/schemas/Code'}
        article: {type: string, description: 'The legal provision or rule behind the denial.'}
        detail: {type: string, description: The field or name concerned.}
        text: {type: string}
        remedy: {type: string, description: 'The suggested next step.'}
    Problem:
      type: object
      description: An RFC 9457 problem document with a stable code.
      additionalProperties: false
      required: [type, title, status, kind, code, traceId, retryable]
      properties:
        type: {type: string, format: uri}
        title: {type: string, minLength: 1}
        status: {type: integer, minimum: 400, maximum: 599}
        detail: {type: string}
        instance: {type: string}
        kind: {type: string}
        code: {$ref: '#/components/schemas/Code'}
        detailKey: {type: object, description: 'On the routes of matches, the cause in the form that `xinqiao` translates. Other clients ignore it.'}
        hint: {type: string}
        traceId: {$ref: '#/components/schemas/ID'}
        pointer: {type: string, description: 'A JSON pointer to the invalid field.'}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        retryable: {type: boolean, description: The same request with the same key may succeed later.}
        id: {$ref: '#/components/schemas/ID'}
        outcome: {type: string, enum: [denied]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        receipt: {$ref: '#/components/schemas/Receipt'}
