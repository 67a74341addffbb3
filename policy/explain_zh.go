package policy

import "xinqiao/exchange"

func explainZH(code exchange.Code) explanation {
	switch code {
	case exchange.DenyNoRule:
		return explanation{"数据提供部门没有向本部门开放该目录项的规则。", "向提供部门提出共享申请，由其制定并发布规则。"}
	case exchange.DenyPurpose:
		return explanation{"规则不允许用于该用途。", "核对办件的用途；确需其他用途的，重新提出共享申请。"}
	case exchange.DenyMatter:
		return explanation{"规则不允许本部门在该政务服务事项中使用。", "核对事项编码；确需使用的，请提供部门在规则中增加该事项。"}
	case exchange.DenyField:
		return explanation{"规则不允许以该方式提供此数据项。", "去掉该数据项，或改用规则允许的方式（例如判断结果）。"}
	case exchange.DenyBasis:
		return explanation{"规则不接受这种合法性基础。", "改用规则列明的基础，例如请当事人作出同意。"}
	case exchange.DenyNoAuthority:
		return explanation{"请求没有指明适用于该当事人和该办件的有效授权记录。", "已有同意的，请在请求中写明授权记录编号；没有的，请当事人作出同意，或登记法定职责依据，再重新查询。"}
	case exchange.DenyWithdrawn:
		return explanation{"授权已被撤回。", "停止使用；确有需要的，向当事人重新说明并取得新的同意。"}
	case exchange.DenyAuthExpired:
		return explanation{"授权不在有效期内，或由监护人作出而当事人现已可自行决定。", "请当事人作出新的授权。"}
	case exchange.DenyAuthScope:
		return explanation{"授权未涵盖所请求的数据项、用途、办件或当事人，或者其查询次数超过提供部门规则对每个办件的上限。", "只请求授权涵盖的内容，或取得范围相符的新授权。"}
	case exchange.DenyExhausted:
		return explanation{"允许的查询次数已用完。", "使用已取得的结果；确需再次查询的，取得新的授权或与提供部门商定次数。"}
	case exchange.DenyNoGrant:
		return explanation{"两部门之间没有该目录项的有效共享授权。", "由共享工作机构负责人提出共享申请，经提供部门同意后再查询。"}
	case exchange.DenyGrantScope:
		return explanation{"共享授权未涵盖该数据项或用途。", "只请求共享授权涵盖的内容，或申请变更共享授权。"}
	case exchange.DenyCase:
		return explanation{"没有与该请求相符的在办办件。", "在办件受理后、办结前查询，并核对办件号。"}
	case exchange.DenyRoster:
		return explanation{"本部门没有经两名管理员签署的有效经办人名册，因此任何人都不能查询。", "由业务负责人和安全管理员签署名册（xinqiao roster sign），再由节点运维人员发布（xinqiao roster publish）。"}
	case exchange.DenyOperator:
		return explanation{"经办人不在本部门名册中，或其岗位不符合要求。", "由具备相应岗位的经办人查询，或由本部门更新名册。"}
	case exchange.DenySupervisor:
		return explanation{"访问未成年人个人信息须经负责人批准，而请求没有写明有权批准的人。", "请名册中的负责人（不得是经办人本人）批准，并在请求中写明该负责人。"}
	case exchange.DenyUnsigned:
		return explanation{"该请求须由其中写明的人员签名而没有签名，或者签名无效、已超过一小时、已被使用过。", "请经办人（写明负责人的，也请负责人）用名册中登记的密钥对本次请求签名后重新查询。"}
	case exchange.DenyProbes:
		return explanation{"本部门近期对此人该项材料提出的不同核对或判断过多。", "使用已取得的结果；规则允许的，直接请求该数据项的内容。较早的核对满三十天后不再计入。"}
	case exchange.DenyGuardian:
		return explanation{"同意须由监护人作出：当事人不满十四周岁的一律如此，提供部门规则另有要求的适用于所有未成年人。", "取得监护人的同意，连同监护关系证明一并登记，并在请求中写明授权记录编号；当事人此后已达到可自行决定年龄的，由其本人重新作出同意。"}
	case exchange.DenyUnconfirmed:
		return explanation{"提供部门的规则要求由其向当事人本人核实该同意，目前尚未得到本人确认；死者近亲属查阅的，一律须先由提供部门核实。", "提供部门正在向当事人核实；当事人近期已否认同类授权的除外。授权记录显示已确认后，请用新的幂等键重新查询；显示已否认的，说明当事人从未作出该同意，请查明由谁登记。"}
	case exchange.DenySubjectKey:
		return explanation{"同意上的当事人本人签名无效：签名与内容不符，或者证书不属于当事人、已失效、已吊销、非主管部门认可的机构签发。", "请当事人用本人有效的证书重新签名并登记；无法签名的，改用其他方式取得同意。"}
	case exchange.DenyAssurance:
		return explanation{"该同意的取得方式不符合提供部门规则的要求；在窗口书面作出的同意，不能用于提供生物识别或者医疗健康信息的内容。", "按规则列明的方式重新取得同意，例如改为通过政务身份认证平台，而不是在窗口办理。"}
	case exchange.DenyEmergency:
		return explanation{"本部门的应急访问权限已暂停：有一次应急访问未按期由其他部门复核，或者被认定为不正当。", "请其他部门复核尚未复核的应急访问（xinqiao emergency list）；被认定为不正当的，由共享主管部门解除暂停。在此之前请使用其他合法性基础。"}
	case exchange.DenyBaseline:
		return explanation{"共享主管部门的底线规则禁止该请求。", "提供部门和需求部门均不能放宽；请向共享主管部门咨询。"}
	case exchange.DenyRequester:
		return explanation{"本部门自定的限制禁止该请求。", "在本部门允许的岗位、用途和时间内查询，或请本部门调整限制。"}
	case exchange.DenyMember:
		return explanation{"一方部门不是有效成员，或其证书无效。", "由该部门的运维人员检查成员资格和证书。"}
	case exchange.DenyRuleExpired:
		return explanation{"规则不在有效期内。", "请提供部门发布有效的规则。"}
	case exchange.DenyBadMessage:
		return explanation{"请求的内容不合规定。", "按接口说明更正后重新发送；至少写明一个数据项。"}
	case exchange.DenyJudges:
		return explanation{"两个判定程序结论不一致或其中之一出错。", "请将跟踪编号交给提供部门的运维人员。"}
	case exchange.DenyMaterial:
		return explanation{"材料已被撤销，或其状态无法确认。", "稍后重试；仍被拒绝的，请联系提供部门。"}
	case exchange.DenyIdentity:
		return explanation{"提供部门在该证件号码下登记的姓名与所填不符，或有多条记录而无法确定是哪一条。", "请与当事人证件核对姓名和号码；均无误的，须由提供部门清理其登记信息，请凭本次查询的回执转请该部门处理。"}
	case exchange.DenyQuarantined:
		return explanation{"提供部门的登记数据中有一条损坏的记录，可能属于该当事人。",
			"不得视为无记录；请凭回执联系提供部门更正该记录。"}
	case exchange.DenyIncomplete:
		return explanation{"提供部门的登记数据为空，或无法识别主体的记录过多，不能出具无记录的结论。",
			"不得视为无记录；请联系提供部门检查数据源。"}
	case exchange.DenyBadValue:
		return explanation{"所查询的数据项在提供部门的登记数据中无法识别。",
			"可去掉该数据项后重新查询，或凭回执联系提供部门更正。"}
	case exchange.DenyIncomparable:
		return explanation{"无法比对：其中一方含有自造字、缺失的字符，或格式有误。",
			"不得视为不一致；请核对所填内容，或与提供部门人工核实。"}
	case exchange.DenyUnknownItem:
		return explanation{"提供部门的目录未提供该目录项，或该目录项不适用于此类对象、此用途或此提供方式。", "查阅政务数据目录中该目录项的共享属性和使用条件。"}
	case exchange.DenyUndetermined:
		return explanation{"判定所需的事实无法读取，因此拒绝。", "稍后重试；仍被拒绝的，请提供部门或本部门的运维人员检查节点。"}
	}
	return explanation{}
}
