package demo

import "syscall"

// continueSignal resumes a suspended node.
const continueSignal = syscall.SIGCONT

// childAttributes keeps the terminal's Ctrl-C from the nodes, which the demo stops in order, and kills them if the
// demo dies.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
