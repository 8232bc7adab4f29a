package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for cluster DNS. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ClusterDnsTest {
  /**
   * Resolves names as programs do: through /etc/hosts, then the name server with the search list.
   */
  private static final String RESOLVE =
      """
      for (1 .. 60) {
        my $found = gethostbyname $ARGV[0];
        if ($found) { print join ".", unpack "C4", $found; exit }
        select undef, undef, undef, 1;
      }
      die "$ARGV[0] is not found";
      """;

  /** Queries the pod's name server for an address over TCP. */
  private static final String RESOLVE_OVER_TCP =
      """
      use IO::Socket::INET;
      open my $f, "/etc/resolv.conf" or die $!;
      my ($server) = join("", <$f>) =~ /nameserver (\\S+)/;
      my $s = IO::Socket::INET->new(PeerAddr => $server, PeerPort => 53, Timeout => 10) or die $!;
      my $name = join "", map { pack "C/a*", $_ } split /\\./, $ARGV[0];
      print $s pack "n/a*", pack("n6", 7, 256, 1, 0, 0, 0) . $name . pack("Cn2", 0, 1, 1);
      read $s, my $length, 2;
      read $s, my $answer, unpack "n", $length;
      print join ".", unpack "C4", substr $answer, -4;
      """;

  @Test
  @DisplayName("DNS should provide DNS for the cluster")
  void resolvesApiServerName(TestNamespace space) {
    NetworkTestPods.tools(space, "asks", "asks", "");
    space.awaitReady("asks");
    String name = "kubernetes.default.svc.cluster.local";
    String address = resolve(space, "kubernetes.default");
    assertThat(address).matches("[0-9.]+");
    assertThat(NetworkTestPods.perl(space, "asks", RESOLVE_OVER_TCP, name)).isEqualTo(address);
  }

  @Test
  @DisplayName("DNS should provide /etc/hosts entries for the cluster")
  void podResolvesOwnHostName(TestNamespace space) {
    NetworkTestPods.service(space, "team", "clusterIP: None, selector: {app: asks}");
    NetworkTestPods.tools(space, "asks", "asks", "hostname: scribe, subdomain: team");
    String address = NetworkTestPods.address(space, "asks");
    assertThat(resolve(space, "scribe")).isEqualTo(address);
    assertThat(resolve(space, "scribe.team." + zone(space))).isEqualTo(address);
    assertThat(space.shell("asks", "cat /etc/hosts")).contains("scribe.team." + zone(space));
  }

  @Test
  @DisplayName("DNS should provide DNS for services")
  void resolvesServiceRecords(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.web(space, "web-a", "web", "");
    String ports = "selector: {app: web}, ports: [{name: http, port: 80, targetPort: 8080}]";
    NetworkTestPods.service(space, "web", ports);
    NetworkTestPods.service(space, "pods", "clusterIP: None, " + ports);
    String pod = NetworkTestPods.address(space, "web-a");
    String address = space.of(Service.class).get("web").getSpec().getClusterIP();
    awaitRecord(space, "web." + zone(space), "Address: " + address);
    awaitRecord(space, "pods." + zone(space), "Address: " + pod);
    awaitRecord(space, "-type=srv _http._tcp.web." + zone(space), " 80 web." + zone(space));
    awaitRecord(space, "-type=srv _http._tcp.pods." + zone(space), " 8080 .*pods." + zone(space));
    awaitRecord(space, address, "name = web." + zone(space));
  }

  @Test
  @DisplayName("DNS should resolve DNS of partial qualified names for services")
  void resolvesPartiallyQualifiedNames(TestNamespace space) {
    NetworkTestPods.tools(space, "asks", "asks", "");
    NetworkTestPods.service(space, "web", "selector: {app: asks}, ports: [{port: 80}]");
    space.awaitReady("asks");
    String address = space.of(Service.class).get("web").getSpec().getClusterIP();
    for (String name :
        new String[] {"web", "web." + space.name(), "web." + space.name() + ".svc"}) {
      assertThat(resolve(space, name)).as(name).isEqualTo(address);
    }
  }

  @Test
  @DisplayName("DNS should provide DNS for pods for Hostname")
  void resolvesPodHostnameUnderService(TestNamespace space) {
    startNamedPod(space);
    awaitRecord(
        space,
        "scribe.team." + zone(space),
        "Address: " + NetworkTestPods.address(space, "writes"));
  }

  @Test
  @DisplayName("DNS should provide DNS for pods for Subdomain")
  void headlessServiceResolvesToPods(TestNamespace space) {
    startNamedPod(space);
    awaitRecord(
        space, "team." + zone(space), "Address: " + NetworkTestPods.address(space, "writes"));
  }

  @Test
  @DisplayName("DNS should provide DNS for ExternalName services")
  void resolvesExternalNameService(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.service(space, "other", "type: ExternalName, externalName: foo.example.com");
    String alias = "-type=cname other." + zone(space);
    awaitRecord(space, alias, "canonical name = foo.example.com");
    space.merge(Service.class, "other", "{\"spec\":{\"externalName\":\"bar.example.com\"}}");
    awaitRecord(space, alias, "canonical name = bar.example.com");
    space.merge(
        Service.class,
        "other",
        "{\"spec\":{\"type\":\"ClusterIP\",\"externalName\":null,\"ports\":[{\"port\":80}]}}");
    String address = space.of(Service.class).get("other").getSpec().getClusterIP();
    awaitRecord(space, "other." + zone(space), "Address: " + address);
  }

  @Test
  @DisplayName("DNS should support configurable pod DNS nameservers")
  void podUsesCustomNameServers(TestNamespace space) {
    assertThat(
            space.run(
                """
                dnsPolicy: None
                dnsConfig: {nameservers: [192.0.2.53], searches: [resolv.conf.local]}
                containers: [{name: main, image: kontiki/kubia, command: [cat, /etc/resolv.conf]}]
                """))
        .isEqualTo("search resolv.conf.local\nnameserver 192.0.2.53\n");
  }

  /** Starts a client, and a pod with its own host name under a Service. */
  private static void startNamedPod(TestNamespace space) {
    NetworkTestPods.client(space);
    NetworkTestPods.service(
        space, "team", "clusterIP: None, selector: {app: writes}, ports: [{port: 80}]");
    NetworkTestPods.web(space, "writes", "writes", "hostname: scribe, subdomain: team");
  }

  private static String zone(TestNamespace space) {
    return space.name() + ".svc.cluster.local";
  }

  private static String resolve(TestNamespace space, String name) {
    return NetworkTestPods.perl(space, "asks", RESOLVE, name);
  }

  /** Waits until the client's lookup of a name returns the expected record. */
  static void awaitRecord(TestNamespace space, String request, String pattern) {
    String ask = "nslookup %s 2>&1 | grep -E \"%s\"".formatted(request, pattern);
    space.shell(
        NetworkTestPods.CLIENT, "timeout 60 sh -c 'until %s; do sleep 1; done'".formatted(ask));
  }
}
