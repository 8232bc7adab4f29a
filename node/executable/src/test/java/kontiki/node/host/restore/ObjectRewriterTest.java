package kontiki.node.host.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import kontiki.node.host.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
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
          true  | jobs.batch | status: {active: 1}
          false | jobs.batch | status: {conditions: [{type: Complete, status: "True"}]}
          false | persistentvolumeclaims | metadata: {ownerReferences: [{kind: Pod}]}
          true  | persistentvolumeclaims | metadata: {ownerReferences: [{kind: StatefulSet, controller: true}]}
          """)
  void leavesOutWhatIsFinishedOrCreatedAgain(boolean isRestored, String resource, String fields) {
    assertThat(ObjectRewriter.isRestored(new Stored(resource, yaml(fields)))).isEqualTo(isRestored);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          old | services | spec: {clusterIP: 10.96.0.5, ports: [{nodePort: 30001}]} | spec: {ports: [{nodePort: 30001}]}
          new | services | spec: {clusterIP: None, externalIPs: [a], ports: [{nodePort: 30001}]} | spec: {clusterIP: None, ports: [{}]}
          new | pods | spec: {nodeName: a, hostname: b}, status: {phase: Running} | spec: {hostname: b}
          new | secrets | type: kubernetes.io/service-account-token, data: {token: a} | type: kubernetes.io/service-account-token
          new | rolebindings.rbac.authorization.k8s.io | subjects: [{namespace: old}, {namespace: other}] | subjects: [{namespace: new}, {namespace: other}]
          new | jobs.batch | spec: {selector: {}, template: {metadata: {labels: {controller-uid: a, b: c}}}} | spec: {template: {metadata: {labels: {b: c}}}}
          """)
  void removesWhatTheClusterAssigns(String target, String resource, String before, String after) {
    Stored stored = new Stored(resource, yaml("metadata: {name: a, uid: b}, " + before));

    assertThat(new ObjectRewriter("old", target).rewrite(stored))
        .isEqualTo(yaml("metadata: {name: a, namespace: " + target + "}, " + after));
  }
}
