package kontiki.orchestrator.cli.problems;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.problems.checks.LogDiagnoser;
import kontiki.orchestrator.cli.problems.checks.ObjectTrimmer;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.PodFacts;
import org.slf4j.LoggerFactory;

/**
 * Gets the facts of pods from their nodes, and keeps them briefly for the next scan. Thread-safe.
 */
public final class PodFactsFetcher {
  /** The limit on the pods of one scan. */
  static final int MAX_PODS = 200;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LIFETIME = Duration.ofSeconds(20);
  private static final int MAX_BYTES = 256 << 10;

  private static final int MAX_LOGS_OF_POD = 3;
  private static final int MAX_ERROR_CHARS = 500;
  private static final String RECENT_LINES = "sinceSeconds=360&tailLines=40";

  private record Entry(JsonObject facts, Instant time) {}

  private final CtlApiConnection session;
  private final InstantSource clock;
  private final Map<String, Entry> byUid = new ConcurrentHashMap<>();

  public PodFactsFetcher(CtlApiConnection session, InstantSource clock) {
    this.session = session;
    this.clock = clock;
  }

  /** Adds the facts, or the reason why there are none, to each pod. Returns those reasons. */
  Set<String> addTo(List<JsonObject> pods, boolean withLogs) throws InterruptedException {
    byUid.values().removeIf(one -> one.time().plus(LIFETIME).isBefore(clock.instant()));
    List<BoundedRequests.Result<JsonObject>> results =
        new ArrayList<>(
            BoundedRequests.run(pods.subList(0, 1), pod -> fetch(pod, withLogs), TIMEOUT));
    ApiException first = results.getFirst().failure();
    results.addAll(
        first != null && PodFacts.isUnsupported(first)
            ? Collections.nCopies(pods.size() - 1, results.getFirst())
            : BoundedRequests.run(
                pods.subList(1, pods.size()), pod -> fetch(pod, withLogs), TIMEOUT));
    Set<String> reasons = new LinkedHashSet<>();
    for (int i = 0; i < pods.size(); i++) {
      JsonObject facts = Objects.requireNonNullElseGet(results.get(i).value(), JsonObject::new);
      ApiException failure = results.get(i).failure();
      JsonObject errors = failure == null ? facts : PodFacts.unavailable(failure).json();
      // A pod may have been deleted since it was listed.
      if (errors.has("socketsError")
          && (failure == null || !failure.isNotFound() || PodFacts.isUnsupported(failure))) {
        reasons.add(errors.string("socketsError", ""));
      }
      pods.get(i).put(ObjectTrimmer.FACTS, facts);
    }
    return reasons;
  }

  private JsonObject fetch(JsonObject pod, boolean withLogs) {
    JsonObject metadata = pod.objectOrEmpty("metadata");
    String uid = metadata.string("uid", "");
    Entry kept = byUid.get(uid);
    if (kept != null) {
      return kept.facts();
    }
    String path = PodFacts.path(metadata.string("namespace", ""), metadata.string("name", ""));
    JsonObject facts = Json.parseObject(BoundedRequests.read(session, path, MAX_BYTES));
    if (!uid.equals(facts.string("uid"))) {
      return new JsonObject();
    }
    if (withLogs) {
      facts.objects("containers").stream()
          .limit(MAX_LOGS_OF_POD)
          .forEach(one -> addError(metadata, one));
    }
    byUid.put(uid, new Entry(facts, clock.instant()));
    return facts;
  }

  private void addError(JsonObject metadata, JsonObject container) {
    String path =
        ResourceDiscovery.PODS.path(metadata.string("namespace", ""), metadata.string("name", ""))
            + "/log?"
            + RECENT_LINES
            + "&container="
            + ApiRequest.escape(container.string("name", ""));
    try {
      String log = new String(BoundedRequests.read(session, path, MAX_BYTES), UTF_8);
      LogDiagnoser.repeatedError(log.lines().toList())
          .map(line -> line.substring(0, Math.min(line.length(), MAX_ERROR_CHARS)))
          .ifPresent(line -> container.put(ObjectTrimmer.REPEATED_ERROR, line));
    } catch (ApiException restarted) {
      LoggerFactory.getLogger(PodFactsFetcher.class)
          .debug("cannot read a log path={} reason={}", path, restarted.getMessage());
    }
  }
}
