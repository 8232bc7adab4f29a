package kontiki.node.setup.cli.monitoring;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.spec.ProgramName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kontiki monitoring rules}: prints the alert rules for Kontiki's own metrics. */
@Command(
    name = "rules",
    description = {
      "Print Prometheus alert rules for certificates, backups, the datastore and log export.",
      "Use them in addition to the rules of kubernetes-mixin."
    },
    footer = {
      "",
      "Examples:",
      "  " + ProgramName.IN_HELP + " monitoring rules > kontiki-rules.yaml",
      "  "
          + ProgramName.IN_HELP
          + " monitoring rules --manifest | "
          + ProgramName.IN_HELP
          + " ctl apply -n monitoring -f -"
    })
final class MonitoringRulesCommand extends HostCommand {
  private static final String MANIFEST_HEADER =
      """
      apiVersion: monitoring.coreos.com/v1
      kind: PrometheusRule
      metadata:
        name: kontiki
      spec:
      """;

  @Option(
      names = "--manifest",
      description = "Print a PrometheusRule for the Prometheus Operator instead of a rule file.")
  private boolean manifest;

  @Override
  public Integer call() throws IOException {
    try (InputStream file =
        Objects.requireNonNull(
            MonitoringRulesCommand.class.getResourceAsStream("alert-rules.yaml"))) {
      String rules = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      out().print(manifest ? MANIFEST_HEADER + rules.indent(2) : rules);
      out().flush();
    }
    return 0;
  }
}
