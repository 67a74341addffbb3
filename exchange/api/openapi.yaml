openapi: 3.1.0
info:
  title: 信桥数据共享接口 / Xinqiao exchange API
  version: 1.0.0
  license:
    name: Apache 2.0
    identifier: Apache-2.0
  description: |
    部门业务系统通过本部门节点向其他部门查询经认证的材料。每次查询，无论准予或拒绝，均先记入台账，后提供数据。

    - 成员名用小驼峰，时间为 UTC（RFC 3339），文本为 UTF-8。含有未知、重复或 null 成员的请求，以及超过 64 KiB 的请求体，一律拒收。
    - 错误以问题文档（RFC 9457）返回，其中的 `code` 固定不变，全部代码见 ERRORS.md。`Accept-Language` 选择 zh-CN（默认）或 en。
    - 发起查询或登记同意的 POST 须带 `Idempotency-Key`。收到 202、503 或连接中断后，用同一个键重发同一请求，不会重复执行。
    - 单位（不设节点的乡镇街道或窗口）的系统只能替本单位人员查询，也只能查到本单位的内容。

    A department system asks its own node for certified material that another department holds. Every exchange,
    allowed or denied, stands on the ledger before anything is released.

    - Members are camelCase, times are UTC in RFC 3339, texts are UTF-8. A request with an unknown, duplicate or null member
      is refused; so is a body above 64 KiB.
    - Errors are problem documents (RFC 9457) with a stable `code`; ERRORS.md lists all codes. `Accept-Language` chooses
      zh-CN (default) or en.
    - A POST that starts an exchange or registers a consent carries an `Idempotency-Key`. After 202, 503 or a broken
      connection, send the same request with the same key: it never happens twice.
    - The system of a unit (单位), a township or a counter without a node of its own, asks for that unit's people alone, and finds what is theirs.
      The rest is not found.
servers:
  - url: /
security:
  - token: []
  - signature: []
  - certificate: []
tags:
  - {name: exchanges, description: 查询 / asking other departments}
  - {name: cases, description: 办件 / one application with every material}
  - {name: authorities, description: 授权记录 / authority records}
  - {name: catalogue, description: 目录 / what departments hold}
  - {name: ledger, description: 台账 / the access ledger}
  - {name: oversight, description: 预警与核查 / misuse flags and review cases}
  - {name: notices, description: 告知 / what people have to be told}
  - {name: events, description: 事件 / what has happened at the node}
  - {name: watches, description: 变更订阅 / being told that a record has changed}
  - {name: corrections, description: 校核纠错 / values that turned out wrong}
  - {name: disposals, description: 数据处置 / what may not be kept any longer}
  - {name: licences, description: 电子证照 / electronic licences}
  - {name: contract, description: 本文件 / this file}
paths:
  /api/v1/exchanges:
    post:
      tags: [exchanges]
      operationId: ask
      summary: 向其他部门查询 / Ask another department
      description: |
        Scope `exchange`. With `Prefer: respond-async` a system does not wait for a holder that cannot answer yet, or for a person who has to confirm a consent first (`XQ-DENY-UNCONFIRMED`): it gets 202, and
        the node goes on asking, for seven days and over restarts. Location has the answer then.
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
              subject: {kind: person, id: '110101199003070012'}
              fields: [{field: marital_status, mode: value}, {field: spouse_name, mode: value}]
              purpose: housing-eligibility
              matter: '000725001000'
              case: ZJ-2026-0001
              operator: zj-0417
      responses:
        '200': {$ref: '#/components/responses/Ended'}
        '202': {$ref: '#/components/responses/Undetermined'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}:
    get:
      tags: [exchanges]
      operationId: answered
      summary: 查询的结果 / How an exchange ended
      description: |
        Scope `exchange`; only the system that asked. The responses are those of the POST. An answer is not given again
        when what it rested on has been withdrawn, or after its retention period (422, `XQ-LEDGER-RELEASE-LATE`).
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
      summary: 撤回尚未答复的查询 / Take back a question that has no answer yet
      description: |
        Scope `exchange`; only the system that asked, with `Prefer: respond-async`. Once this returns, the node does not ask any more. What has ended stays as it ended: GET says so.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The question is not open any more.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [id]
                properties:
                  id: {$ref: '#/components/schemas/ID'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/files/{field}:
    get:
      tags: [exchanges]
      operationId: file
      summary: 答复所列文件的加注件 / The annotated copy of a file that an answer names
      description: |
        Scope `exchange`; only the system that asked. A field of type `file` names a file (PDF, OFD, PNG, JPEG) by its SM3 hash, size and media type. Here is a ZIP archive of it, with
        a note for whom the copy was made and what for, which the holder has signed (`xinqiao copy check`). It comes from the holder as it is read, within an hour of the answer: when
        what the answer rests on is withdrawn meanwhile, it breaks off before its end (Content-Length). `Range: bytes=N-` goes on from byte N; other ranges are ignored.
      parameters:
        - $ref: '#/components/parameters/PathID'
        - name: field
          in: path
          required: true
          description: The field's name. In a list, a dot and the row's number from 1 follow, as in `scan.2`.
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
      summary: 带可见加注的加注件 / The annotated copy with a visible annotation
      description: |
        Scope `exchange`; only the system that asked. The archive of `file`, and in it also the PDF or OFD document with
        recipient, purpose, expiry and a QR code on every page, signed by this node. Each response is made anew, so
        `Range` is ignored. A document of another type, a damaged or encrypted one, and one above 32 MiB or 500 pages
        gets 415 with `XQ-REQ-DOCUMENT`; `file` still returns it.
      parameters:
        - $ref: '#/components/parameters/PathID'
        - name: field
          in: path
          required: true
          description: As in `file`.
          schema: {type: string, pattern: '^[a-z][a-z0-9_-]{0,63}(\.[1-9][0-9]{0,2})?$'}
      responses:
        '200': {$ref: '#/components/responses/Copy'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/exchanges/{id}/receipt:
    get:
      tags: [exchanges]
      operationId: receipt
      summary: 台账回执 / The receipt of an exchange
      description: Scope `exchange`. Denials have receipts too.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The entry of the exchange.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Receipt'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/plan:
    post:
      tags: [cases]
      operationId: planCase
      summary: 办件预审 / Plan a case
      description: >-
        Scopes `consent` and `exchange`, and `duty` if a need rests on one. Stores a draft for 24 hours and returns a
        consent sheet for each person and the list of what to bring. Nothing is requested yet.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CasePlan'}
      responses:
        '201': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases:
    post:
      tags: [cases]
      operationId: submitCase
      summary: 提交办件 / Submit a planned case
      description: >-
        Scopes `consent` and `exchange`. Registers a consent for each ticked line and requests all materials at once. A
        holder that is down or denies affects only its own needs. The plan makes the request idempotent. After an error
        with a 4xx status the draft is unchanged.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseApplication'}
      responses:
        '201': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
    get:
      tags: [cases]
      operationId: openCases
      summary: 在办办件 / Open cases
      description: >-
        Scope `exchange`. The system's open cases and the referrals that no system has accepted, oldest first.
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page, which may be short although there is a next one.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CasePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/search:
    post:
      tags: [cases]
      operationId: caseProgress
      summary: 查询办理进度 / Progress for one party
      description: >-
        Scope `consent`; for another system's case also `portal`. At the lead. A case in which the subject is not a
        party gives the same 404 as one that does not exist.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseLookup'}
      responses:
        '200':
          description: The steps, and what this person has to bring.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CaseProgress'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}:
    get:
      tags: [cases]
      operationId: showCase
      summary: 查看办件 / One case
      description: >-
        Scope `exchange`. Materials are checked against the ledger each time, so this needs a quorum.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/cases/{id}/sheets/{party}:
    get:
      tags: [cases]
      operationId: printSheet
      summary: 打印同意书 / A consent sheet to print
      description: >-
        Scope `consent`.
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
  /api/v1/cases/{id}/updates:
    post:
      tags: [cases]
      operationId: updateCase
      summary: 补充材料 / Add to a case
      description: >-
        Scope `exchange`. Records materials and form values, and retries failed needs. It is idempotent.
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
        Scopes `consent` and `exchange`. At the lead. With status 200 the withdrawal is in effect everywhere. With 503
        the node keeps trying; repeat the request to see when it is done.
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
        be read. The lead's closing also closes the other departments' parts. Closing a draft deletes it.
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CaseClosing'}
      responses:
        '200': {$ref: '#/components/responses/CaseResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities:
    post:
      tags: [authorities]
      operationId: register
      summary: 登记同意 / Register a consent
      description: Scope `consent`, with the channel `authenticated` also `portal`. Returns once the record stands on the ledger.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Consent'}
      responses:
        '201':
          description: The record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/statement:
    post:
      tags: [authorities]
      operationId: statement
      summary: 由当事人签名的同意内容 / What a subject signs to consent
      description: |
        Scope `consent`. For a consent that a person or an organisation signs with an SM2 key of their own (mobile shield, token, organisation certificate).
        The body is that of the registration, with the channel `subject_key` and without `signature`. The subject signs `consent`, and to take it back, at any
        time, `withdrawal`: SM2 with SM3 and the default id over these very bytes, as `openssl pkeyutl -sign -rawin -digest sm3` does. Then register the same
        body with `notBefore` and `signature`, within a day. It changes nothing, and needs no idempotency key.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Consent'}
      responses:
        '200':
          description: The bytes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ToSign'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/duties:
    post:
      tags: [authorities]
      operationId: registerDuty
      summary: 登记法定职责 / Register a statutory duty
      description: |
        Scope `duty`. What the law gives the department to do in this case (PIPL Arts. 13(1)(3) and 34); the person is not asked, and is told. The
        holder's rule has to accept the basis `statutory_duty` and to name one of the articles, written `act article` (`XQ-DENY-BASIS` otherwise). Name the
        record's id as `authority` of the question.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Duty'}
      responses:
        '201':
          description: The record.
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
      summary: 登记死者近亲属的查阅申请 / A near relative asks about somebody who has died
      description: |
        Scope `consent`. The subject has died, and a near relative wants the records for a lawful interest of their own (PIPL Art. 49), unless the subject had arranged otherwise: the
        application that the relative signs says that they had not. It is for one case and at most 30 days. The holder confirms it first, as it does consents: until then questions are denied
        with `XQ-DENY-UNCONFIRMED`. The relative gets the notice. Name the record's id as `authority` of the question.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Deceased'}
      responses:
        '201':
          description: The record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/emergencies:
    post:
      tags: [authorities]
      operationId: declare
      summary: 登记应急访问 / Declare an emergency
      description: |
        Scope `emergency`. For when life, health or property cannot wait for a consent or a notice (PIPL Art. 13(1)(4)). Two people of the
        department's roster declare it, for one person and at most four hours; it opens what the holder's rule gives on the basis `emergency`. Every
        department sees at once that there is one, and another reviews it within three working days. Until that is done in time, or when it was
        unjustified, the department may use no other (`XQ-DENY-EMERGENCY`). Name the record's id as `authority` of the question.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Emergency'}
      responses:
        '201':
          description: The record.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Authority'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/notice:
    post:
      tags: [authorities]
      operationId: toShow
      summary: 征得同意前的告知书 / What to show a person before they consent
      description: |
        Scope `consent`. Send what the consent would cover, show the person the `text` that comes back, and register their consent with the `notice` that comes with it:
        a consent to a text that the node does not have is refused. The language is that of Accept-Language. Nothing is registered by this.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ToShow'}
      responses:
        '200':
          description: The text.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Shown'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/search:
    post:
      tags: [authorities]
      operationId: given
      summary: 查找当事人的同意 / Find a person's consents
      description: |
        Scope `consent`, with the channel `authenticated` also `portal`. For who comes to withdraw a consent and does not know its number: withdraw one of these by `authority.id`. These are the consents that this
        department, or the system's unit, has registered and that can still be withdrawn, the newest first. That somebody has looked for them is recorded before
        anything is shown, with the officer or the evidence of the person's own log-in. It changes nothing; a POST, so that no person stands in an address.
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
  /api/v1/authorities/{id}:
    get:
      tags: [authorities]
      operationId: authority
      summary: 授权记录的状态 / The state of an authority record
      description: Scope `consent`.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200': {$ref: '#/components/responses/AuthorityResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/refusals:
    post:
      tags: [authorities]
      operationId: refuse
      summary: 登记当事人拒绝同意 / A person has refused
      description: |
        Scope `consent`. For 30 days the department registers no consent of this person for these purposes and this provider (`XQ-REQ-REFUSED`): they are not
        to be asked again and again (Network Data Security Regulation Art. 22). Sending it again counts from then, and needs no idempotency key.
        That the system has said so is recorded first, like a search for the person: a no in somebody else's name keeps them from what they need.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Refusal'}
      responses:
        '200': {$ref: '#/components/responses/SilenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/refusals/search:
    post:
      tags: [authorities]
      operationId: refused
      summary: 可否征求同意 / May the person be asked
      description: Scope `consent`. For a system that is about to ask somebody. That it learns of a refusal, here or by `XQ-REQ-REFUSED`, is recorded. It changes nothing; a POST, so that no person stands in an address.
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
      summary: 当事人改变主意，表示同意 / The person agrees after all
      description: |
        Scope `consent`. For somebody who comes of their own accord: the refusal ends, also one that somebody else has entered in their name, and a consent can be
        registered. Nobody is asked for this. `officer`, on the department's roster, has heard it from them; that stands on record first.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Reconsidered'}
      responses:
        '200': {$ref: '#/components/responses/SilenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}/receipt:
    get:
      tags: [authorities]
      operationId: printedReceipt
      summary: 可打印的授权回执 / A receipt to print
      description: |
        Scope `consent`. For whoever gives or withdraws a consent at a window: who gets what, why and until when, how to withdraw, and the ledger's receipt, with
        which anybody can check it; in Chinese and in English. It names no person. The department that registered the consent has it.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The text.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/authorities/{id}/narrowing:
    post:
      tags: [authorities]
      operationId: narrow
      summary: 缩小同意的范围 / Have a consent cover less
      description: |
        Scope `consent`. The consent keeps its number and covers less from now on: nobody has to be asked for that. Whatever is left out of the body stays as it is.
        Once this returns, no node releases anything on what was covered before; reads that were used stay used. More than before is refused (400): that is another
        consent, for which the person is asked. Sending it again changes nothing, so it needs no idempotency key. Up to 8 times for one consent. `officer` is as in a withdrawal.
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
  /api/v1/authorities/{id}/withdrawal:
    post:
      tags: [authorities]
      operationId: withdraw
      summary: 撤回授权 / Withdraw an authority record
      description: |
        Scope `consent`. Once this returns, no node releases anything on the record. Withdrawing again changes nothing, so
        the request needs no idempotency key. At a window, `officer` says who has heard it from the person, and is on record: without it the answer is 400 at `/officer`. A system in which
        people have logged in themselves (scope `portal`) names nobody, and neither does whoever ends a duty or an emergency.
      parameters:
        - $ref: '#/components/parameters/PathID'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Withdrawal'}
      responses:
        '200': {$ref: '#/components/responses/AuthorityResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/catalogue:
    get:
      tags: [catalogue]
      operationId: catalogue
      summary: 目录检索 / Search the catalogue
      description: Scope `catalogue`.
      parameters:
        - name: q
          in: query
          description: Part of a name or title.
          schema: {type: string}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200': {$ref: '#/components/responses/Catalogue'}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/catalogue/{class}/{name}:
    get:
      tags: [catalogue]
      operationId: catalogueItem
      summary: 一个目录项 / One item, by each department that holds it
      description: Scope `catalogue`.
      parameters:
        - {name: class, in: path, required: true, schema: {type: string}}
        - {name: name, in: path, required: true, schema: {type: string}}
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200': {$ref: '#/components/responses/Catalogue'}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matters:
    get:
      tags: [catalogue]
      operationId: matters
      summary: 事项列表 / The matter definitions in force
      description: Scope `catalogue`. In order of code, with every need and every exception.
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
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/matters/{code}:
    get:
      tags: [catalogue]
      operationId: matter
      summary: 一个事项 / One matter's definition
      description: Scope `catalogue`. The node has verified the signatures of the lead's two administrators.
      parameters:
        - {name: code, in: path, required: true, schema: {type: string}}
        - name: version
          in: query
          description: An earlier version, such as the one that a case has pinned. Not one that is archived.
          schema: {type: integer, minimum: 1}
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200':
          description: The definition in force.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MatterDefinition'}
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/schemas/{holder}/{class}/{name}:
    get:
      tags: [catalogue]
      operationId: schema
      summary: 目录项的数据结构 / The JSON Schema of an item's records
      description: >-
        Scope `catalogue`. JSON Schema 2020-12, made of the catalogue's entry and versioned with it: an object with a text for each field, or null where the record has none. The holder's
        node holds licences that it issues, and what the department's own systems answer, to the same.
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
        '304': {$ref: '#/components/responses/NotModified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries:
    get:
      tags: [ledger]
      operationId: entries
      summary: 台账检索 / Search the ledger
      description: |
        Scope `ledger`. Rows are this node's replica, newest first. `item`, `purpose`, `case`, `operator`, `unit`, `authority` and `reason` match only rows that this
        department is a party to. `operator` also finds what somebody at this department has looked at (`kind` view). To find who has looked for a case, an authority record or a subject, add that kind.
        To search by subject, POST to /api/v1/ledger/entries/search. After a start the node reads its ledger first: until
        then it answers 503 with XQ-LEDGER-INDEXING and how far it is, and leaves nothing out.
      parameters:
        - {name: department, in: query, description: 'As holder, requester or author. With `operator`, the department of that operator.', schema: {$ref: '#/components/schemas/Dept'}}
        - {name: outcome, in: query, schema: {$ref: '#/components/schemas/EndedOutcome'}}
        - {name: kind, in: query, description: Kind of entry., schema: {$ref: '#/components/schemas/Name'}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: item, in: query, schema: {$ref: '#/components/schemas/Item'}}
        - {name: purpose, in: query, schema: {$ref: '#/components/schemas/Name'}}
        - {name: case, in: query, schema: {$ref: '#/components/schemas/CaseNumber'}}
        - {name: operator, in: query, description: 'Who asked, approved or looked.', schema: {$ref: '#/components/schemas/Reference'}}
        - {name: unit, in: query, schema: {$ref: '#/components/schemas/Unit'}}
        - {name: authority, in: query, description: 'The consent, duty or emergency that an access rested on.', schema: {$ref: '#/components/schemas/ID'}}
        - {name: reason, in: query, description: A code of denial., schema: {$ref: '#/components/schemas/Code'}}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200': {$ref: '#/components/responses/LedgerPageResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/search:
    post:
      tags: [ledger]
      operationId: search
      summary: 按数据主体检索台账 / Search the ledger, by subject as well
      description: Scope `ledger`. A POST so that no identifier stands in an address; it changes nothing.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LedgerSearch'}
      responses:
        '200': {$ref: '#/components/responses/LedgerPageResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/feed:
    get:
      tags: [ledger]
      operationId: feed
      summary: 台账新增条目 / What the ledger has gained
      description: |
        Scope `ledger`. For log platforms: rows after the one that you had last, oldest first, each once and none left out, also over restarts of either
        side. A row comes once a cosigned checkpoint covers it, and with the detail that this department has. An empty page means: ask again later.
        Where the next rows lie in an archive that the node cannot read, the answer is 404 with XQ-LEDGER-ARCHIVED, and says after which row to go on without them.
      parameters:
        - name: after
          in: query
          description: Index of the row that you had last; missing or -1 for all.
          schema: {type: integer, minimum: -1, maximum: 9007199254740991, default: -1}
        - $ref: '#/components/parameters/Limit'
      responses:
        '200': {$ref: '#/components/responses/LedgerPageResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/{index}:
    get:
      tags: [ledger]
      operationId: entry
      summary: 一个条目 / One entry
      description: Scope `ledger`.
      parameters:
        - $ref: '#/components/parameters/Index'
      responses:
        '200':
          description: The entry as this department may see it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Row'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/entries/{index}/proof:
    get:
      tags: [ledger]
      operationId: proof
      summary: 条目的存在证明 / The inclusion proof of an entry
      description: Scope `ledger`. RFC 9162 shape with SM3; check it without this node.
      parameters:
        - $ref: '#/components/parameters/Index'
      responses:
        '200':
          description: The proof.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Proof'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/ledger/checkpoint:
    get:
      tags: [ledger]
      operationId: checkpoint
      summary: 最新检查点 / The latest cosigned checkpoint
      description: Scope `ledger`. A C2SP signed note (SM profile).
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
      summary: 证据文件 / An evidence file
      description: Scope `ledger`. xqverify checks the file offline.
      parameters:
        - name: entry
          in: query
          required: true
          description: Index of an entry; repeat it for more, up to 100.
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
  /api/v1/flags:
    get:
      tags: [oversight]
      operationId: flags
      summary: 预警列表 / Misuse flags
      description: |
        Scope `ledger`; not for a unit's systems. The read is audited.
        To poll for changes, read all pages, then send the first page's `asOf` as `since`. An item can come twice.
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/FlagState'}}
        - {name: rule, in: query, description: Of any of a flag's reasons., schema: {type: string}}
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
      summary: 一条预警 / One misuse flag
      description: |
        Scope `ledger`; not for a unit's systems. The read is audited.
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
      summary: 核查列表 / Review cases
      description: |
        Scope `ledger`; not for a unit's systems. The read is audited.
        To poll for changes, read all pages, then send the first page's `asOf` as `since`. An item can come twice.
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
      summary: 一项核查 / One review case
      description: |
        Scope `ledger`; not for a unit's systems. The read is audited.
        The node checks the verdict against its ledger entry, and includes what is needed to repeat the check.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The case.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Review'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/notices:
    get:
      tags: [notices]
      operationId: notices
      summary: 应告知事项 / What people have to be told now
      description: |
        Scope `notice`; of all the department's systems. The person whom an answer was about is owed a notice, whatever the answer rests on (PIPL Arts.
        17, 18, 23, 35), also when the holder has no record. Each stays here until it is delivered or deferred. Oldest first; what comes back from
        a deferral while you turn the pages is on the next round's. Which system has read the list is on record, once in a quarter of an hour, so this needs a quorum (503 otherwise).
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of notices. It may have fewer than the limit, and more behind it all the same.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NoticePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/notices/{id}/delivery:
    post:
      tags: [notices]
      operationId: deliver
      summary: 已告知 / The person was told
      description: |
        Scope `notice`. `id` is that of the exchange. To say the same again changes nothing, so the request needs no idempotency key; to say otherwise is
        a conflict (XQ-REQ-NOTICE-DONE).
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
      summary: 暂缓告知 / Withhold the notice until a date
      description: |
        Scope `notice`. On its date the notice is due again by itself; it can be deferred anew. To say the same again changes nothing.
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
  /api/v1/feedback/{id}:
    get:
      tags: [events]
      operationId: feedback
      summary: 投诉或回访的通知对象 / Whom to notify of a complaint or follow-up
      description: |
        Scope `notice`, at the service centre; not for a unit's systems. `id` is the `ref` of a `complaint.*` or
        `followup.*` event. The response names no department or access. The read is audited.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The person and the current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FeedbackNotice'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/confirmations:
    get:
      tags: [notices]
      operationId: inquiries
      summary: 待向当事人核实的同意 / Consents about which people have to be asked
      description: |
        Scope `notice`. Another department says that these people agreed to it getting their data from this one, and a rule of this department demands their own
        word (`confirm: required`). Ask them over a channel that this department knows them by, not one that the other gives. Each stays here until it is answered or over.
        Who has read the list is on record as for `/api/v1/notices`.
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page. It may have fewer than the limit, and more behind it all the same.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/InquiryPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/confirmations/{id}:
    post:
      tags: [notices]
      operationId: confirm
      summary: 当事人的答复 / What the person has answered
      description: |
        Scope `notice`. The answer stands on the ledger for every department to see, without the person. A no ends the consent for good, before this returns. To say
        the same again changes nothing, so the request needs no idempotency key; to say otherwise is a conflict (XQ-REQ-ANSWERED).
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
  /api/v1/events:
    get:
      tags: [events]
      operationId: events
      summary: 事件列表 / Events
      description: |
        Any scope: a system gets the events about what it may read. The node keeps them for 14 days.
        A cursor behind which events have expired gets 422, `XQ-REQ-CURSOR-EXPIRED`.
      parameters:
        - $ref: '#/components/parameters/EventCursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of events, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/stream:
    get:
      tags: [events]
      operationId: stream
      summary: 事件流 / Events as they happen
      description: |
        Server-sent events. Each has its cursor as `id` and an `Event` as `data`. A keep-alive comes every 15 seconds.
        The stream ends when the node stops or the system's access changes. A system may have 16 streams.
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
      summary: 死信列表 / Dead letters
      description: |
        Any scope. The events that the system's webhook did not accept, kept for 90 days.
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
  /api/v1/events/dead-letters/{id}:
    delete:
      tags: [events]
      operationId: discard
      summary: 丢弃死信 / Discard a dead letter
      description: |
        Any scope. `id` is the event's.
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: It is deleted.
          content:
            application/json:
              schema: {type: object, additionalProperties: false}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/events/dead-letters/{id}/redelivery:
    post:
      tags: [events]
      operationId: redeliver
      summary: 重发死信 / Redeliver a dead letter
      description: |
        Any scope. The node makes one attempt. If it fails, the dead letter stays (409, `XQ-REQ-WEBHOOK`).
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The webhook accepted the event, and the dead letter is deleted.
          content:
            application/json:
              schema: {type: object, additionalProperties: false}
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
      summary: 变更订阅列表 / Watches
      description: |
        Scope `exchange`; the system's own. One that has ended is listed for 14 days.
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
      summary: 一项变更订阅 / One watch
      description: |
        Scope `exchange`; only the system that created it.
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
      description: |
        Scope `exchange`; only the system that created it. One that has ended stays as it is.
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
  /api/v1/corrections:
    get:
      tags: [corrections]
      operationId: corrections
      summary: 校核纠错事项 / Values that turned out wrong
      description: |
        Scope `correction`; of all the department's systems. At the requester, each `corrected` one names a case that rests on a value which its holder has
        corrected since, whoever found it wrong: ask again under a new key. At the holder, each `asked` one waits for an answer. In order of ids.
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
      description: |
        Scope `correction`. About one field of an answer that this department got (State Council Decree 809 Art. 26). The holder has ten working days. Everybody sees that
        one department waits for the other; what it is about goes to the holder alone. To file the same again changes nothing, so the request needs no
        idempotency key; to say otherwise about the same field is a conflict (XQ-REQ-CORRECTION).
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
      summary: 答复校核申请 / Say what was done about a value of one's own
      description: |
        Scope `correction`; only the holder, and once. Correct the record first: from then on the node tells every department whose answers rested on the value. To say
        the same again changes nothing; to say otherwise is a conflict (XQ-REQ-CORRECTION).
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
      description: |
        Scope `correction`. Resolves the reference of a `recall.issued` event. A page may be short although there is
        a next one.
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
      parameters:
        - $ref: '#/components/parameters/PathID'
      responses:
        '200':
          description: The recall.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Recall'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/disposals:
    get:
      tags: [disposals]
      operationId: overdue
      summary: 已到期应处置的数据 / What may not be kept any longer
      description: |
        Scope `disposal`; of all the department's systems. Each answer says how long its requester may keep it (`retain`). Here are those whose time is over and that nobody has
        certified to be disposed of: what this department still has, and what others still have of it.
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page of answers, oldest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OverduePage'}
        default: {$ref: '#/components/responses/ProblemResult'}
    post:
      tags: [disposals]
      operationId: dispose
      summary: 出具处置证明 / Certify that data was disposed of
      description: |
        Scope `disposal`. Dispose of the data in the department's own systems first. A signed certificate stands on the ledger for the holder to see (State Council Decree 809
        Art. 27): one for each access, at some time within a day, so that the ledger does not tell which accesses belong to one case. `disposed` in the access's row names it then.
        The node deletes its own copy of the answers, which nobody is given again. It can be done before the time is over, when the purpose is achieved. To certify again does no harm.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DisposalForm'}
      responses:
        '200':
          description: The node has deleted its copies and certifies the disposal.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Certified'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences:
    post:
      tags: [licences]
      operationId: issue
      summary: 签发或换发电子证照 / Issue a licence, or its next version
      description: |
        Scope `licence`. An item is issued as licences when its catalogue entry has the field `ecert_id`; the node makes the identifier (GB/T 36904) and signs the
        licence. A subject has one licence of an item. With `replaces`, this is its next version, and the one before ends. To issue the same again gives the same
        licence, so the request needs no idempotency key.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LicenceForm'}
      responses:
        '200': {$ref: '#/components/responses/LicenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deposits:
    post:
      tags: [licences]
      operationId: deposit
      summary: 留存材料 / Keep a material that a person has handed in
      description: >-
        Scope `licence`; a consent with the channel `authenticated` also needs `portal`. Upload files first, with
        `POST /api/v1/files`. The department signs the fields with `provenance` and `deposited_on`. Another department
        reuses the deposit by an ordinary exchange. A file that this department has fetched from another is refused.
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
      summary: 当事人的留存材料 / A person's deposits
      description: Scope `licence`. Newest first, with those that have ended. The read is audited.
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
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/deposits/{id}:
    delete:
      tags: [licences]
      operationId: withdrawDeposit
      summary: 撤回留存 / Withdraw a deposit
      description: >-
        Scope `licence`. Revokes the deposit on the ledger and deletes its fields and files. Repeating it changes
        nothing.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, pattern: '^[0-9a-f]{32}$'}}
      responses:
        '200': {$ref: '#/components/responses/DepositResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/files:
    post:
      tags: [licences]
      operationId: upload
      summary: 上传证照文件 / Begin to send the file of a licence, or ask how far it has come
      description: |
        Scope `licence`. A PDF, OFD, PNG or JPEG file of up to 512 MiB comes in pieces of 1048576 bytes, but for the last, each with `PUT /api/v1/files/{id}/pieces/{number}`. To say the same again tells which piece is next, so
        a system goes on where it stopped. The `value` that the last piece brings is what the licence's field of type `file` says. The node forgets a file that nobody goes on with, or that no licence names, after a day.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [subject, item, sm3, size]
              properties:
                subject: {$ref: '#/components/schemas/Subject'}
                item: {$ref: '#/components/schemas/Item'}
                sm3: {type: string, pattern: '^[0-9a-f]{64}$', description: Of the whole file.}
                size: {type: integer, minimum: 1, maximum: 536870912}
      responses:
        '200': {$ref: '#/components/responses/Upload'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/files/{id}/pieces/{number}:
    put:
      tags: [licences]
      operationId: piece
      summary: 上传文件分片 / Send a piece of a file
      description: |
        Scope `licence`; only the system that has begun the file. Pieces come in their order; one that is there already changes nothing. With the last the node holds the file to its hash and size, refuses an archive that unpacks
        outside of its folder or into more than a document has, and stores it sealed.
      parameters:
        - $ref: '#/components/parameters/PathID'
        - {name: number, in: path, required: true, schema: {type: integer, minimum: 0}, description: From 0.}
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary, maxLength: 1048576}
      responses:
        '200': {$ref: '#/components/responses/Upload'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences/changes:
    post:
      tags: [licences]
      operationId: change
      summary: 暂停、恢复或吊销电子证照 / Suspend, resume or revoke a licence
      description: |
        Scope `licence`. Once this returns, no node gives out another answer that shows the licence as valid, and every department that was shown it can see what
        became of it. To say the same again changes nothing.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LicenceChange'}
      responses:
        '200': {$ref: '#/components/responses/LicenceResult'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/licences/search:
    post:
      tags: [licences]
      operationId: licence
      summary: 查看本部门签发的证照 / A licence that this department has issued
      description: Scope `licence`. A POST so that no identifier stands in an address; it changes nothing.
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
  /api/v1/licences/lapsed:
    get:
      tags: [licences]
      operationId: lapsed
      summary: 查询过且现已失效的证照 / Licences that were shown to this system and are not valid any more
      description: |
        Scope `exchange`; only the system that asked. Each names a case that rests on a licence which was suspended, revoked, replaced or has expired since: look at
        the case, and ask again under a new key.
      parameters:
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: A page. It may have fewer than the limit, and more behind it all the same.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LapsedPage'}
        default: {$ref: '#/components/responses/ProblemResult'}
  /api/v1/openapi.yaml:
    get:
      tags: [contract]
      operationId: spec
      summary: 接口契约 / This file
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

        Issued to one system by the node's operator, with scopes and an expiry. It is sent as `Authorization: Bearer`.
    signature:
      type: apiKey
      in: header
      name: Signature
      description: |
        用业务系统的 SM2 密钥对每个请求签名（RFC 9421），代替令牌；两者同时出现的请求一律拒收。`xinqiao manual examples/ask.sh` 是用 openssl 签名的示例。

        HTTP Message Signatures (RFC 9421) with the system's SM2 key, in place of the token; a request with both is refused.
        Exactly one signature. It covers "@method" "@authority" "@target-uri", and "content-digest" "content-type"
        "idempotency-key" whenever these headers are there; a request with a body has `Content-Digest: sm3=:base64:` and
        Content-Type. `Signature-Input` has created, expires (at most 300 s later), nonce (16 to 64 characters, new for
        every sending, also of a retry under the same idempotency key), keyid (the system's name) and tag="xinqiao-v1", and
        no alg. The signature is SM2 with SM3 over the signature base, id 1234567812345678,
        in DER or as r and s of 32 bytes each. Codes of refusal:
        XQ-MSG-SIGNATURE, XQ-MSG-EXPIRED, XQ-MSG-REPLAY, XQ-AUTH-CREDENTIALS; and XQ-NODE-BUSY (503) for a time before the
        node started and for too many at once: sign again. `xinqiao manual examples/ask.sh` does it with openssl.
    certificate:
      type: mutualTLS
      description: |
        由节点运维人员登记的 TLS 客户端证书。登记了证书的系统每次连接都须出示；另有令牌或签名密钥的，仍须发送令牌或签名。

        A TLS client certificate that the node's operator has entered for the system. A system that has one shows it on every
        connection, and sends its token or signs as well if it has those. Another system's token or signature is refused on that connection.
  headers:
    Location: {description: Where the thing is., schema: {type: string}}
    ETag: {description: Names this content; send it as If-None-Match next time., schema: {type: string}}
    RetryAfter: {description: Seconds to wait., schema: {type: integer, minimum: 1}}
    TraceId: {description: Give it to the node's operator., schema: {$ref: '#/components/schemas/ID'}}
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      required: true
      description: >-
        New for each question or consent; the same when trying again. It is kept for at least 14 days, and until the
        legal basis ends. A later retry is a new request, which is denied or refused.
      schema: {type: string, pattern: '^[A-Za-z0-9._:-]{8,128}$'}
    PathID: {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/ID'}}
    Index: {name: index, in: path, required: true, schema: {$ref: '#/components/schemas/Count'}}
    Cursor: {name: cursor, in: query, description: 'The `next` of the page before. It holds for the same system, list and conditions.', schema: {type: string, maxLength: 256}}
    EventCursor: {name: cursor, in: query, description: 'A page''s `next`, an event''s `cursor`, or `latest`. Without it, the oldest event comes first.', schema: {type: string, maxLength: 256}}
    Since: {name: since, in: query, description: 'Only what changed at or after this RFC 3339 time, or since this date began in Beijing time.', schema: {type: string}}
    IfNoneMatch: {name: If-None-Match, in: header, description: The `ETag` of what the system has kept., schema: {type: string}}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
  responses:
    Upload:
      description: How far the file has come.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [id, pieces, received]
            properties:
              id: {$ref: '#/components/schemas/ID'}
              pieces: {type: integer, description: In all.}
              received: {type: integer, description: 'So many are there: the next has this number.'}
              value: {type: string, description: 'What the licence says in the field, once the file is whole.'}
    Ended:
      description: Allowed, with exactly the fields asked for; or the holder has no record as of the stated time.
      headers:
        Trace-Id: {$ref: '#/components/headers/TraceId'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Answer'}
    Undetermined:
      description: Not known yet. Ask again with the same key, or at Location.
      headers:
        Location: {$ref: '#/components/headers/Location'}
        Retry-After: {$ref: '#/components/headers/RetryAfter'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Undecided'}
    Denied:
      description: |
        Denied by policy, with complete reasons and the receipt of the denial's entry (`outcome` is "denied"); or the
        system lacks the scope (code XQ-AUTH-SCOPE).
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    ProblemResult:
      description: |
        400 malformed, 401 no valid token or signature, 403 no scope, 404 no such thing, 405 method, 409 conflict, 413 too large,
        415 content type, 422 expired, 429 this system sends too fast, 500 internal, 502 what the other node sent does not verify, 503 nothing
        happened or not known yet (with Retry-After).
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
      description: The record.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Authority'}
    NoticeResult:
      description: The notice as it stands now.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/OwedNotice'}
    CorrectionResult:
      description: The correction as it stands now.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Correction'}
    Copy:
      description: The archive, or the rest of it.
      headers:
        Content-Disposition: {schema: {type: string}}
        Content-Range: {schema: {type: string}}
        ETag: {schema: {type: string}}
      content:
        application/zip:
          schema: {type: string, format: binary}
    DepositResult:
      description: The deposit, without its fields and consent.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Deposit'}
    LicenceResult:
      description: The licence as it stands now.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Licence'}
    SilenceResult:
      description: Until when the person may not be asked.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Silence'}
    NotModified:
      description: What the system has kept is still right.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
    Catalogue:
      description: A page of items.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/CataloguePage'}
    LedgerPageResult:
      description: A page of rows, newest first.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LedgerPage'}
  schemas:
    ID: {type: string, pattern: '^[0-9a-f]{32}$'}
    Hash: {type: string, pattern: '^[0-9a-f]{64}$', description: SM3}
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
      description: 单位. A part of the requester's department, a township or a counter, whose operator has asked. Missing where that is the department itself.
      examples: [城关镇便民服务中心]
    Code: {type: string, pattern: '^XQ-[A-Z]+(-[A-Z]+)*$'}
    EndedOutcome: {type: string, enum: [allowed, no_record, denied]}
    Mode:
      type: string
      description: How much of a field is disclosed. Ask for the least that serves the purpose.
      enum: [exists, compare, predicate, mask, value]
    Subject:
      type: object
      description: >-
        数据主体. A person's citizen identification number or an organisation's unified social credit code. The node also
        reads lower case, full width, white space and, in a real population, the 15-digit citizen number. Responses and
        signatures use the canonical 18 characters. A person without a citizen number is identified by `document`,
        its number and `birthDate`. Residence permits of Hong Kong, Macao and Taiwan residents and the foreign permanent
        resident's card of 2023 carry 18 characters, and are sent like citizen numbers. The kind `area` is for requesting a
        table, and for the statutory duty that covers it; its id is the six-digit division code of this department.
      additionalProperties: false
      required: [kind, id]
      properties:
        kind: {type: string, enum: [person, organisation, area]}
        id: {type: string, minLength: 5, maxLength: 19, description: '18 characters in a response without `document`.'}
        document: {$ref: '#/components/schemas/Document'}
        country: {type: string, description: 'Of a passport: the issuing state, in three letters.', examples: [FRA]}
        birthDate: {type: string, format: date, description: Required with `document`. It decides the person's age.}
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
        predicate: {type: string, minLength: 1, description: 'Exactly when mode is predicate.', examples: ['age>=18']}
    Wanted:
      type: object
      additionalProperties: false
      required: [field, mode]
      properties:
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: string, minLength: 1, description: 'Exactly when mode is predicate.', examples: ['age>=18']}
        expect:
          type: string
          minLength: 1
          maxLength: 1024
          description: 'Exactly when mode is compare: the value to compare with. Numbers compare as decimals, dates as days, and text without regard to width, spacing and the kind of middle dot. Each question is a read, and on record.'
    Question:
      type: object
      additionalProperties: false
      required: [holder, item, subject, fields, purpose, matter, case, operator]
      properties:
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/Subject'}
        subjectName:
          description: >-
            The subject's name as this department has it. Where the holder's record under the number has another, apart from width, spacing and middle dots, the question is denied with `XQ-DENY-IDENTITY` and
            nothing is released. Each such denial uses up a guess about the record, and with none left no name is compared (`XQ-DENY-PROBES`). Only items with a `nameField` take one.
          type: string
          minLength: 1
          maxLength: 1024
        fields:
          type: array
          minItems: 1
          maxItems: 64
          items: {$ref: '#/components/schemas/Wanted'}
        params: {$ref: '#/components/schemas/Params'}
        purpose: {$ref: '#/components/schemas/Name'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          description: Who approved this access, another than the operator, on the roster in the role `supervisor`. Access to the information of anyone under 18 needs it.
          allOf: [{$ref: '#/components/schemas/Reference'}]
        authority: {$ref: '#/components/schemas/ID'}
        signatures:
          description: Those of the operator and of the supervisor, where they sign. A holder's rule can demand them. Without one, who asks is the calling system's word.
          type: array
          maxItems: 2
          items: {$ref: '#/components/schemas/QuestionSignature'}
        deferral:
          description: >-
            Defers the notice, and keeps the access off the subject's list in the citizen portal, until a time at most
            a year ahead. It needs a `supervisor` and the feature `citizens`. Signatures cover `until` in UTC.
          type: object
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
    CoveredParams:
      description: By item, the periods that requests have to stay within. Required for each item with parameters.
      type: object
      additionalProperties: {$ref: '#/components/schemas/Params'}
    QuestionSignature:
      type: object
      description: >-
        A person's SM2 signature of the question, with the key that the department's roster has for them. It is good for one answer within an hour. Signed are the
        bytes `SM-1`, 00, `xinqiao/question/v1`, 00 and the question as canonical JSON (RFC 8785): without `signatures`, with the members `ledger` (its origin, the first line of a checkpoint), `requester` (this department),
        `signedBy` and `signedAt`, which are `by` and `at` here. `xinqiao manual examples/sign.sh` does it with jq and openssl.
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
        value: {type: string}
        holds: {type: boolean}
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
        asOf: {type: string, format: date-time, description: 'The time of the data: for an exported file, when it was written.'}
        issuedAt: {type: string, format: date-time}
        fields:
          description: Of a list, only the totals, such as the predicate `count(property_no)<=0`.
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
        retain: {type: string, description: How long the requester may keep it (ISO 8601 duration).}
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
        area: {type: string, description: The division whose rows these are. Missing for reference data.}
        schema: {type: integer, minimum: 1, description: The version of the catalogue item.}
        columns: {type: array, items: {$ref: '#/components/schemas/Name'}}
        asOf: {type: string, format: date-time, description: The time of the data.}
        rows: {type: integer, minimum: 0, description: 'The rows of the area in the source, and in the file.'}
        invalidRows: {type: integer, minimum: 0, description: Those of them in which a value could not be read.}
        unassignedRows: {type: integer, minimum: 0, description: Rows of the source whose area could not be read.}
        previous:
          description: The ledger entry of the last delivery of this item to this department.
          allOf: [{$ref: '#/components/schemas/ID'}]
    LicenceStanding:
      type: object
      description: |
        Of an electronic licence: it is valid by everything up to this index of the ledger. A later change is in GET /api/v1/licences/lapsed.
      additionalProperties: false
      required: [state, position]
      properties:
        state: {type: string, enum: [valid]}
        position: {$ref: '#/components/schemas/Count'}
        validFrom: {type: string, format: date-time}
        validTo: {type: string, format: date-time, description: The first moment at which it is not valid any more; missing when it has no end.}
    ECertID:
      type: string
      description: 电子证照标识 (GB/T 36904), exactly as it stands on the licence.
      pattern: '^1\.2\.156\.3005\.2\.[0-9A-Z]{18}[0-9]{3}\.[0-9A-Z]{18}\.[0-9A-Z]{1,32}\.[0-9]{3}\.[0-9A-Z]$'
      examples: [1.2.156.3005.2.11100000000013338W011.11110000000021135M.20230329701.003.Y]
    LicenceForm:
      type: object
      additionalProperties: false
      required: [item, subject, type, serial, fields]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/Subject'}
        type:
          type: string
          pattern: '^[0-9A-Z]{18}[0-9]{3}$'
          description: 证照类型代码. The code of the organisation responsible for the type, and three digits.
        serial: {type: string, pattern: '^[0-9A-Z]{1,32}$', description: The department's own number; never used for another licence.}
        validFrom: {type: string, format: date-time}
        validTo: {type: string, format: date-time, description: The first moment at which it is not valid any more.}
        fields:
          type: array
          minItems: 1
          maxItems: 63
          description: All fields of the catalogue's entry but `ecert_id`. An empty value certifies that there is none.
          items:
            type: object
            additionalProperties: false
            required: [field, value]
            properties:
              field: {$ref: '#/components/schemas/Name'}
              value: {type: string}
        replaces:
          description: The version in force that this one follows.
          allOf: [{$ref: '#/components/schemas/ECertID'}]
    DepositForm:
      type: object
      additionalProperties: false
      required: [item, subject, provenance, fields, keepUntil, consent]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        subject: {$ref: '#/components/schemas/Subject'}
        provenance: {$ref: '#/components/schemas/Provenance'}
        fields: {$ref: '#/components/schemas/DepositFields'}
        keepUntil: {type: string, format: date-time, description: At most five years from now.}
        consent: {$ref: '#/components/schemas/KeepConsent'}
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
      description: The person's consent to the keeping. It permits no disclosure.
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
        officers: {type: array, maxItems: 2, items: {type: string}, description: The two witnesses at a window.}
        guardian: {$ref: '#/components/schemas/Subject'}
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
    LicenceChange:
      type: object
      additionalProperties: false
      required: [id, state, reason]
      properties:
        id: {$ref: '#/components/schemas/ECertID'}
        state: {type: string, enum: [valid, suspended, revoked], description: 'valid resumes a suspended one; revoked is for good.'}
        reason:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code of the department's own list, never free text. It stays with the department.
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
          description: By which the ledger knows this version.
          allOf: [{$ref: '#/components/schemas/ID'}]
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
        next: {type: string, description: The cursor of the next page; missing at the end.}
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
      description: Names the ledger entry. It is this node's statement; the proof of the entry makes it evidence.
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
        subject: {$ref: '#/components/schemas/Subject'}
    NeedRef:
      type: object
      description: >-
        One person's need. A party is named by its role, or `child-1`, `child-2` where the role can have several.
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
          allOf: [{$ref: '#/components/schemas/Name'}]
          description: >-
            Why paper was taken for a material that can be shared. Required unless its request has failed.
        fields:
          type: array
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
        What a person enters in the form: one line of at most 1,000 characters. An empty value removes it.
      additionalProperties: false
      required: [party, field, value]
      properties:
        party: {type: string}
        field: {type: string}
        value: {type: string}
    CaseDeposit:
      type: object
      description: >-
        Where a person has handed in a material before.
      additionalProperties: false
      required: [party, need, holder]
      properties:
        party: {type: string}
        need: {type: string}
        holder: {$ref: '#/components/schemas/Dept'}
    CasePlan:
      type: object
      additionalProperties: false
      required: [matter, case, parties]
      properties:
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        parties: {type: array, items: {$ref: '#/components/schemas/CasePerson'}, description: 'The applicant first.'}
        lang: {type: string, description: 'Of the sheets: `zh-CN`, the default, or `en`.'}
        notAfter:
          type: string
          format: date-time
          description: >-
            Ends the consents earlier than after 30 days. It is rounded down to midnight in Beijing.
        deposits: {type: array, items: {$ref: '#/components/schemas/CaseDeposit'}}
        materials:
          type: array
          items: {$ref: '#/components/schemas/CaseMaterial'}
          description: >-
            What is already at hand. It is left off the sheets.
        without: {type: array, items: {type: string}, description: 'Optional steps that the applicant does not want.'}
    SignedSheet:
      type: object
      description: >-
        One person's answer to their sheet. The fields from `channel` on are those of a single consent, and can be left
        out if nothing is agreed.
      additionalProperties: false
      required: [party, root, agreed]
      properties:
        party: {type: string}
        root: {type: string, description: 'The checksum that is printed on the signed sheet.'}
        agreed: {type: array, items: {type: integer, minimum: 0}, description: 'The numbers of the ticked lines.'}
        channel: {type: string, enum: [window, authenticated, subject_key]}
        evidence: {type: array, items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: array, items: {$ref: '#/components/schemas/Reference'}}
        guardian: {$ref: '#/components/schemas/Guardian'}
        agent: {$ref: '#/components/schemas/Agent'}
        representative: {$ref: '#/components/schemas/Representative'}
        certificate:
          type: string
          contentEncoding: base64
          description: >-
            For `subject_key`: the signer's certificate and those of its CAs, in DER.
        signature:
          type: string
          contentEncoding: base64
          description: >-
            For `subject_key`: see `xinqiao manual integrate/cases`.
    CaseApplication:
      type: object
      additionalProperties: false
      required: [plan, operator]
      properties:
        plan: {$ref: '#/components/schemas/ID'}
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          allOf: [{$ref: '#/components/schemas/Reference'}]
          description: >-
            Required if a request is about a minor.
        sheets: {type: array, items: {$ref: '#/components/schemas/SignedSheet'}}
        materials: {type: array, items: {$ref: '#/components/schemas/CaseMaterial'}}
        form: {type: array, items: {$ref: '#/components/schemas/FormValue'}}
        signatures: {$ref: '#/components/schemas/BatchSignatures'}
    CaseBatch:
      type: object
      description: >-
        The requests that one call can send. Each officer signs all of them at once.
      additionalProperties: false
      required: [for, ledger, requester, root, requests]
      properties:
        for: {type: string, enum: [application, acceptance, retry]}
        step: {type: string, description: 'Of an acceptance.'}
        ledger: {type: string, description: 'Its origin.'}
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
        The operator's and the supervisor's signatures of this call's batch in `toSign`, for rules that demand them.
        Each is good for one answer to each request, within an hour. A request that is delayed longer is sent unsigned.
      items: {$ref: '#/components/schemas/BatchSignature'}
    BatchSignature:
      type: object
      description: >-
        An SM2 signature, with the key on the roster, of the bytes `SM-1`, 00, `xinqiao/batch/v1`, 00 and canonical JSON
        (RFC 8785) with the batch's `ledger`, `requester` and `root`, the call's `operator` and any `supervisor`, and
        `signedBy` and `signedAt`, which are `by` and `at` here.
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
        materials: {type: array, items: {$ref: '#/components/schemas/CaseMaterial'}}
        form: {type: array, items: {$ref: '#/components/schemas/FormValue'}}
        retry:
          type: array
          items: {$ref: '#/components/schemas/NeedRef'}
          description: >-
            Needs to request again after a denial, a correction or a revocation.
        signatures: {$ref: '#/components/schemas/BatchSignatures'}
        operator:
          allOf: [{$ref: '#/components/schemas/Reference'}]
          description: >-
            Who makes the retry, if not the case's officers. Required with `signatures`.
        supervisor: {$ref: '#/components/schemas/Reference'}
    LineWithdrawal:
      type: object
      additionalProperties: false
      required: [party, line]
      properties:
        party: {type: string}
        line: {type: integer, minimum: 0}
        officer:
          allOf: [{$ref: '#/components/schemas/Reference'}]
          description: >-
            Who served the person. A system with the scope `portal` can leave it out.
    StepReport:
      type: object
      additionalProperties: false
      required: [step, state, operator]
      properties:
        step: {type: string}
        state: {type: string, enum: [accepted, supplement_needed, decided, overdue]}
        result: {type: string, enum: [approved, rejected]}
        reason:
          type: string
          description: >-
            For the applicant, at most 500 characters. Required except to accept and to approve.
        operator: {$ref: '#/components/schemas/Reference'}
        supervisor:
          allOf: [{$ref: '#/components/schemas/Reference'}]
          description: >-
            Required to accept a step with a request about a minor.
        signatures: {$ref: '#/components/schemas/BatchSignatures'}
    CaseClosing:
      type: object
      additionalProperties: false
      required: [operator]
      properties:
        operator: {$ref: '#/components/schemas/Reference'}
    CaseLookup:
      type: object
      additionalProperties: false
      required: [case, subject]
      properties:
        case: {$ref: '#/components/schemas/CaseNumber'}
        subject: {$ref: '#/components/schemas/Subject'}
    CaseSummary:
      type: object
      additionalProperties: false
      required: [id, state, matter, version, title, case, lead, created, ready]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {$ref: '#/components/schemas/CaseState'}
        matter: {$ref: '#/components/schemas/Matter'}
        version: {type: integer, minimum: 0, description: 'Of the matter''s definition, which the case keeps.'}
        title: {type: string}
        case: {$ref: '#/components/schemas/CaseNumber'}
        lead: {$ref: '#/components/schemas/Dept'}
        created: {type: string, format: date-time}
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
        next: {type: string, description: 'The cursor of the next page; missing at the end.'}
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
        version: {type: integer, minimum: 0, description: 'Of the matter''s definition, which the case keeps.'}
        title: {type: string}
        case: {$ref: '#/components/schemas/CaseNumber'}
        lead: {$ref: '#/components/schemas/Dept'}
        created: {type: string, format: date-time}
        ready:
          type: boolean
          description: >-
            This department has every required material and form value, and none has become invalid.
        expires:
          type: string
          format: date-time
          description: >-
            When a draft can no longer be submitted, or when the consents of an open case expire.
        spared: {type: integer, minimum: 0, description: 'How many materials nobody had to bring.'}
        parties: {type: array, items: {$ref: '#/components/schemas/CaseParty'}}
        needs: {type: array, items: {$ref: '#/components/schemas/CaseNeed'}, description: 'This department''s.'}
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
          description: >-
            Only at the lead of a joint case.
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
        receipt: {type: string, description: 'What the person takes home.'}
    ConsentSheet:
      type: object
      additionalProperties: false
      required: [root, ledger, lines]
      properties:
        root: {$ref: '#/components/schemas/Hash'}
        ledger: {type: string, description: 'The origin that a digital signature covers.'}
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
        state: {type: string, enum: [unticked, agreed, declined, withdrawn]}
        authority: {$ref: '#/components/schemas/ID'}
        agree:
          allOf: [{$ref: '#/components/schemas/Hash'}]
          description: >-
            In a draft: stands for a tick in a digital signature.
        decline: {allOf: [{$ref: '#/components/schemas/Hash'}], description: 'In a draft: stands for an empty box.'}
        nonce:
          allOf: [{$ref: '#/components/schemas/ID'}]
          description: >-
            In a draft: names the consent in a signed withdrawal.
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
          description: >-
            Where a deposit may be, while none is chosen.
        status:
          type: string
          enum: [fetched, reused, no_record, supplied, waiting, declined, denied, invalid, bring]
          description: >-
            The first four meet the need.
        cause:
          type: string
          description: >-
            A code that `xinqiao manual integrate/cases` lists, or that of an error or denial.
        remedy: {type: string, description: 'What to do, in the language of the request.'}
        reason: {type: string, description: 'Why paper was taken.'}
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
            The person has changed a released value. `source` has what `POST /api/v1/corrections` needs.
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
        overdue: {type: boolean, description: 'It is past its due date, or was when it was decided.'}
        daysLate: {type: integer, minimum: 0, description: 'Working days.'}
        overdueReason: {type: string}
        undelivered: {type: boolean, description: 'A message about it has not reached the other department yet.'}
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
      description: >-
        Proves that the first links existed when the statement at `index` was recorded.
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
      description: >-
        What one party may see of a case.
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
    ConsentView:
      type: object
      additionalProperties: false
      required: [item, field, mode]
      properties:
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        mode: {$ref: '#/components/schemas/Mode'}
        predicate: {type: string, minLength: 1}
    ToShow:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: boolean, description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time}
        params: {$ref: '#/components/schemas/CoveredParams'}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        template: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$', description: A text of the department's own; `consent` when missing.}
    Shown:
      type: object
      additionalProperties: false
      required: [notice, text]
      properties:
        notice: {$ref: '#/components/schemas/Notice'}
        text: {type: string}
    Notice:
      type: object
      description: The text that told the subject who gets what and why (PIPL Art. 17), as `/api/v1/authorities/notice` names it.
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
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: boolean, description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentView'}}
        notBefore: {type: string, format: date-time, description: From registration when missing.}
        notAfter: {type: string, format: date-time}
        params: {$ref: '#/components/schemas/CoveredParams'}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        notice: {$ref: '#/components/schemas/Notice'}
        channel:
          type: string
          enum: [window, authenticated, subject_key]
          description: 'window: two officers witnessed it. authenticated: the person has logged in to the system themselves. subject_key: the subject has signed it, and neither evidence nor officers belong to it.'
        signature: {$ref: '#/components/schemas/OwnSignature'}
        evidence: {type: array, maxItems: 16, items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: array, maxItems: 4, description: 'Who witnessed it; at a window two people of the roster.', items: {$ref: '#/components/schemas/Reference'}}
        guardian: {$ref: '#/components/schemas/Guardian'}
        agent: {$ref: '#/components/schemas/Agent'}
        representative: {$ref: '#/components/schemas/Representative'}
    Duty:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, statutes]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        periodic: {type: boolean, description: 'Also permits watches. Not for a consent at a service counter.'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time, description: At most a year from now.}
        params: {$ref: '#/components/schemas/CoveredParams'}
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
              duty: {type: string, minLength: 1, description: What it gives the department to do., examples: [审核申请人的婚姻状况]}
    Emergency:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, incident, reason, officer, second]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time, description: 'At most four hours from now, and from the first record of this incident about the person.'}
        params: {$ref: '#/components/schemas/CoveredParams'}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        incident: {$ref: '#/components/schemas/Reference'}
        reason:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code of the department's own list, never free text.
          examples: [next-of-kin]
        officer: {$ref: '#/components/schemas/Reference'}
        second: {$ref: '#/components/schemas/Reference'}
    Deceased:
      type: object
      additionalProperties: false
      required: [provider, subject, matter, case, purposes, views, notAfter, maxReads, relative, kinship, interest, evidence, officers]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        matter: {$ref: '#/components/schemas/Matter'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time, description: At most 30 days from now.}
        params: {$ref: '#/components/schemas/CoveredParams'}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295}
        relative:
          type: object
          description: 近亲属. A person of full age.
          additionalProperties: false
          required: [subject, evidence]
          properties:
            subject: {$ref: '#/components/schemas/Subject'}
            evidence: {type: array, minItems: 1, maxItems: 16, description: What proves the kinship., items: {$ref: '#/components/schemas/Hash'}}
        kinship: {type: string, enum: [spouse, parent, child, sibling, grandparent, grandchild], description: What the relative is to who has died.}
        interest:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: What the relative pursues for themselves. A code of the department's own list, never free text.
          examples: [inheritance]
        evidence: {type: array, minItems: 1, maxItems: 16, description: The proof of death and the signed application., items: {$ref: '#/components/schemas/Hash'}}
        officers: {type: array, minItems: 2, maxItems: 2, description: Who has seen it. Both are on the roster., items: {$ref: '#/components/schemas/Reference'}}
    Guardian:
      type: object
      description: |
        监护人. Who consents in a minor's place: always for a child under 14, up to 18 where the holder's rule says so. The consent then ends no
        later than the day on which the minor turns 14, or 18.
      additionalProperties: false
      required: [subject, evidence]
      properties:
        subject: {$ref: '#/components/schemas/Subject'}
        evidence: {type: array, minItems: 1, maxItems: 16, description: What proves the guardianship., items: {$ref: '#/components/schemas/Hash'}}
        minorsView:
          type: string
          enum: [agrees, objects, unable]
          description: |
            未成年人本人意见. What the minor thinks of it, or that they cannot form or express a view. Required from the age of 8 (Civil Code Art. 35).
    Agent:
      type: object
      description: |
        代理人. Another grown-up person who consents for a grown-up subject by a written mandate (Civil Code Arts. 161 to 169), and sends nobody else. The
        person is told of each access, and so is the agent.
      additionalProperties: false
      required: [subject, evidence, mandate]
      properties:
        subject: {$ref: '#/components/schemas/Subject'}
        evidence: {type: array, minItems: 1, maxItems: 16, description: The signed mandate., items: {$ref: '#/components/schemas/Hash'}}
        mandate: {$ref: '#/components/schemas/Mandate'}
    Representative:
      type: object
      description: |
        法定代表人或经办人. Who consents for an organisation; it needs one. The legal representative has no mandate, any other handler has.
      additionalProperties: false
      required: [subject, evidence]
      properties:
        subject: {$ref: '#/components/schemas/Subject'}
        evidence: {type: array, minItems: 1, maxItems: 16, description: The papers with the organisation's seal., items: {$ref: '#/components/schemas/Hash'}}
        mandate: {$ref: '#/components/schemas/Mandate'}
    Mandate:
      type: object
      description: 授权委托书. What the written authority lets its bearer agree to; the consent stays within it.
      additionalProperties: false
      required: [matter, items, notBefore, notAfter]
      properties:
        matter: {$ref: '#/components/schemas/Matter'}
        items: {type: array, minItems: 1, maxItems: 64, description: Whose disclosure the bearer may agree to., items: {$ref: '#/components/schemas/Item'}}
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
          description: |
            pending_confirmation: a rule of the provider wants the person's own word; the provider asks them when a question lacks nothing else. invalid: the person
            has denied it, or this node lost the record in a restore (`XQ-REQ-LOST`).
        basis: {type: string}
        provider: {$ref: '#/components/schemas/Dept'}
        grantee: {$ref: '#/components/schemas/Dept'}
        notBefore: {type: string, format: date-time}
        notAfter: {type: string, format: date-time}
        maxReads: {type: integer, minimum: 0}
        reads: {type: integer, minimum: 0}
        confirmation: {type: string, enum: [confirmed, denied], description: What the person has told the provider; missing until then.}
        receipt: {$ref: '#/components/schemas/Receipt'}
    GivenSearch:
      type: object
      description: '`officer` goes with the channel window: who looks, on the roster of this department or unit. `evidence` goes with authenticated: the person has logged in themselves, and nobody else looks.'
      additionalProperties: false
      required: [subject, channel]
      properties:
        subject: {$ref: '#/components/schemas/Subject'}
        channel: {type: string, enum: [window, authenticated]}
        officer: {$ref: '#/components/schemas/Reference'}
        evidence: {type: array, minItems: 1, maxItems: 16, description: 'SM3 of what shows that the person has logged in, such as the assertion of the identity service. Keep that itself: auditors compare it with the record of this search.', items: {$ref: '#/components/schemas/Hash'}}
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
      description: What the consent covers from now on. At least one member beside `officer`.
      additionalProperties: false
      minProperties: 1
      properties:
        purposes: {type: array, minItems: 1, maxItems: 16, description: Some of those before., items: {$ref: '#/components/schemas/Name'}}
        views: {type: array, minItems: 1, maxItems: 64, description: 'Each covered before: fewer, or in place of the value a mode that shows less.', items: {$ref: '#/components/schemas/ConsentView'}}
        notAfter: {type: string, format: date-time, description: No later than before.}
        maxReads: {type: integer, minimum: 1, maximum: 4294967295, description: No more than before; what was used counts.}
        officer: {$ref: '#/components/schemas/Reference'}
    OwnSignature:
      type: object
      description: What the subject has signed with a key of their own; see `/api/v1/authorities/statement`.
      additionalProperties: false
      required: [certificate, nonce, value]
      properties:
        certificate:
          type: string
          description: |
            Whose key it is, PEM: the subject's certificate, then those of its CAs, the root's last. The sharing authority's baseline names the root. To withdraw,
            the first is enough, and it may have ended.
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
          description: |
            `SM-1`, a zero byte, `xinqiao/consent/v1`, a zero byte, and the consent as canonical JSON (RFC 8785) with the ledger, the department that asks and the nonce.
        withdrawal: {type: string, format: byte, description: 'The same with `xinqiao/withdrawal/v1`, of the ledger and the nonce.'}
    Withdrawal:
      type: object
      description: A reason, or the signature of who has signed the consent.
      additionalProperties: false
      properties:
        officer: {$ref: '#/components/schemas/Reference'}
        signature: {$ref: '#/components/schemas/OwnSignature'}
        reason:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: A code of the department's own list, never free text.
          examples: [subject-request]
    NoticePage:
      type: object
      additionalProperties: false
      required: [notices]
      properties:
        notices: {type: array, items: {$ref: '#/components/schemas/OwedNotice'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
    OwedNotice:
      type: object
      description: Who got what about a person, from whom, why, on which basis and for how long. It holds no value of a field.
      additionalProperties: false
      required: [id, state, due, subject, holder, requester, item, fields, outcome, purpose, matter, case, basis, at, receipt, template, text, textEn]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {type: string, enum: [due, deferred, delivered]}
        due: {type: string, format: date-time, description: 'Since when it is due; of a deferred one, from when on.'}
        subject: {$ref: '#/components/schemas/Subject'}
        guardian:
          description: 监护人. Who has to be told in the subject's place, as they consented in it.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        agent:
          description: 代理人. Who consented for the subject, and has to be told besides.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        relative:
          description: 近亲属. Who asked about the subject, who has died, and has to be told in their place.
          allOf: [{$ref: '#/components/schemas/Subject'}]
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
        at: {type: string, format: date-time, description: When this department got the answer.}
        retain: {type: string, description: How long it may keep it (ISO 8601 duration).}
        receipt: {$ref: '#/components/schemas/Receipt'}
        template:
          type: object
          description: What the texts are made from. A version never changes.
          additionalProperties: false
          required: [name, version, hash]
          properties:
            name: {type: string}
            version: {type: integer, minimum: 1}
            hash: {$ref: '#/components/schemas/Hash'}
        text: {type: string, description: 'Ready to be sent, in Chinese.'}
        textEn: {type: string, description: The same in English.}
        deferral: {$ref: '#/components/schemas/Deferral'}
        deferred: {type: integer, minimum: 1, description: How often it was deferred.}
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
          description: 'A code of the department''s own list, never free text.'
          examples: [sms, window, post]
        at: {type: string, format: date-time, description: 'When the person was told: after the access and not later than now.'}
    Deferral:
      type: object
      additionalProperties: false
      required: [reason, until, supervisor]
      properties:
        reason:
          type: string
          enum: [confidentiality, obstructs_duty]
          description: 'confidentiality: a law demands it (PIPL Art. 18). obstructs_duty: telling would obstruct a statutory duty (Art. 35).'
        until: {type: string, format: date-time, description: 'When the reason is looked at again, at most a year from now.'}
        supervisor:
          description: Who approved it, on the roster in the role `supervisor`.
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
        to: {type: string, format: date-time, description: The first instant after the period.}
        reason: {type: string}
        published: {type: string, format: date-time}
        recipients:
          type: array
          description: Every recipient at the holder, and otherwise only this department.
          items: {$ref: '#/components/schemas/RecallRecipient'}
        incomplete: {type: boolean, description: A part of the period is in archives that this node cannot read.}
    RecallRecipient:
      type: object
      additionalProperties: false
      required: [department, responses]
      properties:
        department: {type: string}
        responses: {type: integer}
        confirmed: {type: string, format: date-time, description: Missing until it has confirmed its re-examination.}
        confirmedBy: {type: string}
    RecalledExchange:
      type: object
      additionalProperties: false
      required: [access, time, requester, outcome]
      description: Without `case`, this node lacks the entry's detail, and it may be about another item of the class.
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
        next: {type: string, description: The cursor of the next page; missing at the end.}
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
        next: {type: string, description: The cursor of the next page; missing at the end.}
    CorrectionForm:
      type: object
      additionalProperties: false
      required: [exchange, field, evidence, wish]
      properties:
        exchange:
          description: The id of the answer.
          allOf: [{$ref: '#/components/schemas/ID'}]
        field: {$ref: '#/components/schemas/Name'}
        value: {type: string, maxLength: 1024, description: 'What it should be, at most 1024 bytes; missing when there should be none.'}
        evidence: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Hash'}, description: Hashes of the documents that show it.}
        wish: {type: string, minLength: 1, maxLength: 1000, description: 'What the person wants, at most 1000 bytes.'}
    CorrectionRuling:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state:
          type: string
          enum: [corrected, kept, void]
          description: 'kept: the value is right. void: nothing here says what is wrong, because the detail did not arrive or was erased.'
        reason: {type: string, maxLength: 1000, description: 'Why the value is right, exactly with kept; at most 1000 bytes. It tells the other department no value that it did not get.'}
    Correction:
      type: object
      description: What only the two departments know, from `access` on, is missing when it was erased or has not arrived.
      additionalProperties: false
      required: [id, state, holder, requester]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        state: {type: string, enum: [asked, corrected, kept, void]}
        holder: {$ref: '#/components/schemas/Dept'}
        requester: {$ref: '#/components/schemas/Dept'}
        filed: {type: string, format: date-time, description: Missing when the requester was told and did not ask.}
        due: {type: string, format: date-time, description: When the time for the holder's answer ends.}
        late: {type: integer, minimum: 1, description: 'Working days that the answer is late, or was.'}
        answered: {type: string, format: date-time}
        access:
          description: The index of the access on the ledger.
          allOf: [{$ref: '#/components/schemas/Count'}]
        exchange:
          description: The id of the answer at the requester.
          allOf: [{$ref: '#/components/schemas/ID'}]
        item: {$ref: '#/components/schemas/Item'}
        field: {$ref: '#/components/schemas/Name'}
        case:
          description: The requester's, which rests on the value.
          allOf: [{$ref: '#/components/schemas/Reference'}]
        subject: {$ref: '#/components/schemas/Subject'}
        value: {type: string, description: 'What it should be, as it was filed.'}
        evidence: {type: array, items: {$ref: '#/components/schemas/Hash'}}
        wish: {type: string}
        reason: {type: string, description: Why the holder has kept the value.}
        others: {type: integer, minimum: 1, description: At the holder. Its other answers that rested on the value.}
        untold: {type: integer, minimum: 1, description: At the holder. Those of them whose department could not be told yet.}
    OverduePage:
      type: object
      additionalProperties: false
      required: [overdue]
      properties:
        overdue: {type: array, items: {$ref: '#/components/schemas/Overdue'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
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
          description: Who has the data.
          allOf: [{$ref: '#/components/schemas/Dept'}]
        until: {type: string, format: date-time, description: When its time was over.}
        exchange:
          description: The id of the answer at the requester.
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
          description: 'archived: a law demands that it is kept, and nothing else is done with it.'
    Certified:
      type: object
      additionalProperties: false
      required: [by]
      properties:
        by: {type: string, format: date-time, description: When the ledger has all the certificates at the latest.}
    InquiryPage:
      type: object
      additionalProperties: false
      required: [inquiries]
      properties:
        inquiries: {type: array, items: {$ref: '#/components/schemas/Inquiry'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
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
        assurance: {type: string, enum: [C2, C3, C4, C5, C6, D], description: 'How it says that the consent was given: C2 platform, C3 window, C4 guardian, C5 agent, C6 organisation. D: the subject has died, and a near relative asks.'}
        deputy:
          description: |
            Who it says gave the consent in the subject's place, or at D the relative. A child's guardian is to be asked, as this department knows them; otherwise the subject.
          allOf: [{$ref: '#/components/schemas/Subject'}]
        askBy: {type: string, format: date-time, description: By when the person should have been asked.}
        given: {type: boolean, description: 'true: a call-back. This department has given something on the consent already.'}
        text: {type: string, description: 'Ready to be sent, in Chinese.'}
        textEn: {type: string, description: The same in English.}
    Refusal:
      type: object
      additionalProperties: false
      required: [provider, subject, purposes]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
    Reconsidered:
      type: object
      additionalProperties: false
      required: [provider, subject, purposes, officer]
      properties:
        provider: {$ref: '#/components/schemas/Dept'}
        subject: {$ref: '#/components/schemas/Subject'}
        purposes: {type: array, minItems: 1, maxItems: 16, items: {$ref: '#/components/schemas/Name'}}
        officer: {$ref: '#/components/schemas/Reference'}
    Silence:
      type: object
      additionalProperties: false
      properties:
        until: {type: string, format: date-time, description: Missing when the person may be asked.}
    Reply:
      type: object
      additionalProperties: false
      required: [given, channel]
      properties:
        given: {type: boolean, description: 'true: the consent is theirs.'}
        channel:
          type: string
          pattern: '^[a-z][a-z0-9_-]{0,63}$'
          description: How they were asked; a code of the department's own list, never free text. With `window` an officer is named.
          examples: [sms]
        officer: {$ref: '#/components/schemas/Reference'}
    CataloguePage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/CatalogueItem'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
    CatalogueItem:
      type: object
      additionalProperties: false
      description: The nine attributes of the Government Data Sharing Regulation, Art. 13, and what was settled before it was published.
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
          description: 'What is denied cannot be asked for; `denial` says why. A share request brings it before the sharing authority.'
        provider: {type: string, description: Unified social credit code of the unit that provides it.}
        sourceDepartment:
          description: Where the data arises (数源部门); another than the holder of a copy.
          allOf: [{$ref: '#/components/schemas/Dept'}]
        about: {type: array, items: {type: string, enum: [person, organisation, area]}, description: Whom it can be asked about.}
        table:
          description: The item is delivered as one file. Every request includes the fields that are named here.
          type: object
          additionalProperties: false
          properties:
            area:
              description: The field with each row's division code. Without it, every requester receives all rows.
              allOf: [{$ref: '#/components/schemas/Name'}]
            person:
              description: The field that identifies whom a row is about.
              allOf: [{$ref: '#/components/schemas/Name'}]
        format: {type: string, enum: [database, document, spreadsheet, image, media]}
        updated: {type: string, enum: [realtime, daily, weekly, monthly, quarterly, yearly, irregular]}
        methods: {type: array, items: {type: string, enum: [interface, batch, file]}, description: 'Only `interface` goes through an exchange, unless the item is a table.'}
        class: {type: string, description: How its department classifies it.}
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
          description: Every request gives each of them. It selects the rows whose `field` lies in the period.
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
        approval: {type: string, description: Number of the document by which the head of the department agreed.}
        nameField:
          description: The field with the subject's own name. With it a question can state `subjectName`.
          allOf: [{$ref: '#/components/schemas/Name'}]
        materialType: {type: string, description: 材料类型. The baseline's code of the paper that the item replaces.}
        issuedCodes:
          type: array
          description: Credit codes that can be requested although their check character is wrong.
          items: {type: string}
        documents:
          type: array
          description: The documents by which the holder can find a person, beside the citizen number.
          items: {$ref: '#/components/schemas/Document'}
    MatterPage:
      type: object
      additionalProperties: false
      required: [matters]
      properties:
        matters: {type: array, items: {$ref: '#/components/schemas/MatterDefinition'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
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
        version: {type: integer, minimum: 1, description: Rises whenever the lead publishes its matters.}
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
          description: Each step follows those that it waits for.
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
        step: {type: string, description: The step whose department obtains it; missing means the lead.}
        holders: {type: array, items: {$ref: '#/components/schemas/Dept'}}
        item: {$ref: '#/components/schemas/Item'}
        views: {type: array, items: {$ref: '#/components/schemas/Field'}}
        params:
          type: object
          description: A value may be `this-year`, `last-year`, `last-month` or `last-N-months`.
          additionalProperties: {type: string}
        basis: {type: string, enum: [consent, statutory_duty]}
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
        provenance: {type: array, items: {type: string, enum: [submitted, original_seen]}}
        exception:
          type: object
          description: Why people have to bring a material that departments could share, and until when.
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
        purposes: {type: array, items: {$ref: '#/components/schemas/Name'}, description: The only ones for which it can be asked.}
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
        document: {type: string, description: The number by which it was promulgated.}
        article: {type: string}
    Assessment:
      type: object
      additionalProperties: false
      required: [document, sm3]
      description: A report that stays with its department.
      properties:
        document: {type: string}
        sm3: {type: string, description: Its hash.}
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
          description: Of a sensitive field. Without one it counts as biometric or medical, whose value no consent at a window opens.
        predicates: {type: array, items: {type: string}}
        values: {type: array, items: {type: string}, description: All that a text or code can be.}
        pattern: {type: string, description: A regular expression for the whole value of a text or code.}
        modes: {type: array, items: {type: string, enum: [exists, compare, predicate, mask, value]}, description: What rules may permit at most.}
    LedgerSearch:
      type: object
      additionalProperties: false
      properties:
        department: {$ref: '#/components/schemas/Dept'}
        outcome: {$ref: '#/components/schemas/EndedOutcome'}
        kind: {$ref: '#/components/schemas/Name'}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        item: {$ref: '#/components/schemas/Item'}
        purpose: {$ref: '#/components/schemas/Name'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        unit: {$ref: '#/components/schemas/Unit'}
        authority: {$ref: '#/components/schemas/ID'}
        reason: {$ref: '#/components/schemas/Code'}
        subject: {type: string, minLength: 18, maxLength: 18}
        cursor: {type: string, maxLength: 256}
        limit: {type: integer, minimum: 1, maximum: 200}
    LedgerPage:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, items: {$ref: '#/components/schemas/Row'}}
        next: {type: string}
        unsearched:
          type: object
          description: What the search did not reach, entries in archives that the node cannot read. Absent when it reached all.
          additionalProperties: false
          required: [entries, before]
          properties:
            entries: {$ref: '#/components/schemas/Count'}
            before: {type: string, format: date-time, description: All of them are older.}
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
        emergency: {$ref: '#/components/schemas/ID', description: 'The emergency that an access rested on, or that the entry declares.'}
        leafHash: {$ref: '#/components/schemas/Hash'}
        cosigned: {type: boolean, description: A checkpoint with a quorum of cosignatures covers it.}
        open: {type: boolean, description: This department is a party and the members from item to reasons are there.}
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, items: {$ref: '#/components/schemas/Field'}}
        purpose: {$ref: '#/components/schemas/Name'}
        case: {$ref: '#/components/schemas/CaseNumber'}
        operator: {$ref: '#/components/schemas/Reference'}
        unit: {$ref: '#/components/schemas/Unit'}
        supervisor: {$ref: '#/components/schemas/Reference'}
        deferredUntil:
          description: The request deferred its notice. Do not tell the subject of the access before this time.
          type: string
          format: date-time
        authority: {$ref: '#/components/schemas/ID', description: 'The consent, duty or emergency that the access rested on.'}
        signed:
          description: Those of operator and supervisor with whose signature the question came; one that does not hold is a reason of denial. Who is missing was named by the requester's system.
          type: array
          items: {$ref: '#/components/schemas/Reference'}
        rule: {type: string, description: 'The rule of the holder that permitted the access, or came closest to it. Missing where the holder has none for the item.'}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        erasure: {$ref: '#/components/schemas/Erasure'}
        disposed:
          type: object
          description: At both parties of an access. The requester has certified that it has disposed of the data.
          additionalProperties: false
          required: [how, entry, time]
          properties:
            how: {type: string, enum: [destroyed, anonymised, archived]}
            entry: {$ref: '#/components/schemas/Count'}
            time: {type: string, format: date-time}
        viewing: {$ref: '#/components/schemas/Viewing'}
    Viewing:
      type: object
      description: Somebody at the author's department has looked at what the ledger says of people and cases. Who, and at what, only that department sees, for as long as it keeps its logs.
      additionalProperties: false
      required: [action, entries]
      properties:
        action: {type: string, enum: [search, show, export]}
        entries: {type: integer, minimum: 0, description: How many were shown at first.}
        sight: {type: string, enum: [officer, system, user], description: 'How it is known who: by the log-in of an administrator, the credentials of a system, or the operating system of the node.'}
        by: {type: string, description: 'The administrator, system or user. Missing where nobody could tell.'}
        for: {type: object, additionalProperties: {type: string}, description: 'What was looked for or taken, by name. A person stands there as a mark, the same each time at the same node; `officer` is who was at the window, as the system says.'}
    Erasure:
      type: object
      description: The detail of an access was erased. Both entries have it, the access and the one that says so.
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
        next: {type: string, description: The cursor of the next page; missing at the end.}
        asOf: {type: string, format: date-time, description: The first page's is the next poll's `since`.}
    FlagState: {type: string, enum: [open, muted, in_review, closed]}
    Flag:
      type: object
      description: One incident that a misuse rule has found. It does not name the subjects.
      additionalProperties: false
      required: [id, rule, state, department, entries, raised, updated, reasons]
      properties:
        id: {$ref: '#/components/schemas/ID'}
        rule: {type: string, description: Of the first reason., examples: [case-subjects]}
        state: {$ref: '#/components/schemas/FlagState'}
        department: {$ref: '#/components/schemas/Dept'}
        operator: {type: string}
        unit: {$ref: '#/components/schemas/Unit'}
        officer: {type: string, description: An administrator's ID; instead of `operator`.}
        entries: {type: array, description: Ledger indices., items: {$ref: '#/components/schemas/Count'}}
        truncated: {type: boolean, description: The incident has more entries than are listed.}
        raised: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        first: {type: string, format: date-time, description: Of the earliest entry.}
        last: {type: string, format: date-time, description: Of the latest entry.}
        review: {$ref: '#/components/schemas/ID'}
        reasons:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [rule, observed, threshold, windowSeconds]
            properties:
              rule: {type: string}
              variant: {type: string, description: Which of the rule's thresholds applied.}
              observed: {type: integer}
              threshold: {type: integer}
              windowSeconds: {type: integer}
              base: {type: integer, description: What `observed` is compared with.}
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
    ReviewPage:
      type: object
      additionalProperties: false
      required: [reviews, asOf]
      properties:
        reviews: {type: array, items: {$ref: '#/components/schemas/Review'}}
        next: {type: string, description: The cursor of the next page; missing at the end.}
        asOf: {type: string, format: date-time, description: The first page's is the next poll's `since`.}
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
        rule: {type: string, description: Of the flag.}
        operators:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [department, operator]
            properties:
              department: {$ref: '#/components/schemas/Dept'}
              operator: {type: string}
        viewers: {type: array, description: Whose audited reads are reviewed., items: {type: string}}
        entries: {type: array, description: Ledger indices., items: {$ref: '#/components/schemas/Count'}}
        opened: {type: string, format: date-time}
        updated: {type: string, format: date-time}
        due: {type: string, format: date-time, description: Of the justification that is awaited.}
        justification: {type: string}
        verdict: {$ref: '#/components/schemas/Verdict'}
        reason: {type: string}
        commitment:
          type: object
          description: Lists and erased cases lack `salt` and `signed`, and are `pending` or `recorded`.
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
              operator: {type: string, description: Who was suspended.}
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
        due: {type: string, format: date-time, description: The first instant at which an answer is late.}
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
        state: {type: string, enum: [pending, active, blocked, denied, cancelled, withdrawn, exhausted, expired]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        fields: {type: array, items: {$ref: '#/components/schemas/Name'}}
        authority: {$ref: '#/components/schemas/ID'}
        created: {type: string, format: date-time}
        changes: {$ref: '#/components/schemas/Count'}
        lastChange: {type: string, format: date-time}
        lastEntry: {$ref: '#/components/schemas/Count'}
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
        subject: {$ref: '#/components/schemas/Subject'}
        fields: {type: array, minItems: 1, items: {$ref: '#/components/schemas/Name'}}
    Reason:
      type: object
      additionalProperties: false
      required: [code]
      properties:
        code: {$ref: '#/components/schemas/Code'}
        article: {type: string, description: The law or rule it rests on.}
        detail: {type: string, description: The field or name concerned.}
        text: {type: string}
        remedy: {type: string, description: What to do next.}
    Problem:
      type: object
      description: RFC 9457 with stable codes.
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
        hint: {type: string}
        traceId: {$ref: '#/components/schemas/ID'}
        pointer: {type: string, description: JSON pointer to the offending member.}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        retryable: {type: boolean, description: The same request with the same key may succeed later.}
        id: {$ref: '#/components/schemas/ID'}
        outcome: {type: string, enum: [denied]}
        holder: {$ref: '#/components/schemas/Dept'}
        item: {$ref: '#/components/schemas/Item'}
        receipt: {$ref: '#/components/schemas/Receipt'}
