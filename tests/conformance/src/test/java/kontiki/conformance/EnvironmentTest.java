package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for container environment variables. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class EnvironmentTest {
  private static final String FIELD = "[{name: IT, valueFrom: {fieldRef: {fieldPath: %s}}}]";
  private static final String RESOURCE =
      "{name: %s, valueFrom: {resourceFieldRef: {resource: %s}}}";

  @Test
  @DisplayName("ConfigMap should be consumable via environment variable")
  void exposesConfigMapKey(TestNamespace space) {
    KeyedVolumeFixture.CONFIG_MAP.create(space, "keys", "data-1: value-1");
    String env = "[{name: IT, valueFrom: {configMapKeyRef: {name: keys, key: data-1}}}]";
    assertThat(environment(space, env, "[]")).contains("IT=value-1\n");
  }

  @Test
  @DisplayName("ConfigMap should be consumable via the environment")
  void exposesAllConfigMapKeys(TestNamespace space) {
    KeyedVolumeFixture.CONFIG_MAP.create(space, "keys", "data_1: value-1, data_2: value-2");
    assertThat(twice(space, "configMapRef"))
        .contains("data_1=value-1\n", "data_2=value-2\n", "p_data_1=value-1\n");
  }

  @Test
  @DisplayName("ConfigMap should be consumable as environment variable names with various prefixes")
  void allowsUnusualConfigMapKeyNames(TestNamespace space) {
    KeyedVolumeFixture.CONFIG_MAP.create(space, "keys", "data-1: value-1, 2.data: value-2");
    assertThat(prefixed(space, "configMapRef"))
        .contains("data-1=value-1\n", "#-data-1=value-1\n", "1-2.data=value-2\n");
  }

  @Test
  @DisplayName("Secrets should be consumable from pods in env vars")
  void exposesSecretKey(TestNamespace space) {
    KeyedVolumeFixture.SECRET.create(space, "keys", "data-1: value-1");
    String env = "[{name: IT, valueFrom: {secretKeyRef: {name: keys, key: data-1}}}]";
    assertThat(environment(space, env, "[]")).contains("IT=value-1\n");
  }

  @Test
  @DisplayName("Secrets should be consumable via the environment")
  void exposesAllSecretKeys(TestNamespace space) {
    KeyedVolumeFixture.SECRET.create(space, "keys", "data_1: value-1, data_2: value-2");
    assertThat(twice(space, "secretRef"))
        .contains("data_1=value-1\n", "data_2=value-2\n", "p_data_1=value-1\n");
  }

  @Test
  @DisplayName(
      "Secrets should be consumable as environment variable names variable names with various"
          + " prefixes")
  void allowsUnusualSecretKeyNames(TestNamespace space) {
    KeyedVolumeFixture.SECRET.create(space, "keys", "data-1: value-1, 2.data: value-2");
    assertThat(prefixed(space, "secretRef"))
        .contains("data-1=value-1\n", "#-data-1=value-1\n", "1-2.data=value-2\n");
  }

  @Test
  @DisplayName("Downward API should provide pod name, namespace and IP address as env vars")
  void exposesNameNamespaceAndPodIp(TestNamespace space) {
    String env =
        """
        [{name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
        {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}},
        {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]\
        """;
    String all = environment(space, env, "[]");
    assertThat(all)
        .contains("NAME=main\n", "NAMESPACE=" + space.name() + "\n")
        .contains("IP=" + pod(space).getStatus().getPodIP() + "\n");
  }

  @Test
  @DisplayName("Downward API should provide host IP as an env var")
  void exposesHostIp(TestNamespace space) {
    String all = environment(space, FIELD.formatted("status.hostIP"), "[]");
    assertThat(all).contains("IT=" + pod(space).getStatus().getHostIP() + "\n");
  }

  @Test
  @DisplayName("Downward API should provide hostIPs as an env var")
  void exposesHostIps(TestNamespace space) {
    String all = environment(space, FIELD.formatted("status.hostIPs"), "[]");
    assertThat(all).contains("IT=" + pod(space).getStatus().getHostIPs().getFirst().getIp());
  }

  @Test
  @DisplayName("Downward API should provide pod UID as env vars")
  void exposesPodUid(TestNamespace space) {
    String all = environment(space, FIELD.formatted("metadata.uid"), "[]");
    assertThat(all).contains("IT=" + pod(space).getMetadata().getUid() + "\n");
  }

  @Test
  @DisplayName(
      "Downward API should provide container's limits.cpu/memory and requests.cpu/memory as env"
          + " vars")
  void exposesRequestsAndLimits(TestNamespace space) {
    String resources = "{requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 1200m, memory: 64Mi}}";
    assertThat(resources(space, resources))
        .contains("A=2\n", "B=67108864\n", "C=1\n", "D=33554432\n");
  }

  @Test
  @DisplayName("Downward API should provide default limits.cpu/memory from node allocatable")
  void defaultsLimitsToNodeAllocatable(TestNamespace space) {
    assertThat(resources(space, "{}"))
        .contains("A=" + space.allocatable("main", "cpu") + "\n")
        .contains("B=" + space.allocatable("main", "memory") + "\n");
  }

  @Test
  @DisplayName("Pods should contain environment variables for services")
  void exposesServiceVariables(TestNamespace space) {
    Service service =
        space.create(
            Service.class,
            "metadata: {name: foo-service}\nspec: {ports: [{port: 8765, targetPort: 8080}]}");
    String ip = service.getSpec().getClusterIP();
    assertThat(environment(space, "[]", "[]"))
        .contains("FOO_SERVICE_SERVICE_HOST=" + ip + "\n", "FOO_SERVICE_SERVICE_PORT=8765\n")
        .contains("FOO_SERVICE_PORT=tcp://" + ip + ":8765\n")
        .contains("FOO_SERVICE_PORT_8765_TCP=tcp://" + ip + ":8765\n")
        .contains("FOO_SERVICE_PORT_8765_TCP_PROTO=tcp\n", "FOO_SERVICE_PORT_8765_TCP_PORT=8765\n")
        .contains("FOO_SERVICE_PORT_8765_TCP_ADDR=" + ip + "\n");
  }

  private static Pod pod(TestNamespace space) {
    return space.of(Pod.class).get("main");
  }

  private static String twice(TestNamespace space, String reference) {
    return environment(
        space,
        "[]",
        "[{%1$s: {name: keys}}, {prefix: p_, %1$s: {name: keys}}]".formatted(reference));
  }

  private static String prefixed(TestNamespace space, String reference) {
    return environment(
        space,
        "[]",
        "[{%1$s: {name: keys}}, {prefix: '#-', %1$s: {name: keys}}, {prefix: 1-, %1$s: {name: keys}}]"
            .formatted(reference));
  }

  private static String resources(TestNamespace space, String resources) {
    String env =
        "[%s, %s, %s, %s]"
            .formatted(
                RESOURCE.formatted("A", "limits.cpu"),
                RESOURCE.formatted("B", "limits.memory"),
                RESOURCE.formatted("C", "requests.cpu"),
                RESOURCE.formatted("D", "requests.memory"));
    return environment(space, env, "[]\n  resources: " + resources);
  }

  private static String environment(TestNamespace space, String env, String envFrom) {
    return space.run(
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: [env]
          env: %s
          envFrom: %s
        """
            .formatted(env.replace("\n", " "), envFrom));
  }
}
