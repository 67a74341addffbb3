package policy

import "xinqiao/exchange"

func explainEN(code exchange.Code) explanation {
	switch code {
	case exchange.DenyNoRule:
		return explanation{"The holder has no rule that opens this item to your department.", "Apply to the holder for sharing; it then makes and publishes a rule."}
	case exchange.DenyPurpose:
		return explanation{"The rule does not permit this purpose.", "Check the purpose of the case; another purpose needs a new application."}
	case exchange.DenyMatter:
		return explanation{"The rule does not permit this service matter for your department.", "Check the matter code, or ask the holder to add the matter to its rule."}
	case exchange.DenyField:
		return explanation{"The rule does not permit this field in this mode.", "Leave the field out, or ask for it in a permitted mode, such as a predicate."}
	case exchange.DenyBasis:
		return explanation{"The rule does not accept this kind of legal basis.", "Use a basis that the rule lists, for example the person's consent."}
	case exchange.DenyNoAuthority:
		return explanation{"The request names no authority record in force for this person and case.", "If there is a consent, name its id in the request; if not, obtain it or register the statutory duty. Then ask again."}
	case exchange.DenyWithdrawn:
		return explanation{"The authority was withdrawn.", "Stop using it. If the data are still needed, explain why and obtain a new consent."}
	case exchange.DenyAuthExpired:
		return explanation{"The authority is outside its validity, or a guardian gave it and the person now decides alone.", "Obtain a new authority."}
	case exchange.DenyAuthScope:
		return explanation{"The authority does not cover a field, the purpose, the case or the person asked for, or it is for more reads than the holder's rule allows in a case.", "Ask only for what it covers, or obtain one that covers this."}
	case exchange.DenyExhausted:
		return explanation{"The permitted number of reads is used up.", "Use the answer you have. To read again, obtain a new authority or agree a higher limit with the holder."}
	case exchange.DenyNoGrant:
		return explanation{"No share grant for this item is in force between the two departments.", "The head of your sharing office applies; ask again once the holder has agreed."}
	case exchange.DenyGrantScope:
		return explanation{"The share grant does not cover a field or the purpose.", "Ask only for what the grant covers, or apply for a change of it."}
	case exchange.DenyCase:
		return explanation{"There is no open case that matches the request.", "Ask while the case is open, and check its number."}
	case exchange.DenyRoster:
		return explanation{"Your department has no roster in force that two of its administrators have signed, so nobody of it may ask.", "Have the owner and the security administrator sign the roster (xinqiao roster sign), and whoever runs the node publish it (xinqiao roster publish)."}
	case exchange.DenyOperator:
		return explanation{"The operator is not on your department's roster in a role that may ask.", "Let an operator in the required role ask, or have the roster updated."}
	case exchange.DenySupervisor:
		return explanation{"Access to a minor's information needs a supervisor's approval, and the request names nobody who may give it.", "Have a supervisor on your roster, other than the operator, approve the access and name that person in the request."}
	case exchange.DenyUnsigned:
		return explanation{"The question has to be signed by those it names and is not, or a signature does not hold, is older than an hour or was used before.", "Have the operator, and the supervisor where one is named, sign this very question with the key that the roster has for them, and ask again."}
	case exchange.DenyProbes:
		return explanation{"Your department has had too many different guesses about this person's record answered lately.", "Use the answers you have, or ask for the value itself where the rule permits it. The oldest guesses stop counting after 30 days."}
	case exchange.DenyGuardian:
		return explanation{"The consent has to be the guardian's: always for a child under 14, and for every minor where the holder's rule says so.", "Register the guardian's consent with the evidence of guardianship and name its id in the request. Who has come of age since consents anew."}
	case exchange.DenyUnconfirmed:
		return explanation{"The holder's rule wants the person's own word that the consent is theirs, and the holder does not have it; where a relative asks about somebody who has died, the holder always has to confirm that first.", "The holder now asks the person, unless they have just said no to the same. Ask again, under another key, once the authority record says that it is confirmed. If it says denied, the person never gave this consent: find out who registered it."}
	case exchange.DenySubjectKey:
		return explanation{"The person's own signature under the consent does not hold: it is of something else, or the certificate is not theirs, has ended, was revoked or is of no CA that the sharing authority names.", "Have the person sign anew with a certificate of theirs that is in force, and register that; who cannot sign may consent in another way."}
	case exchange.DenyAssurance:
		return explanation{"The consent was given in a way that the holder's rule does not accept; one at a window opens no value of biometric or medical information.", "Obtain the consent in a way that the rule lists, for example through the government identity platform in place of a window."}
	case exchange.DenyEmergency:
		return explanation{"Your department's right to emergency access is suspended: another department has not reviewed an emergency of yours in time, or it was found unjustified.", "Have another department review what is open (xinqiao emergency list). An unjustified one is for the sharing authority to lift. Until then use another basis."}
	case exchange.DenyBaseline:
		return explanation{"The sharing authority's baseline forbids it.", "Neither department can relax it; consult the sharing authority."}
	case exchange.DenyRequester:
		return explanation{"Your own department's restrictions forbid it.", "Ask in a role, for a purpose and at a time your department permits, or have the restriction changed."}
	case exchange.DenyMember:
		return explanation{"A party is not an active member, or its certificate is not valid.", "That department's operators check its membership and certificates."}
	case exchange.DenyRuleExpired:
		return explanation{"The rule is outside its validity.", "Ask the holder to publish a rule that is in force."}
	case exchange.DenyBadMessage:
		return explanation{"The request is not acceptable in its form.", "Correct it by the API description and send it again; name at least one field."}
	case exchange.DenyJudges:
		return explanation{"The two evaluators disagree, or one of them failed.", "Give the trace id to the holder's operators."}
	case exchange.DenyMaterial:
		return explanation{"The material is revoked, or its status cannot be confirmed.", "Try again later; if it persists, contact the holder."}
	case exchange.DenyIdentity:
		return explanation{"The holder has another name under this number, or several records, and nobody can say which of them is meant.", "Compare name and number with the person's document. If both are right, the holder has to put its register in order: send the person or the case there, with the receipt."}
	case exchange.DenyQuarantined:
		return explanation{"A row of the holder's register is damaged and could be this subject's.",
			"Do not treat this as no record. Send the receipt to the holder, who has to correct the row."}
	case exchange.DenyIncomplete:
		return explanation{"The holder's register is empty or has too many unidentified rows to certify no record.",
			"Do not treat this as no record. Ask the holder to check its source."}
	case exchange.DenyBadValue:
		return explanation{"A requested field has an unreadable value in the holder's register.",
			"Request the other fields without it, or send the receipt to the holder to have it corrected."}
	case exchange.DenyIncomparable:
		return explanation{"The values cannot be compared: one has a private-use or lost character, or is malformed.",
			"Do not treat this as a mismatch. Check the value you sent, or verify it with the holder."}
	case exchange.DenyUnknownItem:
		return explanation{"The holder's catalogue does not offer this item, or not for such a subject, purpose or mode.", "Look the item up in the catalogue, which says what it is shared for."}
	case exchange.DenyUndetermined:
		return explanation{"A fact needed for the decision could not be read, so it is denied.", "Try again later; if it persists, the operators of the holder's node or of yours check it."}
	}
	return explanation{}
}
