package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves one address between two control planes, as kube-vip and keepalived do, and adds SANs. */
@Tag("long")
class VirtualIpTest {
  private static final String VIRTUAL_IP = Network.address(200);

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Path ca;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void everyControlPlaneServesTheSharedAddressAndNames() throws IOException {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    Cluster cluster = new Cluster(alpha, beta);
    cluster.init(
        "--apiserver-advertise-address=" + alpha.address(),
        "--control-plane-endpoint=" + VIRTUAL_IP,
        "--apiserver-arg=bind-address=0.0.0.0",
        "--apiserver-cert-extra-sans=first.example");
    testbed.step("commands work before the address exists, as it may come from a pod");
    alpha.kontiki("token create").succeeds();
    alpha.kontiki("secrets rotate").succeeds();
    alpha.kontiki("status --network").succeeds();
    changeAddress(alpha, "add");
    ca =
        Files.writeString(
            testbed.directory().resolve("ca.crt"),
            alpha.read(Host.DATA_DIR + "/pki/apiserver/ca.crt"));
    request(VIRTUAL_IP).succeeds("ok");

    testbed.step("a SAN is added without a restart, and an invalid one changes nothing");
    request("second.example").fails("no alternative certificate subject name");
    Map<String, String> processes = Cluster.componentPids(alpha);
    alpha.kontiki("init --apiserver-cert-extra-sans", "not a name").fails("not a name");
    cluster
        .init("--apiserver-cert-extra-sans=second.example")
        .succeeds("first.example, second.example$");
    Poll.within(30, () -> request("second.example").succeeds("ok"));
    assertThat(Cluster.componentPids(alpha)).isEqualTo(processes);

    testbed.step("a control plane joins through the address, and takes it over");
    cluster.join(beta, cluster.controlPlaneJoinCommand());
    Poll.within(
        60,
        () ->
            alpha
                .run(
                    "openssl",
                    "x509",
                    "-text",
                    "-in",
                    Host.DATA_DIR + "/pki/apiserver/apiserver.crt")
                .succeeds(beta.address(), "second.example"));
    changeAddress(alpha, "del");
    changeAddress(beta, "add");
    testbed.network().run("ip", "neighbor", "flush", "all").succeeds();
    request(VIRTUAL_IP).succeeds("ok");
    request("first.example").succeeds("ok");
    request("second.example").succeeds("ok");
  }

  private static void changeAddress(Host host, String verb) {
    host.run("ip", "address", verb, VIRTUAL_IP + "/32", "dev", "eth0").succeeds();
  }

  private Result request(String name) {
    return testbed
        .network()
        .run(
            "curl",
            "-fsS",
            "-m",
            "10",
            "--cacert",
            ca.toString(),
            "--connect-to",
            "::" + VIRTUAL_IP + ":",
            "https://" + name + ":6443/readyz");
  }
}
