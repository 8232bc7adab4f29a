package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code ctl reach} and the route reach against an API server without controllers. No kubelet
 * reports sockets here, so ReachDifferentialTest has the reachable cases.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReachTest {
  private static final String SHOP = "/api/v1/namespaces/shop/";
  private static final String NETWORKING = "/apis/networking.k8s.io/v1/";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static Path kubeconfig;
  private static DashboardClient page;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    admin = new TestClient(server);
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    post("/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
    post(
        "/api/v1/nodes",
        "{'metadata':{'name':'n1'},'status':{'addresses':[{'type':'InternalIP','address':'192.0.2.1'}]}}");
    post(SHOP + "serviceaccounts", "{'metadata':{'name':'default'}}");
    addApplication("web", "10.244.1.2", "ClusterFirst");
    addApplication("db", "10.244.1.3", "Default");
    admin
        .patch(
            SHOP + "pods/web",
            "merge-patch",
            "{\"metadata\":{\"labels\":{\"compose.kontiki.io/project\":\"shop\"}}}")
        .ok();
    admin
        .patch(
            SHOP + "services/db",
            "merge-patch",
            "{\"metadata\":{\"annotations\":{\"compose.kontiki.io/aliases\":\"my_db.test\"}}}")
        .ok();
    addService("typo", "wbe", "8080");
    addService("named", "web", "'http'");
    admin.patch(SHOP + "services/typo", "merge-patch", "{\"spec\":{\"type\":\"NodePort\"}}").ok();
    post(
        NETWORKING + "namespaces/shop/networkpolicies",
        "{'metadata':{'name':'db'},'spec':{'podSelector':{'matchLabels':{'app':'db'}},'policyTypes':['Ingress','Egress']}}");
    post(
        NETWORKING + "ingressclasses",
        "{'metadata':{'name':'k'},'spec':{'controller':'kontiki.io/gateway'}}");
    post(
        NETWORKING + "ingressclasses",
        "{'metadata':{'name':'foreign'},'spec':{'controller':'example.com/other'}}");
    for (String name : List.of("web", "db", "typo", "gone", "foreign", "classless")) {
      post(
          NETWORKING + "namespaces/shop/ingresses",
          """
          {'metadata':{'name':'%1$s'},'spec':{'ingressClassName':'%2$s','tls':[{'hosts':['%1$s.test'],'secretName':'tls'}],'rules':[{'host':'%1$s.test',
           'http':{'paths':[{'path':'/app','pathType':'Prefix','backend':{'service':{'name':'%1$s','port':{'number':80}}}}]}}]}}
          """
              .formatted(name, name.matches("foreign|classless") ? name : "k"));
    }
    setStatus(
        NETWORKING + "namespaces/shop/ingresses/web",
        "{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}");
    page = new DashboardClient(kubeconfig);
  }

  private static void addApplication(String name, String address, String dnsPolicy)
      throws Exception {
    post(
        SHOP + "pods",
        """
        {'metadata':{'name':'%1$s','labels':{'app':'%1$s'}},'spec':{'nodeName':'n1','dnsPolicy':'%2$s',
         'containers':[{'name':'app','image':'app','ports':[{'containerPort':8080}]}]}}
        """
            .formatted(name, dnsPolicy));
    setStatus(
        SHOP + "pods/" + name,
        "{'phase':'Running','podIP':'%1$s','podIPs':[{'ip':'%1$s'}]}".formatted(address));
    addService(name, name, "8080");
    post(
        "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices",
        """
        {'metadata':{'name':'%1$s','labels':{'kubernetes.io/service-name':'%1$s'}},'addressType':'IPv4',
         'ports':[{'port':8080}],'endpoints':[{'addresses':['%2$s'],'nodeName':'n1'}]}
        """
            .formatted(name, address));
  }

  private static void addService(String name, String app, String targetPort) throws Exception {
    post(
        SHOP + "services",
        "{'metadata':{'name':'%s'},'spec':{'selector':{'app':'%s'},'ports':[{'port':80,'targetPort':%s}]}}"
            .formatted(name, app, targetPort));
  }

  private static JsonObject post(String path, String body) throws Exception {
    return admin.post(path, body.replace('\'', '"')).ok();
  }

  private static void setStatus(String path, String status) throws Exception {
    admin
        .patch(path + "/status", "merge-patch", ("{'status':" + status + "}").replace('\'', '"'))
        .ok();
  }

  @AfterAll
  static void stop() {
    page.close();
    admin.close();
    server.close();
  }

  private static JsonObject reach(DashboardClient client, String from, String to) {
    return client.get(
        "reach?namespace=shop&from="
            + from
            + "&to="
            + URLEncoder.encode(to, StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web     | web.shop                  | Unknown (Port)           | whether the pod listens
          web     | wbe:80                    | Blocked (DNS)            | matches no Service
          db      | web:80                    | Blocked (DNS)            | dnsPolicy Default
          web     | db:8080                   | Blocked (Service)        | Its ports: 80/TCP
          web     | my_db.test:8080           | Blocked (Service)        | Its ports: 80/TCP
          web     | svc/typo                  | Blocked (Endpoints)      | app=wbe matches no pod
          web     | shop/svc/named            | Blocked (Endpoints)      | targetPort is http
          web     | pod/web:81                | Unknown (Port)           | declares only 8080/TCP
          web     | https://example.com       | Unknown (DNS)            | outside the cluster
          db      | https://example.com       | Blocked (Egress policy)  | port 443
          db      | http://web.test/app       | Blocked (Egress policy)  | port 80 to 192.0.2.1
          outside | svc/web                   | Blocked (Service)        | only inside
          outside | http://web.test/app       | Unknown (Port)           | whether the pod listens
          outside | https://web.test/app      | Unknown (Route)          | Secret shop/tls does not exist
          outside | http://web.test/          | Blocked (Route)          | paths: /app
          outside | http://other.test/        | Blocked (Route)          | No Ingress or route
          outside | http://classless.test/app | Blocked (Route)          | no IngressClass classless
          outside | http://foreign.test/app   | Unknown (Route)          | another controller
          outside | http://gone.test/app      | Blocked (Service)        | shop/gone does not exist
          outside | http://typo.test/app      | Blocked (Endpoints)      | matches no pod
          outside | http://db.test/app        | Blocked (Ingress policy) | from the gateway
          """)
  void namesTheStepThatStopsAConnection(String from, String to, String start, String cause) {
    assertThat(reach(page, from, to).string("summary")).startsWith(start).contains(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "web, db, ingress",
    "outside, http://db.test/app, ingress",
    "db, svc/web, egress",
    "db, http://web.test/app, egress"
  })
  void theSuggestedRuleAllowsTheConnection(String from, String to, String direction)
      throws Exception {
    JsonObject step =
        reach(page, from, to).objects("steps").stream()
            .filter(one -> "blocked".equals(one.string("result")))
            .findFirst()
            .orElseThrow();
    assertThat(step.objects("objects").getFirst().string("resource"))
        .isEqualTo("networkpolicies.networking.k8s.io");
    String policies = NETWORKING + "namespaces/shop/networkpolicies";
    admin
        .send(
            "POST",
            policies,
            "application/yaml",
            "metadata: {name: fix}\nspec:\n  podSelector: {matchLabels: {app: db}}\n  "
                + direction
                + ":\n"
                + step.string("fix").split("\n", 2)[1].indent(2))
        .ok();
    try {
      assertThat(reach(page, from, to).string("summary")).startsWith("Unknown (Port)");
    } finally {
      admin.delete(policies + "/fix").ok();
    }
  }

  @Test
  void checkIngressReadsTheCluster() throws Exception {
    post("/api/v1/namespaces", "{'metadata':{'name':'old'}}");
    post(
        NETWORKING + "ingressclasses",
        "{'metadata':{'name':'nginx'},'spec':{'controller':'k8s.io/ingress-nginx'}}");
    post(
        "/api/v1/namespaces/old/configmaps",
        "{'metadata':{'name':'c','labels':{'app.kubernetes.io/name':'ingress-nginx'}},'data':{'hsts':'true'}}");
    post(
        NETWORKING + "namespaces/old/ingresses",
        """
        {'metadata':{'name':'admin','annotations':{'%1$sauth-type':'basic','%1$sauth-secret':'users'}},
         'spec':{'ingressClassName':'nginx','rules':[{'host':'old.test'}]}}
        """
            .formatted("nginx.ingress.kubernetes.io/"));
    admin.awaitCaches();
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    assertThat(Main.run(writer, writer, "ctl", "check-ingress", "--kubeconfig=" + kubeconfig))
        .as("%s", output)
        .isEqualTo(3);
    assertThat(output.toString())
        .contains("BLOCKED  Ingress old/admin", "the Secret users does not exist")
        .contains("SAME     Ingress shop/web", "SKIPPED  Ingress shop/foreign")
        .contains("DIFFERS  ConfigMap old/c");
  }

  @Test
  void whatATenantMayNotReadIsUnknown() throws Exception {
    String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/";
    post(
        rbac + "roles",
        "{'metadata':{'name':'r'},'rules':[{'apiGroups':['*'],'resources':['pods','services','endpointslices','ingresses'],'verbs':['get','list']}]}");
    post(
        rbac + "rolebindings",
        "{'metadata':{'name':'r'},'roleRef':{'kind':'Role','name':'r'},'subjects':[{'kind':'ServiceAccount','name':'default'}]}");
    String token =
        post(SHOP + "serviceaccounts/default/token", "{'spec':{}}").stringAt("status", "token");
    admin.awaitCaches();
    Path config =
        Files.writeString(
            directory.resolve("tenant"),
            Files.readString(kubeconfig)
                .replaceFirst("client-certificate: .*\n *client-key: .*", "token: " + token));
    try (DashboardClient tenant = new DashboardClient(config)) {
      assertThat(reach(tenant, "outside", "svc/typo").string("summary"))
          .startsWith("Blocked (Endpoints)");
      assertThat(reach(tenant, "web", "http://gone.test/app").string("summary"))
          .startsWith("Unknown")
          .contains("shop/gone does not exist");
      assertThat(reach(tenant, "web", "svc/db").string("summary"))
          .startsWith("Unknown")
          .contains("may not list networkpolicies in namespace shop");
      assertThat(reach(tenant, "web", "other/svc/db").string("summary"))
          .startsWith("Unknown")
          .contains("may not get Service db in namespace other");
      assertThat(reach(tenant, "web", "typo").string("summary")).startsWith("Blocked (Endpoints)");
      assertThat(reach(tenant, "web", "wbe.shop.svc.cluster.local").string("summary"))
          .startsWith("Blocked (DNS)");
      assertThat(reach(tenant, "outside", "http://gone.test/app").string("summary"))
          .startsWith("Unknown")
          .contains("shop/gone does not exist");
      assertThat(reach(tenant, "outside", "http://other.test/").string("summary"))
          .startsWith("Unknown")
          .contains("may not list ingresses");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "web web, 4, Not checked: whether the pod listens on 8080/TCP",
    "gone web, 1, Pod shop/gone does not exist",
    "svc/web web, 2, is not a source",
    "web example.com, 2, needs a port",
    "web web --protocol=icmp, 2, protocol must be",
    "web web --protocol=udp, 3, no UDP port",
    "web db, 3, - podSelector",
    "web pod/web:81 -ojson, 4, \"verdict\":\"unknown\""
  })
  void theCommandExitsWithItsVerdict(String arguments, int code, String text) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    assertThat(
            Main.run(
                writer,
                writer,
                ("ctl reach -n shop --kubeconfig=" + kubeconfig + " " + arguments).split(" ")))
        .as("%s", output)
        .isEqualTo(code);
    assertThat(output.toString()).contains(text);
  }
}
