package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A pod on the node "home" impersonates other identities, as far as its service account's role
 * allows.
 */
@ExtendWith(ApiServerExtension.class)
class ImpersonationTest {
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";

  /**
   * The pod creates a SelfSubjectReview to see its identity.
   *
   * @param whom the resource of the impersonation permission, and its name if it is limited to one
   * @param group the expected group of the impersonated user; null if the request is denied
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user-info       | users ann       | user-info:create       | user=ann | system:authenticated
          user-info       | users ann       | user-info:create       | user=bob |
          user-info       | users ann       | user-info:get          | user=ann |
          user-info       | users ann       | serviceaccount:create  | user=ann |
          user-info       | users           | user-info:create       | user=ann group=g |
          user-info       | users           | user-info:create       | user=ann uid=1 |
          user-info       | users           | user-info:create       | user=ann extra-a.io%2fb=c |
          user-info       | *               | user-info:create       | user=ann group=g uid=1 extra-a.io%2fb=c | g
          user-info       | *               | user-info:create       | user=ann extra-b=c |
          user-info       | *               | user-info:create       | user=ann group=system:masters |
          user-info       | *               | user-info:create       | user=system:node:home |
          user-info       | *               | user-info:create       | user=system:serviceaccount:a:b |
          serviceaccount  | serviceaccounts | serviceaccount:create  | user=system:serviceaccount:a:b | system:serviceaccounts:a
          serviceaccount  | *               | serviceaccount:create  | user=system:serviceaccount:a:b group=g |
          arbitrary-node  | nodes far       | arbitrary-node:create  | user=system:node:far | system:nodes
          arbitrary-node  | nodes far       | arbitrary-node:create  | user=system:node:home |
          associated-node | nodes           | associated-node:create | user=system:node:home | system:nodes
          associated-node | nodes           | associated-node:create | user=system:node:far |
          associated-node | *               | associated-node:create | user=system:node:home group=g |
          """)
  void requiresPermissionForIdentityAndAction(
      String mode, String whom, String action, String headers, String group, ApiFixture api)
      throws Exception {
    grant(api, mode, List.of(whom.split(" ")), action);
    TestClient.Response response = whoAmI(api, token(api), headers);
    api.client().delete(RBAC + "clusterrolebindings/" + api.namespace()).ok();
    api.client().delete(RBAC + "clusterroles/" + api.namespace()).ok();
    api.client().delete(api.namespacedPath("v1/pods") + "/p?gracePeriodSeconds=0").ok();
    api.client().delete(ApiFixture.clusterPath("v1/nodes") + "/home").ok();
    if (group == null) {
      assertThat(response.rejected(403)).contains("cannot impersonate");
    } else {
      JsonObject user = response.ok().objectAt("status", "userInfo");
      assertThat(headers).startsWith("user=" + user.string("username"));
      assertThat(user.strings("groups")).contains(group);
    }
  }

  private static void grant(ApiFixture api, String mode, List<String> whom, String action)
      throws Exception {
    String rule =
        "{'apiGroups':['authentication.k8s.io'],'verbs':['%s'],'resources':['%s'],'resourceNames':%s}";
    String other =
        rule.formatted(
            "impersonate:" + mode,
            whom.getFirst(),
            Json.writeText(JsonArray.copyOf(whom.subList(1, whom.size()))));
    String request = rule.formatted("impersonate-on:" + action, "selfsubjectreviews", "[]");
    api.create(
        RBAC + "clusterroles",
        "'metadata':{'name':'%s'},'rules':[%s,%s]".formatted(api.namespace(), other, request));
    api.create(
        RBAC + "clusterrolebindings",
        "'metadata':{'name':'%1$s'},'roleRef':{'kind':'ClusterRole','name':'%1$s'},'subjects':[{'kind':'ServiceAccount','namespace':'%1$s','name':'default'}]"
            .formatted(api.namespace()));
  }

  /** Returns once the pod, and so everything created before it, is in the server's caches. */
  private static String token(ApiFixture api) throws Exception {
    api.create(ApiFixture.clusterPath("v1/nodes"), "'metadata':{'name':'home'}");
    api.create(
        api.namespacedPath("v1/pods"),
        "'metadata':{'name':'p'},'spec':{'nodeName':'home','containers':[{'name':'c','image':'i'}]}");
    api.client()
        .await(api.namespacedPath("v1/pods"), event -> "ADDED".equals(event.string("type")));
    return api.create(
            api.namespacedPath("v1/serviceaccounts") + "/default/token",
            "'spec':{'boundObjectRef':{'apiVersion':'v1','kind':'Pod','name':'p'}}")
        .stringAt("status", "token");
  }

  private static TestClient.Response whoAmI(ApiFixture api, String token, String headers)
      throws Exception {
    URI reviews =
        URI.create(api.server().url() + "/apis/authentication.k8s.io/v1/selfsubjectreviews");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(reviews)
            .header("authorization", "Bearer " + token)
            .header("content-type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{}"));
    for (String header : headers.split(" ", -1)) {
      String[] parts = header.split("=", 2);
      request.header("impersonate-" + parts[0], parts[1]);
    }
    try (HttpsClient https =
        HttpsClient.create(
            TlsIdentity.trusting(api.server().pki().caCertificate(CertificateSet.API_SERVER)))) {
      HttpResponse<String> response =
          https.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new TestClient.Response(response.statusCode(), Json.parseObject(response.body()), "");
    }
  }
}
