package kontiki.node.host.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Test;

/** The end-to-end part "monitoring" tests the expressions of the rules with promtool. */
class MonitoringRulesCommandTest {
  private static final Pattern ALERT = Pattern.compile("Kontiki[A-Z]\\w+");

  private static String output(String... arguments) {
    StringWriter out = new StringWriter();
    assertThat(Main.run(new PrintWriter(out), new PrintWriter(out), arguments)).isZero();
    return out.toString();
  }

  private static JsonObject parse(String yaml) {
    return (JsonObject) Yaml.parseAll(yaml.getBytes(UTF_8), JsonLimits.REQUEST).getFirst();
  }

  private static List<String> alerts(String text) {
    return ALERT.matcher(text).results().map(MatchResult::group).toList();
  }

  @Test
  void manifestHasTheRuleFileAsItsSpec() {
    JsonObject manifest = parse(output("monitoring", "rules", "--manifest"));

    assertThat(manifest.stringAt("kind")).isEqualTo("PrometheusRule");
    assertThat(Json.writeText(manifest.get("spec")))
        .isEqualTo(Json.writeText(parse(output("monitoring", "rules"))));
  }

  @Test
  void documentsEveryAlert() throws IOException {
    String page = Files.readString(Path.of("../../docs/alerts.md"));

    assertThat(alerts(output("monitoring", "rules"))).isNotEmpty().hasSameElementsAs(alerts(page));
  }
}
