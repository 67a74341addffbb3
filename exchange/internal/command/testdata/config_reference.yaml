# Text of deploy/docs/reference/configuration*.md. Keys and types are checked against node.Config; defaults are not.
# After a change, run: go test ./exchange/internal/command -run TestConfigReference -update
intro:
  en: |
    # Configuration reference

    [中文](configuration.zh-CN.md)

    `xinqiao serve --config FILE` reads one YAML file. `xinqiao init` creates it, `xinqiao doctor` checks it, and
    [node.yaml](../../config/node.yaml) is a commented example.

    Unknown and duplicate keys are errors. Paths are relative to the file. In the tables, `[]` stands for a list
    element and `*` for a map key. A nested key is required only if its parent is present.

    A department with a [standby](../operate/standby.md) has the same file on both hosts. What differs is in
    `this-host.yaml` beside it, which `xinqiao standby add` writes: `host` (1 or 2), and `listen` and `advertise`, which
    replace the keys below. It is neither replicated nor backed up. Without it, a host is host 1.
  zh: |
    # 配置参考

    [English](configuration.md)

    `xinqiao serve --config FILE` 读取一个 YAML 文件。该文件可用 `xinqiao init` 生成，用 `xinqiao doctor` 检查；
    带注释的示例见 [node.yaml](../../config/node.yaml)。

    未知或重复的配置项会报错。相对路径以配置文件所在目录为起点。表中 `[]` 表示列表元素，`*` 表示映射的键。
    下级配置项仅在上级存在时才是必填项。

    设有[备用主机](../operate/standby.zh-CN.md)的部门，两台主机的配置文件相同。不同之处写在同目录的 `this-host.yaml` 中，
    由 `xinqiao standby add` 生成：`host`（1 或 2），以及取代下列同名配置项的 `listen` 和 `advertise`。
    该文件不复制也不备份；没有它的主机是主机 1。
sections:
  - title: {en: Identity and keys, zh: 身份与密钥}
    keys:
      - key: department
        default: &required {en: required, zh: 必填}
        en: Department id, as admitted by the sharing authority.
        zh: 部门标识，须与主管部门批准的一致。
      - key: population
        default: *required
        en: Either `real` or `synthetic`. A synthetic node refuses every identity number that could be a real person's.
        zh: 取 `real` 或 `synthetic`。后者拒绝一切可能属于真实人员的身份号码。
      - key: genesis
        default: *required
        en: "Genesis file from the sharing authority: the ledger's name, root certificate and first members."
        zh: 主管部门下发的创世文件，包含台账名称、根证书和首批成员。
      - key: keyring
        default: *required
        en: Encrypted keyring file, or `unix:PATH` for the socket of `xinqiao keyring serve`.
        zh: 加密的密钥库文件；也可用 `unix:PATH` 指定 `xinqiao keyring serve` 的套接字。
      - key: passphrase_file
        default: &none {en: none, zh: 无}
        en: "File with the keyring's passphrase. If omitted, `XINQIAO_PASSPHRASE` is used. A node that uses the \
          keyring agent needs neither."
        zh: 密钥库口令文件，省略时读取 `XINQIAO_PASSPHRASE`。使用密钥代理的节点无需口令。
      - key: predecessors
        default: *none
        en: "Keyrings of [withdrawn departments](../operate/members.md#withdraw-the-old-department) that this one has \
          succeeded, by department ID. They keep access lists complete."
        zh: "本部门所承接的[已退出部门](../operate/members.zh-CN.md#原部门退出)的密钥库，以部门 ID 为键，用于保持查询记录完整。"
      - key: predecessors.*.keyring
        default: *required
        en: Its final keyring file, or `unix:PATH` for a key agent.
        zh: 该部门最终的密钥库文件；也可用 `unix:PATH` 指定密钥代理。
      - key: predecessors.*.passphrase_file
        default: *none
        en: File with that keyring's passphrase. If omitted, `XINQIAO_PASSPHRASE` is used.
        zh: 该密钥库的口令文件，省略时读取 `XINQIAO_PASSPHRASE`。
      - key: sign_cert
        default: *required
        en: SM2 signing certificate, PEM.
        zh: SM2 签名证书，PEM 格式。
      - key: enc_cert
        default: *required
        en: SM2 encryption certificate, PEM.
        zh: SM2 加密证书，PEM 格式。
      - key: crl
        default: *none
        en: File with the CAs' revocation lists, PEM. Revoked nodes cannot connect. Reloaded when it changes.
        zh: 各 CA 的吊销列表文件，PEM 格式。证书被吊销的节点无法连接。文件变化后自动重新加载。
      - key: engine
        default: {en: "`auto`", zh: "`auto`"}
        en: "Crypto engine: `auto` uses both SM2 libraries. `tjfoc` is slower and not constant-time."
        zh: 密码引擎：`auto` 同时使用两个 SM2 库；`tjfoc` 较慢，且不是常数时间实现。

  - title: {en: Network and logging, zh: 网络与日志}
    keys:
      - key: listen
        default: *required
        en: Listen addresses, each as `host:port`. The host `0.0.0.0` means all interfaces.
        zh: 监听地址，格式均为 `host:port`。主机为 `0.0.0.0` 表示所有网络接口。
      - key: listen.raft
        default: *required
        en: Ledger replication.
        zh: 用于台账复制。
      - key: listen.peer
        default: *required
        en: Requests between nodes.
        zh: 用于节点间请求。
      - key: listen.web
        default: *required
        en: HTTPS for the API, console, metrics and health checks.
        zh: 以 HTTPS 提供接口、控制台、指标和健康检查。
      - key: listen.portal
        default: *none
        en: HTTPS for the [citizen portal](../privacy/portal.md), at the service centre. If omitted, the portal is off.
        zh: 在服务中心以 HTTPS 提供[群众门户](../privacy/portal.zh-CN.md)，省略则不启用。
      - key: advertise
        default: {en: "`listen`", zh: "`listen`"}
        en: The addresses at which others reach the node, as behind NAT. Each is a host name or IP address, and a port.
        zh: 其他方访问本节点所用的地址，适用于 NAT 等场景。每项为主机名或 IP 地址加端口。
      - key: advertise.raft
        default: {en: "`listen.raft`", zh: "`listen.raft`"}
        en: Must match the address that the sharing authority signed. `join` and `doctor` compare them.
        zh: 须与主管部门签署的地址一致，`join` 和 `doctor` 会核对。
      - key: advertise.peer
        default: {en: "`listen.peer`", zh: "`listen.peer`"}
        en: Must match the signed address too.
        zh: 同样须与签署的地址一致。
      - key: advertise.web
        default: {en: "`listen.web`", zh: "`listen.web`"}
        en: The HTTPS certificate must name its host.
        zh: HTTPS 证书须包含其主机名。
      - key: advertise.portal
        default: {en: "`listen.portal`", zh: "`listen.portal`"}
        en: The portal's public address, which its redirect URIs use. Required if `listen.portal` names all interfaces.
        zh: 群众门户的公开地址，用于回调地址。`listen.portal` 为所有网络接口时必填。
      - key: portal
        default: *none
        en: Credentials of the citizen portal. They are read at start.
        zh: 群众门户的凭据，启动时读取。
      - key: portal.cert
        default: {en: "`web.cert`", zh: "`web.cert`"}
        en: Certificate chain that people's browsers trust, PEM.
        zh: 群众的浏览器信任的证书链，PEM 格式。
      - key: portal.key
        default: {en: "`web.key`", zh: "`web.key`"}
        en: Private key of that certificate, PEM.
        zh: 该证书的私钥，PEM 格式。
      - key: portal.clients
        default: *none
        en: OpenID Connect client secrets. At an issuer without one, the portal is a public client.
        zh: OpenID Connect 客户端密钥。对未列出的签发方，门户按公开客户端处理。
      - key: portal.clients[].issuer
        default: *required
        en: The issuer's `code` in the baseline.
        zh: 签发方在基线中的 `code`。
      - key: portal.clients[].secret_file
        default: *required
        en: File with the client secret.
        zh: 存放客户端密钥的文件。
      - key: web
        default: *required
        en: Credentials of the HTTPS listener.
        zh: HTTPS 服务的证书和私钥。
      - key: web.cert
        default: *required
        en: P-256 certificate, PEM, from `xinqiao pki issue --web`.
        zh: P-256 证书，PEM 格式，可用 `xinqiao pki issue --web` 签发。
      - key: web.key
        default: *required
        en: Private key of that certificate, PEM.
        zh: 该证书的私钥，PEM 格式。
      - key: web.min_tls
        default: {en: "`1.3`", zh: "`1.3`"}
        en: Oldest TLS version. `1.2` adds only ECDHE suites with AES-GCM or ChaCha20-Poly1305.
        zh: 最低 TLS 版本。设为 `1.2` 时只增加采用 AES-GCM 或 ChaCha20-Poly1305 的 ECDHE 套件。
      - key: web.proxy_host
        default: *none
        en: The gateway's name, without a port. Signed requests and logins need it unless `web.cert` has that name.
        zh: 网关的域名，不含端口。`web.cert` 不含该域名时，签名请求和登录需要此项。
      - key: web.proxy_cert_header
        default: *none
        en: Header with the client certificate that a trusted proxy verified. The proxy must always replace it.
        zh: 可信代理用于转发已验证的客户端证书的请求头。代理必须始终覆盖该请求头。
      - key: trusted_proxies
        default: *none
        en: IP addresses or CIDR networks of the [gateways](../operate/gateway.md) whose forwarding headers count.
        zh: "[网关](../operate/gateway.zh-CN.md)的 IP 地址或 CIDR 网段。节点只采信来自这些地址的转发请求头。"
      - key: channel
        default: {en: "`gmtls`", zh: "`gmtls`"}
        en: "Protocol between nodes: `gmtls` (TLCP) or `tls13` (with SM2 authentication). All nodes must agree."
        zh: 节点间协议：`gmtls`（TLCP）或 `tls13`（以 SM2 认证身份）。所有节点须一致。
      - key: log_level
        default: {en: "`info`", zh: "`info`"}
        en: One of `debug`, `info`, `warn` and `error`. Logs go to standard error.
        zh: 取 `debug`、`info`、`warn` 或 `error`。日志写入标准错误。
      - key: syslog
        default: *none
        en: Sends audit events to a [central log collector](../operate/syslog.md).
        zh: 把审计事件发送到[集中日志平台](../operate/syslog.zh-CN.md)。
      - key: syslog.address
        default: *required
        en: The collector's `HOST:PORT`.
        zh: 日志平台的 `HOST:PORT`。
      - key: syslog.framing
        default: {en: "`octets`", zh: "`octets`"}
        en: "`octets` puts its length before each message; `line` ends it with a line feed."
        zh: "`octets` 在每条消息前加上长度；`line` 以换行符结束每条消息。"
      - key: syslog.plain_tcp
        default: {en: "`false`", zh: "`false`"}
        en: Sends without TLS.
        zh: 不使用 TLS 发送。
      - key: syslog.ca
        default: *none
        en: The CA of the collector's certificate. Required unless `plain_tcp` is set.
        zh: 日志平台证书的 CA。未设置 `plain_tcp` 时必填。
      - key: syslog.cert
        default: *none
        en: A client certificate, PEM.
        zh: 客户端证书，PEM 格式。
      - key: syslog.key
        default: *none
        en: Its private key, PEM.
        zh: 其私钥，PEM 格式。
      - key: timestamps
        default: *none
        en: Has the ledger [stamped](../operate/timestamps.md) by an RFC 3161 time-stamping authority.
        zh: 由 RFC 3161 时间戳机构为台账[加盖时间戳](../operate/timestamps.zh-CN.md)。
      - key: timestamps.url
        default: *required
        en: The authority's `http` or `https` address. Redirects are not followed.
        zh: 时间戳机构的 `http` 或 `https` 地址。不跟随重定向。
      - key: timestamps.root
        default: *required
        en: The file with its root certificates, PEM or DER.
        zh: 其根证书文件，PEM 或 DER 格式。
      - key: timestamps.hash
        default: {en: "`sha256`", zh: "`sha256`"}
        en: "The hash that is sent: `sha256`, `sha384`, `sha512` or `sm3`."
        zh: 发送的杂凑值所用的算法：`sha256`、`sha384`、`sha512` 或 `sm3`。
      - key: timestamps.policy
        default: *none
        en: The object identifier of the policy to ask for.
        zh: 所请求的时间戳策略的对象标识符。
      - key: timestamps.interval
        default: {en: "`1h`", zh: "`1h`"}
        en: The time between stamps while the ledger grows, from `1s` to `24h`.
        zh: 台账有新条目时加盖时间戳的间隔，取 `1s` 至 `24h`。
      - key: timestamps.ca
        default: *none
        en: The CA of its HTTPS certificate. Without it, the system's roots apply.
        zh: 其 HTTPS 证书的 CA。未设置时使用系统的根证书。
      - key: timestamps.cert
        default: *none
        en: A client certificate, PEM. Like the other credentials, it needs `https`.
        zh: 客户端证书，PEM 格式。与其他凭据一样，需要使用 `https`。
      - key: timestamps.key
        default: *none
        en: Its private key, PEM.
        zh: 其私钥，PEM 格式。
      - key: timestamps.user
        default: *none
        en: The user name for HTTP Basic authentication.
        zh: HTTP Basic 认证的用户名。
      - key: timestamps.password_file
        default: *none
        en: The file with that user's password.
        zh: 存放该用户口令的文件。
      - key: timestamps.token_file
        default: *none
        en: The file with a bearer token, instead of a user.
        zh: 存放 Bearer 令牌的文件，可代替用户名和口令。

  - title: {en: Misuse flags, zh: 预警}
    keys:
      - key: flags
        default: *none
        en: Thresholds of the [misuse rules](../govern/flags.md). A rule fires when its count reaches the threshold.
        zh: "[预警规则](../govern/flags.zh-CN.md)的阈值。计数达到阈值即触发。"
      - key: flags.disabled
        default: *none
        en: Names of the rules to turn off.
        zh: 要关闭的规则名称。
      - key: flags.subjects_per_minute
        default: {en: "`12`", zh: "`12`"}
        en: "`bulk-reads`: different subjects in one minute."
        zh: "`bulk-reads`：一分钟内的不同当事人数。"
      - key: flags.subjects_per_ten_minutes
        default: {en: "`30`", zh: "`30`"}
        en: "`bulk-reads`: different subjects in ten minutes."
        zh: "`bulk-reads`：十分钟内的不同当事人数。"
      - key: flags.cases_per_five_minutes
        default: {en: "`10`", zh: "`10`"}
        en: "`bulk-reads`: different cases in five minutes, without those based on an online consent."
        zh: "`bulk-reads`：五分钟内的不同办件数，不含以线上同意为依据的办件。"
      - key: flags.subjects_per_hour
        default: {en: "`120`", zh: "`120`"}
        en: "`bulk-reads`: different subjects in one hour, for an operator with fewer than five earlier active days."
        zh: "`bulk-reads`：一小时内的不同当事人数，适用于此前有访问的天数不足五天的经办人。"
      - key: flags.usual_factor
        default: {en: "`4`", zh: "`4`"}
        en: "`bulk-reads`: for other operators, multiple of their usual hourly peak; at least half of \
          `subjects_per_hour`."
        zh: "`bulk-reads`：其他经办人的阈值为其平时小时峰值的这一倍数，且不低于 `subjects_per_hour` 的一半。"
      - key: flags.subjects_per_case
        default: {en: "`9`", zh: "`9`"}
        en: "`case-subjects`: different subjects in one case within 30 days."
        zh: "`case-subjects`：30 天内一个办件中的不同当事人数。"
      - key: flags.no_record_subjects
        default: {en: "`6`", zh: "`6`"}
        en: "`no-record`: subjects without a record within four hours."
        zh: "`no-record`：四小时内没有记录的当事人数。"
      - key: flags.no_record_percent
        default: {en: "`60`", zh: "`60`"}
        en: "`no-record`: their least share of the operator's latest subjects."
        zh: "`no-record`：它们在该经办人最近查询的当事人中至少所占的百分比。"
      - key: flags.denials
        default: {en: "`2`", zh: "`2`"}
        en: "`new-basis`: denials for one subject and item within a day."
        zh: "`new-basis`：一天内对同一当事人和目录项的拒绝次数。"
      - key: flags.cases_per_subject
        default: {en: "`4`", zh: "`4`"}
        en: "`repeat-subject`: cases about one person within 14 days."
        zh: "`repeat-subject`：14 天内涉及同一人的办件数。"
      - key: flags.new_pair_cases
        default: {en: "`3`", zh: "`3`"}
        en: "`witness-pair`: cases with an unusual second witness within seven days."
        zh: "`witness-pair`：七天内第二见证人异常的办件数。"
      - key: flags.dormant_days
        default: {en: "`60`", zh: "`60`"}
        en: "`dormant`: days without an access; at least 7."
        zh: "`dormant`：没有访问的天数，至少为 7。"
      - key: flags.reveals_per_hour
        default: {en: "`10`", zh: "`10`"}
        en: "`bulk-reveals`: one officer's reveals in one hour."
        zh: "`bulk-reveals`：一名管理员一小时内查看完整号码的次数。"
      - key: flags.reread_days
        default: {en: "`6`", zh: "`6`"}
        en: "`rereads`: days within 90 on which one person is read without a new application."
        zh: "`rereads`：90 天内没有新申请而查询同一人的天数。"
      - key: flags.unknown_case_score
        default: {en: "`14`", zh: "`14`"}
        en: "`unknown-case`: how unlikely a run of look-ups must be, as a natural logarithm; at least 5."
        zh: "`unknown-case`：一连串查询的异常程度，以自然对数表示，至少为 5。"
      - key: flags.night_ends
        default: {en: "`6`", zh: "`6`"}
        en: "`off-hours`: hour at which the night ends. The four hours are Beijing time, 1 to 24, in ascending order."
        zh: "`off-hours`：夜间结束的整点。四个整点均为北京时间，取 1 至 24，须依次排列。"
      - key: flags.work_starts
        default: {en: "`7`", zh: "`7`"}
        en: "`off-hours`: hour at which work starts on a workday."
        zh: "`off-hours`：工作日上班的整点。"
      - key: flags.work_ends
        default: {en: "`20`", zh: "`20`"}
        en: "`off-hours`: hour at which work ends."
        zh: "`off-hours`：下班的整点。"
      - key: flags.night_starts
        default: {en: "`22`", zh: "`22`"}
        en: "`off-hours`: hour at which the night starts."
        zh: "`off-hours`：夜间开始的整点。"
      - key: flags.night_cases
        default: {en: "`1`", zh: "`1`"}
        en: "`off-hours`: cases at night within eight hours."
        zh: "`off-hours`：八小时内的夜间办件数。"
      - key: flags.off_hours_cases
        default: {en: "`2`", zh: "`2`"}
        en: "`off-hours`: cases at other times outside working hours within eight hours."
        zh: "`off-hours`：八小时内其他非工作时间的办件数。"

  - title: {en: Storage, zh: 存储}
    keys:
      - key: data
        default: *required
        en: Directory of the ledger, Raft log and local records. Use a fast local disk; never copy it between nodes.
        zh: 台账、Raft 日志和本地记录的目录。应位于高速本地磁盘，不得在节点间复制。
      - key: vault
        default: *required
        en: Directory of the built-in source, which serves every item that has no other source.
        zh: 内置数据源的目录。未配置其他数据源的目录项均由它提供。
      - key: archives
        default: *none
        en: "Mounted [archives](../operate/archive.md), from which pruned entries are read. They may be absent at \
          startup."
        zh: 已挂载的[归档](../operate/archive.zh-CN.md)目录，用于读取已清理的条目。启动时可以不存在。
      - key: retention
        default: *none
        en: Local retention periods. The legal minimum applies if it is longer.
        zh: 本地保存期限。短于法定下限时，以法定下限为准。
      - key: retention.records_years
        default: {en: "`3`", zh: "`3`"}
        en: Years before records of data use may be pruned.
        zh: 数据使用记录保存多少年后方可清理。
      - key: retention.logs_months
        default: {en: "`6`", zh: "`6`"}
        en: Months before audited reads and clock entries may be pruned.
        zh: 查看记录和时钟条目保存多少个月后方可清理。
      - key: retention.files_days
        default: {en: "`30`", zh: "`30`"}
        en: Days to keep the attachments of a replaced, revoked or expired licence.
        zh: 证照被替换、吊销或到期后，附件继续保存的天数。

  - title: {en: Rules and staff, zh: 规则与人员}
    keys:
      - key: rules
        default: *required
        en: Directory of the department's [rules](../govern/rules.md) and `restrictions.yaml`.
        zh: 本部门[规则](../govern/rules.zh-CN.md)和 `restrictions.yaml` 所在的目录。
      - key: catalogue
        default: *required
        en: JSON file with the department's [catalogue](../govern/catalogue.md).
        zh: 本部门[数据目录](../govern/catalogue.zh-CN.md)的 JSON 文件。
      - key: operators
        default: *none
        en: Officers who may be named in requests, once two administrators have signed the roster.
        zh: 可在请求中署名的人员。名册经两名管理员签署后生效。
      - key: operators[].id
        default: *required
        en: Officer's id, such as `op-0417`.
        zh: 人员编号，如 `op-0417`。
      - key: operators[].role
        default: *required
        en: Role from the baseline. A `supervisor` approves access to minors' data.
        zh: 基线中定义的角色。`supervisor` 负责批准查询未成年人信息。
      - key: operators[].key
        default: *none
        en: File with the SM2 public key, PEM, that verifies the officer's signature on requests.
        zh: SM2 公钥文件，PEM 格式，用于验证本人对请求的签名。
      - key: operators[].name
        default: *none
        en: What this department's console calls the officer. It is never on the ledger, and needs no signed roster.
        zh: 本部门控制台显示的姓名。不记入台账，修改时无需签署名册。
      - key: operators[].self
        default: *none
        en: Tag of the officer's own number, from `xinqiao roster tag`. Reading that subject is flagged.
        zh: 本人号码的标记，由 `xinqiao roster tag` 生成。查询本人会产生预警。
      - key: operators[].relatives
        default: *none
        en: Tags of the officer's declared relatives. Reading one is flagged.
        zh: 所申报亲属的标记列表。查询亲属会产生预警。
      - key: operators[].administrator
        default: *none
        en: The same person's ID as an administrator, who then cannot handle this officer's flags or reviews.
        zh: 同一人兼任的管理员 ID。该管理员不能处理此人的预警和核查。
      - key: operators[].unit
        default: *none
        en: The officer's [unit](../integrate/units.md), 2 to 40 characters.
        zh: 所属[单位](../integrate/units.zh-CN.md)，2 至 40 个字符。

  - title: {en: Citizens, zh: 当事人}
    keys:
      - key: contact
        default: {en: the counter, zh: 办理窗口}
        en: Telephone number or address printed in [notices](../privacy/notices.md).
        zh: "[告知](../privacy/notices.zh-CN.md)中载明的联系电话或地址。"
      - key: notices
        default: *none
        en: Files with the department's own consent texts, in the format of `policy/profile/cn/consent-1.json`.
        zh: 本部门自定的同意告知书文件，格式同 `policy/profile/cn/consent-1.json`。
      - key: counter_duties
        default: {en: "`true`", zh: "`true`"}
        en: Whether the console's counter may request materials on a statutory duty, with a witness.
        zh: 是否允许控制台的窗口在有人见证时依法定职责查询材料。
      - key: call_backs
        default: {en: "`10`", zh: "`10`"}
        en: Percentage of used consents that are sampled for a follow-up check, 0 to 100.
        zh: 对已使用的同意抽样回访的百分比，0 至 100。
      - key: seal_roots
        default: *none
        en: "File with the root and intermediate CAs of trusted [seals](../integrate/licences.md), read at start."
        zh: "可信[电子印章](../integrate/licences.zh-CN.md)的根 CA 和中间 CA 证书文件，启动时读取。"
      - key: oidc_ca
        default: *none
        en: "File with the CAs of the [portal's](../privacy/portal.md) OpenID Connect issuers, PEM, read at start. \
          They are trusted beside the system's roots. Every member needs it."
        zh: "[门户](../privacy/portal.zh-CN.md)所用 OpenID Connect 签发方的 CA 证书文件，PEM 格式，启动时读取。\
          与系统根证书一并受信任。每个成员都须配置。"
      - key: person_crl
        default: *none
        en: "File with the revocation lists for [citizen keys](../privacy/citizen-keys.md), PEM. A consent signed \
          with such a key is accepted only while its CA's list is current."
        zh: "[当事人密钥](../privacy/citizen-keys.zh-CN.md)的吊销列表文件，PEM 格式。相应 CA 的列表有效时，才接受以此\
          类密钥签署的同意。"
      - key: person_crl_from
        default: *none
        en: Lists that the node downloads hourly into `person_crl`, which must be set.
        zh: 节点每小时下载的吊销列表，保存到 `person_crl`（须同时配置）。
      - key: person_crl_from[].url
        default: *required
        en: HTTP or HTTPS address of the list.
        zh: 列表的 HTTP 或 HTTPS 地址。
      - key: person_crl_from[].ca
        default: *required
        en: Certificate of the list's signer, PEM.
        zh: 列表签发者的证书，PEM 格式。

  - title: {en: Calling systems, zh: 业务系统}
    keys:
      - key: systems
        default: *none
        en: "The [systems](../integrate/systems.md) that may call the API. Each needs a token, a key or a \
          certificate. Apply changes with `xinqiao system reload`."
        zh: "可调用接口的[业务系统](../integrate/systems.zh-CN.md)，令牌、公钥、证书至少配置一项。修改后运行 \
          `xinqiao system reload`。"
      - key: systems[].name
        default: *required
        en: Unique name of 2 to 32 lower-case letters, digits and hyphens.
        zh: 系统名称，由 2 至 32 个小写字母、数字或连字符组成，不得重复。
      - key: systems[].token_sm3
        default: *none
        en: SM3 hash, in hexadecimal, of a random bearer token of at least 32 characters.
        zh: 令牌的 SM3 杂凑值（十六进制）。令牌应随机生成，至少 32 个字符。
      - key: systems[].key
        default: *none
        en: File with the SM2 public key, PEM, for signed requests (RFC 9421).
        zh: SM2 公钥文件，PEM 格式，用于验证请求签名（RFC 9421）。
      - key: systems[].signed
        default: {en: "`false`", zh: "`false`"}
        en: Require signatures and refuse the token. Needs `key`.
        zh: 强制签名，不再接受令牌。须配置 `key`。
      - key: systems[].certificates
        default: *none
        en: TLS client certificate files, PEM. If set, the system must present one. List two during rotation.
        zh: TLS 客户端证书文件，PEM 格式。配置后连接时必须出示其一；轮换期间可列出两份。
      - key: systems[].scopes
        default: *none
        en: "Any of `exchange`, `consent`, `portal`, `duty`, `emergency`, `catalogue`, `ledger`, `notice`, \
          `disposal`, `licence`, `correction`, `change`, `block`. A unit cannot have `emergency`, `disposal`, \
          `licence`, `correction`, `change` or `block`. The scope `bureau` is for the data bureau, and cannot be \
          combined with another scope or with a unit."
        zh: "权限范围，可选 `exchange`、`consent`、`portal`、`duty`、`emergency`、`catalogue`、`ledger`、`notice`、\
          `disposal`、`licence`、`correction`、`change`、`block`。下属单位不得使用 `emergency`、`disposal`、`licence`、\
          `correction`、`change` 和 `block`。`bureau` 供数据主管部门使用，不能与其他权限并用，也不能用于下属单位。"
      - key: systems[].expires
        default: *required
        en: Expiry of the system's access, RFC 3339.
        zh: 访问权限的到期时间，RFC 3339 格式。
      - key: systems[].rate
        default: {en: "`500`", zh: "`500`"}
        en: Rate limit, in requests per second.
        zh: 每秒请求数上限。
      - key: systems[].unit
        default: *none
        en: Restricts the system to one unit's officers and records. The unit must appear under `operators`.
        zh: 只允许使用该单位的人员和记录。该单位须出现在 `operators` 中。
      - key: systems[].webhook
        default: *none
        en: Sends the system's events to a URL as Standard Webhooks.
        zh: 按 Standard Webhooks 规范把该系统的事件推送到指定地址。
      - key: systems[].webhook.url
        default: *required
        en: An `https` URL, or `http` to a loopback address. Redirects are not followed.
        zh: "`https` 地址；本机回环地址可用 `http`。不跟随重定向。"
      - key: systems[].webhook.secret_file
        default: *required
        en: File with the signing secret, from `xinqiao event secret`. It holds two during a rotation.
        zh: 签名密钥文件，由 `xinqiao event secret` 生成。轮换期间存放两个密钥。
      - key: systems[].webhook.ca
        default: *none
        en: Roots of the receiver's certificate, PEM. Without it, the operating system's roots apply.
        zh: 接收端证书的根证书，PEM 格式。未配置时使用操作系统的根证书。
      - key: systems[].endpoints
        default: *none
        en: "The system's prepared requests, at most 64. It makes each with one call to `POST /api/v1/endpoints/SYSTEM/NAME`."
        zh: "该系统的端点，即预先配置好的查询，最多 64 个。每次查询只需调用一次 `POST /api/v1/endpoints/SYSTEM/NAME`。"
      - key: systems[].endpoints[].name
        default: *required
        en: "The last part of the endpoint's URL."
        zh: "端点 URL 的最后一段。"
      - key: systems[].endpoints[].holder
        default: *required
        en: "The department that holds the item."
        zh: "目录项的提供部门。"
      - key: systems[].endpoints[].item
        default: *required
        en: "The catalogue item."
        zh: "目录项。"
      - key: systems[].endpoints[].fields
        default: *required
        en: "The fields to request."
        zh: "要查询的字段。"
      - key: systems[].endpoints[].fields[].field
        default: *required
        en: "The field's name in the catalogue."
        zh: "字段在目录中的名称。"
      - key: systems[].endpoints[].fields[].mode
        default: *required
        en: "How much of the field is requested: `value`, `mask`, `predicate`, `compare` or `exists`."
        zh: "该字段的提供方式：`value`、`mask`、`predicate`、`compare` 或 `exists`。"
      - key: systems[].endpoints[].fields[].predicate
        default: *none
        en: "The predicate, if the mode is `predicate`."
        zh: "方式为 `predicate` 时所用的判断条件。"
      - key: systems[].endpoints[].fields[].as
        default: *none
        en: "Another name for the field in the record and in templates."
        zh: "该字段在返回记录和模板中使用的别名。"
      - key: systems[].endpoints[].purpose
        default: *required
        en: "The purpose of every call."
        zh: "每次调用的用途。"
      - key: systems[].endpoints[].matter
        default: *required
        en: "The matter's code."
        zh: "事项编码。"
      - key: systems[].endpoints[].basis
        default: *required
        en: "The kind of legal basis: `consent`, which each call names, or `statutory_duty`, which the node registers for each call."
        zh: "授权依据的种类：`consent` 由每次调用指明；`statutory_duty` 由节点为每次调用登记。"
      - key: systems[].endpoints[].statutes
        default: *none
        en: "The statutes of a statutory duty. The holder's rule must cite one of them."
        zh: "法定职责所依据的法条，提供部门的规则须引用其中之一。"
      - key: systems[].endpoints[].statutes[].act
        default: *required
        en: "The act, as the holder's rule cites it."
        zh: "法律法规名称，须与提供部门的规则一致。"
      - key: systems[].endpoints[].statutes[].article
        default: *required
        en: "The article, as the holder's rule cites it."
        zh: "条款，须与提供部门的规则一致。"
      - key: systems[].endpoints[].statutes[].duty
        default: *required
        en: "What the article requires the department to do."
        zh: "该条款赋予本部门的职责。"
      - key: systems[].endpoints[].about
        default: {en: "`person`", zh: "`person`"}
        en: "The kind of subject."
        zh: "当事人的类型。"
      - key: systems[].endpoints[].params
        default: *none
        en: "Fixed values of the item's parameters, by name. Each call supplies the others."
        zh: "按名称固定目录项的参数值，其余参数由每次调用提供。"
      - key: systems[].endpoints[].request
        default: *none
        en: "Template of the request: JSON, XML or a form, with placeholders. Without templates, calls and responses are plain JSON."
        zh: "请求模板，可以是带占位符的 JSON、XML 或表单。不配置模板时，请求和响应均为普通 JSON。"
      - key: systems[].endpoints[].allowed
        default: *none
        en: "Template of the response that has a record."
        zh: "查到记录时的响应模板。"
      - key: systems[].endpoints[].no_record
        default: *none
        en: "Template of the response when the holder has no record."
        zh: "提供部门没有记录时的响应模板。"
      - key: systems[].endpoints[].error
        default: *none
        en: "Template of the response to a denial or an error."
        zh: "被拒绝或出错时的响应模板。"
      - key: systems[].endpoints[].error_at
        default: *none
        en: "Path of the value by which the caller recognises the `error` template."
        zh: "调用方据以识别 `error` 模板的值所在的路径。"
      - key: systems[].endpoints[].encoding
        default: {en: "`utf-8`", zh: "`utf-8`"}
        en: "Character encoding of the templates' messages: `utf-8`, `gbk` or `gb18030`."
        zh: "模板报文的字符编码：`utf-8`、`gbk` 或 `gb18030`。"

  - title: {en: Sources, zh: 数据源}
    keys:
      - key: sources
        default: *none
        en: "The department's [data sources](../integrate/sources.md), by name. Each has exactly one of `database`, \
          `service` and `tables`. Apply changes with `xinqiao source reload`."
        zh: "本部门的[数据源](../integrate/sources.zh-CN.md)，以名称为键。`database`、`service`、`tables` 三选一。修\
          改后运行 `xinqiao source reload`。"
      - key: sources.*.within
        default: {en: "`5s`", zh: "`5s`"}
        en: Timeout of a lookup, including queueing. At most `10s`.
        zh: 单次查询的超时时间，含排队时间，最长 `10s`。
      - key: sources.*.database
        default: *none
        en: A PostgreSQL, MariaDB, openGauss, Oracle or SQL Server database.
        zh: PostgreSQL、MariaDB、openGauss、Oracle 或 SQL Server 数据库。
      - key: sources.*.service
        default: *none
        en: A JSON, XML or SOAP [service](../integrate/services.md).
        zh: JSON、XML 或 SOAP [服务](../integrate/services.zh-CN.md)。
      - key: sources.*.tables
        default: *none
        en: A directory of exported CSV files or workbooks.
        zh: 存放导出的 CSV 文件或工作簿的目录。

  - title: {en: Database sources, zh: 数据库数据源}
    prefixes: ["sources.*.database"]
    keys:
      - key: url_file
        default: *required
        en: "File with the URL `postgres://ROLE:PASSWORD@HOST/NAME`, or the same with `mariadb://`, `mysql://`, \
          `opengauss://`, `oracle://` or `sqlserver://`."
        zh: "连接 URL 所在的文件，形如 `postgres://ROLE:PASSWORD@HOST/NAME`，也可用 `mariadb://`、`mysql://`、\
          `opengauss://`、`oracle://` 或 `sqlserver://`。"
      - key: replica
        default: *none
        en: "`no` declares that the database is not a replica, if the node's account cannot check that."
        zh: 节点的账号无法检查时，设为 `no` 声明该数据库不是从库。
      - key: row_security
        default: *none
        en: "`absent` declares that no policy hides rows from the node, if its account cannot check that."
        zh: 节点的账号无法检查时，设为 `absent` 声明没有策略对节点隐藏行。
      - key: masking
        default: *none
        en: "`absent` declares that no policy masks values for the node, if its account cannot check that."
        zh: 节点的账号无法检查时，设为 `absent` 声明节点读到的值都未经脱敏。
      - key: row_limit
        default: *none
        en: "`absent` declares that nothing limits the rows of a result, if the node's account cannot check that."
        zh: 节点的账号无法检查时，设为 `absent` 声明结果行数不受限制。
      - key: queries
        default: *required
        en: Queries, by catalogue item.
        zh: 各目录项的查询。
      - key: queries.*.sql
        default: *required
        en: "SELECT that returns `subject_id` and all fields of one subject. The identifier is `$1` in PostgreSQL and \
          openGauss, `?` in MariaDB, `:1` in Oracle and `@p1` in SQL Server. An item about rolls has only `scan`."
        zh: "返回一名当事人的 `subject_id` 和全部字段的 SELECT 语句。身份号码参数在 PostgreSQL 和 openGauss 中为 `$1`，\
          在 MariaDB 中为 `?`，在 Oracle 中为 `:1`，在 SQL Server 中为 `@p1`。数据比对目录项只写 `scan`。"
      - key: queries.*.scan
        default: {en: "derived from `sql`", zh: "由 `sql` 推导"}
        en: SELECT of the same columns, and any others, for all rows; run hourly, and for each match.
          With `state` it can be `none`.
        zh: 返回全部行相同列（可含其他列）的 SELECT 语句，每小时及每次比对时执行。配置了 `state` 时可以设为 `none`。
      - key: queries.*.state
        default: *none
        en: SELECT of one row about the last load, with any of the columns `ready`, `as_of` and `row_count`.
        zh: 返回一行装载状态的 SELECT 语句，可含 `ready`、`as_of` 和 `row_count` 列。
      - key: queries.*.stored_rows
        default: {en: "`false`", zh: "`false`"}
        en: Declares that no column is a total, so a single row is also served while other rows are missing.
        zh: 声明各列都不是汇总值，因此其他行缺失时也提供单条记录。
      - key: queries.*.never_reloaded
        default: {en: "`false`", zh: "`false`"}
        en: Declares that the query's tables are never emptied and loaded again. An item needs this, `stored_rows` or `state`.
        zh: 声明查询的各表从不清空后重新装载。每个目录项须设置此项、`stored_rows` 或 `state`。
      - key: queries.*.row_security
        default: *none
        en: With `intended`, row-level security may hide rows. Otherwise such a query fails.
        zh: 设为 `intended` 时允许行级安全策略隐藏部分行，否则这类查询失败。
      - key: queries.*.masking
        default: *none
        en: With `intended`, the item has its values as the database masks them.
        zh: 设为 `intended` 时，该目录项提供数据库脱敏后的值。
      - key: queries.*.warnings
        default: *none
        en: "`harmless` declares that the server's warnings that the node cannot judge drop no row and change no value."
        zh: 设为 `harmless` 声明节点无法判断的服务器警告不会导致漏行或改值。

  - title: {en: Service sources, zh: 服务数据源}
    prefixes: ["sources.*.service"]
    keys:
      - key: url
        default: *required
        en: HTTPS base URL.
        zh: HTTPS 基础地址。
      - key: ca
        default: {en: required for HTTPS, zh: HTTPS 必填}
        en: CA certificate that verifies the service, PEM.
        zh: 用于验证该服务的 CA 证书，PEM 格式。
      - key: plain_http
        default: {en: "`false`", zh: "`false`"}
        en: Permit an unencrypted `http://` URL.
        zh: 允许不加密的 `http://` 地址。
      - key: token_file
        default: *none
        en: File with a bearer token for the service.
        zh: 访问该服务的令牌文件。
      - key: cert
        default: *none
        en: TLS client certificate, PEM.
        zh: TLS 客户端证书，PEM 格式。
      - key: key
        default: *none
        en: Private key of that certificate, PEM.
        zh: 该证书的私钥，PEM 格式。
      - key: secrets
        default: *none
        en: Values of `{secret.NAME}`, by name.
        zh: "`{secret.NAME}` 的取值，以名称为键。"
      - key: secrets.*.file
        default: *required
        en: File with one line.
        zh: 仅含一行内容的文件。
      - key: headers
        default: *none
        en: Headers of every request.
        zh: 每个请求都带的请求头。
      - key: encoding
        default: {en: "`utf-8`, or as a response declares", zh: "`utf-8`，或按响应的声明"}
        en: "`gbk` or `gb18030`, for requests and responses."
        zh: 请求和响应的编码：`gbk` 或 `gb18030`。
      - key: gateway
        default: *none
        en: Sign requests for an API gateway.
        zh: 按 API 网关的要求对请求签名。
      - key: gateway.scheme
        default: *required
        en: "`national` (government service platform), `national-sharing` (sharing and exchange platform), `x-tif` or `zhejiang-irs`."
        zh: "`national`（国家政务服务平台）、`national-sharing`（国家数据共享交换平台）、`x-tif` 或 `zhejiang-irs`。"
      - key: gateway.id
        default: *required
        en: Requester ID, PaaS ID or access key.
        zh: 请求者标识、PaaS ID 或访问密钥标识。
      - key: gateway.secret_file
        default: {en: "required without `login`", zh: "无 `login` 时必填"}
        en: File with the secret or token. Without it, the login's token is the secret. `national-sharing` always needs it, for the authorisation code.
        zh: 密钥或令牌文件。未设置时以登录所得的令牌为密钥。`national-sharing` 必填，存放授权码。
      - key: gateway.service_id
        default: *none
        en: Interface ID. Required for `national` and `national-sharing`, optional for `x-tif`.
        zh: 接口标识。`national` 和 `national-sharing` 必填，`x-tif` 选填。
      - key: gateway.lower_case
        default: {en: "`false`", zh: "`false`"}
        en: Write the `x-tif` signature in lower case.
        zh: "`x-tif` 签名使用小写。"
      - key: login
        default: *none
        en: The request that gets a token, which the node caches and renews. With the scheme `national-sharing`, all of its keys are optional.
        zh: 换取令牌的请求。节点缓存令牌并自动续期。使用 `national-sharing` 时，其下各项均为选填。
      - key: login.url
        default: *none
        en: Replaces the service's `url`.
        zh: 代替服务的 `url`。
      - key: login.path
        default: *required
        en: Path and query.
        zh: 路径和查询串。
      - key: login.body
        default: *none
        en: A JSON or XML body.
        zh: JSON 或 XML 请求体。
      - key: login.form
        default: *none
        en: Form fields.
        zh: 表单字段。
      - key: login.method
        default: *none
        en: GET, POST or PUT. Without it, POST with a body or form, and otherwise GET.
        zh: GET、POST 或 PUT。未设置时，有请求体或表单用 POST，否则用 GET。
      - key: login.headers
        default: *none
        en: Further headers.
        zh: 附加的请求头。
      - key: login.embed
        default: *none
        en: Templates for `{embed.NAME}`.
        zh: 供 `{embed.NAME}` 使用的模板。
      - key: login.found
        default: *none
        en: Paths and values that only a successful login has.
        zh: 只有登录成功时才有的路径及取值。
      - key: login.token
        default: *required
        en: Path of the token.
        zh: 令牌的路径。
      - key: login.expires_in
        default: *none
        en: Path of its lifetime in seconds.
        zh: 令牌有效秒数的路径。
      - key: login.expires_at
        default: *none
        en: Path of its expiry.
        zh: 令牌到期时间的路径。
      - key: login.lifetime
        default: *none
        en: Its lifetime if the response has neither. One of the three is required.
        zh: 响应中两者都没有时的有效期。三者至少设置一个。
      - key: login.refused
        default: *none
        en: Responses that refuse a token, each as paths and values.
        zh: 表示令牌被拒绝的响应，每种写成路径及取值。
      - key: login.refuses_by_status
        default: {en: "`false`", zh: "`false`"}
        en: Declares that the service never refuses a token with status 200, so "no record" needs no success code.
        zh: 声明该服务从不以状态码 200 拒绝令牌，因此“无记录”不需要成功码。
      - key: login.unavailable
        default: *none
        en: Responses of the login that report an outage, each as paths and values.
        zh: 登录接口表示停机的响应，每种写成路径及取值。
      - key: login.rejected_status
        default: *none
        en: Statuses with which the login rejects a password without saying so.
        zh: 登录接口拒绝口令而不作说明时的状态码。
      - key: signatures
        default: *none
        en: Values for `{signature.NAME}`, by name.
        zh: 供 `{signature.NAME}` 使用的值，以名称为键。
      - key: signatures.*.text
        default: *required
        en: The text, with placeholders.
        zh: 待签名的文本，可含占位符。
      - key: signatures.*.hash
        default: *required
        en: One of `md5`, `sha256`, `sm3` and `none`.
        zh: 取 `md5`、`sha256`、`sm3` 或 `none`。
      - key: signatures.*.key
        default: *none
        en: An HMAC key, with placeholders.
        zh: HMAC 密钥，可含占位符。
      - key: signatures.*.encoding
        default: {en: "`hex`", zh: "`hex`"}
        en: One of `hex`, `HEX` and `base64`.
        zh: 取 `hex`、`HEX` 或 `base64`。
      - key: none
        default: {en: required here or in each item, zh: 此处或各目录项中必填}
        en: Paths and values that identify a "no record" response (status 200 or 404). No error may match.
        zh: 用于识别“无记录”响应（状态码 200 或 404）的路径及取值，不得与错误响应匹配。
      - key: found
        default: *none
        en: Paths and values that every response with a record must have.
        zh: 有记录的响应必须具备的路径及取值。
      - key: items
        default: *required
        en: Requests, by catalogue item.
        zh: 各目录项的请求。
      - key: items.*.path
        default: *required
        en: Path below the base URL. `{subject}` is replaced by the identifier.
        zh: 基础地址之后的路径，其中 `{subject}` 替换为身份号码。
      - key: items.*.body
        default: *none
        en: JSON or XML template. Put `{subject}` here to keep it out of access logs.
        zh: JSON 或 XML 模板。将 `{subject}` 放在此处，可避免号码进入访问日志。
      - key: items.*.form
        default: *none
        en: Fields of a URL-encoded form, instead of `body`.
        zh: URL 编码表单的字段，与 `body` 二选一。
      - key: items.*.method
        default: {en: "`POST` with a body or form, else `GET`", zh: 有请求体或表单时为 `POST`，否则为 `GET`}
        en: "`GET`, `POST` or `PUT`."
        zh: "`GET`、`POST` 或 `PUT`。"
      - key: items.*.headers
        default: *none
        en: Further headers.
        zh: 附加的请求头。
      - key: items.*.embed
        default: *none
        en: JSON or XML templates of `{embed.NAME}`, by name.
        zh: "`{embed.NAME}` 的 JSON 或 XML 模板，以名称为键。"
      - key: items.*.paging
        default: *none
        en: How rows are divided into pages. Needs `total` or `last`.
        zh: 分页方式，须设置 `total` 或 `last`。
      - key: items.*.paging.total
        default: *none
        en: Path to the number of rows on all pages.
        zh: 总行数的路径。
      - key: items.*.paging.last
        default: *none
        en: Paths and values that only the last page has.
        zh: 仅末页具备的路径及取值。
      - key: items.*.paging.first
        default: *none
        en: Number of the first page. Required with `{page.number}`.
        zh: 首页的页码，使用 `{page.number}` 时必填。
      - key: items.*.paging.cursor
        default: *none
        en: Path to the next `{page.cursor}`.
        zh: 下一页 `{page.cursor}` 的路径。
      - key: items.*.never_pages
        default: {en: "`false`", zh: "`false`"}
        en: Declares that one response has all rows of a subject. A list needs this or `paging`.
        zh: 声明一个响应包含当事人的全部行。列表须设置此项或 `paging`。
      - key: items.*.none
        default: {en: "the service's", zh: 同服务的设置}
        en: "`none` for this item."
        zh: 本目录项的 `none`。
      - key: items.*.found
        default: {en: "the service's", zh: 同服务的设置}
        en: "`found` for this item."
        zh: 本目录项的 `found`。
      - key: items.*.wrong_name
        default: *none
        en: Paths and values of the response to a wrong `{subject.name}`.
        zh: "`{subject.name}` 不符时响应具备的路径及取值。"
      - key: items.*.record
        default: {en: whole response, zh: 整个响应}
        en: Path to the record, or to a list of the subject's rows.
        zh: 指向记录（或当事人各行的列表）的路径。
      - key: items.*.subject
        default: {en: required unless omitted, zh: 响应含号码时必填}
        en: Path to the identifier, within the record.
        zh: 身份号码在记录中的路径。
      - key: items.*.subject_omitted
        default: {en: "`false`", zh: "`false`"}
        en: Responses do not repeat the identifier.
        zh: 响应中不含身份号码。
      - key: items.*.fields
        default: *required
        en: Path to each field of the item, within the record.
        zh: 目录项各字段在记录中的路径。
      - key: items.*.ignore
        default: *none
        en: Paths to ignore, or `*` for all. Any other unmapped field is an error.
        zh: 要忽略的字段的路径，`*` 表示全部。出现其他未映射的字段即报错。
      - key: items.*.optional
        default: *none
        en: Fields that the service leaves out when they have no value.
        zh: 无值时被服务省略的字段。
      - key: items.*.as_of
        default: *none
        en: Path of the data's time in every response.
        zh: 每个响应中数据时间的路径。
      - key: items.*.milliseconds
        default: *none
        en: Date fields that are sent as Unix time in milliseconds.
        zh: 以 Unix 毫秒时间戳返回的日期字段。

  - title: {en: File sources, zh: 文件数据源}
    prefixes: ["sources.*.tables"]
    keys:
      - key: dir
        default: *required
        en: Directory of the exports. Each file needs its SM3 hash in `FILE.sm3`, written last.
        zh: 导出目录。每个文件写完后，须将其 SM3 杂凑值写入 `FILE.sm3`。
      - key: items
        default: *required
        en: Files, by catalogue item.
        zh: 各目录项的文件。
      - key: items.*.file
        default: *required
        en: CSV or `.xlsx` file in that directory.
        zh: 该目录中的 CSV 或 `.xlsx` 文件。
      - key: items.*.encoding
        default: {en: detected, zh: 自动识别}
        en: "Text encoding: `utf-8`, `utf-16` or `gb18030`, which includes GBK."
        zh: 文本编码：`utf-8`、`utf-16` 或 `gb18030`（兼容 GBK）。
      - key: items.*.sheet
        default: {en: the only one with data, zh: 唯一有数据的工作表}
        en: Worksheet to read.
        zh: 要读取的工作表。
      - key: items.*.subject
        default: *required
        en: Column of the identifier.
        zh: 身份号码所在的列。
      - key: items.*.fields
        default: *required
        en: Column of each field of the item. Other columns are ignored.
        zh: 目录项各字段所在的列，其余列忽略。

  - title: {en: Item options for all sources, zh: 各类数据源通用的目录项选项}
    prefixes: ["sources.*.database.queries.*", "sources.*.service.items.*", "sources.*.tables.items.*"]
    keys:
      - key: about
        default: *required
        en: "Kind of subject: `person`, `organisation`, `area` for a [table](../integrate/tables.md), or `roll` for a
          [match](../integrate/matches.md)."
        zh: 当事人类型：`person`、`organisation`；[数据表](../integrate/tables.zh-CN.md)写 `area`；[数据比对](../integrate/matches.zh-CN.md)写 `roll`。
      - key: codes
        default: *none
        en: Maps stored values to shared values, by field. See [data quality](../integrate/data-quality.md).
        zh: 按字段将存储值映射为共享值，见[数据质量](../integrate/data-quality.zh-CN.md)。
      - key: date_order
        default: *none
        en: Either `dmy` or `mdy`. Without it, an ambiguous date such as 03/04/2017 is a bad cell.
        zh: 取 `dmy` 或 `mdy`。不配置时，03/04/2017 等有歧义的日期视为异常单元格。
      - key: zone
        default: {en: "`Asia/Shanghai`", zh: "`Asia/Shanghai`"}
        en: Time zone of the source, as a name or an offset such as `+08:00`.
        zh: 数据源的时区，可写名称或 `+08:00` 形式的偏移量。
      - key: other_subjects
        default: *none
        en: Further columns, or a service's paths, whose identifiers a row is also about.
        zh: 同样标识当事人的其他列（服务为路径）。
      - key: other_names
        default: *none
        en: For a match, the column with the names of each of `other_subjects`, if the titles do not show it.
        zh: 用于数据比对：从列名看不出时，指明 `other_subjects` 各列对应的姓名列。
      - key: not_subjects
        default: *none
        en: Columns with identifiers that a row is not about, such as an agent's.
        zh: 含有证件号码但不是当事人的列，如代理人。
      - key: continuation_rows
        default: {en: "`false`", zh: "`false`"}
        en: An export's row with a blank identifier or a ditto mark belongs to the subject above.
        zh: 导出文件中号码为空或为“同上”的行属于上一行的当事人。
      - key: concurrency
        default: *none
        en: Bounds on the item's lookups; see [concurrency](../integrate/sources.md#concurrency).
        zh: 该目录项的查询并发上限，见[并发](../integrate/sources.zh-CN.md#并发)。
      - key: concurrency.running
        default: {en: "`4`", zh: "`4`"}
        en: Lookups that the source gets at once, from 1 to 256.
        zh: 同时发往数据源的查询数，取 1 至 256。
      - key: concurrency.waiting
        default: {en: "128, or three times `running` if that is more", zh: "128 与 `running` 的三倍中的较大者"}
        en: Further lookups that may wait, from 0 to 4,096.
        zh: 另可排队的查询数，取 0 至 4,096。
      - key: concurrency.per_requester
        default: {en: half of both together, zh: 两者之和的一半}
        en: Running and waiting lookups of one department, from 1 to their sum.
        zh: 一个部门执行中和排队的查询数，取 1 至两者之和。
      - key: contract
        default: *none
        en: What the data means; see [data contracts](../integrate/completeness.md#data-contracts).
        zh: 数据的含义，见[数据契约](../integrate/completeness.zh-CN.md#数据契约)。
      - key: contract.strict
        default: {en: "`false`", zh: "`false`"}
        en: Has the effect of `confirmed` on the `subject` column, and no other.
        zh: 相当于为 `subject` 列设置 `confirmed`，此外没有作用。
      - key: contract.sheets
        default: *none
        en: Further sheets that are read, and must be present.
        zh: 一并读取且必须存在的其他工作表。
      - key: contract.ignored_sheets
        default: *none
        en: Sheets that are no part of the register.
        zh: 不属于本数据的工作表。
      - key: contract.max_age_days
        default: {en: "[by update frequency](../integrate/completeness.md#old-data)", zh: "[按更新频率](../integrate/completeness.zh-CN.md#过旧的数据)"}
        en: Older data is not served.
        zh: 超过该天数的数据不再提供。
      - key: contract.columns
        default: *none
        en: By the column's name, or a service's path.
        zh: 以列名（服务为路径）为键。
      - key: contract.columns.*.in_force
        default: *none
        en: Values with which a row counts. Others make it doubtful.
        zh: 计入的行的取值，其他取值存疑。
      - key: contract.columns.*.not_in_force
        default: *none
        en: Values with which a row does not count.
        zh: 不计入的行的取值。
      - key: contract.columns.*.household_in_force
        default: *none
        en: Values that do not end the other rows of their household.
        zh: 不影响同户其他行的取值。
      - key: contract.columns.*.household_not_in_force
        default: *none
        en: Values with which no row of the household counts.
        zh: 表示整户都不计入的取值。
      - key: contract.columns.*.confirmed
        default: {en: "`false`", zh: "`false`"}
        en: The owner has said which rows count, or has chosen this column as the subject.
        zh: 业务负责人已说明哪些行计入，或已选定该列为当事人列。
      - key: contract.columns.*.no_value
        default: *none
        en: Stand-ins for an empty cell.
        zh: 表示无值的取值。
      - key: contract.columns.*.no_end
        default: *none
        en: Stand-ins for a date without end.
        zh: 表示长期的取值。
      - key: contract.columns.*.real_values
        default: *none
        en: Values that only look like a stand-in or a cancellation.
        zh: 只是看似无值或注销的取值。
      - key: contract.columns.*.unconfirmed
        default: *none
        en: Values that are doubtful until the owner decides.
        zh: 负责人确认之前存疑的取值。
      - key: contract.columns.*.groups
        default: *none
        en: Values that must have rows in every load.
        zh: 每次装载都必须有的分组。
      - key: contract.columns.*.months
        default: *none
        en: Consecutive months, up to the latest, that must have rows.
        zh: 截至最新月份必须连续有数据的月数。
      - key: contract.columns.*.reader_decides
        default: {en: "`false`", zh: "`false`"}
        en: Only raises an open question. List the column's values instead.
        zh: 只会产生待答问题。请改为列出该列的取值。
      - key: contract.columns.*.allow_empty
        default: {en: "`false`", zh: "`false`"}
        en: In a parameter's column, a [period with few or no rows](../integrate/lists.md#periods-that-the-data-lacks) is complete.
        zh: 在请求参数对应的列中，[行数很少或没有行的期间](../integrate/lists.zh-CN.md#数据未覆盖的期间)也是完整的。
      - key: contract.columns.*.varies
        default: {en: "`false`", zh: "`false`"}
        en: Do not compare the column between loads.
        zh: 该列不参与各次装载之间的比对。
      - key: max_shrink_percent
        default: {en: "`10`", zh: "`10`"}
        en: Share of its rows that a source may lose over any number of loads before it is held.
        zh: 累计允许减少的行数百分比，超过则暂扣。
      - key: allow_empty
        default: {en: "`false`", zh: "`false`"}
        en: Let a source without rows return "no record".
        zh: 允许没有任何数据行的数据源返回“无记录”。
      - key: max_unidentified_percent
        default: {en: "`0`", zh: "`0`"}
        en: Accepted percentage of [rows without a usable number](../integrate/completeness.md#rows-without-a-number). Only requests with another name get "no record".
        zh: 认可的[没有可用号码的行](../integrate/completeness.zh-CN.md#没有号码的行)所占百分比。只有附带其他姓名的请求才会得到“无记录”。
      - key: max_nobodys_percent
        default: {en: "`0`", zh: "`0`"}
        en: Percentage of such rows that the owner declares to be nobody's. Requests then need no name.
        zh: 业务负责人声明与任何当事人都无关的此类行所占百分比。此时请求不必附带姓名。
      - key: documents
        default: *none
        en: How the source identifies people without a citizen number. Without it, requests about them are denied.
        zh: 数据源如何识别没有公民身份号码的人。不配置时，对这些人的查询一律拒绝。
      - key: documents.column
        default: *none
        en: An export's column with the type of document. See [identity documents](../integrate/subjects.md).
        zh: 导出文件中的证件类型列，见[身份证件](../integrate/subjects.zh-CN.md)。
      - key: documents.country
        default: *none
        en: An export's column with a passport's issuing country. Without it, the export holds no passports.
        zh: 导出文件中的护照签发国列。不配置时，该文件不提供持护照者的记录。
      - key: documents.codes
        default: *none
        en: Maps the values of the type column to `citizen` or the name of a document.
        zh: 将证件类型列的取值映射为 `citizen` 或证件名称。
      - key: documents.keys
        default: {en: "`false`", zh: "`false`"}
        en: The database or service takes and returns identifiers such as `passport:FRA:12AB34567`.
        zh: 数据库或服务接受并返回 `passport:FRA:12AB34567` 形式的标识。
