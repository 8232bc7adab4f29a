package kontiki.orchestrator.compose.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.objects.ImageInspection;

/** Asks kubelets for an {@link ImageInspection}, with pods that it deletes afterwards. */
record InspectionPods(ImageChecker checker) {
  /**
   * A request for one image.
   *
   * @param placement the fields of a pod's spec that choose the node
   */
  record Query(
      String image, String pullPolicy, JsonObject placement, ImageInspection.Request request) {}

  sealed interface Outcome {}

  record Found(ImageInspection.Result result) implements Outcome {}

  record Unknown(String reason) implements Outcome {}

  /** Returns an outcome for each query, and fails if an image cannot be pulled. */
  Map<Query, Outcome> run(Set<Query> queries) throws InterruptedException {
    Map<Query, Outcome> outcomes = new HashMap<>();
    if (queries.isEmpty()) {
      return outcomes;
    }
    ProjectClient client = checker.client();
    client.ensureNamespace();
    queries.stream()
        .map(Query::image)
        .distinct()
        .sorted()
        .forEach(image -> checker.out().println("Reading the image " + image));
    Map<String, Query> byPod = new HashMap<>();
    try {
      for (Query query : queries) {
        ProjectObject pod = pod(query);
        try {
          client.create(pod);
          byPod.put(pod.name(), query);
        } catch (ApiException e) {
          if (!e.isForbidden()) {
            throw e;
          }
          outcomes.put(query, new Unknown(String.valueOf(e.getMessage())));
        }
      }
      var poller = new Poller(checker.clock(), checker.timeout(), ImageChecker.POLL_INTERVAL);
      while (outcomes.size() < queries.size() && poller.pause()) {
        for (ProjectObject pod : ImageChecker.listPods(client)) {
          Query query = byPod.get(pod.name());
          if (query != null) {
            outcome(query, pod).ifPresent(outcome -> outcomes.putIfAbsent(query, outcome));
          }
        }
      }
    } finally {
      ImageChecker.listPods(client).stream()
          .filter(pod -> byPod.containsKey(pod.name()))
          .forEach(client::delete);
    }
    queries.forEach(
        query -> outcomes.putIfAbsent(query, new Unknown("no response within --wait-timeout")));
    return outcomes;
  }

  private ProjectObject pod(Query query) {
    ProjectObject pod = checker.pod("", query.image(), query.pullPolicy());
    query.placement().forEach(pod.json().ensureObject("spec")::put);
    pod.json()
        .ensureObject("metadata")
        .put("namespace", checker.client().namespace())
        .put("annotations", JsonObject.of(ImageInspection.ANNOTATION, Json.text(query.request())));
    return pod;
  }

  static Optional<Outcome> outcome(Query query, ProjectObject pod) {
    List<JsonObject> statuses = pod.objects("status", "containerStatuses");
    JsonObject status = statuses.isEmpty() ? new JsonObject() : statuses.getFirst();
    String reason = status.stringOrEmpty("state", "waiting", "reason");
    String message = status.stringOrEmpty("state", "waiting", "message");
    if (reason.equals(ImageInspection.DONE)) {
      return Optional.of(
          new Found(Json.read(message.getBytes(UTF_8), ImageInspection.Result.class)));
    }
    if (reason.equals(ImageInspection.FAILED)) {
      return Optional.of(new Unknown(message));
    }
    if (ImageChecker.PULL_ERRORS.contains(reason)) {
      throw new ComposeException(
          "cannot pull %s on the node %s, so no service was changed: %s: %s"
              .formatted(query.image(), pod.text("spec", "nodeName"), reason, message));
    }
    if (!status.stringOrEmpty("imageID").isEmpty()) {
      return Optional.of(
          new Unknown(
              "the node %s needs the kubelet of Kontiki 2.0 or later"
                  .formatted(pod.text("spec", "nodeName"))));
    }
    return pod.text("status", "phase").equals("Failed")
        ? Optional.of(new Unknown(pod.text("status", "message")))
        : pod.condition("PodScheduled", "False")
            .map(condition -> new Unknown(condition.stringOrEmpty("message")));
  }
}
