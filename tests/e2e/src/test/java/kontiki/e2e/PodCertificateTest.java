package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Cluster;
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
 * Two pods use mutual TLS with certificates of the built-in signer. A scheduled rotation is at
 * least five minutes away, so this uses the two events that cause an early one.
 */
@Tag("long")
class PodCertificateTest {
  /** A line of the client's log, with the identity and serial number that each side verified. */
  private static final Pattern AUTHENTICATED =
      Pattern.compile(
          "ok spiffe://cluster.local/ns/default/sa/server (\\w+)"
              + " spiffe://cluster.local/ns/default/sa/client (\\w+)");

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Cluster cluster;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void podsAuthenticateEachOtherAcrossRotations() {
    Host host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=1");
    String image = testbed.directory().resolve("python.tar").toString();
    LocalCommands.run(
            LocalCommands.ROOT + "/tests/tools/installing/image",
            "docker.io/local/python:latest",
            image,
            "python3.11")
        .succeeds();
    host.kontiki("image load", image).succeeds();

    testbed.step("each pod verifies the other's identity");
    cluster
        .kubectl("apply -f", LocalCommands.resource("podcertificates/peers.yaml").toString())
        .succeeds();
    cluster.awaitReadyPods(2, "test=mtls");
    List<String> first = awaitSerialsOtherThan(List.of());

    testbed.step("a client without a certificate is refused");
    cluster
        .kubectl("exec client -- /usr/bin/python3.11 /app/peer.py anonymous")
        .fails("CERTIFICATE_REQUIRED|ConnectionResetError");
    Poll.within(
        30, () -> cluster.kubectl("logs server").succeeds("PEER_DID_NOT_RETURN_A_CERTIFICATE"));

    testbed.step("a restarted kubelet rotates both certificates, and no connection fails");
    int linesBefore = clientLog().size();
    host.run("kill", Cluster.componentPids(host).get("kn1/kubelet")).succeeds();
    List<String> second = awaitSerialsOtherThan(first);
    assertThat(clientLog().stream().skip(linesBefore))
        .isNotEmpty()
        .allMatch(AUTHENTICATED.asMatchPredicate());

    testbed.step("both pods follow the replacement of the CA");
    String leaked = trustedCas();
    cluster.kubectl("-n kube-system delete secret kontiki-workload-ca").succeeds();
    awaitSerialsOtherThan(second);
    assertThat(trustedCas()).contains("BEGIN CERTIFICATE").doesNotContain(leaked);
    assertThat(cluster.pods("test=mtls"))
        .hasSize(2)
        .allMatch(pod -> pod.getStatus().getContainerStatuses().getFirst().getRestartCount() == 0);

    cluster.down();
  }

  private String trustedCas() {
    return cluster.kubectl("exec server -- cat /tls/ca.pem").output();
  }

  private List<String> clientLog() {
    return cluster.kubectl("logs client").output().lines().toList();
  }

  /** Waits for a connection on which both sides had a new certificate. */
  private List<String> awaitSerialsOtherThan(List<String> old) {
    List<String> serials = new ArrayList<>();
    Poll.within(
        180,
        () -> {
          String line = cluster.kubectl("logs client --tail=1").output().strip();
          Matcher match = AUTHENTICATED.matcher(line);
          assertThat(match.matches()).as(line).isTrue();
          List<String> found = List.of(match.group(1), match.group(2));
          assertThat(found).noneMatch(old::contains);
          serials.addAll(found);
        });
    return serials;
  }
}
