package kontiki.orchestrator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonPathExpression;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.JsonPathTemplate;
import kontiki.orchestrator.cli.stream.PortForwardMapping;
import org.junit.jupiter.api.Test;

/** The parsers of JSONPath templates, wait conditions and ports. */
class ArgumentParsingTest {
  private static final CtlFetchedObject POD =
      new CtlFetchedObject(
          ResourceDiscovery.PODS,
          Json.parseObject(
              """
              {"metadata": {"name": "p", "generation": 2}, "a": [1, null, {"a": [2.5, "x"]}],
               "spec": {"containers": [{"ports": [{"name": "http", "containerPort": 8080}]}]},
               "status": {"conditions": [
                 {"type": "Ready", "status": "True"},
                 {"type": "Stale", "status": "True", "observedGeneration": 1}]}}
              """));
  private static final CtlFetchedObject SERVICE =
      new CtlFetchedObject(
          ResourceDiscovery.SERVICES,
          Json.parseObject(
              """
              {"spec": {"ports": [{"name": "web", "port": 80, "targetPort": "http"},
                                  {"port": 53, "targetPort": 53, "protocol": "UDP"}]}}
              """));

  @Test
  void randomInputParsesOrThrowsIllegalArgument() {
    String[] pieces =
        "{ } {.a .a .. . [ ] [?(@ )] [*] [0] [-1 : , ' \" \\ == < = 1 99999999999 {range {end} $ * http"
            .split(" ");
    List<Function<String, Object>> parsers =
        List.of(
            text -> new JsonPathTemplate("{" + text + "}").execute(POD.json()),
            text -> WaitCondition.parse("jsonpath=" + text).test(POD),
            text -> PortForwardMapping.parse(text, POD, POD));
    Random random = new Random(1);
    for (Function<String, Object> parser : parsers) {
      int accepted = 0;
      for (int i = 0; i < 20_000; i++) {
        String text =
            random
                .ints(1 + random.nextInt(8), 0, pieces.length)
                .mapToObj(at -> pieces[at])
                .collect(Collectors.joining());
        Throwable thrown = catchThrowable(() -> parser.apply(text));
        if (thrown == null) {
          accepted++;
        } else {
          assertThat(thrown).as(text).isInstanceOf(IllegalArgumentException.class);
        }
      }
      assertThat(accepted).isBetween(100, 19_000);
    }
  }

  @Test
  void deepNestingFailsWithoutStackOverflow() {
    assertThatThrownBy(() -> new JsonPathTemplate("{range .a}".repeat(5000)))
        .hasMessageEndingWith("nested too deeply");
    assertThatThrownBy(() -> JsonPathExpression.parse("[?(@".repeat(5000) + ")]".repeat(5000)))
        .hasMessageEndingWith("nested too deeply");
  }

  @Test
  void conditionOfOlderGenerationIsNotMet() {
    assertThat(WaitCondition.parse("condition=ready").test(POD)).isTrue();
    assertThat(WaitCondition.parse("condition=Ready=False").test(POD)).isFalse();
    assertThat(WaitCondition.parse("condition=Stale").test(POD)).isFalse();
  }

  @Test
  void resolvesPortsThroughServiceAndPod() {
    assertThat(PortForwardMapping.parse("80", SERVICE, POD))
        .isEqualTo(new PortForwardMapping(80, 8080));
    assertThat(PortForwardMapping.parse("9000:web", SERVICE, POD))
        .isEqualTo(new PortForwardMapping(9000, 8080));
    assertThat(PortForwardMapping.parse(":80", POD, POD)).isEqualTo(new PortForwardMapping(0, 80));
    assertThat(PortForwardMapping.parse("http", POD, POD))
        .isEqualTo(new PortForwardMapping(8080, 8080));
    assertThatThrownBy(() -> PortForwardMapping.parse("53", SERVICE, POD))
        .hasMessageContaining("TCP");
    assertThatThrownBy(() -> PortForwardMapping.parse("65536", POD, POD))
        .hasMessageContaining("65535");
  }
}
