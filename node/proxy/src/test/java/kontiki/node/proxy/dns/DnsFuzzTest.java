package kontiki.node.proxy.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.WireParseException;

/** What pods, upstream servers and ConfigMaps send gives a value or the documented exception. */
class DnsFuzzTest {
  private static final String QUESTION = "037765620000010001";
  private static final byte[] QUERY =
      HexFormat.of().parseHex("000101000001000000000000" + QUESTION);

  static Stream<byte[]> messages() {
    return Stream.of(
            "000101000001000000000001" + QUESTION + "00002904d0000080000000",
            "000181800001000100000000" + QUESTION + "c00c000100010000001e00040a000001",
            "000181800001000100000000" + QUESTION + "c00c000500010000001e00040161c00c",
            "000101000001000000000000c00c00010001")
        .map(HexFormat.of()::parseHex);
  }

  static Stream<byte[]> settings() {
    return Stream.of(
            "corp.test:53 {\n  forward . 10.0.0.1\n  cache 30\n}\n",
            "hosts {\n  10.0.0.2 web.test\n  fallthrough\n}\n",
            "rewrite name regex (.*)\\.test {1}.default.svc.cluster.local\n",
            "template IN A test {\n  answer \"{{ .Name }} 60 IN A 10.0.0.3\"\n}\n",
            "{\"corp.test\": [\"10.0.0.1:5353\"]}")
        .map(text -> text.getBytes(UTF_8));
  }

  @MethodSource("messages")
  @FuzzTest
  void query(byte[] input) {
    try {
      DnsQuery query = DnsQuery.read(input);
      assertThat(query.maxUdpBytes()).isBetween(512, DnsQuery.MAX_UDP_BYTES);
      assertThat(query.name().toLowerCase().labels()).hasSameSizeAs(query.name().labels());
    } catch (WireParseException rejected) {
      assertThat(rejected.getMessage()).isNotBlank();
    }
  }

  @MethodSource("messages")
  @FuzzTest
  void upstreamResponse(byte[] input) {
    try {
      UpstreamDnsResponse response = UpstreamDnsResponse.read(input, QUERY);
      assertThat(response.encodeFor(DnsQuery.read(QUERY), 5)).hasSameSizeAs(input);
      assertThat(response.minTtlSeconds()).isNotNegative();
      assertThat(response.records()).allMatch(record -> record.ttlSeconds() >= 0);
    } catch (IOException rejected) {
      assertThat(rejected.getMessage()).isNotBlank();
    }
  }

  @MethodSource("settings")
  @FuzzTest
  void configMaps(byte[] input) {
    String text = new String(input, UTF_8);
    for (String key : List.of("stubDomains", "upstreamNameservers", "a.server", "a.override")) {
      DnsSettings settings = DnsSettings.of(Map.of(key, text), Map.of(key, text));
      assertThat(settings.servers()).containsKey(".");
      var _ = settings.rewrite(DnsName.of("web.test"));
    }
  }
}
