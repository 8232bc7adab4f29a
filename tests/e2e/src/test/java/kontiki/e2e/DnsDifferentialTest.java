package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.e2e.dns.DnsAnswer;
import kontiki.e2e.dns.DnsDifference;
import kontiki.e2e.dns.GeneratedZone;
import kontiki.e2e.dns.GeneratedZone.Query;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends generated queries to cluster DNS and to CoreDNS. docs/development/test-methods.md describes
 * its variables.
 */
@Tag("cluster")
class DnsDifferentialTest {
  private static final String CLUSTER_DNS = "10.96.0.10";
  private static final String LOOPBACK = "127.0.0.1";
  private static final int COREDNS_PORT = 5353;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void answersAsCoreDnsDoes() {
    long seed = Long.parseLong(System.getenv().getOrDefault("DNS_SEED", "1"));
    int count = Integer.parseInt(System.getenv().getOrDefault("QUERIES", "2000"));
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    cluster.init();
    String coreDns = host.share(coreDnsProgram());
    boolean isOld = host.run(coreDns, "-version").output().startsWith("CoreDNS-1.8.");
    GeneratedZone zone = new GeneratedZone(seed, isOld);
    cluster.apply(zone.manifest());
    cluster.apply(Documents.resource("dns/last.yaml").replace("HOST", host.address()));
    startCoreDns(host, coreDns);
    List<Query> last =
        List.of(
            new Query("last.default.svc.cluster.local.", "A", false),
            new Query("www.example.com.", "A", false));
    Poll.within(
        60,
        () ->
            assertThat(DnsAnswer.query(host, CLUSTER_DNS, 53, last))
                .allMatch(answer -> answer.records().size() == 1)
                .isEqualTo(DnsAnswer.query(host, LOOPBACK, COREDNS_PORT, last)));

    List<Query> queries = Stream.generate(zone::query).limit(count).toList();
    List<DnsAnswer> ours = DnsAnswer.query(host, CLUSTER_DNS, 53, queries);
    List<DnsAnswer> theirs = DnsAnswer.query(host, LOOPBACK, COREDNS_PORT, queries);
    List<DnsDifference> all =
        IntStream.range(0, count)
            .filter(i -> !ours.get(i).equals(theirs.get(i)))
            .mapToObj(i -> new DnsDifference(queries.get(i), ours.get(i), theirs.get(i)))
            .toList();
    List<DnsDifference> unlisted =
        all.stream().filter(one -> !one.isListed() && !(isOld && one.isOfOldCoreDns())).toList();
    long answered = theirs.stream().filter(answer -> !answer.records().isEmpty()).count();
    testbed.step(
        "DNS_SEED=%d: %d queries, %d with records, %d differ, %d unlisted"
            .formatted(seed, count, answered, all.size(), unlisted.size()));
    assertThat(answered).isGreaterThan(count / 10);
    assertThat(unlisted).isEmpty();
  }

  private static Path coreDnsProgram() {
    String program = System.getenv("COREDNS");
    return Path.of(program != null ? program : LocalCommands.condaProgram("coredns", "coredns"));
  }

  private static void startCoreDns(Host host, String program) {
    host.write("/run/upstream.zone", Documents.resource("dns/upstream.zone"));
    host.write("/run/Corefile", Documents.resource("dns/Corefile").replace("HOST", host.address()));
    new DetachedCommand(host, "coredns", List.of(program, "-conf", "/run/Corefile"))
        .awaitOutput(60, "CoreDNS-");
  }
}
