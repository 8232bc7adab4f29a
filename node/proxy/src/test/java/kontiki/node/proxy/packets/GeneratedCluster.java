package kontiki.node.proxy.packets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * The objects of a fixed set of nodes and pods, with random labels, policies and a random Service.
 */
final class GeneratedCluster {
  static final String DNS_ADDRESS = "10.96.0.10";
  static final String CLUSTER_IP = "10.96.0.80";
  static final String BALANCER_IP = "10.202.0.1";
  static final String EXTERNAL_IP = "10.202.0.2";
  static final int NODE_PORT = 30080;

  /** A pod of the test network. Its named port "web" differs between the nodes. */
  record TestPod(String namespace, String name, int node, String address) {
    int webPort() {
      return node == 1 ? 8080 : 9090;
    }
  }

  static final TestPod DNS_POD = new TestPod("kube-system", "dns", 2, "10.244.2.5");
  static final List<TestPod> PODS =
      List.of(
          new TestPod("a", "a1", 1, "10.244.1.2"),
          new TestPod("a", "a2", 1, "10.244.1.3"),
          new TestPod("a", "a3", 2, "10.244.2.2"),
          new TestPod("b", "b1", 1, "10.244.1.4"),
          new TestPod("b", "b2", 2, "10.244.2.3"),
          DNS_POD);

  private final MemoryApi objects = new MemoryApi(InstantSource.system(), new Random(1));
  final ApiClient api = new ApiClient(objects);
  final Protocol protocol;
  private final Random random;

  GeneratedCluster(Random random) {
    this.random = random;
    protocol = pick(List.of(Protocol.TCP, Protocol.TCP, Protocol.UDP));
    for (int node = 1; node <= 2; node++) {
      add(
          Node.class,
          """
          {'metadata':{'name':'n%1$d','labels':{'topology.kubernetes.io/zone':'z%1$d'}},'spec':{'podCIDRs':['10.244.%1$d.0/24']},
           'status':{'addresses':[{'type':'InternalIP','address':'%2$s'}],'conditions':[{'type':'Ready','status':'True'}]}}
          """
              .formatted(node, nodeAddress(node)));
      addPod(new TestPod("a", "host" + node, node, nodeAddress(node)), true);
    }
    for (String name : List.of("a", "b", "kube-system")) {
      add(
          Namespace.class,
          "{'metadata':{'name':'%1$s','labels':{'kubernetes.io/metadata.name':'%1$s','team':'%2$s'}}}"
              .formatted(name, pick("x", "y")));
    }
    add(ServiceCIDR.class, "{'metadata':{'name':'kubernetes'},'spec':{'cidrs':['10.96.0.0/16']}}");
    PODS.forEach(pod -> addPod(pod, false));
    addServices();
    addDns();
    IntStream.range(0, 1 + random.nextInt(4)).forEach(this::addPolicy);
  }

  static String nodeAddress(int node) {
    return "10.200.0.1" + node;
  }

  <T extends HasMetadata> List<T> list(Class<T> type) {
    return api.resource(type).listAll(ListOptions.ALL).items();
  }

  <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  String pick(String... values) {
    return pick(List.of(values));
  }

  private String some(Supplier<String> item) {
    return Stream.generate(item)
        .limit(pick(List.of(0, 1, 1, 2, 2)))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private <T extends HasMetadata> void add(Class<T> type, String json) {
    T object = Json.read(json.replace('\'', '"').getBytes(UTF_8), type);
    api.resource(type).create(object);
    if (json.contains("'status'")) {
      api.resource(type).updateStatus(object);
    }
  }

  private void addPod(TestPod pod, boolean hostNetwork) {
    add(
        Pod.class,
        """
        {'metadata':{'namespace':'%s','name':'%s','labels':{'app':'%s'}},
         'spec':{'nodeName':'n%d','hostNetwork':%b,'dnsPolicy':'ClusterFirstWithHostNet','containers':[{'ports':[
           {'name':'web','containerPort':%d,'protocol':'%s'},{'containerPort':53,'protocol':'UDP'},
           {'containerPort':8080,'protocol':'%7$s'},{'containerPort':9090,'protocol':'%7$s'}]}]},
         'status':{'phase':'Running','podIP':'%8$s'}}
        """
            .formatted(
                pod.namespace(),
                pod.name(),
                pick("x", "y"),
                pod.node(),
                hostNetwork,
                pod.webPort(),
                protocol,
                pod.address()));
  }

  private void addServices() {
    String type = pick("ClusterIP", "NodePort", "LoadBalancer", "LoadBalancer");
    add(
        Service.class,
        """
        {'metadata':{'namespace':'a','name':'web'},
         'spec':{'type':'%s','clusterIP':'%s','externalIPs':['%s'],'ports':[{'port':80,'nodePort':%d,'protocol':'%s'}],
           'internalTrafficPolicy':'%s','externalTrafficPolicy':'%s','loadBalancerSourceRanges':%s},
         'status':{'conditions':[{'type':'kontiki.io/AddressFromPool'}],'loadBalancer':{'ingress':[%s]}}}
        """
            .formatted(
                type,
                CLUSTER_IP,
                EXTERNAL_IP,
                type.equals("ClusterIP") ? 0 : NODE_PORT,
                protocol,
                pick("Cluster", "Cluster", "Local"),
                pick("Cluster", "Local"),
                some(() -> pick("'10.200.0.1/32'", "'10.244.1.0/24'", "'10.200.0.0/24'")),
                type.equals("LoadBalancer") ? "{'ip':'" + BALANCER_IP + "'}" : ""));
    add(
        Service.class,
        "{'metadata':{'namespace':'a','name':'headless'},'spec':{'clusterIP':'None'}}");
    add(
        Service.class,
        "{'metadata':{'namespace':'b','name':'alias'},'spec':{'type':'ExternalName','externalName':'%s.a.svc.cluster.local'}}"
            .formatted(pick("web", "web", "gone")));
    boolean isNamedPort = random.nextBoolean();
    boolean hasHints = random.nextInt(4) == 0;
    for (TestPod pod : PODS.subList(0, 3)) {
      String fields =
          "'conditions':"
              + pick(
                  "{}",
                  "{'ready':true}",
                  "{'ready':false}",
                  "{'ready':false}",
                  "{'ready':false,'serving':true,'terminating':true}")
              + (hasHints ? ",'hints':{'forZones':[{'name':'z" + pod.node() + "'}]}" : "");
      addSlice("web", pod, protocol, isNamedPort ? pod.webPort() : 8080, fields);
      addSlice("headless", pod, protocol, 8080, fields);
    }
  }

  private void addDns() {
    add(
        Service.class,
        "{'metadata':{'namespace':'kube-system','name':'kube-dns'},'spec':{'clusterIP':'%s','ports':[{'port':53,'protocol':'UDP'}]}}"
            .formatted(DNS_ADDRESS));
    addSlice(
        "kube-dns",
        DNS_POD,
        Protocol.UDP,
        53,
        "'conditions':{'ready':" + random.nextBoolean() + "}");
  }

  private void addSlice(
      String service, TestPod pod, Protocol portProtocol, int port, String fields) {
    add(
        EndpointSlice.class,
        """
        {'metadata':{'namespace':'%s','name':'%s','labels':{'kubernetes.io/service-name':'%s'}},'addressType':'IPv4',
         'ports':[{'port':%d,'protocol':'%s'}],'endpoints':[{'addresses':['%s'],'hostname':'%s','nodeName':'n%d',%s}]}
        """
            .formatted(
                pod.namespace(),
                service + "-" + pod.name(),
                service,
                port,
                portProtocol,
                pod.address(),
                pod.name(),
                pod.node(),
                fields));
  }

  private void addPolicy(int number) {
    add(
        NetworkPolicy.class,
        "{'metadata':{'namespace':'%s','name':'p%d'},'spec':{'podSelector':%s,'policyTypes':[%s],'ingress':%s,'egress':%s}}"
            .formatted(
                pick("a", "a", "a", "b", "b", "kube-system"),
                number,
                selector("app"),
                pick("'Ingress'", "'Egress'", "'Ingress','Egress'"),
                rules("from"),
                rules("to")));
  }

  private String rules(String field) {
    return some(() ->
        "{'%s':%s,'ports':%s}"
            .formatted(field, some(this::peer), random.nextBoolean() ? "[]" : some(this::port)));
  }

  private String selector(String key) {
    return pick(
        "{}",
        "{}",
        "{'matchLabels':{'" + key + "':'x'}}",
        "{'matchExpressions':[{'key':'" + key + "','operator':'NotIn','values':['x']}]}");
  }

  private String peer() {
    return pick(
        "{'podSelector':" + selector("app") + "}",
        "{'namespaceSelector':" + selector("team") + "}",
        "{'namespaceSelector':{'matchLabels':{'kubernetes.io/metadata.name':'%s'}},'podSelector':%s}"
            .formatted(pick("a", "b", "kube-system"), selector("app")),
        "{'ipBlock':{'cidr':'%s'}}"
            .formatted(
                pick(
                    "10.200.0.1/32",
                    "10.200.0.11/32",
                    "10.200.0.12/32",
                    "10.244.1.0/24",
                    "10.96.0.0/16")),
        "{'ipBlock':{'cidr':'10.0.0.0/8','except':['%s']}}"
            .formatted(pick("10.200.0.8/29", "10.244.0.0/16", "10.244.2.0/24")));
  }

  private String port() {
    return "{'protocol':'%s'%s}"
        .formatted(
            pick(protocol.name(), protocol.name(), "UDP"),
            pick(
                "",
                ",'port':80",
                ",'port':8080",
                ",'port':'web'",
                ",'port':53",
                ",'port':9000,'endPort':31000"));
  }

  /** Returns a client that also serves the facts of pods, which no kubelet reports here. */
  ApiClient withListeners() {
    String facts =
        """
        {'listeners':[{'protocol':'%1$s','address':'*','port':8080},{'protocol':'%1$s','address':'*','port':9090},
         {'protocol':'UDP','address':'*','port':53}]}
        """
            .formatted(protocol)
            .replace('\'', '"');
    record Response(int status, InputStream body) implements ApiTransport.Answer {
      @Override
      public String header(String name) {
        return null;
      }

      @Override
      public void close() {}
    }
    return new ApiClient(
        new ApiTransport() {
          @Override
          public Answer send(ApiRequest request) throws IOException, InterruptedException {
            return request.path().startsWith("/podfacts/")
                ? new Response(
                    200, new ByteArrayInputStream(facts.getBytes(StandardCharsets.UTF_8)))
                : objects.send(request);
          }

          @Override
          public String server() {
            return objects.server();
          }

          @Override
          public void close() {}
        });
  }
}
