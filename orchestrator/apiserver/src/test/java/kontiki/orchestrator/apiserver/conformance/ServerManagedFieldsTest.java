package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Server-managed parts of objects: resource versions, generations, timestamps and field names. */
@ExtendWith(ApiServerExtension.class)
class ServerManagedFieldsTest {
  private static final String TEMPLATE =
      "'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i'}]%s}}";

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  private static Long generation(JsonObject object) {
    return object.ensureObject("metadata").integer("generation");
  }

  @Test
  void podUpdatesIncrementGeneration(ApiFixture api) throws Exception {
    String pods = api.namespacedPath("v1/pods");
    JsonObject pod =
        api.create(
            pods,
            "'metadata':{'name':'p','generation':7},'spec':{'nodeName':'n','containers':[{'name':'c','image':'i'}]}");
    assertThat(generation(pod)).isEqualTo(1);
    String labels = "{'metadata':{'labels':{'a':'b'}}}";
    assertThat(generation(api.client().patch(pods + "/p", "merge-patch", labels).ok()))
        .isEqualTo(1);
    String image = "{'spec':{'containers':[{'name':'c','image':'j'}]}}";
    assertThat(generation(api.client().patch(pods + "/p", "strategic-merge-patch", image).ok()))
        .isEqualTo(2);
    String debugger = "{'spec':{'ephemeralContainers':[{'name':'d','image':'i'}]}}";
    String part = pods + "/p/ephemeralcontainers";
    assertThat(generation(api.client().patch(part, "strategic-merge-patch", debugger).ok()))
        .isEqualTo(3);
    assertThat(generation(api.client().delete(pods + "/p").ok())).isEqualTo(4);
  }

  /** The metadata that a status update may change differs by kind. */
  @ParameterizedTest
  @CsvSource({"replicasets, x, x", "deployments, , x"})
  void statusUpdateChangesAllowedMetadata(
      String plural, String label, String annotation, ApiFixture api) throws Exception {
    String path = api.namespacedPath("apps/v1/" + plural);
    api.create(
        path,
        "'metadata':{'name':'w'},'spec':{'selector':{'matchLabels':{'a':'b'}},%s}"
            .formatted(TEMPLATE.formatted("")));
    String both = "{'metadata':{'labels':{'k':'x'},'annotations':{'k':'x'}}}";
    JsonObject patched = api.client().patch(path + "/w/status", "merge-patch", both).ok();
    assertThat(patched.stringAt("metadata", "labels", "k")).isEqualTo(label);
    assertThat(patched.stringAt("metadata", "annotations", "k")).isEqualTo(annotation);
  }

  @Test
  void flowSchemaStatusUpdateChangesNoMetadata(ApiFixture api) throws Exception {
    String path =
        ApiFixture.clusterPath("flowcontrol.apiserver.k8s.io/v1/flowschemas") + "/catch-all/status";
    String both = "{'metadata':{'labels':{'k':'x'},'annotations':{'k':'x'}}}";
    JsonObject patched = api.client().patch(path, "merge-patch", both).ok();
    assertThat(patched.stringAt("metadata", "labels", "k")).isNull();
    assertThat(patched.stringAt("metadata", "annotations", "k")).isNull();
  }

  @Test
  void jobDefaultsManualSelectorToFalse(ApiFixture api) throws Exception {
    JsonObject job =
        api.create(
            api.namespacedPath("batch/v1/jobs"),
            "'metadata':{'name':'said'},'spec':{%s}"
                .formatted(TEMPLATE.formatted(",'restartPolicy':'Never'")));
    assertThat(job.at("spec", "manualSelector")).isEqualTo(false);
  }

  @Test
  void acceptsStatusUpdateWithPartialPodSpec(ApiFixture api) throws Exception {
    String pods = api.namespacedPath("v1/pods");
    JsonObject made =
        api.create(
            pods,
            "'metadata':{'name':'outlined'},'spec':{'nodeName':'n','volumes':[{'name':'v','emptyDir':{'medium':'Memory'}}],'containers':[{'name':'c','image':'i','args':['a'],'volumeMounts':[{'name':'v','mountPath':'/v'}]}]}");
    JsonObject outline = made.deepCopy();
    JsonObject spec = outline.ensureObject("spec");
    spec.objects("volumes").forEach(volume -> volume.remove("emptyDir"));
    spec.objects("containers").getFirst().remove("args");
    spec.objects("containers").getFirst().remove("volumeMounts");
    outline.put("status", JsonObject.of("phase", "Failed", "reason", "Evicted"));
    JsonObject now = api.client().put(pods + "/outlined/status", outline).ok();
    assertThat(now.stringAt("status", "reason")).isEqualTo("Evicted");
    assertThat(now.get("spec")).isEqualTo(made.get("spec"));
    api.client().delete(pods + "/outlined?gracePeriodSeconds=0").ok();
  }

  @Test
  void nodeKeepsStatusOnCreate(ApiFixture api) throws Exception {
    String node =
        "{'metadata':{'name':'says'},'status':{'capacity':{'cpu':'4'},'conditions':[{'type':'Ready','status':'True'}]}}";
    JsonObject made = api.client().post("/api/v1/nodes", node).ok();
    assertThat(made.stringAt("status", "capacity", "cpu")).isEqualTo("4");
    api.client().delete("/api/v1/nodes/says").ok();
  }

  @Test
  void deploymentAnnotationsIncrementGeneration(ApiFixture api) throws Exception {
    String one = api.namespacedPath("apps/v1/deployments") + "/d";
    api.create(
        api.namespacedPath("apps/v1/deployments"),
        "'metadata':{'name':'d'},'spec':{'selector':{'matchLabels':{'a':'b'}},%s}"
            .formatted(TEMPLATE.formatted("")));
    JsonObject noted =
        api.client().patch(one, "merge-patch", "{'metadata':{'annotations':{'a':'b'}}}").ok();
    assertThat(generation(noted)).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "coordination.k8s.io/v1/leases | ",
        "policy/v1/poddisruptionbudgets | ,'spec':{'maxUnavailable':1}",
        "storage.k8s.io/v1/csistoragecapacities | ,'storageClassName':'x'",
      })
  void rejectsUnconditionalUpdate(String resource, String fields, ApiFixture api) throws Exception {
    String path = api.namespacedPath(resource);
    String object = "{'metadata':{'name':'x'}%s}".formatted(fields == null ? "" : fields);
    JsonObject made = api.client().post(path, object).ok();
    assertThat(api.client().put(path + "/x", json(object)).rejected(422))
        .contains("metadata.resourceVersion: Invalid value: 0: must be specified for an update");
    api.client().put(path + "/x", made).ok();
  }

  @Test
  void rejectsResourceVersionOnCreateOnlyWhenStoring(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    String object = "{'metadata':{'name':'%s','resourceVersion':'1'}}";
    api.client().post(maps + "?dryRun=All", object.formatted("a")).ok();
    api.client().post(maps, object.formatted("A")).rejected(422);
    assertThat(api.client().post(maps, object.formatted("a")).rejected(500))
        .contains("resourceVersion should not be set");
  }

  @Test
  void putCreatesRole(ApiFixture api) throws Exception {
    String role = api.namespacedPath("rbac.authorization.k8s.io/v1/roles") + "/r";
    assertThat(api.client().put(role, json("{'metadata':{'name':'r'}}")).code()).isEqualTo(201);
    JsonObject service = json("{'metadata':{'name':'s'},'spec':{'ports':[{'port':1}]}}");
    assertThat(api.client().put(api.namespacedPath("v1/services") + "/s", service).code())
        .isEqualTo(201);
  }

  /** The load balancer probes this port to see whether the node has endpoints. */
  @Test
  void allocatesHealthCheckNodePort(ApiFixture api) throws Exception {
    String services = api.namespacedPath("v1/services");
    String spec =
        "'spec':{'type':'LoadBalancer','externalTrafficPolicy':'%s','ports':[{'port':80}]}";
    JsonObject made = api.create(services, "'metadata':{'name':'s'}," + spec.formatted("Local"));
    Long port = made.ensureObject("spec").integer("healthCheckNodePort");
    assertThat(port).isBetween(30_000L, 32_767L);
    JsonObject again = json("{'metadata':{'name':'s'}," + spec.formatted("Local") + "}");
    assertThat(api.client().put(services + "/s", again).ok().at("spec", "healthCheckNodePort"))
        .isEqualTo(port);
    String taken = "'ports':[{'port':80,'nodePort':%d}]".formatted(port);
    String other = "{'metadata':{'name':'o'},'spec':{'type':'NodePort',%s}}".formatted(taken);
    assertThat(api.client().post(services, other).rejected(422)).contains("already allocated");
    String open = "{'spec':{'externalTrafficPolicy':'Cluster'}}";
    assertThat(
            api.client()
                .patch(services + "/s", "merge-patch", open)
                .ok()
                .at("spec", "healthCheckNodePort"))
        .isNull();
    api.client().post(services, other).ok();
  }

  @Test
  void selectsEventsByFieldNamesOfBothGroups(ApiFixture api) throws Exception {
    api.create(
        api.namespacedPath("v1/events"),
        "'metadata':{'name':'e'},'reason':'R','type':'Normal','involvedObject':{'kind':'Pod','name':'p','namespace':'%s'}"
            .formatted(api.namespace()));
    String events = api.namespacedPath("events.k8s.io/v1/events") + "?fieldSelector=";
    assertThat(api.names(events + "regarding.name%3Dp,reason%3DR,type%3DNormal"))
        .containsExactly("e");
    assertThat(api.names(events + "regarding.name%3Dq")).isEmpty();
    api.client().get(events + "involvedObject.name%3Dp").rejected(400);
  }

  @Test
  void selectsJobsBySuccessfulCount(ApiFixture api) throws Exception {
    String jobs = api.namespacedPath("batch/v1/jobs");
    api.create(
        jobs,
        "'metadata':{'name':'j'},'spec':{%s}"
            .formatted(TEMPLATE.formatted(",'restartPolicy':'Never'")));
    assertThat(api.names(jobs + "?fieldSelector=status.successful%3D0")).containsExactly("j");
    api.client().patch(jobs + "/j/status", "merge-patch", "{'status':{'succeeded':1}}").ok();
    assertThat(api.names(jobs + "?fieldSelector=status.successful%3D1")).containsExactly("j");
  }

  @Test
  void copiedJobCannotAdoptOriginalPods(ApiFixture api) throws Exception {
    String jobs = api.namespacedPath("batch/v1/jobs");
    JsonObject job =
        api.create(
            jobs,
            "'metadata':{'name':'j'},'spec':{%s}"
                .formatted(TEMPLATE.formatted(",'restartPolicy':'Never'")));
    job.put("metadata", JsonObject.of("name", "copy"));
    assertThat(api.client().post(jobs, job.toString()).rejected(422))
        .contains("`selector` not auto-generated", "controller-uid]: Invalid value");
  }

  @Test
  void secondDeleteOnlyShortensGracePeriod(ApiFixture api) throws Exception {
    String pods = api.namespacedPath("v1/pods");
    api.create(
        pods,
        "'metadata':{'name':'p'},'spec':{'nodeName':'n','containers':[{'name':'c','image':'i'}]}");
    JsonObject first = api.client().delete(pods + "/p?gracePeriodSeconds=20").ok();
    JsonObject second = api.client().delete(pods + "/p").ok();
    assertThat(second.at("metadata", "deletionGracePeriodSeconds")).isEqualTo(20L);
    assertThat(second.at("metadata", "deletionTimestamp"))
        .isEqualTo(first.at("metadata", "deletionTimestamp"));
    JsonObject third = api.client().delete(pods + "/p?gracePeriodSeconds=10").ok();
    assertThat(third.at("metadata", "deletionGracePeriodSeconds")).isEqualTo(10L);
    assertThat(String.valueOf(third.at("metadata", "deletionTimestamp")))
        .isLessThan(String.valueOf(first.at("metadata", "deletionTimestamp")));
  }

  @Test
  void eventDeletionIgnoresPropagationPolicy(ApiFixture api) throws Exception {
    String events = api.namespacedPath("v1/events");
    api.create(
        events,
        "'metadata':{'name':'e'},'involvedObject':{'namespace':'%s'}".formatted(api.namespace()));
    api.client().delete(events + "/e?propagationPolicy=Foreground").ok();
    api.client().get(events + "/e").rejected(404);
  }

  @Test
  void allowsOnlyOneDefaultPriorityClass(ApiFixture api) throws Exception {
    String classes = ApiFixture.clusterPath("scheduling.k8s.io/v1/priorityclasses");
    String fields = "{'metadata':{'name':'%s'},'value':0,'globalDefault':true}";
    api.client().post(classes, fields.formatted("one")).ok();
    api.client()
        .await(classes, event -> "one".equals(event.stringAt("object", "metadata", "name")));
    assertThat(api.client().post(classes, fields.formatted("two")).rejected(403))
        .contains("PriorityClass one is already marked as default");
    api.client().delete(classes + "/one").ok();
  }

  @Test
  void ratchetsValidationOfUnchangedItems(ApiFixture api) throws Exception {
    String list =
        "'type':'object','properties':{'spec':{'type':'object','properties':{'parts':{'type':'array',"
            + "'x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['name'],'items':{'type':'object',"
            + "'required':['name'],'properties':{'name':{'type':'string'},'size':{'type':'integer'%s}}}}}}}";
    TestCrd kind = TestCrd.of(api, "Strict");
    kind.create(TestCrd.version("v1", true, list.formatted("")));
    String path = api.namespacedPath(kind.group() + "/v1/" + kind.plural());
    String parts = "{'spec':{'parts':[{'name':'a','size':99},{'name':'b','size':%d}]}}";
    api.client()
        .post(
            path,
            parts
                .formatted(1)
                .replace(
                    "{'spec'",
                    "{'apiVersion':'%s/v1','kind':'%s','metadata':{'name':'x'},'spec'"
                        .formatted(kind.group(), kind.name())))
        .ok();
    JsonObject definition = api.get(kind.crdPath());
    definition
        .ensureObject("spec")
        .objects("versions")
        .getFirst()
        .put("schema", json("{'openAPIV3Schema':{" + list.formatted(",'maximum':9") + "}}"));
    api.client().put(kind.crdPath(), definition).ok();
    List<String> refusal = new ArrayList<>();
    for (int i = 0; i < 100 && refusal.isEmpty(); i++) {
      TestClient.Response response =
          api.client().patch(path + "/x?dryRun=All", "merge-patch", parts.formatted(10 + i));
      if (response.code() == 422) {
        refusal.add(response.body().string("message", ""));
      }
    }
    assertThat(String.join("", refusal)).contains("spec.parts[1].size").doesNotContain("parts[0]");
    api.client().patch(path + "/x", "merge-patch", parts.formatted(2)).ok();
  }

  @Test
  void syncsPvcDataSourceAndDataSourceRef(ApiFixture api) throws Exception {
    JsonObject claim =
        api.create(
            api.namespacedPath("v1/persistentvolumeclaims"),
            "'metadata':{'name':'c'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}},"
                + "'dataSource':{'kind':'PersistentVolumeClaim','name':'other'}}");
    assertThat(claim.at("spec", "dataSourceRef")).isEqualTo(claim.at("spec", "dataSource"));
  }

  @Test
  void responsesEndWithOneNewline(ApiFixture api) throws Exception {
    String accounts = api.namespacedPath("v1/serviceaccounts");
    for (String path : List.of(accounts, accounts + "/default", accounts + "/none")) {
      assertThat(api.client().text(path)).endsWith("}\n").doesNotEndWith("\n\n");
    }
  }
}
