package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.objects.settings.CoreDnsCustomConfig;
import kontiki.orchestrator.objects.settings.DnsEntry;
import kontiki.orchestrator.objects.settings.SettingChecker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** DnsDifferentialTest compares the meaning of the plugins with CoreDNS. */
class DnsSettingsTest {
  private static final ClusterDnsZone ZONE =
      DnsFixtures.zone(DnsFixtures.WEB_SERVICE, DnsFixtures.external("nas", "nas.test"));

  private static final String REWRITES =
      """
      {"NAS.test": "192.0.2.1", "two.test": ["192.0.2.1", "2001:db8::1"], "*.ip.test": "192.0.2.2",
       "*.apps.test": "web.default.svc.cluster.local", "*.self.test": "gw.self.test",
       "a.b.c": "whole.x", "*.b.c": "*.near.x", "*.c": "*.far.x", "to.test": "nas.test",
       "bad..test": "192.0.2.3"}
      """;

  private static final String OVERRIDE =
      """
      rewrite name regex ^(.*)\\.grow\\.test {1}.{1}.{1}.{1}.{1}.grow.test answer auto
      rewrite name prefix short. web.default.svc.
      rewrite name nas.test loses.test
      template IN ANY loop.test {
        answer "{{ .Name }} 60 IN CNAME a.loop.test."
      }
      hosts {
        2001:db8::5 six.test
        192.0.2.5 *.one.test
      }
      """;

  private static final String SERVER =
      """
      corp.test,
      dns://lan.test.:53 {
        forward . 192.0.2.53 [2001:db8::53]:54
      }
      public.corp.test { forward . /etc/resolv.conf }
      tls.test { forward . tls://192.0.2.53 }
      guarded.test {
        acl { block net 10.0.0.0/8 }
        hosts { 192.0.2.6 guarded.test }
        forward . 192.0.2.53
      }
      """;

  private static final DnsSettings SETTINGS =
      DnsSettings.of(
          Map.of("rewrites", REWRITES), Map.of("a.override", OVERRIDE, "b.server", SERVER));

  private static String resolve(DnsSettings settings, String name, int type) {
    return ZONE.lookup(DnsName.of(name), type, settings)
        .map(response ->
            response.code()
                + response.answers().stream().map(DnsSettingsTest::text).toList().toString())
        .orElse("forwarded");
  }

  private static String text(DnsRecord record) {
    return switch (record.data()) {
      case DnsRecordData.Address one -> IpAddresses.text(one.address());
      case DnsRecordData.Cname one -> one.target().toString();
      case DnsRecordData.Ptr one -> one.target().toString();
      default -> record.toString();
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nas.Test | 1 | NOERROR[192.0.2.1]
          nas.test | 28 | NOERROR[]
          two.test | 28 | NOERROR[2001:db8::1]
          a.b.ip.test | 1 | NOERROR[192.0.2.2]
          ip.test | 1 | forwarded
          blog.apps.test | 1 | NOERROR[web.default.svc.cluster.local., 10.96.0.80]
          blog.apps.test | 5 | NOERROR[web.default.svc.cluster.local.]
          a.self.test | 1 | NOERROR[gw.self.test.]
          gw.self.test | 1 | forwarded
          A.b.C | 1 | NOERROR[whole.x.]
          z.y.b.c | 1 | NOERROR[z.y.near.x.]
          b.c | 1 | NOERROR[b.far.x.]
          c | 1 | forwarded
          to.test | 1 | NOERROR[nas.test., 192.0.2.1]
          nas.default.svc.cluster.local | 1 | NOERROR[nas.test., 192.0.2.1]
          web.default.svc.cluster.local | 1 | NOERROR[10.96.0.80]
          short.cluster.local | 1 | NOERROR[web.default.svc.cluster.local., 10.96.0.80]
          a.grow.test | 1 | NOERROR[a.a.a.a.a.grow.test.]
          aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.grow.test | 1 | SERVFAIL[]
          a.loop.test | 1 | SERVFAIL[]
          a.one.test | 1 | NOERROR[192.0.2.5]
          a.b.one.test | 1 | forwarded
          5.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa | 12 | NOERROR[six.test.]
          guarded.test | 1 | forwarded
          """)
  void answersFromTheValidEntries(String name, int type, String expected) {
    assertThat(resolve(SETTINGS, name, type)).isEqualTo(expected);
  }

  @Test
  void zoneWithoutAUsableServerIsNotSentToOthers() {
    var servers = SETTINGS.servers();
    assertThat(servers.get("corp.test.")).hasSize(2).isEqualTo(servers.get("lan.test."));
    assertThat(servers.get("public.corp.test.")).isEqualTo(CoreDnsCustomConfig.NODE_SERVERS);
    assertThat(servers.get("tls.test.")).isEmpty();
    assertThat(servers.get("guarded.test.")).isEmpty();
    String stubs = "{\"a.test\": [\"server\"], \"b.test\": \"192.0.2.1\"}";
    assertThat(DnsSettings.of(Map.of("stubDomains", stubs), Map.of()).servers())
        .containsEntry("a.test.", List.of())
        .containsEntry("b.test.", List.of());
  }

  /** The example from the Kubernetes documentation. */
  @Test
  void serversOfKubeDnsComeFirst() {
    var servers =
        DnsSettings.of(
                Map.of(
                    "stubDomains",
                    "{\"acme.local\": [\"1.2.3.4\"], \"b.local\": [\"1.2.3.5:5353\", \"fd00::1\"]}",
                    "upstreamNameservers",
                    "[\"8.8.8.8\", \"wrong\", \"[fd00::2]:54\"]"),
                Map.of("a.override", "forward . 192.0.2.1\nforward acme.local 192.0.2.1"))
            .servers();
    assertThat(servers.get("acme.local.")).hasToString("[/1.2.3.4:53]");
    assertThat(servers.get("b.local.")).hasToString("[/1.2.3.5:5353, /[fd00:0:0:0:0:0:0:1]:53]");
    assertThat(servers.get(".")).hasToString("[/8.8.8.8:53, /[fd00:0:0:0:0:0:0:2]:54]");
  }

  @Test
  void theCheckerKnowsEachPodNetwork() {
    assertThat(Stream.of(PodNetworkMode.values()).map(PodNetworkMode::flagValue))
        .containsExactlyElementsOf(SettingChecker.POD_NETWORKS);
  }

  /** Whatever a damaged key has, nothing throws, and the other keys still apply. */
  @Test
  void damagedKeyFailsAlone() {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    List<String> names =
        List.of(
            "", "nas.test", "a.grow.test", "short.x", "a.loop.test", "a.one.test", "z.b.c", "*.c");
    for (int i = 0; i < 3000; i++) {
      DnsSettings settings =
          DnsSettings.of(
              Map.of("rewrites", damage(REWRITES, random), "stubDomains", damage(REWRITES, random)),
              Map.of(
                  "a.override", damage(OVERRIDE, random),
                  "a.server", "good.example { hosts { 192.0.2.9 good.example } }",
                  "b.server", damage(SERVER, random)));
      assertThat(resolve(settings, "good.example", DnsEntry.A)).isEqualTo("NOERROR[192.0.2.9]");
      settings.servers().keySet().forEach(DnsName::of);
      for (String name : names) {
        for (int type : List.of(DnsEntry.A, DnsEntry.PTR, DnsEntry.ANY)) {
          assertThat(resolve(settings, name, type)).isNotEmpty();
        }
      }
    }
  }

  private static String damage(String text, Random random) {
    List<String> parts = new ArrayList<>(Arrays.asList(text.split("(?<=[\\s.\"])")));
    List<String> noise =
        List.of("", "{ ", "} ", "\"", "#", "\\", ".", "*", "\n", "{9}", "(", "é", "\"\" ");
    for (int i = random.nextInt(3); i >= 0; i--) {
      List<String> source = random.nextBoolean() ? parts : noise;
      parts.set(random.nextInt(parts.size()), source.get(random.nextInt(source.size())));
    }
    return String.join("", parts);
  }
}
