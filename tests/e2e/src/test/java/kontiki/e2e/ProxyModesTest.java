package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes the proxy mode of a dual-stack cluster. The guest's kernel has lc, but not twos. */
@Tag("long")
class ProxyModesTest {
  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: web}
      spec:
        type: NodePort
        ipFamilyPolicy: RequireDualStack
        selector: {run: web}
        ports: [{port: 80, targetPort: 8080, nodePort: 30080}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void servicesWorkInEveryMode() {
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    host.kontiki("up --yes --isolated --proxy-mode=ipvs --proxy-arg=ipvs-scheduler=twos")
        .fails("install the kernel module ip_vs_twos");
    cluster.up(
        host.launcher(),
        "--isolated",
        "--nodes=1",
        "--ip-family=ipv6,ipv4",
        "--proxy-mode=ipvs",
        "--proxy-arg=ipvs-scheduler=lc");

    testbed.step("the proxy serves /flagz and /statusz");
    String curl =
        "cd %s/pki/node && curl -sS --cacert ca.crt --cert health.crt --key health.key "
                .formatted(Host.DATA_DIR)
            + "https://[fd00:10:200::11]:10256";
    host.shell(curl + "/flagz").succeeds("ipvs-scheduler=lc", "proxy-mode=ipvs");
    host.shell(curl + "/statusz").succeeds("kube-proxy statusz");

    testbed.step("ipvs");
    cluster.kubectl("run web --image=kontiki/kubia").succeeds();
    cluster.apply(SERVICE);
    assertServiceResponds(host, cluster);
    host.shell("ip netns exec kn1 ipvsadm -Ln").succeeds("127\\S+:80 lc", "fd6b\\S+:80 lc");
    for (String mode : List.of("iptables", "userspace")) {
      testbed.step(mode);
      host.kontiki("down --keep-data --grace-period=0").succeeds();
      cluster.up(host.launcher(), "--isolated", "--proxy-mode=" + mode);
      host.shell(curl + "/flagz").succeeds("proxy-mode=" + mode);
      assertServiceResponds(host, cluster);
    }
    cluster.down();
  }

  private static void assertServiceResponds(Host host, Cluster cluster) {
    List<String> ips = cluster.get(Service.class, "web").getSpec().getClusterIPs();
    assertThat(ips).hasSize(2);
    for (String target :
        List.of("[" + ips.getFirst() + "]", ips.getLast(), "[fd00:10:200::11]:30080")) {
      String url = "http://" + target + "/";
      Poll.within(180, () -> host.curl(url).succeeds("You've hit"));
      Poll.within(
          60,
          () -> cluster.kubectl("exec web -- timeout 10 wget -qO-", url).succeeds("You've hit"));
    }
    cluster.kubectl("exec web -- nslookup web.default.svc.cluster.local").succeeds(ips.getFirst());
  }
}
