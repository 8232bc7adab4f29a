package kontiki.node.setup.cli.monitoring;

import kontiki.base.cli.GroupCommand;
import kontiki.node.setup.spec.ProgramName;
import picocli.CommandLine.Command;

/** {@code kontiki monitoring}: prints what Prometheus needs to monitor a cluster. */
@Command(
    name = "monitoring",
    mixinStandardHelpOptions = true,
    description = "Print what Prometheus needs to monitor the cluster.",
    subcommands = {MonitoringConfigCommand.class, MonitoringRulesCommand.class},
    footer = {
      "",
      "Example:",
      "  " + ProgramName.IN_HELP + " monitoring config --credentials-dir . > prometheus.yml"
    })
public final class MonitoringCommand extends GroupCommand {}
