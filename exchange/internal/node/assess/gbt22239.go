package assess

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

// accessAndAudit returns the clauses of GB/T 22239 (等保) up to 8.1.4.6.
func (f Facts) accessAndAudit() []admin.Clause {
	return []admin.Clause{
		clause("8.1.1", "安全物理环境", outside("节点无法观测机房", "提供机房或政务云的测评材料")),
		clause("8.1.2.1", "网络架构", outside("节点无法观测网络", "划分安全区域，配备冗余线路和设备")),
		clause("8.1.2.2", "通信传输", met("节点间通道加密并双向鉴别，"+f.webTLS()), f.encryptedLinks()),
		clause("8.1.3", "安全区域边界", outside("节点无法观测边界设备", "只向成员开放节点间端口，部署入侵防范和边界审计")),
		clause("8.1.4.1 a)", "身份鉴别：唯一标识、定期更换", builtIn("管理员和业务系统各有唯一标识和凭据"), f.expiries(),
			outside("密钥文件的口令由持有人设置，节点无法检查", "规定口令强度和更换周期")),
		clause("8.1.4.1 b)", "身份鉴别：登录失败处理", builtIn("控制台按来源地址限制登录失败次数，会话闲置或超时后自动结束")),
		clause("8.1.4.1 c)", "身份鉴别：远程管理防窃听", met(f.webTLS()+"，登录时不传输口令和私钥")),
		clause("8.1.4.1 d)", "身份鉴别：两种以上鉴别技术", loginKeys()),
		clause("8.1.4.2 a) b)", "访问控制：分配权限、默认账户", builtIn("管理员按角色授权，业务系统按范围授权，没有默认账户"), f.population()),
		clause("8.1.4.2 c)", "访问控制：清理多余和过期账户", f.expiredSystems(), outside("节点不掌握人事变动", "人员离岗时停用其名册条目和密钥")),
		clause("8.1.4.2 d)", "访问控制：管理权限分离",
			f.administrators(exchange.SystemAdmin, exchange.SecurityAdmin, exchange.AuditAdmin),
			outside("本地管理套接字不区分角色，其操作记入审计", "限制能以服务账户登录主机的人员")),
		clause("8.1.4.2 e)", "访问控制：由授权主体配置策略", builtIn("规则经业务负责人和安全管理员签名后才生效"),
			f.administrators(exchange.OwnerAdmin, exchange.SecurityAdmin)),
		clause("8.1.4.2 f) g)", "访问控制：粒度和安全标记", builtIn("按经办人的角色、用途、字段和数据分级逐次判定，无规则即拒绝")),
		clause("8.1.4.3 a) b)", "安全审计：范围和内容", builtIn("数据访问、查阅、登录和管理操作均记录时间、用户、类型和结果"), f.ledger(),
			outside("不经节点执行的命令不留审计事件", "由堡垒机或主机审计记录")),
		clause("8.1.4.3 c)", "安全审计：保护和备份记录", f.ledger(), f.backup()),
		clause("8.1.4.3 d)", "安全审计：防止中断", builtIn("审计不能关闭，台账不可写时不提供数据")),
		clause("8.1.4.4", "入侵防范", builtIn("接口校验输入的格式和大小，异常访问产生预警"),
			outside("节点无法观测主机加固情况", "最小化安装，限制管理终端和 /metrics 的来源，及时修补漏洞")),
		clause("8.1.4.5", "恶意代码防范", outside("节点不扫描附件和主机", "在主机和业务系统上部署防恶意代码产品")),
		clause("8.1.4.6", "可信验证", outside("节点不使用可信根", "需要时由服务器和操作系统实现")),
	}
}

// dataAndOperations returns the remaining clauses of GB/T 22239.
func (f Facts) dataAndOperations() []admin.Clause {
	return []admin.Clause{
		clause("8.1.4.7 a)", "数据完整性：传输", builtIn("部门间的请求和响应均有 SM2 签名"), f.encryptedLinks()),
		clause("8.1.4.7 b)", "数据完整性：存储", f.ledger(), f.recordRollback(), f.systemList()),
		clause("8.1.4.8 a)", "数据保密性：传输", builtIn("部门间的响应端到端加密"), met(f.webTLS()), f.encryptedLinks()),
		clause("8.1.4.8 b)", "数据保密性：存储", builtIn("内置数据源、访问明细和备份加密存储，业务系统的令牌只保存杂凑值"), f.exports(),
			outside("HTTPS 私钥、口令文件和数据源凭据只靠文件权限保护", "将其置于加密存储上")),
		clause("8.1.4.9 a)", "数据备份恢复：本地备份与恢复", f.backup(), f.restoreTest()),
		clause("8.1.4.9 b)", "数据备份恢复：异地实时备份", builtIn("台账实时复制到每个成员节点"), f.standby(),
			outside("节点无法判断各主机是否位于异地", "将备用主机和部分成员节点部署在异地机房")),
		clause("8.1.4.9 c)", "数据备份恢复：热冗余", f.standby(), f.quorum()),
		clause("8.1.4.10", "剩余信息保护",
			lacking("已删除记录和已停用密钥的密文可能留在磁盘的空闲空间中", "使用加密存储，磁盘报废或转作他用前彻底清除")),
		clause("8.1.4.11 a)", "个人信息保护：限于必需", builtIn("只提供规则允许的字段，台账不含姓名和证件号码"),
			outside("字段是否必需取决于业务，访问明细须人工删除", "定期审查规则，删除超过保存期限的明细"+see("privacy/erasure"))),
		clause("8.1.4.11 b)", "个人信息保护：禁止未授权访问", builtIn("每次访问都须通过规则判定并记入台账"), f.ledger()),
		clause("8.1.5.1", "安全管理中心：系统管理", f.administrators(exchange.SystemAdmin)),
		clause("8.1.5.2", "安全管理中心：审计管理", f.administrators(exchange.AuditAdmin)),
		clause("8.1.5.3", "安全管理中心：安全管理", f.administrators(exchange.SecurityAdmin)),
		clause("8.1.5.4 c) f)", "集中管控：监测和报警",
			outside("节点提供指标和告警规则，无法判断是否有人值守", "接入 Prometheus 并安排值班"+see("operate/monitoring"))),
		clause("8.1.5.4 d)", "集中管控：汇总和留存审计数据", f.syslog(), builtIn("审计记录的保存期限不能配置为短于法定期限")),
		clause("8.1.6–8.1.9", "安全管理制度、机构、人员和建设", outside("节点无法观测管理工作", "完成定级备案、制度建设、代码审查和上线前的安全测试")),
		clause("8.1.10", "安全运维管理", f.restoreTest(), outside("节点无法观测运维制度", "制定变更、备份恢复和应急预案，并定期演练")),
	}
}
