package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;

/** Shared checks for volumes that expose pod and container fields through the downward API. */
enum DownwardApiVolumeFixture {
  DIRECT("downwardAPI: {%sitems: [%s]}"),
  PROJECTED("projected: {%ssources: [{downwardAPI: {items: [%s]}}]}");

  static final String NAME = "fieldRef: {fieldPath: metadata.name}";

  private final String source;

  DownwardApiVolumeFixture(String source) {
    this.source = source;
  }

  /**
   * Returns the content and mode of the file {@code it}.
   *
   * @param mode a field of the volume followed by a comma, or an empty string
   */
  String file(TestNamespace space, String item, String mode) {
    return read(space, item, mode, "stat -L -c \" %a\" /etc/pod/it", "{}");
  }

  /**
   * Returns a resource value of a container that requests 1 CPU and 32 MiB, with limits twice as
   * high.
   */
  String resource(TestNamespace space, String resource) {
    return read(
        space,
        resourceItem(resource),
        "",
        "true",
        "{requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 1200m, memory: 64Mi}}");
  }

  /** Asserts that a container without a limit sees the node's allocatable amount. */
  void assertDefaultsToNodeAllocatable(TestNamespace space, String resource) {
    String limit = read(space, resourceItem("limits." + resource), "", "true", "{}");
    assertThat(limit).isEqualTo(space.allocatable("main", resource));
  }

  /** Asserts that a change to the pod's labels or annotations reaches the file. */
  void assertReflectsUpdates(TestNamespace space, String field) {
    space.create(
        Pod.class,
        """
        metadata: {name: main, %1$s: {color: red}}
        spec:
          restartPolicy: Never
          activeDeadlineSeconds: 120
          terminationGracePeriodSeconds: 1
          containers:
          - name: main
            image: kontiki/kubia
            command: [sh, -c, 'grep red /etc/pod/it; until grep blue /etc/pod/it; do sleep 0.5; done']
            volumeMounts: [{name: pod, mountPath: /etc/pod}]
          volumes: [{name: pod, %2$s}]
        """
            .formatted(
                field,
                source.formatted(
                    "", "{path: it, fieldRef: {fieldPath: metadata.%s}}".formatted(field))));
    space.awaitLines("main", "color=\"red\"", 1);
    space.merge(
        Pod.class, "main", "{\"metadata\": {\"%s\": {\"color\": \"blue\"}}}".formatted(field));
    assertThat(space.output("main")).endsWith("color=\"blue\"\n");
  }

  private static String resourceItem(String resource) {
    return "{path: it, resourceFieldRef: {containerName: main, resource: %s}}".formatted(resource);
  }

  private String read(
      TestNamespace space, String item, String mode, String then, String resources) {
    return space
        .run(
            """
            containers:
            - name: main
              image: kontiki/kubia
              command: [sh, -c, 'cat /etc/pod/it && %s']
              resources: %s
              volumeMounts: [{name: pod, mountPath: /etc/pod}]
            volumes: [{name: pod, %s}]
            """
                .formatted(then, resources, source.formatted(mode, item)))
        .strip();
  }
}
