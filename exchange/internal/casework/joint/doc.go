// Package joint coordinates the departments of a joint case: referrals, messages, steps, the signed history, and the
// withdrawals that the lead has to see take effect.
//
// It reaches the handling of the department's own part only through Local; see ../DESIGN.md.
package joint
