package kontiki.orchestrator.cli.modify;

import kontiki.orchestrator.cli.SubcommandPreprocessor;
import picocli.CommandLine.Command;

/** {@code kontiki ctl set}. */
@Command(
    name = "set",
    mixinStandardHelpOptions = true,
    preprocessor = SubcommandPreprocessor.class,
    description = "Set a field of a workload.",
    subcommands = {SetImageCommand.class},
    footer = {"", "Examples:", "  kontiki ctl set image deployment/web nginx=nginx:1.29"})
public final class SetCommand {}
