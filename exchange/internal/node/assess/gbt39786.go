package assess

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// cryptography returns the clauses of GB/T 39786 (密评). Whether products are certified has its own clause.
func (f Facts) cryptography() []admin.Clause {
	signKey := keyPlace("签名", f.Status.Custody.SignInDevice)
	encKey := keyPlace("加密", f.Status.Custody.EncInDevice)
	channel, gateway, outgoing := f.nodeChannel(), f.gateway(), f.outgoingLinks()
	return []admin.Clause{
		clause("5", "通用要求：算法和技术合规", channel, gateway,
			outside("业务数据使用 SM2、SM3、SM4；数字信封为自定义格式，口令派生使用 Argon2id，事件推送使用 HMAC-SHA256",
				"在密码应用方案中如实说明"+see("reference/cryptography"))),
		clause("8.1", "物理和环境安全", outside("节点无法观测机房", "提供门禁身份鉴别、门禁记录和视频记录的密码应用证据")),
		clause("8.2 a)", "网络和通信：身份鉴别", channel, signKey, gateway),
		clause("8.2 b)", "网络和通信：数据完整性", channel, gateway, outgoing),
		clause("8.2 c)", "网络和通信：重要数据机密性", channel, encKey, gateway, outgoing),
		clause("8.2 d)", "网络和通信：边界访问控制信息完整性", builtIn("成员名单和节点地址由共享主管部门以 SM2 签名"),
			outside("节点无法观测防火墙和网关的规则", "由边界设备保护其访问控制列表")),
		clause("8.2 e)", "网络和通信：安全接入认证", outside("节点只接纳台账上的成员节点，不负责终端入网", "需要时部署网络准入设备")),
		clause("8.3 a) b)", "设备和计算：身份鉴别、远程管理通道",
			outside("能以服务账户登录主机的人即可通过本地套接字管理节点", "经支持商用密码的堡垒机或 VPN 登录主机")),
		clause("8.3 c) d)", "设备和计算：访问控制信息和安全标记完整性", outside("节点无法观测操作系统的权限数据", "由操作系统或主机加固产品保护")),
		clause("8.3 e)", "设备和计算：日志记录完整性", f.ledger(), signKey, f.syslog(),
			outside("登录记录和主机日志不在台账中，节点无法发现其被删除", "由日志平台用密码技术保护")),
		clause("8.3 f)", "设备和计算：可执行程序完整性和来源真实性",
			outside("发布包的校验和可用 SM2 签名，节点启动时不验证自身", "安装前验签并留存记录"+see("operate/install"))),
		clause("8.4 a)", "应用和数据：身份鉴别", f.signedSystems(), loginKeys()),
		clause("8.4 b)", "应用和数据：访问控制信息完整性", builtIn("规则和人员名册经两名管理员以 SM2 签名后记入台账"), f.systemList()),
		clause("8.4 c)", "应用和数据：安全标记完整性", builtIn("数据分级写在目录中，目录经本部门签名后记入台账"), signKey),
		clause("8.4 d)", "应用和数据：传输机密性", builtIn("部门间的响应以 SM2 和 SM4-GCM 端到端加密"), encKey, gateway),
		clause("8.4 e)", "应用和数据：存储机密性", builtIn("内置数据源、访问明细和备份以 SM4-GCM 加密"), encKey, f.masterKeys(), f.exports()),
		clause("8.4 f)", "应用和数据：传输完整性", builtIn("部门间的请求和响应均有 SM2 签名"), signKey, gateway),
		clause("8.4 g)", "应用和数据：存储完整性", f.ledger(), f.masterKeys(), f.recordRollback()),
		clause("8.4 h)", "应用和数据：不可否认性", builtIn("需求部门签署请求，提供部门签署响应和台账记录，证据可离线验证"), f.ledger(), signKey),
		clause("8.2–8.4", "密码服务合规",
			outside("节点证书由本交换网络自建的 CA 签发", "选用获许可的电子认证服务机构已认证的密钥，并向测评机构说明"+see("operate/keys"))),
		clause("8.2–8.4", "密码产品达到 GB/T 37092 二级", signKey, encKey,
			lacking("SM3、SM4、验签、随机数和 TLCP 由未经认证的软件实现", "与测评机构商定补偿措施，如国密 VPN 和存储加密产品"),
			outside("节点无法核实密码设备和网关是否通过认证", "提供商用密码产品认证证书")),
		clause("8.5", "管理制度", f.expiries(), outside("节点无法观测制度", "制定密钥管理规则和操作规程，留存执行记录")),
		clause("8.6", "人员管理", f.administrators(exchange.SystemAdmin, exchange.SecurityAdmin, exchange.AuditAdmin),
			outside("节点无法判断各密钥是否由不同的人持有", "设置密钥管理、密码操作和密码审计岗位，开展培训和考核")),
		clause("8.7", "建设运行", outside("节点无法观测评估情况", "编制密码应用方案，上线前及此后定期开展密评"+see("reference/cryptography"))),
		clause("8.8", "应急处置", outside("节点无法观测预案", "制定密钥泄露和密码设备故障的预案及上报流程"+see("operate/keys"))),
	}
}
