package kontiki.e2e.network;

import static kontiki.e2e.support.SampleServer.RESPONSE;
import static kontiki.e2e.support.SampleServer.awaitPodsRespond;
import static kontiki.e2e.support.SampleServer.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;

/**
 * Checks pods and a Service in each IP family of a cluster with two nodes. A client is a function
 * that requests a URL.
 */
public final class IpFamilyChecks {
  private static final String SELECTOR = "app=kubia";
  private static final String ANY_POD = "daemonset/kubia";

  private final TestNamespace namespace;
  private final IpFamilies families;

  /** Starts a pod on each node, and their Service. */
  public IpFamilyChecks(TestNamespace namespace, IpFamilies families) {
    this.namespace = namespace;
    this.families = families;
    String policy = families == IpFamilies.IPV6_ONLY ? "SingleStack" : "RequireDualStack";
    namespace.apply(
        Documents.resource("network/daemonset.yaml").replace("IP_FAMILY_POLICY", policy));
    namespace.awaitReadyPods(2, SELECTOR);
  }

  /** Runs the checks for a cluster that {@code up} has started. */
  public void assertSingleHostCluster() {
    Host host = namespace.host();
    assertAddresses("10\\.200\\.0\\.1[12]", "fd00:10:200::1[12]");
    awaitPodIpsRespond(host::curl);
    awaitPodsReachEachOther();
    assertClusterIps(host);
    assertApiServerReachable();
    assertNodePort(host::curl, "10.200.0.12", "fd00:10:200::12");
    assertLoadBalancer(host::curl, "10\\.200\\.[0-9.]+", "fd00:10:200:[0-9a-f:]+");
    assertNetworkPolicy();
  }

  /** Asserts that {@code down} leaves no IPv6 route, and that {@code up} keeps the IP families. */
  public void assertRestartKeepsFamilies() {
    Host host = namespace.host();
    host.kontiki("up --isolated --ip-family ipv4").fails("another --ip-family");
    host.kontiki("down --keep-data").succeeds();
    host.run("ip", "-6", "route").lacks("fd00:10:");
    host.kontiki("up --isolated --yes").succeeds();
    awaitPodIpsRespond(host::curl);
  }

  /** Asserts that each pod and its node have an IP of each family. The arguments are patterns. */
  public void assertAddresses(String nodeIpv4, String nodeIpv6) {
    for (Pod pod : namespace.awaitReadyPods(2, SELECTOR)) {
      List<String> podIps = podIps(pod);
      assertMatch(podIps, "10\\.244\\.[0-9.]+", "fd00:10:244:[0-9a-f:]+");
      assertMatch(
          pod.getStatus().getHostIPs().stream().map(HostIP::getIp).toList(), nodeIpv4, nodeIpv6);
      String name = pod.getMetadata().getName();
      assertThat(namespace.exec(name, "env").output().lines())
          .contains("ADDRESSES=" + String.join(",", podIps));
      namespace.kubectl("logs", name).succeeds("Kubia server starting");
    }
  }

  /** Waits until the client reaches each IP of both pods. */
  private void awaitPodIpsRespond(Function<String, Result> client) {
    Poll.within(120, () -> podUrls().forEach(url -> client.apply(url).succeeds(RESPONSE)));
  }

  public void awaitPodsReachEachOther() {
    awaitPodIpsRespond(url -> namespace.fetch(ANY_POD, url));
  }

  /** Asserts that each cluster IP has DNS records, and reaches both pods from a host and a pod. */
  public void assertClusterIps(Host client) {
    List<String> addresses = service().getSpec().getClusterIPs();
    assertMatch(addresses, "10\\.96\\.[0-9.]+", "fd00:10:96::[0-9a-f:]+");
    String name = "kubia." + namespace.name() + ".svc.cluster.local";
    for (String address : addresses) {
      awaitPodsRespond(2, client, url(address, 80));
      awaitPodsRespond(2, namespace, ANY_POD, url(address, 80));
      namespace.exec(ANY_POD, "nslookup", name).succeeds(Pattern.quote(address) + "$");
      namespace.exec(ANY_POD, "nslookup", address).succeeds("name = " + Pattern.quote(name));
    }
    namespace.fetch(ANY_POD, "http://kubia/").succeeds(RESPONSE);
  }

  private void assertApiServerReachable() {
    String address = families.select("10.96.0.1", "fd00:10:96::1").getFirst();
    namespace
        .exec(ANY_POD, "nslookup kubernetes.default.svc.cluster.local")
        .succeeds(Pattern.quote(address) + "$");
    namespace
        .exec(
            ANY_POD,
            "sh -c",
            "nc -w 3 \"$KUBERNETES_SERVICE_HOST\" \"$KUBERNETES_SERVICE_PORT\" </dev/null")
        .succeeds();
  }

  public void assertApiServerProxiesToEachPod() {
    for (Pod pod : namespace.awaitReadyPods(2, SELECTOR)) {
      String name = pod.getMetadata().getName();
      String path = "/api/v1/namespaces/%s/pods/%s:8080/proxy/".formatted(namespace.name(), name);
      namespace.kubectl("get --raw", path).succeeds(RESPONSE + name);
    }
  }

  public void assertNodePort(Function<String, Result> client, String nodeIpv4, String nodeIpv6) {
    int port = service().getSpec().getPorts().getFirst().getNodePort();
    for (String address : families.select(nodeIpv4, nodeIpv6)) {
      Poll.within(30, () -> client.apply(url(address, port)).succeeds(RESPONSE));
    }
  }

  /** Makes the Service a LoadBalancer, which must get an IP of each family that matches. */
  public void assertLoadBalancer(Function<String, Result> client, String ipv4, String ipv6) {
    namespace
        .kubectl("patch service kubia -p", "{\"spec\": {\"type\": \"LoadBalancer\"}}")
        .succeeds();
    Poll.within(
        60,
        () -> {
          List<String> addresses =
              service().getStatus().getLoadBalancer().getIngress().stream()
                  .map(LoadBalancerIngress::getIp)
                  .toList();
          assertMatch(addresses, ipv4, ipv6);
          addresses.forEach(address -> client.apply(url(address, 80)).succeeds(RESPONSE));
        });
  }

  public void assertIngress(Function<String, Result> client, String gatewayAddress) {
    namespace.kubectl("create ingress kubia --rule /*=kubia:80").succeeds();
    Poll.within(30, () -> client.apply(url(gatewayAddress, 80)).succeeds(RESPONSE));
    Poll.within(30, () -> namespace.kubectl("get ingress kubia").succeeds(gatewayAddress));
  }

  /** Asserts that a NetworkPolicy blocks each family, and then allows a selected pod. */
  public void assertNetworkPolicy() {
    namespace.runPod("client");
    awaitPodIpsRespond(url -> namespace.fetch("client", url));
    namespace.applyResource("kubectl/deny-ingress.yaml");
    Poll.within(
        60,
        () ->
            podUrls()
                .forEach(url -> namespace.fetch("client", url).fails("terminated with exit code")));
    namespace
        .kubectl(
            "patch networkpolicy deny-ingress --type=merge -p",
            "{\"spec\": {\"ingress\": [{\"from\": [{\"podSelector\": {\"matchLabels\": {\"run\":"
                + " \"client\"}}}]}]}}")
        .succeeds();
    awaitPodIpsRespond(url -> namespace.fetch("client", url));
    namespace.kubectl("delete networkpolicy/deny-ingress pod/client").succeeds();
  }

  private List<String> podUrls() {
    List<String> urls =
        namespace.pods(SELECTOR).stream()
            .flatMap(pod -> podIps(pod).stream())
            .map(address -> url(address, 8080))
            .toList();
    assertThat(urls).hasSize(families == IpFamilies.IPV6_ONLY ? 2 : 4);
    return urls;
  }

  private static List<String> podIps(Pod pod) {
    return pod.getStatus().getPodIPs().stream().map(PodIP::getIp).toList();
  }

  private Service service() {
    return namespace.get(Service.class, "kubia");
  }

  private void assertMatch(List<String> addresses, String ipv4, String ipv6) {
    assertThat(String.join(",", addresses)).matches(families.join(ipv4, ipv6));
  }
}
