package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three control planes and a worker run the Debian package on their own kernels, behind a virtual
 * IP of keepalived. Each loses power while a client writes, and then all do.
 */
@Tag("long")
class PowerCutTest {
  private static final String VIRTUAL_IP = Network.address(200);
  private static final int RECOVERY_SECONDS = 600;

  private static final String KEEPALIVED =
      """
      vrrp_script apiserver {
        script "/usr/bin/curl -fks -m 4 https://localhost:6443/readyz"
        interval 5
        fall 2
      }
      vrrp_instance kontiki {
        interface eth0
        virtual_router_id 51
        nopreempt
        virtual_ipaddress {
          %s
        }
        track_script {
          apiserver
        }
      }
      """
          .formatted(VIRTUAL_IP);

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private HighAvailabilityCluster hosts;
  private List<Host> controlPlanes;
  private List<Host> all;
  private Path ca;
  private String token;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void noAcknowledgedWriteIsLostAndTheClusterReturnsByItself() throws IOException {
    Path debianPackage = Packages.debian();
    hosts = new HighAvailabilityCluster(testbed);
    controlPlanes = List.of(hosts.alpha, hosts.beta, hosts.gamma);
    all = List.of(hosts.alpha, hosts.beta, hosts.gamma, hosts.delta);
    all.parallelStream().forEach(host -> ((GuestHost) host).install(debianPackage));
    start();

    for (Host host : all) {
      testbed.step(host.name() + " loses power");
      RequestLoop writes = startWrites();
      host.powerOff();
      writes.awaitProgress(60);
      host.powerOn();
      awaitRecovery(writes);
    }

    testbed.step("all hosts lose power");
    RequestLoop writes = startWrites();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(host -> threads.execute(host::powerOff));
    }
    all.parallelStream().forEach(Host::powerOn);
    awaitRecovery(writes);
  }

  private void start() throws IOException {
    for (Host host : controlPlanes) {
      host.write("/etc/keepalived/keepalived.conf", KEEPALIVED);
      host.shell("systemctl restart keepalived; sync").succeeds();
    }
    hosts.start("--control-plane-endpoint=" + VIRTUAL_IP, "--apiserver-arg=bind-address=0.0.0.0");
    Cluster cluster = hosts.cluster;
    cluster
        .kubectl("create rolebinding writer --clusterrole=edit --serviceaccount=default:default")
        .succeeds();
    token = cluster.kubectl("create token default --duration=2h").output();
    ca =
        Files.writeString(
            testbed.directory().resolve("ca.crt"),
            hosts.alpha.read(Host.DATA_DIR + "/pki/apiserver/ca.crt"));
    for (Host host : all) {
      cluster.apply(HighAvailabilityCluster.WEB_POD.formatted(host.name()));
    }
    cluster.awaitReadyPods(all.size(), "app=web");
  }

  private RequestLoop startWrites() {
    var writes =
        new RequestLoop(
            "writes",
            _ -> {
              String name = UUID.randomUUID().toString();
              configMaps(
                      VIRTUAL_IP, "-m", "3", "--json", "{\"metadata\":{\"name\":\"" + name + "\"}}")
                  .succeeds(name);
              acknowledged.add(name);
            });
    testbed.closeAfterTest(writes).awaitProgress();
    return writes;
  }

  private void awaitRecovery(RequestLoop writes) {
    writes.awaitProgress(RECOVERY_SECONDS);
    for (Host host : all) {
      Poll.within(RECOVERY_SECONDS, () -> host.run("systemctl", "is-active", "kontiki").succeeds());
      Poll.within(
          RECOVERY_SECONDS,
          () ->
              hosts
                  .cluster
                  .kubectl(
                      "exec web-"
                          + host.name()
                          + " -- nslookup kubernetes.default.svc.cluster.local")
                  .succeeds("10.96.0.1$"));
    }
    hosts.cluster.awaitThreeMembers();
    writes.close();
    testbed.step(writes.toString().lines().findFirst().orElseThrow());
    for (Host host : controlPlanes) {
      String list = configMaps(host.address(), "-m", "60").output();
      assertThat(Documents.json(list).findValuesAsString("name"))
          .as("the ConfigMaps on %s", host.name())
          .containsAll(acknowledged);
    }
    testbed.step(
        "every control plane has all %d acknowledged writes".formatted(acknowledged.size()));
  }

  private Result configMaps(String address, String... options) {
    String url = "https://" + address + ":6443/api/v1/namespaces/default/configmaps";
    List<String> curl =
        List.of("curl", "-fsS", "--cacert", ca.toString(), "--oauth2-bearer", token, url);
    return testbed.network().run(LocalCommands.concat(curl, options).toArray(String[]::new));
  }
}
