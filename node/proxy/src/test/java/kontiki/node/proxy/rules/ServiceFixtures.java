package kontiki.node.proxy.rules;

import java.util.List;
import kontiki.orchestrator.objects.network.Protocol;

/** Sample Services and endpoints for tests. */
final class ServiceFixtures {

  static final String PODS = "10.244.0.0/16";
  static final String SERVICES = "10.96.0.0/16";

  private ServiceFixtures() {}

  static ServiceEndpoint ready(String address, boolean local) {
    return new ServiceEndpoint(address, 8080, local, true, true, false);
  }

  static ServiceEndpoint terminating(String address, boolean local) {
    return new ServiceEndpoint(address, 8080, local, false, true, true);
  }

  static ServicePortInfo web(ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "default/web/tcp/http",
        Protocol.TCP,
        List.of("10.96.0.80"),
        List.of(),
        LoadBalancerInfo.NONE,
        80,
        30080,
        new ServicePortInfo.TrafficPolicy(false, false, 0),
        List.of(endpoints));
  }

  static ServicePortInfo sticky(int seconds, ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "default/sticky/tcp/http",
        Protocol.TCP,
        List.of("10.96.0.81"),
        List.of(),
        LoadBalancerInfo.NONE,
        80,
        0,
        new ServicePortInfo.TrafficPolicy(false, false, seconds),
        List.of(endpoints));
  }

  static ServicePortInfo localOnly(ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "default/local/tcp/http",
        Protocol.TCP,
        List.of("10.96.0.82"),
        List.of(),
        new LoadBalancerInfo(List.of("192.0.2.7"), List.of("10.200.0.0/24")),
        80,
        30082,
        new ServicePortInfo.TrafficPolicy(true, true, 0),
        List.of(endpoints));
  }

  static ServicePortInfo dns(ServiceEndpoint... endpoints) {
    return new ServicePortInfo(
        "kube-system/dns/udp/dns",
        Protocol.UDP,
        List.of("10.96.0.10"),
        List.of(),
        LoadBalancerInfo.NONE,
        53,
        30053,
        new ServicePortInfo.TrafficPolicy(false, false, 0),
        List.of(endpoints));
  }
}
