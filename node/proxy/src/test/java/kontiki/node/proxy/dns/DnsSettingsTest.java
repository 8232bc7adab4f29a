package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsSettingsTest {
  /** The example from the Kubernetes documentation. */
  @Test
  void parsesKubeDnsConfigMap() {
    DnsSettings settings =
        DnsSettings.of(
            Map.of(
                "stubDomains",
                "{\"acme.local\": [\"1.2.3.4\"], \"b.local\": [\"1.2.3.5:5353\", \"fd00::1\"]}",
                "upstreamNameservers",
                "[\"8.8.8.8\", \"[fd00::2]:54\"]"));
    assertThat(settings.stubDomains().get(DnsName.of("acme.local"))).hasToString("[/1.2.3.4:53]");
    assertThat(settings.stubDomains().get(DnsName.of("b.local")))
        .hasToString("[/1.2.3.5:5353, /[fd00:0:0:0:0:0:0:1]:53]");
    assertThat(settings.upstream()).hasToString("[/8.8.8.8:53, /[fd00:0:0:0:0:0:0:2]:54]");
    assertThat(DnsSettings.of(Map.of("unknown", "key"))).isEqualTo(DnsSettings.NONE);
  }

  @Test
  void mostSpecificRewriteWins() {
    DnsSettings settings =
        DnsSettings.of(
            Map.of(
                "rewrites",
                "{\"a.b.c\": \"whole.x\", \"*.b.c\": \"*.near.x\", \"*.c\": \"*.far.x\"}"));
    assertThat(settings.rewrite(DnsName.of("A.b.C"))).contains(DnsName.of("whole.x"));
    assertThat(settings.rewrite(DnsName.of("z.y.b.c"))).contains(DnsName.of("z.y.near.x"));
    assertThat(settings.rewrite(DnsName.of("b.c"))).contains(DnsName.of("b.far.x"));
    assertThat(settings.rewrite(DnsName.of("c"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "stubDomains | {\"a\": [\"server\"]} | stubDomains: 'server' is not an IP address",
        "stubDomains | {\"a\": \"1.2.3.4\"} | stubDomains: expected a list of at most 3 addresses",
        "stubDomains | {\"a..b\": []} | stubDomains: a DNS label must have 1 to 63 bytes",
        "upstreamNameservers | 8.8.8.8 | upstreamNameservers is not valid JSON",
        "rewrites | [] | rewrites is not a JSON object",
        "rewrites | {\"*.a\": \"b\"} | rewrites: '*.a' and its target must both start with *",
      })
  void errorNamesInvalidKey(String key, String value, String problem) {
    assertThatThrownBy(() -> DnsSettings.of(Map.of(key, value)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(problem);
  }
}
