package kontiki.orchestrator.apiserver.connect;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Assumptions;

/** Creates pods whose status shows them running on node kn1. */
record TestPods(TestClient client, String namespace) {
  /** Uses the default namespace, with the service account that pods need. */
  static TestPods inDefault(TestClient client) throws Exception {
    client
        .post(
            "/api/v1/namespaces/default/serviceaccounts",
            "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}")
        .ok();
    return new TestPods(client, "default");
  }

  String path() {
    return "/api/v1/namespaces/" + namespace + "/pods";
  }

  /**
   * @param more extra spec fields, with ' for "
   */
  void create(String name, String address, int port, String more) throws Exception {
    client
        .post(
            path(),
            ("{'apiVersion':'v1','kind':'Pod','metadata':{'name':'%s'},'spec':{'containers':["
                    + "{'name':'c','image':'i','ports':[{'containerPort':%d}]}%s}}")
                .formatted(name, port, more))
        .ok();
    client
        .patch(
            path() + "/" + name + "/status",
            "merge-patch",
            "{'status':{'phase':'Running','podIP':'%s','podIPs':[{'ip':'%s'}]}}"
                .formatted(address, address))
        .ok();
  }

  /** Returns a non-loopback address of this host, since the proxy rejects loopback. */
  static InetAddress hostAddress() throws Exception {
    List<InetAddress> addresses =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(each -> each instanceof Inet4Address)
            .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
            .toList();
    Assumptions.assumeFalse(addresses.isEmpty(), "skipped: this machine has only loopback");
    return addresses.getFirst();
  }
}
