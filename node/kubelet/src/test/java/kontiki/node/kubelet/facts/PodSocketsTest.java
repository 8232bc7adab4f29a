package kontiki.node.kubelet.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.PodFacts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodSocketsTest {
  /** Printed by ss of iproute2 6.1. */
  private static final String OUTPUT =
      """
      udp UNCONN 0 0 0.0.0.0%lo:53 0.0.0.0:*
      tcp LISTEN 2 1 0.0.0.0:84 0.0.0.0:*
      tcp LISTEN 0 5 0.0.0.0:80 0.0.0.0:*
      tcp SYN-SENT 0 1 127.0.0.1:49692 127.0.0.1:84 timer:(on,720ms,2)
      tcp SYN-SENT 0 1 127.0.0.1:49700 127.0.0.1:84 timer:(on,752ms,2)
      tcp SYN-SENT 0 1 127.0.0.1:49716 127.0.0.1:84 timer:(on,968ms,0)
      tcp LISTEN 0 5 [::ffff:127.0.0.1]:83 *:*
      tcp LISTEN 0 5 *:81 *:*
      tcp LISTEN 0 5 [::]:82 [::]:*
      """;

  @ParameterizedTest
  @CsvSource({
    "10.1.0.2, TCP, 80, YES",
    "fd00::2, TCP, 80, OTHER_ADDRESS",
    "10.1.0.2, TCP, 81, YES",
    "fd00::2, TCP, 81, YES",
    "10.1.0.2, TCP, 82, OTHER_ADDRESS",
    "fd00::2, TCP, 82, YES",
    "10.1.0.2, TCP, 83, OTHER_ADDRESS",
    "127.0.0.1, TCP, 83, YES",
    "10.1.0.2, TCP, 84, QUEUE_FULL",
    "10.1.0.2, TCP, 53, NO",
    "10.1.0.2, UDP, 53, YES",
    "10.1.0.2, SCTP, 80, UNKNOWN"
  })
  void tellsWhichAddressesAPortAccepts(
      String address, String protocol, int port, PodFacts.Listening expected) {
    JsonArray listeners = JsonArray.copyOf(PodSockets.parse(OUTPUT, _ -> true).listeners());
    assertThat(
            new PodFacts(JsonObject.of("listeners", listeners))
                .port(address, protocol, port)
                .listening())
        .isEqualTo(expected);
  }

  @Test
  void listsOnlyConnectionsThatHaveWaitedAndTheGivenPorts() {
    PodSockets sockets = PodSockets.parse(OUTPUT, port -> port == 81);
    assertThat(sockets.waiting())
        .containsExactly(JsonObject.of("address", "127.0.0.1", "port", 84L, "count", 2L));
    assertThat(PodFacts.describe(sockets.listeners())).isEqualTo("*:81");
  }

  @Test
  void boundsTheListeners() {
    String many =
        IntStream.range(1, 60_000)
            .mapToObj("tcp LISTEN 0 5 *:%d *:*\n"::formatted)
            .collect(Collectors.joining());
    PodSockets sockets = PodSockets.parse(many, _ -> true);
    assertThat(sockets.listeners()).hasSize(PodSockets.MAX_LISTENERS);
    assertThat(sockets.isTruncated()).isTrue();
  }

  @Test
  void damagedOutputYieldsOnlyWholeSockets() {
    Random random = new Random(1);
    List<String> insertions = List.of("", " ", ":", "*", "99999999999", "%", "\n", "]");
    for (int round = 0; round < 2000; round++) {
      int at = random.nextInt(OUTPUT.length() - 2);
      String text =
          OUTPUT.substring(0, at)
              + insertions.get(random.nextInt(insertions.size()))
              + OUTPUT.substring(at + 2);
      assertThat(PodSockets.parse(text, _ -> true).listeners())
          .as(text)
          .allMatch(one -> one.string("address").matches("\\*|[0-9a-f.:]+") && one.has("port"));
    }
  }
}
