package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;

/** Templates and multi-object waits that workload tests use on top of {@link TestNamespace}. */
final class WorkloadFixtures {
  /** An image that does nothing, for pods that only have to run. */
  static final String IDLE = "kontiki/pause:1";

  private static final int TIMEOUT_SECONDS = 280;

  private WorkloadFixtures() {}

  /** Returns a workload spec whose pods have the label {@code app}. */
  static String spec(String app, String image, String more) {
    return "spec: {%sselector: {matchLabels: {app: %s}}, template: %s}\n"
        .formatted(more.isEmpty() ? "" : more + ", ", app, template(app, image));
  }

  /** Returns a pod template with the label {@code app} and a short termination grace period. */
  static String template(String app, String image) {
    return ("{metadata: {labels: {app: %s}}, spec: {terminationGracePeriodSeconds: 1,"
            + " containers: [{name: main, image: '%s', imagePullPolicy: IfNotPresent}]}}")
        .formatted(app, image);
  }

  /** Returns a pod template with a readiness probe on the web server. */
  static String servingTemplate(String template) {
    return template.replace(
        "imagePullPolicy:",
        "readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}, imagePullPolicy:");
  }

  /** Creates a labeled pod that does nothing until it is deleted. */
  static Pod idlePod(TestNamespace space, String name, String app, String moreSpec) {
    return space.create(
        Pod.class,
        """
        metadata: {name: %s, labels: {app: %s}}
        spec: {%sterminationGracePeriodSeconds: 1, containers: [{name: main, image: '%s'}]}
        """
            .formatted(name, app, moreSpec.isEmpty() ? "" : moreSpec + ", ", IDLE));
  }

  /** Applies a JSON merge patch to an object or one of its subresources. */
  static <T extends HasMetadata> T patch(
      TestNamespace space, Class<T> type, String name, String json, String... subresource) {
    byte[] patch = json.getBytes(StandardCharsets.UTF_8);
    String part = subresource.length == 0 ? null : subresource[0];
    return space.of(type).patch(name, PatchType.MERGE, patch, part);
  }

  static <T extends HasMetadata> Scale scale(TestNamespace space, Class<T> type, String name) {
    String path = space.of(type).ref().path(space.name(), name, "scale");
    return Json.read(space.admin().get(path), Scale.class);
  }

  static <T extends HasMetadata> List<T> all(TestNamespace space, Class<T> type, String labels) {
    return space.of(type).list(ListOptions.labels(labels)).items();
  }

  /**
   * Waits until the objects with some labels together satisfy a condition, and returns them by
   * name. The predicate sees every state from now on, one change at a time.
   */
  static <T extends HasMetadata> List<T> awaitAll(
      TestNamespace space, Class<T> type, String labels, String what, Predicate<List<T>> wanted) {
    ListOptions which = ListOptions.labels(labels);
    ResourceList<T> first = space.of(type).list(which);
    Map<String, T> now = new TreeMap<>();
    first.items().forEach(one -> now.put(one.getMetadata().getName(), one));
    if (wanted.test(List.copyOf(now.values()))) {
      return List.copyOf(now.values());
    }
    ListOptions next = which.watchFrom(first.resourceVersion(), TIMEOUT_SECONDS);
    try (Watch<T> watch = space.of(type).watch(next)) {
      for (WatchEvent<T> event = watch.next(); event != null; event = watch.next()) {
        String name = event.object().getMetadata().getName();
        switch (event.type()) {
          case ADDED, MODIFIED -> now.put(name, event.object());
          case DELETED -> now.remove(name);
          case BOOKMARK -> {
            continue;
          }
        }
        if (wanted.test(List.copyOf(now.values()))) {
          return List.copyOf(now.values());
        }
      }
    }
    throw new AssertionError(
        "%s with %s never %s: %s"
            .formatted(type.getSimpleName(), labels, what, Json.text(now.values())));
  }

  /**
   * Waits until this many pods have the given {@code app} label, all ready and none terminating.
   */
  static List<Pod> awaitReady(TestNamespace space, String app, int count) {
    return awaitAll(
        space,
        Pod.class,
        "app=" + app,
        "were " + count + " ready pods",
        pods ->
            pods.size() == count
                && pods.stream().allMatch(pod -> Pods.isReady(pod) && Pods.isActive(pod)));
  }

  static <T extends HasMetadata> void awaitNone(TestNamespace space, Class<T> type, String labels) {
    assertThat(awaitAll(space, type, labels, "were deleted", List::isEmpty)).isEmpty();
  }

  /** Returns a JSON patch for the container of a {@link #template}. */
  static String containers(String image, String policy) {
    return "\"containers\":[{\"name\":\"main\",\"image\":\"%s\",\"imagePullPolicy\":\"%s\"}]"
        .formatted(image, policy);
  }

  static String uid(HasMetadata object) {
    return object.getMetadata().getUid();
  }

  static String name(HasMetadata object) {
    return object.getMetadata().getName();
  }

  static String image(Pod pod) {
    return pod.getSpec().getContainers().getFirst().getImage();
  }
}
