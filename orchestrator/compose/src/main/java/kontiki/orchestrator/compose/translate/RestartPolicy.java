package kontiki.orchestrator.compose.translate;

import java.util.stream.Stream;
import kontiki.orchestrator.compose.load.ComposeNode;

/**
 * When a service's container starts again after it exits.
 *
 * @param key where the file sets it; unset for the default
 * @param maxRetries 0 if there is no limit, as in Docker
 */
record RestartPolicy(ComposeNode key, Condition condition, long maxRetries) {
  enum Condition {
    NEVER,
    ON_FAILURE,
    ALWAYS
  }

  static RestartPolicy of(ServiceContext service) {
    ComposeNode key =
        service.get("deploy", "restart_policy", "condition").or(service.get("restart"));
    if (!key.text("no")
        .matches("no|none|false|always|any|unless-stopped|on-failure(:[0-9]{1,9})?")) {
      throw key.error("expected no, always, unless-stopped or on-failure[:RETRIES]");
    }
    String[] parts = key.text().split(":", 2);
    long retries =
        service
            .get("deploy", "restart_policy", "max_attempts")
            .integer(parts.length == 2 ? Long.parseLong(parts[1]) : 0);
    Condition condition =
        switch (parts[0]) {
          case "" -> defaultCondition(service, retries);
          case "on-failure" -> Condition.ON_FAILURE;
          case "always", "any", "unless-stopped" -> Condition.ALWAYS;
          default -> Condition.NEVER;
        };
    return new RestartPolicy(key, condition, retries);
  }

  /** Docker Compose does not restart a container by default. Swarm does. */
  private static Condition defaultCondition(ServiceContext service, long retries) {
    if (service.runsToCompletion()) {
      return retries > 0 ? Condition.ON_FAILURE : Condition.NEVER;
    }
    boolean isForSwarm =
        !service.get("deploy", "placement").entries().isEmpty()
            || Stream.of("mode", "endpoint_mode", "update_config", "restart_policy")
                .anyMatch(key -> service.get("deploy", key).isSet());
    return isForSwarm ? Condition.ALWAYS : Condition.NEVER;
  }

  /** Returns whether the file itself forbids a second run, even after an eviction. */
  boolean runsAtMostOnce() {
    return key.isSet() && condition == Condition.NEVER;
  }
}
