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
@Tag("long")
class DnsDifferentialTest {
  private static final String CLUSTER_DNS = "10.96.0.10";
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ON_NODE = "ip netns exec kn1";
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

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void servesCoreDnsCustomAsCoreDnsDoes() {
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=1");
    host.shell("mkdir -p /run/keys /run/custom").succeeds();
    host.write("/run/upstream.zone", Documents.resource("dns/upstream.zone"));
    for (String file :
        List.of("names.override", "zones.server", "extra", "cluster.zone", "Corefile")) {
      String text = Documents.resource("dns/custom/" + file);
      host.write("/run/keys/" + file, text);
      host.write(
          "/run/custom/" + file,
          text.replaceAll(":53\\b", ":" + COREDNS_PORT).replace("/etc/coredns/", "/run/"));
    }
    String create = "-n kube-system create configmap ";
    cluster.kubectl(create + "coredns-custom --from-file=/run/keys").succeeds();
    cluster
        .kubectl(create + "kube-dns", "--from-literal=upstreamNameservers=[\"127.0.0.1:5354\"]")
        .succeeds();
    String coreDns =
        "%s %s -dns.port %d -conf /run/custom/Corefile"
            .formatted(ON_NODE, host.share(coreDnsProgram()), COREDNS_PORT);
    new DetachedCommand(host, "coredns", List.of(coreDns.split(" "))).awaitOutput(60, "CoreDNS-");
    List<Query> both = List.of(new Query("out.test.", "A", false));
    Poll.within(
        60,
        () ->
            assertThat(results(host, CLUSTER_DNS, 53, both))
                .containsExactly("out.test. A: [192.0.2.1]"));

    List<Query> queries = customQueries();
    List<String> theirs = results(host, LOOPBACK, COREDNS_PORT, queries);
    long answered = theirs.stream().filter(result -> result.matches(".*\\[.+]")).count();
    testbed.step("%d queries, %d with records".formatted(queries.size(), answered));
    assertThat(answered).isGreaterThan(queries.size() / 10);
    // The listed difference: the CNAME to a missing name outside the cluster is not NXDOMAIN.
    theirs =
        theirs.stream().map(one -> one.replaceFirst("(\\.mid\\.test.*)NXDOMAIN", "$1[]")).toList();
    assertThat(results(host, CLUSTER_DNS, 53, queries)).containsExactlyElementsOf(theirs);

    testbed.step("the two keys that k3s would skip are reported");
    Poll.within(
        60,
        () ->
            cluster
                .kubectl("-n kube-system get events --field-selector reason=InvalidSetting")
                .succeeds("the key Corefile has no effect", "the key cluster.zone has no effect"));
  }

  /** Returns each type for the names of the entries, their subdomains and some addresses. */
  private static List<Query> customQueries() {
    String zones =
        "login out old mid re step second nas other v4 apps strict blocked alias corp home lan"
            + " split in.corp moved self none";
    Stream<Query> forward =
        Stream.of(zones.split(" "))
            .flatMap(zone ->
                Stream.of("", "www.", "A.", "b.c.", "nas.", "kubernetes.", "kubernetes.default.")
                    .map(prefix -> prefix + zone + ".test."))
            // CoreDNS gives no response to these: it loops, or has no matching template.
            .filter(name -> !name.matches("self\\.test\\.|(?!www\\.|A\\.).*strict\\.test\\."))
            .flatMap(name -> Stream.of(new Query(name, "A", false), new Query(name, "AAAA", true)));
    Stream<Query> reverse =
        IntStream.of(1, 10, 11, 20, 30)
            .mapToObj(last -> new Query(last + ".2.0.192.in-addr.arpa.", "PTR", false));
    return Stream.concat(forward, reverse).toList();
  }

  /** Returns what a resolver makes of each response. It follows CNAMEs, and retries on errors. */
  private static List<String> results(Host host, String server, int port, List<Query> queries) {
    List<DnsAnswer> answers = DnsAnswer.query(host, ON_NODE + " dig", server, port, queries);
    return IntStream.range(0, queries.size())
        .mapToObj(i -> {
          Query query = queries.get(i);
          List<String> data =
              answers.get(i).records().stream()
                  .map(record -> record.split(" "))
                  .filter(words -> words[1].equalsIgnoreCase(query.type()))
                  .map(words -> words[2])
                  .toList();
          String code = answers.get(i).code().replace("REFUSED", "SERVFAIL");
          return query.name() + " " + query.type() + ": " + (code.equals("NOERROR") ? data : code);
        })
        .toList();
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
