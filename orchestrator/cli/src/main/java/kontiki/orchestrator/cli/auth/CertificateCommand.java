package kontiki.orchestrator.cli.auth;

import kontiki.orchestrator.cli.SubcommandPreprocessor;
import picocli.CommandLine.Command;

/** {@code kontiki ctl certificate}. */
@Command(
    name = "certificate",
    mixinStandardHelpOptions = true,
    preprocessor = SubcommandPreprocessor.class,
    description = "Approve CertificateSigningRequests.",
    subcommands = {ApproveCommand.class},
    footer = {"", "Examples:", "  kontiki ctl certificate approve node-csr-7x2lp"})
public final class CertificateCommand {}
