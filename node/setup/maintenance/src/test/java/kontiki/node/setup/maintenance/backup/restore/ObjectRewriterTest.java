package kontiki.node.setup.maintenance.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectRewriterTest {
  private static JsonObject yaml(String fields) {
    byte[] text = ("{" + fields + "}").getBytes(StandardCharsets.UTF_8);
    return Yaml.parseObject(text, JsonLimits.REQUEST, _ -> {});
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | pods | status: {phase: Running}
          false | pods | status: {phase: Succeeded}
          false | pods | metadata: {ownerReferences: [{kind: ReplicaSet, controller: true}]}
          true  | secrets | metadata: {ownerReferences: [{kind: Certificate, controller: true}]}
          false | secrets | metadata: {deletionTimestamp: now}
          true  | persistentvolumeclaims | metadata: {deletionTimestamp: now}
          true  | jobs.batch | status: {active: 1}
          true  | jobs.batch | status: {conditions: [{type: Complete, status: "True"}]}
          false | persistentvolumeclaims | metadata: {ownerReferences: [{kind: Pod}]}
          true  | persistentvolumeclaims | metadata: {ownerReferences: [{kind: StatefulSet, controller: true}]}
          """)
  void leavesOutWhatIsFinishedOrCreatedAgain(boolean isRestored, String resource, String fields) {
    assertThat(RestoreOrder.of(List.of(new Stored(resource, yaml(fields)))).all())
        .hasSize(isRestored ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          old | services | spec: {clusterIP: 10.96.0.5, ports: [{nodePort: 30001}]} | spec: {clusterIP: 10.96.0.5, ports: [{nodePort: 30001}]}
          new | services | spec: {clusterIP: None, externalIPs: [a], ports: [{nodePort: 30001}]} | spec: {clusterIP: None, ports: [{}]}
          new | pods | apiVersion: v1, kind: Pod, spec: {nodeName: a, hostname: b}, status: {phase: Running} | apiVersion: v1, kind: Pod, spec: {hostname: b}
          new | secrets | type: kubernetes.io/service-account-token, data: {token: a, b: c} | type: kubernetes.io/service-account-token, data: {b: c}
          new | rolebindings.rbac.authorization.k8s.io | subjects: [{namespace: old}, {namespace: other}] | subjects: [{namespace: new}, {namespace: other}]
          new | configmaps | data: {url: "http://db.old.svc:80", a: db.old.svcs, b: db.bold.svc, c: old} | data: {url: "http://db.new.svc:80", a: db.old.svcs, b: db.bold.svc, c: old}
          new | secrets | kind: Secret, data: {a: "ZGIub2xkLnN2Yw==\\n", b: /y5vbGQuc3Zj} | kind: Secret, data: {a: ZGIubmV3LnN2Yw==, b: /y5vbGQuc3Zj}
          new | helmreleases.example | spec: {targetNamespace: old, env: [{name: WATCH_NAMESPACE, value: old}]} | spec: {targetNamespace: new, env: [{name: WATCH_NAMESPACE, value: new}]}
          new | jobs.batch | spec: {selector: {}, template: {metadata: {labels: {controller-uid: a, b: c}}}} | spec: {template: {metadata: {labels: {b: c}}}}
          """)
  void removesWhatTheClusterAssigns(String target, String resource, String before, String after) {
    Stored stored = new Stored(resource, yaml("metadata: {name: a, uid: b}, " + before));

    assertThat(new ObjectRewriter("old", target, List.of()).rewrite(stored))
        .isEqualTo(yaml("metadata: {name: a, namespace: " + target + "}, " + after));
  }

  private static Stored release(String json) {
    JsonObject secret = yaml("kind: Secret, metadata: {name: r, labels: {owner: helm}}");
    Base64.Encoder base64 = Base64.getEncoder();
    String value = base64.encodeToString(base64.encode(json.getBytes(StandardCharsets.UTF_8)));
    return new Stored("secrets", secret.put("data", JsonObject.of("release", value)));
  }

  @Test
  void theHelmReleaseOfACopyNamesOnlyTheCopysObjects() throws IOException {
    String outside =
        """
        ---
        {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: shared}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: shared, namespace: monitoring}}
        ---
        {apiVersion: example.com/v1, kind: ClusterIssuer, metadata: {name: shared}}
        ---
        {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shared}}
        """;
    String inside =
        "---\n# Source: a\napiVersion: v1\nkind: Service\nmetadata: {name: own, namespace: old}\n";
    JsonObject original =
        JsonObject.of("namespace", "old", "manifest", inside + outside)
            .put(
                "hooks",
                JsonArray.of(
                    JsonObject.of("manifest", outside), JsonObject.of("manifest", inside)));
    ObjectRewriter rewriter = new ObjectRewriter("old", "new", List.of());

    String value =
        rewriter.prepare(release(original.toString())).object().stringAt("data", "release");

    byte[] gzip = Base64.getDecoder().decode(Base64.getDecoder().decode(value));
    JsonObject copy =
        Json.parseObject(new GZIPInputStream(new ByteArrayInputStream(gzip)).readAllBytes());
    assertThat(copy.toString()).doesNotContain("old", "shared");
    assertThat(copy.string("manifest")).contains("name: own", "namespace: new");
    assertThat(copy.objects("hooks")).hasSize(1);
    assertThatThrownBy(() -> rewriter.prepare(release("{hunter2")))
        .hasMessage("it is not in Helm's format");
  }

  @Test
  void aQuotaComesWithoutItsLimitsOnTheRestoredWorkloads() {
    JsonObject quota =
        yaml("spec: {hard: {pods: '2', count/deployments.apps: '1', count/jobs.batch: '1'}}");
    RestoreOrder order =
        RestoreOrder.of(
            List.of(new Stored("deployments.apps", yaml("")), new Stored("pods", yaml(""))));

    assertThat(order.workloads()).map(Stored::resource).containsExactly("pods", "deployments.apps");
    assertThat(order.relaxed(quota))
        .isEqualTo(yaml("spec: {hard: {pods: '2', count/jobs.batch: '1'}}"));
  }
}
