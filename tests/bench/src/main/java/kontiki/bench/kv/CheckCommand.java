package kontiki.bench.kv;

import kontiki.base.cli.GroupCommand;
import picocli.CommandLine.Command;

/** {@code kontiki kv check}: groups etcdctl's load checks. */
@Command(
    name = "check",
    description = "Check the performance and memory usage of a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CheckPerfCommand.class, CheckDatascaleCommand.class})
public final class CheckCommand extends GroupCommand {}
