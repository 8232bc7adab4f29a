package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.runtime.HugePages;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each pod through the kubelet's planners, from admission to running containers. Only the
 * documented exceptions may be thrown, which the kubelet turns into events on that pod.
 */
class KubeletIsolationTest extends NamespaceIsolationProperty {
  private static final Node NODE =
      new NodeBuilder()
          .withNewMetadata()
          .withName("n1")
          .addToLabels("disk", "ssd")
          .endMetadata()
          .withNewSpec()
          .endSpec()
          .build();

  @TempDir private Path directory;

  @Override
  String examples(String namespace) {
    return """
    {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: fast, A: '$(MODE)'}}
    ---
    {apiVersion: v1, kind: Secret, metadata: {name: token}, stringData: {TOKEN: of-%1$s}}
    ---
    apiVersion: v1
    kind: Secret
    metadata: {name: pull}
    stringData: {.dockerconfigjson: '{"auths": {"*.example": {"username": "%1$s", "password": "p"}}}'}
    ---
    apiVersion: v1
    kind: Pod
    metadata:
      name: web
      labels: {app: web}
      annotations: {container.apparmor.security.beta.kubernetes.io/web: runtime/default}
    spec:
      nodeName: n1
      nodeSelector: {disk: ssd}
      hostname: web
      subdomain: all
      setHostnameAsFQDN: true
      hostAliases: [{ip: 192.0.2.9, hostnames: [a.example]}]
      dnsConfig: {nameservers: [192.0.2.53], searches: [example], options: [{name: ndots, value: '2'}]}
      imagePullSecrets: [{name: pull}]
      activeDeadlineSeconds: 600
      securityContext:
        runAsNonRoot: true
        fsGroup: 2000
        sysctls: [{name: net.ipv4.tcp_syncookies, value: '1'}]
        seccompProfile: {type: Localhost, localhostProfile: strict.json}
      volumes: [{name: data, emptyDir: {}}, {name: settings, configMap: {name: settings}}]
      initContainers:
      - {name: init, image: 'r.example/init:1', resources: {requests: {cpu: 100m}}}
      - {name: proxy, image: 'r.example/proxy:1', restartPolicy: Always, resources: {limits: {memory: 64Mi}}}
      containers:
      - name: web
        image: 'r.example/web:1'
        command: [serve, '$(A)']
        args: ['$(B)$(TOKEN)']
        ports: [{name: http, containerPort: 80, hostPort: %2$d, hostIP: 192.0.2.1}]
        envFrom: [{configMapRef: {name: settings}, prefix: C_}, {secretRef: {name: token}}]
        env:
        - {name: A, value: '$(TOKEN)$(TOKEN)'}
        - {name: B, value: '$(A)$(A)'}
        - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
        - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}
        - {name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: MODE}}}
        resources: {requests: {cpu: 250m, memory: 64Mi}, limits: {cpu: '1', memory: 128Mi}}
        volumeMounts:
        - {name: data, mountPath: /data, subPathExpr: '$(APP)'}
        - {name: settings, mountPath: /data/settings}
        livenessProbe: {exec: {command: [check, '$(B)']}}
        lifecycle: {preStop: {exec: {command: [drain]}}}
        securityContext: {capabilities: {drop: [ALL]}, appArmorProfile: {type: Localhost, localhostProfile: web}}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: job}
    spec:
      nodeName: n1
      restartPolicy: Never
      resources: {requests: {cpu: 1500m, memory: 100Mi}, limits: {cpu: '2', memory: 1Gi}}
      containers:
      - {name: a, image: a, envFrom: [{secretRef: {name: missing, optional: %3$s}}]}
      - {name: b, image: b, resources: {limits: {cpu: '1'}}}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: db}
    spec:
      nodeName: n1
      hostUsers: false
      resources: {limits: {cpu: '2', memory: 1Gi, hugepages-2Mi: 8Mi}}
      volumes: [{name: pages, emptyDir: {medium: HugePages-2Mi}}, {name: tools, image: {reference: tools}}]
      containers:
      - name: a
        image: a
        resources: {limits: {memory: 64Mi, hugepages-2Mi: 4Mi}}
        volumeMounts: [{name: pages, mountPath: /pages}, {name: tools, mountPath: /tools}]
        restartPolicy: Never
        restartPolicyRules:
        - {action: Restart, exitCodes: {operator: In, values: [42]}}
        - {action: RestartAllContainers, exitCodes: {operator: NotIn, values: [0]}}
    """
        .formatted(namespace, namespace.equals(TENANT) ? 8080 : 8081, namespace.equals(BYSTANDER));
  }

  @Override
  List<String> words() {
    return List.of(
        "9e18",
        "8Ei",
        "1e-9",
        "localhost/",
        "unconfined",
        "Unconfined",
        "RuntimeDefault",
        "Strict",
        "hugepages-2Mi",
        "hugepages-1Gi",
        "hugepages-2048Ki",
        "HugePages",
        "HugePages-1Gi",
        "example.com/gpu",
        "kubernetes.io/config.source",
        "file",
        "Default",
        "ClusterFirstWithHostNet",
        "windows",
        "../a",
        "$(B)$(B)$(B)$(B)");
  }

  @Override
  int attempts() {
    return 120;
  }

  @Override
  Object plan(Snapshot objects) {
    // The bystander's pods are older, so the node has admitted them first.
    List<Pod> pods = new ArrayList<>(objects.of(Pod.class).reversed());
    List<PodResourceRequests> admitted = new ArrayList<>();
    List<Object> bystander = new ArrayList<>();
    for (Pod pod : pods) {
      PodResourceRequests needs = PodResourceRequests.of(pod.getSpec());
      Optional<PodStatusInputs.StatusReason> refusal =
          PodAdmissionChecks.checkNodePredicates(pod, NODE)
              .or(() ->
                  PodAdmissionChecks.check(
                      pod, new PodAdmissionChecks.NodeFeatures(true, true, true)))
              .or(() ->
                  PodAdmissionChecks.checkResources(
                      needs,
                      admitted,
                      needs.effectiveAllocatable(
                          PodResourceRequests.amounts(PodPlanRunner.ALLOCATABLE))));
      // The shared loops also see rejected pods.
      List<Object> results =
          new ArrayList<>(List.of(PodCgroupResourceCalculator.qos(pod.getSpec()), limits(pod)));
      results.add(PodPlanRunner.status(pod, PodRuntimeState.NONE, Map.of(), refusal));
      if (refusal.isEmpty()) {
        admitted.add(needs);
        results.add(PodResourceRequests.totals(pod.getSpec()));
        results.add(hugePageMounts(pod));
        new PodPlanRunner(directory).run(pod, new SnapshotObjectLookup(objects, NODE), results);
      }
      if (pod.getMetadata().getNamespace().equals(BYSTANDER)) {
        assertThat(((PodStatus) results.getLast()).getPhase()).isEqualTo("Running");
        bystander.add(results);
      }
    }
    return bystander;
  }

  private static PodCgroupResourceCalculator.PodLimits limits(Pod pod) {
    PodCgroupResourceCalculator.PodLimits limits = PodCgroupResourceCalculator.ofPod(pod.getSpec());
    assertThat(new Long[] {limits.cpuShares(), limits.cpuQuotaMicros(), limits.memoryBytes()})
        .allMatch(one -> one == null || one > 0);
    return limits;
  }

  private static List<String> hugePageMounts(Pod pod) {
    List<String> results = new ArrayList<>();
    for (Volume volume : pod.getSpec().getVolumes()) {
      String medium = volume.getEmptyDir() == null ? null : volume.getEmptyDir().getMedium();
      if (medium != null && medium.startsWith(HugePages.MEDIUM)) {
        try {
          results.add(HugePages.mountOptions(pod.getSpec(), medium));
          assertThat(results.getLast()).matches("pagesize=\\d+[KMG],size=\\d+");
        } catch (IOException documented) {
          results.add(documented.getMessage());
        }
      }
    }
    return results;
  }
}
