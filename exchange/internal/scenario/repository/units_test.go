package repository

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Before you add a directive, look up in systemd's NEWS which version has introduced it.
const (
	inSystemd243 = `After AmbientCapabilities Before CapabilityBoundingSet Description Documentation Environment
	ExecReload ExecStart Group InaccessiblePaths LimitCORE LimitMEMLOCK LimitNOFILE LockPersonality
	MemoryDenyWriteExecute MemorySwapMax NoNewPrivileges OnCalendar Persistent PrivateDevices PrivateNetwork PrivateTmp
	PrivateUsers ProtectControlGroups ProtectHome ProtectHostname ProtectKernelModules ProtectKernelTunables ProtectSystem
	RandomizedDelaySec ReadWritePaths RemoveIPC RequiresMountsFor Restart RestartForceExitStatus
	RestartPreventExitStatus RestartSec RestrictAddressFamilies RestrictNamespaces StandardError SyslogLevel
	RestrictRealtime RestrictSUIDSGID RuntimeDirectory RuntimeDirectoryMode StandardInput StandardOutput StartLimitBurst
	StartLimitIntervalSec StateDirectory StateDirectoryMode SystemCallArchitectures SystemCallErrorNumber
	SystemCallFilter TimeoutStartSec TimeoutStopSec Type UMask User WantedBy Wants`
	safelyIgnored = "LoadCredential ProtectClock ProtectKernelLogs ProtectProc"
)

func TestNodeUnitsNeedOnlySystemd243(t *testing.T) {
	t.Parallel()
	known := strings.Fields(inSystemd243 + " " + safelyIgnored)
	credential := regexp.MustCompile(`CREDENTIALS_DIRECTORY|%d|\s/run/credentials`)
	for _, name := range []string{".service", "-keyring.service", "-backup.service", "-backup.timer",
		"-export@.service", "-export@.timer"} {
		unit, err := os.ReadFile("../../../../deploy/systemd/xinqiao" + name)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range regexp.MustCompile(`(?m)^(\w+)=.*`).FindAllStringSubmatch(string(unit), -1) {
			if !slices.Contains(known, line[1]) || credential.MatchString(line[0]) {
				t.Errorf("xinqiao%s: %s", name, line[0])
			}
		}
	}
}
