package kontiki.orchestrator.cli.auth;

import kontiki.orchestrator.cli.SubcommandPreprocessor;
import picocli.CommandLine.Command;

/** {@code kontiki ctl auth}. */
@Command(
    name = "auth",
    mixinStandardHelpOptions = true,
    preprocessor = SubcommandPreprocessor.class,
    description = "Check your identity and permissions.",
    subcommands = {CanICommand.class, WhoAmICommand.class},
    footer = {"", "Examples:", "  kontiki ctl auth can-i delete pods", "  kontiki ctl auth whoami"})
public final class AuthCommand {}
