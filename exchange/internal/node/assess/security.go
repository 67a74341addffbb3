package assess

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/supply/source/department"
)

func keyPlace(use string, inDevice bool) admin.Finding {
	if inDevice {
		return met("现行证书的 SM2 " + use + "私钥在 SDF 密码设备内")
	}
	return notMet("现行证书的 SM2 "+use+"私钥保存在软件密钥库中", "将密钥迁入经认证的密码设备并换发证书"+see("operate/devices"))
}

func (f Facts) masterKeys() admin.Finding {
	if f.Status.Custody.MastersWrapped {
		return operator("主密钥由 SDF 密码设备封装，使用时解封到密钥代理的内存中，SM4 运算仍由软件完成", "请测评机构确认该方式是否可接受")
	}
	return notMet("主密钥保存在软件密钥库中，仅由口令保护", "用密码设备封装密钥库"+see("operate/devices"))
}

func (f Facts) nodeChannel() admin.Finding {
	if f.Config.Channel == "tls13" {
		return notMet("节点间通道为 TLS 1.3，以自行设计的方式绑定 SM2 身份，传输加密不使用商用密码算法", "所有节点改用 channel: gmtls")
	}
	return met("节点间通道为 TLCP（ECC_SM4_CBC_SM3），以 SM2 双证书双向鉴别")
}

func (f Facts) webTLS() string {
	return "接口和控制台使用 TLS " + cmp.Or(f.Config.Web.MinTLS, "1.3") + " 及以上"
}

// gateway is never met: the node cannot tell a certified gateway from nginx.
func (f Facts) gateway() admin.Finding {
	if len(f.Config.TrustedProxies) == 0 {
		return notMet("未配置网关，而接口、控制台和群众门户只支持普通 TLS，不支持 TLCP",
			"部署经认证的国密网关并配置 trusted_proxies"+see("operate/gateway"))
	}
	return operator("已信任网关 "+strings.Join(f.Config.TrustedProxies, "、")+"；节点无法判断其是否使用 TLCP，网关到节点仍为普通 TLS",
		"提供网关的认证证书和 TLCP 抓包记录，并用防火墙禁止绕过网关")
}

func (f Facts) sourcesWhere(match func(department.Config) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.Sources)), func(n string) bool { return !match(f.Sources[n]) })
}

func (f Facts) encryptedLinks() admin.Finding {
	plain := f.sourcesWhere(department.Config.AllowsPlaintext)
	if s := f.Status.Syslog; s != nil && !s.TLS {
		plain = append(plain, "日志平台 "+s.Address)
	}
	return none(plain, "没有允许明文传输的数据源或日志平台", "以下连接允许明文传输", "为这些连接启用 TLS，去掉 plain_http 和 sslmode=disable")
}

// outgoingLinks covers the connections that the node opens itself, which no gateway in front of it protects.
func (f Facts) outgoingLinks() admin.Finding {
	if plain := f.encryptedLinks(); plain.Verdict != admin.Met {
		return plain
	}
	return outside("节点连接数据源、回调地址和日志平台时不支持 TLCP", "此类连接跨越安全域的，用国密 VPN 保护")
}

func (f Facts) exports() admin.Finding {
	names := f.sourcesWhere(func(c department.Config) bool { return c.Tables != nil })
	if len(names) == 0 {
		return met("未使用导出文件作为数据源")
	}
	return operator("以下数据源的导出文件不由节点加密："+strings.Join(names, "、"), "将其目录置于加密存储上，并限制读写权限")
}

func (f Facts) systemsWhere(match func(admin.Caller) bool) (names []string) {
	for _, s := range f.Systems {
		if match(s) {
			names = append(names, s.Name)
		}
	}
	return names
}

func (f Facts) signedSystems() admin.Finding {
	return none(f.systemsWhere(func(s admin.Caller) bool { return (s.Token || !s.Signature) && f.Now.Before(s.Ends) }),
		"所有业务系统都必须用 SM2 对请求签名", "以下业务系统无须 SM2 签名即可调用", "为其配置 key 和 signed: true"+see("integrate/systems"))
}

func (f Facts) expiredSystems() admin.Finding {
	return none(f.systemsWhere(func(s admin.Caller) bool { return !f.Now.Before(s.Ends) }),
		fmt.Sprintf("%d 个业务系统的凭据均在有效期内", len(f.Systems)), "以下业务系统已过期停用，但仍在配置中", "续期或删除"+see("integrate/systems"))
}

func (f Facts) administrators(roles ...exchange.AdminRole) admin.Finding {
	names := map[exchange.AdminRole]string{exchange.SystemAdmin: "系统管理员", exchange.SecurityAdmin: "安全管理员",
		exchange.AuditAdmin: "审计管理员", exchange.OwnerAdmin: "业务负责人"}
	var filled, vacant []string
	for _, role := range roles {
		serves := func(a exchange.Administrator) bool { return a.Role == role && a.SignsAt(f.Now) }
		if slices.ContainsFunc(f.Member.Administrators, serves) {
			filled = append(filled, names[role])
		} else {
			vacant = append(vacant, names[role])
		}
	}
	return none(vacant, "台账登记有在任的"+strings.Join(filled, "、")+"，一把密钥只对应一个角色", "以下岗位空缺",
		"请共享主管部门登记管理员"+see("operate/members"))
}

func loginKeys() admin.Finding {
	return lacking("工作人员以 SM2 挑战应答登录，但私钥是可复制的文件，不支持 UKey", "在网关或堡垒机上增加 UKey 认证，作为补偿措施")
}

func (f Facts) systemList() admin.Finding {
	if f.SystemList.Version == 0 || f.SystemList.Invalid != "" {
		return notMet("业务系统清单没有有效签名，只是其变更记入台账",
			"请业务负责人和安全管理员运行 xinqiao system sign 并发布"+see("integrate/systems"))
	}
	return met(fmt.Sprintf("业务系统清单第 %d 版由两位管理员以 SM2 签署，运维人员单独只能移除系统或缩小其权限", f.SystemList.Version))
}

func (f Facts) recordRollback() admin.Finding {
	switch {
	case f.Vault.Faulty():
		return notMet("内置数据源未通过核对：有记录被删除、改动、换回旧版本或无法读取", "运行 xinqiao doctor 并修复"+see("operate/backup"))
	case f.Vault.Checked.IsZero():
		return operator("节点启动后对内置数据源的核对尚未完成", "稍后重新自查")
	}
	return met(fmt.Sprintf("本地记录被改动可由 SM4-GCM 发现；内置数据源的 %d 条记录于 %s 核对时与版本清单一致，被删除或换回旧版本的记录不予提供",
		f.Vault.Records, f.Vault.Checked.In(exchange.Zone()).Format(time.DateTime)))
}

func (f Facts) population() admin.Finding {
	if f.Config.Population == exchange.Real {
		return met("节点按正式环境配置")
	}
	return operator("节点是只接受虚构人员的演示或试用环境", "正式环境须另行生成全部密钥和令牌，并重新自查")
}
