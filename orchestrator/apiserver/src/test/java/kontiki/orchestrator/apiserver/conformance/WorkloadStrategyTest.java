package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The fields of pods and workloads that the API server sets or preserves. */
@ExtendWith(ApiServerExtension.class)
class WorkloadStrategyTest {
  private static final String MERGE = "merge-patch";
  private static final String CONTAINERS = "'containers':[{'name':'c','image':'c:1'}]";
  private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  private static JsonObject createPod(ApiFixture api, String spec) throws Exception {
    return api.create(
        api.namespacedPath("v1/pods"),
        "'metadata':{'name':'p','labels':{'rev':'2','team':'t'}},'spec':{"
            + spec
            + CONTAINERS
            + "}");
  }

  @Test
  void labelKeysAreMergedIntoSelectors(ApiFixture api) throws Exception {
    String term = "'topologyKey':'zone','labelSelector':{},'matchLabelKeys':['rev','absent']";
    JsonObject pod =
        createPod(
            api,
            "'topologySpreadConstraints':[{'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule',"
                + term
                + "}],'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{"
                + term
                + ",'mismatchLabelKeys':['team']}]}},");

    JsonObject rev = json("{'key':'rev','operator':'In','values':['2']}");
    JsonObject spec = pod.ensureObject("spec");
    assertThat(expressions(spec, "topologySpreadConstraints")).containsExactly(rev);
    assertThat(
            expressions(
                spec.ensureObject("affinity").ensureObject("podAntiAffinity"),
                "requiredDuringSchedulingIgnoredDuringExecution"))
        .containsExactly(rev, json("{'key':'team','operator':'NotIn','values':['t']}"));
    api.client()
        .patch(api.namespacedPath("v1/pods") + "/p", MERGE, "{'metadata':{'labels':{'rev':'3'}}}")
        .ok();
  }

  private static List<JsonObject> expressions(JsonObject owner, String terms) {
    return owner
        .objects(terms)
        .getFirst()
        .ensureObject("labelSelector")
        .objects("matchExpressions");
  }

  @Test
  void statusWriteKeepsObservedGeneration(ApiFixture api) throws Exception {
    createPod(api, "");
    String status = api.namespacedPath("v1/pods") + "/p/status";
    String patch =
        "{'status':{'observedGeneration':%1$s,'conditions':[{'type':'Ready','status':'True','observedGeneration':%1$s}]}}";
    api.client().patch(status, MERGE, patch.formatted(1)).ok();

    JsonObject kept =
        api.client().patch(status, MERGE, patch.formatted(0)).ok().ensureObject("status");

    assertThat(kept.integer("observedGeneration")).isEqualTo(1);
    assertThat(kept.objects("conditions").getFirst().integer("observedGeneration")).isEqualTo(1);
  }

  @Test
  void preemptionPolicyComesFromPriorityClass(ApiFixture api) throws Exception {
    String pod = "{'metadata':{'name':'p'},'spec':{'preemptionPolicy':'Never'," + CONTAINERS + "}}";
    assertThat(api.client().post(api.namespacedPath("v1/pods"), pod).rejected(403))
        .contains("PreemptionPolicy (Never) must not be provided");
  }

  @Test
  void overheadIsValidatedBeforeItIsComparedWithRuntimeClass(ApiFixture api) throws Exception {
    String pod = "{'metadata':{'name':'p'},'spec':{'overhead':{'%s':'1'}," + CONTAINERS + "}}";
    api.client().post(api.namespacedPath("v1/pods"), pod.formatted("a b")).rejected(422);
    assertThat(api.client().post(api.namespacedPath("v1/pods"), pod.formatted("cpu")).rejected(403))
        .contains("Overhead set without corresponding RuntimeClass");
  }

  @Test
  void podUpdateHasNoWarnings(ApiFixture api) throws Exception {
    createPod(api, "'imagePullSecrets':[{'name':'a'},{'name':'a'}],");
    var response =
        api.client()
            .patch(
                api.namespacedPath("v1/pods") + "/p",
                MERGE,
                "{'spec':{'activeDeadlineSeconds':5}}");
    response.ok();
    assertThat(response.warnings()).isEmpty();
  }

  @Test
  void daemonSetCountsTemplateChanges(ApiFixture api) throws Exception {
    String sets = api.namespacedPath("apps/v1/daemonsets");
    JsonObject set =
        api.create(
            sets,
            "'metadata':{'name':'d'},'spec':{'selector':{'matchLabels':{'a':'b'}},'template':{'metadata':{'labels':{'a':'b'}},'spec':{"
                + CONTAINERS
                + "}}}");
    assertThat(ApiFixture.annotation(set, TEMPLATE_GENERATION)).isEqualTo("1");

    set =
        api.client()
            .patch(sets + "/d", MERGE, "{'spec':{'template':{'spec':{'hostname':'h'}}}}")
            .ok();
    assertThat(ApiFixture.annotation(set, TEMPLATE_GENERATION)).isEqualTo("2");

    for (String path : List.of("/d", "/d/status")) {
      set =
          api.client()
              .patch(
                  sets + path,
                  MERGE,
                  "{'metadata':{'annotations':null},'spec':{'minReadySeconds':1}}")
              .ok();
      assertThat(ApiFixture.annotation(set, TEMPLATE_GENERATION)).as(path).isEqualTo("2");
    }
  }

  @Test
  void jobWithoutLabelsGetsThoseOfItsTemplate(ApiFixture api) throws Exception {
    String jobs = api.namespacedPath("batch/v1/jobs");
    String spec =
        "'spec':{'selector':{},'template':{'metadata':{'labels':{'a':'b'}},'spec':{'restartPolicy':'Never',"
            + CONTAINERS
            + "}}}";

    JsonObject plain = api.create(jobs, "'metadata':{'name':'plain'}," + spec);
    JsonObject labelled =
        api.create(jobs, "'metadata':{'name':'labelled','labels':{'a':'b'}}," + spec);

    assertThat(plain.at("metadata", "labels"))
        .isEqualTo(plain.at("spec", "template", "metadata", "labels"));
    assertThat(plain.stringAt("metadata", "labels", "job-name")).isEqualTo("plain");
    assertThat(plain.at("spec", "selector", "matchLabels", "batch.kubernetes.io/controller-uid"))
        .isEqualTo(plain.at("metadata", "uid"));
    String tooLong =
        "{'metadata':{'name':'%s'},'spec':{'template':{'spec':{'restartPolicy':'Never',%s}}}}";
    assertThat(api.client().post(jobs, tooLong.formatted("a".repeat(64), CONTAINERS)).rejected(422))
        .contains("spec.template.labels")
        .doesNotContain("metadata.labels");
    assertThat(labelled.at("metadata", "labels")).isEqualTo(json("{'a':'b'}"));
    assertThat(
            api.client()
                .patch(
                    jobs + "/plain",
                    MERGE,
                    "{'spec':{'template':{'metadata':{'labels':{'job-name':null}}}}}")
                .rejected(422))
        .contains("spec.template.metadata.labels[job-name]: Required value: must be 'plain'");
  }
}
