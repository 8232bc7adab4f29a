package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.conformance.TestCsrs;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the API server adds to, drops from and warns about in objects of built-in kinds. */
class BuiltinKindRulesTest {
  private static final String CORE = "/api/v1/namespaces/default/";
  private static final String CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static TestClient.Response merge(String path, String patch) throws Exception {
    return client.patch(path, "merge-patch", patch);
  }

  /** Returns the collection for a resource such as {@code secrets} or {@code policy/v1/…}. */
  private static String collection(String resource) {
    int slash = resource.lastIndexOf('/');
    if (slash < 0) {
      return CORE + resource;
    }
    return slash == 0
        ? "/api/v1" + resource
        : "/apis/"
            + resource.substring(0, slash)
            + "/namespaces/default"
            + resource.substring(slash);
  }

  private static TestClient.Response dryRun(String resource, String fields) throws Exception {
    String metadata = fields.contains("'metadata'") ? "" : "'metadata':{'name':'a'},";
    return client.post(collection(resource) + "?dryRun=All", "{" + metadata + fields + "}");
  }

  private static void assertInvalid(TestClient.Response response, String message) {
    assertThat(response.code()).as("%s", response.body()).isEqualTo(422);
    assertThat(response.body().string("message", "")).contains(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          configmaps|'binaryData':{'b':null}|"binaryData":{"b":""}
          serviceaccounts|'secrets':[{'name':'s','kind':'K'}]|"secrets":[{"name":"s"}]
          /nodes|'spec':{'podCIDR':'10.1.0.0/24','configSource':{}}|"spec":{"podCIDR":"10.1.0.0/24","podCIDRs":["10.1.0.0/24"],"taints":[{"key":"node.kubernetes.io/not-ready","effect":"NoSchedule"}]}
          /nodes|'spec':{'podCIDRs':['10.1.0.0/24']}|"podCIDR":"10.1.0.0/24"
          limitranges|'metadata':{},'spec':{'limits':[]}|"limits":null
          limitranges|'spec':{'limits':[]}|"f:limits":{}
          rbac.authorization.k8s.io/v1/roles|'rules':[]|"f:rules":{}
          discovery.k8s.io/v1/endpointslices|'addressType':'IPv4','ports':[],'endpoints':[]|"f:endpoints":{},"f:ports":{}
          authorization.k8s.io/v1/localsubjectaccessreviews|'metadata':{},'spec':{'user':'u','resourceAttributes':{'namespace':'default'}}|"f:user":{}
          rbac.authorization.k8s.io/v1/roles|'rules':[]|"rules":null
          discovery.k8s.io/v1/endpointslices|'addressType':'IPv4','ports':[],'endpoints':[{'addresses':['192.0.2.1'],'deprecatedTopology':{'a':'b c'}}]|"conditions":{}}],"ports":null
          services|'metadata':{'name':'1st'},'spec':{'type':'NodePort','ports':[{'port':80,'nodePort':1}]}|"nodePort":1
          events|'metadata':{'name':'A_b','finalizers':['a']}|"name":"A_b"
          policy/v1/poddisruptionbudgets|'metadata':{'name':'A_b','finalizers':['a']}|"name":"A_b"
          coordination.k8s.io/v1/leases|'metadata':{'name':'a','finalizers':['a']}|"finalizers":["a"]
          authorization.k8s.io/v1/localsubjectaccessreviews|'metadata':{},'spec':{'user':'u','resourceAttributes':{'namespace':'default','fieldSelector':{'rawSelector':'a'}}}|"spec.resourceAttributes.fieldSelector ignored due to parse error"
          """)
  void accepts(String resource, String fields, String expected) throws Exception {
    assertThat(Json.writeText(dryRun(resource, fields).ok())).contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          configmaps|'metadata':{'name':'a','generation':-1}|metadata.generation: Invalid value: -1
          configmaps|'metadata':{'name':'a','ownerReferences':[{'apiVersion':'a/b/c','kind':'K','name':'n','uid':'1'}]}|version must not be empty
          configmaps|'metadata':{'name':'a','ownerReferences':[{'apiVersion':'v1','kind':'Event','name':'n','uid':'1'}]}|disallowed from being an owner
          events.k8s.io/v1/events|'type':'Normal'|eventTime: Required value
          events.k8s.io/v1/events|'metadata':{'name':'A_b'}|metadata.name: Invalid value
          authorization.k8s.io/v1/localsubjectaccessreviews|'metadata':{},'spec':{}|spec.user: Invalid value
          """)
  void rejects(String resource, String fields, String message) throws Exception {
    assertInvalid(dryRun(resource, fields), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          endpoints|'subsets':[]|v1 Endpoints is deprecated in v1.33+
          secrets|'type':'kubernetes.io/tls','stringData':{'tls.crt':'a','tls.key':'b'}|failed to find any PEM data in certificate input
          secrets|'type':'kubernetes.io/tls','stringData':{'tls.crt':'-----BEGIN PRIVATE KEY-----','tls.key':'b'}|PEM inputs may have been switched
          serviceaccounts|'metadata':{'name':'a','annotations':{'kubernetes.io/enforce-mountable-secrets':'true'}}|deprecated in v1.32+
          /nodes|'spec':{'externalID':'a'}|spec.externalID: this field is deprecated
          /nodes|'spec':{'podCIDR':'2001:db8:0::/64'}|should be in RFC 5952 canonical format
          discovery.k8s.io/v1/endpointslices|'addressType':'FQDN'|FQDN endpoints are deprecated
          configmaps|'metadata':{'name':'a','ownerReferences':[{'apiVersion':'v1','kind':'K','name':'n','uid':'1','controller':true},{'apiVersion':'v1','kind':'K','name':'n','uid':'1','controller':true}]}|duplicate UID(s) observed: 1
          """)
  void warns(String resource, String fields, String warning) throws Exception {
    TestClient.Response response = dryRun(resource, fields);
    response.ok();
    assertThat(response.warnings()).contains(warning);
  }

  @Test
  void serviceAccountWithAnUnnamedSecretHasNoManagers() throws Exception {
    JsonObject named = dryRun("serviceaccounts", "'secrets':[{'name':'s'}]").ok();
    JsonObject unnamed = dryRun("serviceaccounts", "'secrets':[{}]").ok();
    assertThat(named.at("metadata", "managedFields")).isNotNull();
    assertThat(unnamed.at("metadata", "managedFields")).isNull();
  }

  @Test
  void emptyListThatIsSentAgainChangesNothing() throws Exception {
    String roles = collection("rbac.authorization.k8s.io/v1/roles");
    JsonObject created = client.post(roles, "{'metadata':{'name':'empty'},'rules':[]}").ok();
    assertThat(merge(roles + "/empty", "{'rules':[]}").ok()).isEqualTo(created);
  }

  @Test
  void deletedNamespaceHasNoGracePeriod() throws Exception {
    client.post("/api/v1/namespaces", "{'metadata':{'name':'deleted'}}").ok();
    JsonObject deleted = client.delete("/api/v1/namespaces/deleted").ok();
    assertThat(deleted.at("metadata", "deletionTimestamp")).isNotNull();
    assertThat(deleted.at("metadata", "deletionGracePeriodSeconds")).isNull();
  }

  @Test
  void serviceKeepsItsNodePortAndDropsWhatItsNewTypeLacks() throws Exception {
    String path = CORE + "services/lb";
    client
        .post(
            CORE + "services",
            "{'metadata':{'name':'lb'},'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local','healthCheckNodePort':30008,'ports':[{'name':'a','port':80,'nodePort':30007}]}}")
        .ok();
    merge(path + "/status", "{'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}}").ok();

    assertThat(merge(path, "{'spec':{'ports':[{'name':'a','port':81}]}}").ok().toString())
        .contains("\"nodePort\":30007");
    assertThat(merge(path, "{'spec':{'allocateLoadBalancerNodePorts':false}}").ok().toString())
        .contains("\"nodePort\":30007");
    assertInvalid(merge(path, "{'spec':{'healthCheckNodePort':30009}}"), "field is immutable");
    assertInvalid(
        merge(path, "{'spec':{'ports':[{'port':80,'nodePort':1}]}}"), "not in the valid range");

    JsonObject external =
        merge(path, "{'spec':{'type':'ExternalName','externalName':'a.example'}}").ok();
    assertThat(external.ensureObject("spec").keys())
        .containsExactlyInAnyOrder("type", "externalName", "ports", "sessionAffinity");
    assertThat(external.objectAt("status", "loadBalancer")).isEqualTo(new JsonObject());
  }

  @Test
  void eventIsImmutableOnlyInTheEventsApi() throws Exception {
    String events = collection("events.k8s.io/v1/events");
    client
        .post(
            events,
            "{'metadata':{'name':'e'},'eventTime':'2020-01-01T00:00:00.000000Z','reportingController':'c','reportingInstance':'i','action':'A','reason':'R','type':'Normal'}")
        .ok();

    assertInvalid(merge(events + "/e", "{'note':'n'}"), "message: Invalid value");
    merge(CORE + "events/e", "{'message':'n'}").ok();
  }

  @Test
  void finalizeValidatesTheFinalizers() throws Exception {
    JsonObject namespace = client.post("/api/v1/namespaces", "{'metadata':{'name':'n'}}").ok();
    namespace.ensureObject("spec").put("finalizers", JsonArray.of("a"));

    assertInvalid(client.put("/api/v1/namespaces/n/finalize", namespace), "spec.finalizers[0]");
  }

  @Test
  void csrIsVerifiedAndItsDecisionIsFinal() throws Exception {
    String csr =
        "{'metadata':{'name':'c'},'spec':{'signerName':'example.com/a','usages':['any'],'request':'%s'}}";
    assertInvalid(client.post(CSRS, csr.formatted("YQ==")), "must be CERTIFICATE REQUEST");
    JsonObject created = client.post(CSRS, csr.formatted(TestCsrs.request())).ok();
    assertThat(created.toString()).containsPattern("X509SHA256=[0-9a-f]{64}");

    String approve = "{'status':{'conditions':[{'type':'Approved','status':'True'}]}}";
    assertInvalid(merge(CSRS + "/c/status", approve), "may not add a condition");
    JsonObject approved = merge(CSRS + "/c/approval", approve).ok().ensureObject("status");
    assertThat(approved.objects("conditions").getFirst().string("lastTransitionTime", ""))
        .isNotEmpty();
    assertInvalid(
        merge(CSRS + "/c/approval", "{'status':{'conditions':[]}}"), "may not remove a condition");
  }
}
