package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status codes of unusual requests. The expected codes are those of kube-apiserver. */
@ExtendWith(ApiServerExtension.class)
class RequestStatusCodesTest {
  private static final String POD = "'spec':{'containers':[{'name':'c','image':'i'}]}";
  private static final String DEPLOYMENT =
      "'metadata':{'name':'d'},'spec':{'selector':{'matchLabels':{'a':'b'}},"
          + "'template':{'metadata':{'labels':{'a':'b'}},%s}}".formatted(POD);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          422 | POST   | configmaps?fieldManager=%01        | {'metadata':{'name':'a'}}
          422 | POST   | configmaps?fieldValidation=Bogus   | {'metadata':{'name':'a'}}
          500 | POST   | configmaps                         | {'metadata':{'name':'a','resourceVersion':'5'}}
          422 | POST   | configmaps                         | null
          400 | POST   | configmaps                         | {'metadata':'text'}
          405 | POST   | configmaps/m                       | {'metadata':{'name':'other'}}
          405 | PUT    | configmaps                         | {'metadata':{'name':'m'}}
          400 | PUT    | configmaps/m                       | {'metadata':{}}
          409 | PUT    | configmaps/m                       | {'metadata':{'name':'m','uid':'other'}}
          400 | GET    | configmaps/a%25b                   |
          500 | GET    | configmaps/m?resourceVersion=x     |
          400 | GET    | configmaps?resourceVersion=x       |
          400 | GET    | configmaps?timeout=x               |
          400 | GET    | configmaps?timeoutSeconds=x        |
          422 | GET    | configmaps?sendInitialEvents=true  |
          422 | GET    | configmaps?watch=1&continue=x      |
          400 | GET    | configmaps?fieldSelector=metadata.name=a=b |
          200 | GET    | pods?fieldSelector=spec.host=      |
          422 | GET    | pods/p/log?tailLines=-1            |
          500 | POST   | pods/p/binding                     | {'metadata':{'name':'p'},'target':{'kind':'Bogus','name':'n'}}
          422 | DELETE | configmaps/m                       | {'dryRun':['all']}
          422 | DELETE | configmaps/m?propagationPolicy=x   |
          422 | DELETE | configmaps/m                       | {'orphanDependents':true,'propagationPolicy':'Orphan'}
          400 | DELETE | configmaps/m                       | {'kind':'Pod','apiVersion':'v1'}
          202 | DELETE | configmaps/m                       | {'orphanDependents':false,'dryRun':['All']}
          """)
  void respondsToRequest(int code, String method, String path, String body, ApiFixture api)
      throws Exception {
    String configMaps = api.namespacedPath("v1/configmaps");
    JsonObject before = api.create(configMaps, "'metadata':{'name':'m','finalizers':['a.test/b']}");
    api.create(api.namespacedPath("v1/pods"), "'metadata':{'name':'p'}," + POD);
    String url = configMaps.replace("configmaps", "") + path;
    String json = body == null ? "" : body.replace('\'', '"');

    TestClient.Response response = api.client().send(method, url, "application/json", json);

    assertThat(response.code()).as(response.body().toString()).isEqualTo(code);
    assertThat(api.get(configMaps + "/m")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          400 | merge           |             | {'metadata':{'namespace':'other'}}
          400 | merge           |             | {'metadata':{'name':'other'}}
          400 | merge           |             | {'metadata':null}
          422 | merge           |             | {'metadata':{'uid':'other'}}
          409 | merge           |             | {'metadata':{'uid':'other','resourceVersion':'1'}}
          500 | merge           |             | {'metadata':{'resourceVersion':'x'}}
          422 | merge           |             | {'metadata':{'deletionTimestamp':'2020-01-01T00:00:00Z'}}
          422 | merge           |             | {'metadata':{'deletionGracePeriodSeconds':5}}
          422 | merge           | ?force=true | {}
          422 | merge           | /scale      | {'spec':{'replicas':'x'}}
          200 | strategic-merge |             | {'spec':{'replicas':2.0}}
          200 | strategic-merge |             | null
          500 | strategic-merge |             | {'spec':{'template':{'spec':{'containers':[{'image':'x'}]}}}}
          500 | strategic-merge |             | {'metadata':{'$patch':'bogus'}}
          500 | strategic-merge |             | {'metadata':{'$setElementOrder/finalizers':['a.test/a'],'finalizers':['a.test/b']}}
          200 | json            |             | null
          200 | json            |             | [{'op':'add','path':'/spec/replicas'}]
          200 | json            |             | [{'op':'test','path':'/spec/template/spec/containers/-1/name','value':'c'}]
          422 | json            |             | [{'op':'bogus','path':'/spec'}]
          422 | apply           |             | {'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'d'}}
          200 | apply | ?fieldManager=a | {'apiVersion':'apps/v1','kind':'Deployment'}
          422 | apply | ?fieldManager=a | {'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'d','uid':'other'}}
          500 | apply | ?fieldManager=a | {'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'d'},'spec':{'replicas':'x'}}
          """)
  void respondsToPatch(int code, String type, String suffix, String patch, ApiFixture api)
      throws Exception {
    String deployments = api.namespacedPath("apps/v1/deployments");
    api.create(deployments, DEPLOYMENT);

    TestClient.Response response =
        api.client()
            .patch(deployments + "/d" + (suffix == null ? "" : suffix), type + "-patch", patch);

    assertThat(response.code()).as(response.body().toString()).isEqualTo(code);
  }

  @ParameterizedTest
  @CsvSource({
    "406, '', application/*",
    "406, '', application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
    "406, /m, application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io",
    "400, ?includeObject=Bogus, application/json;as=Table;v=v1;g=meta.k8s.io"
  })
  void rejectsUnavailableFormat(int code, String suffix, String accept, ApiFixture api)
      throws Exception {
    String path = api.namespacedPath("v1/configmaps");
    api.create(path, "'metadata':{'name':'m'}");

    api.client().send("GET", path + suffix, "application/json", "", accept).rejected(code);
  }

  @Test
  void refusesToDeleteSystemPriorityClass(ApiFixture api) throws Exception {
    String path = ApiFixture.clusterPath("scheduling.k8s.io/v1/priorityclasses");

    assertThat(api.client().delete(path + "/system-node-critical?dryRun=All").rejected(403))
        .contains("system priority class");
  }

  @Test
  void deletionRespondsWithObjectForSomeKinds(ApiFixture api) throws Exception {
    String pods = api.namespacedPath("v1/pods");
    String accounts = api.namespacedPath("v1/serviceaccounts");
    api.create(pods, "'metadata':{'name':'p'}," + POD);
    api.create(accounts, "'metadata':{'name':'s'}");

    JsonObject pod = api.client().delete(pods + "/p").ok();

    assertThat(pod.stringAt("metadata", "deletionTimestamp")).isNotNull();
    assertThat(pod.integerAt("metadata", "deletionGracePeriodSeconds")).isZero();
    api.client().get(pods + "/p").rejected(404);
    assertThat(api.client().delete(accounts + "/s").ok().string("kind"))
        .isEqualTo("ServiceAccount");
  }

  @Test
  void warnsAboutJobDeletionWithoutPropagationPolicy(ApiFixture api) throws Exception {
    String jobs = api.namespacedPath("batch/v1/jobs");

    assertThat(api.client().delete(jobs).warnings()).contains("child pods are preserved");
    assertThat(api.client().delete(jobs + "?propagationPolicy=Orphan").warnings()).isEmpty();
  }
}
