package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.custom.JsonPath;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.CronSchedule;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.api.value.Timestamps;
import org.junit.jupiter.api.Timeout;

/** Fuzzes the parsers of short strings. Every accepted input must have one canonical form. */
@Timeout(20)
class TextFuzzTest {
  private static final JsonObject OBJECT =
      Json.parseObject(
          """
          {"spec": {"a": 1, "b.c": [1, "x", null, {"type": "Ready", "status": true}]},
           "status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": 2}]}}
          """);

  private static String text(byte[] input) {
    return new String(input, StandardCharsets.UTF_8);
  }

  /**
   * Returns the parsed value, or null if the parser rejects the text with the expected exception.
   */
  private static <T> T read(byte[] input, Function<String, T> parser) {
    try {
      return parser.apply(text(input));
    } catch (IllegalArgumentException refused) {
      assertThat(refused.getClass()).isEqualTo(IllegalArgumentException.class);
      assertThat(refused.getMessage()).isNotEmpty();
      return null;
    }
  }

  @FuzzTest
  void labelSelector(byte[] input) {
    LabelSelector selector = read(input, LabelSelector::parse);
    if (selector != null) {
      assertThat(LabelSelector.parse(selector.toString())).hasToString(selector.toString());
      boolean chosen = selector.matches(JsonObject.of("a", "1", "b", "x"));
      assertThat(chosen || !selector.isEverything()).isTrue();
    }
  }

  @FuzzTest
  void fieldSelector(byte[] input) {
    FieldSelector selector = read(input, FieldSelector::parse);
    if (selector != null) {
      assertThat(FieldSelector.parse(selector.toString())).isEqualTo(selector);
    }
  }

  @FuzzTest
  void quantity(byte[] input) {
    Quantity quantity = read(input, Quantity::parse);
    if (quantity != null) {
      Quantity again = Quantity.parse(quantity.toString());
      assertThat(again).isEqualTo(quantity);
      // As in kubectl, 62.5Ki is printed as 64000, which is read as decimal and printed as 64k.
      boolean lostBinarySuffix = text(input).contains("i") && quantity.toString().endsWith("000");
      Quantity stable = lostBinarySuffix ? again : quantity;
      assertThat(Quantity.parse(stable.toString())).hasToString(stable.toString());
      assertThat(quantity.minus(quantity).isZero()).isTrue();
      assertThat(quantity.milli()).isBetween(-Long.MAX_VALUE - 1, Long.MAX_VALUE);
    }
  }

  @FuzzTest
  void time(byte[] input) {
    Long nanos = GoDuration.parse(text(input));
    if (nanos != null) {
      assertThat(GoDuration.parse(GoDuration.format(nanos))).isEqualTo(nanos);
    }
    for (boolean micro : new boolean[] {true, false}) {
      String canonical = Timestamps.canonical(text(input), micro);
      if (canonical != null) {
        assertThat(Timestamps.canonical(canonical, micro)).isEqualTo(canonical);
        assertThat(Timestamps.parse(canonical)).isNotNull();
      }
    }
  }

  /**
   * Errors must be returned, not thrown, and surrounding whitespace must not invalidate a valid
   * schedule.
   */
  @FuzzTest
  void cronSchedule(byte[] input) {
    String schedule = text(input);
    if (CronSchedule.problem(schedule) == null && !schedule.startsWith("@")) {
      assertThat(CronSchedule.problem(" " + schedule + " ")).isNull();
    }
  }

  @FuzzTest
  void jsonPath(byte[] input) {
    JsonPath path = read(input, JsonPath::parse);
    if (path != null) {
      assertThat(path.find(OBJECT)).doesNotContainNull();
      if (path.fields() != null) {
        JsonObject changed = new JsonObject();
        path.put(changed, "x");
        assertThat(path.text(changed)).isEqualTo("x");
      }
    }
  }

  @FuzzTest
  void names(byte[] input) {
    String name = text(input);
    List<String> label = Names.dnsLabel(name);
    assertThat(label.isEmpty() && !Names.dnsSubdomain(name).isEmpty()).isFalse();
    assertThat(label.isEmpty() && !Names.qualifiedName(name).isEmpty()).isFalse();
    assertThat(Names.dns1035Label(name).isEmpty() && !label.isEmpty()).isFalse();
    assertThat(Names.portName(name).isEmpty() && !label.isEmpty()).isFalse();
  }
}
