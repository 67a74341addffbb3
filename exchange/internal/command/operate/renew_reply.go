package operate

import (
	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/renew"
)

func (f *renewFlags) installReply(cmd *cobra.Command, cfg host.Config) error {
	file, err := fileio.ReadSmall(f.reply)
	if err != nil {
		return err
	}
	reply, err := renewal.ReadReply(file)
	if err != nil {
		return exchange.Errorf("%s: %w", f.reply, err)
	}
	if reply.Dept != cfg.Department {
		return exchange.Errorf("%s is the reply for %s, and this is the node of %s", f.reply, reply.Dept,
			cfg.Department)
	}
	outcome, err := install(cmd, cfg, file)
	if err != nil {
		return err
	}
	shown := map[string]renewal.Outcome{"outcome": outcome}
	switch outcome {
	case renewal.Installed:
		return cli.Showf(cmd, shown, "The new certificates are installed. Make a backup once the node is ready.\n")
	case renewal.AlreadyInstalled:
		return cli.Showf(cmd, shown, "These certificates were already installed.\n")
	case renewal.WaitingForStandby:
		return cli.Showf(cmd, shown, "The reply is accepted. The node installs it once the standby has the new keys; "+
			"see xinqiao standby status.\n")
	case renew.AtStart:
		return cli.Showf(cmd, shown, "The reply is accepted. The node installs it when you start it.\n")
	}
	return exchange.Errorf("the node has not said what it did with the reply: see xinqiao doctor")
}

// install gives a reply to the node, whether it runs or not.
func install(cmd *cobra.Command, cfg host.Config, reply []byte) (renewal.Outcome, error) {
	ctx := cmd.Context()
	unlock, err := host.Lock(ctx, cfg, localnode.Stopped(ctx).Log)
	if err != nil {
		return "", err
	}
	defer unlock()
	if cfg.Runs() {
		unlock()
		return cli.CallNode(ctx, cfg, admin.InstallRenewal(), reply)
	}
	id, err := loadIdentity(cmd, cfg)
	if err != nil {
		return "", err
	}
	defer id.Keys.Close()
	return renew.InstallStopped(ctx, cfg, id, reply, cli.Now(cmd))
}
