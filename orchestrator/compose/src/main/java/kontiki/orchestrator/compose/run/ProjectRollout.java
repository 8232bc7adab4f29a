package kontiki.orchestrator.compose.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ServicePlan;

/**
 * Starts each service once its dependencies allow it, and waits for all. Used once, by one thread.
 */
public final class ProjectRollout {
  /** The time that the kubelet may take to report the result of a probe. */
  private static final Duration STATUS_DELAY = Duration.ofSeconds(10);

  private final ProjectApplier applier;
  private final ProjectClient client;
  private final InstantSource clock;
  private final PrintWriter out;
  private final Map<String, ProjectObject> previous = new HashMap<>();
  private final Map<String, Instant> unhealthySince = new HashMap<>();
  private final Map<String, Instant> readySince = new HashMap<>();
  private final Map<String, String> lastProgress = new HashMap<>();
  private final Set<String> applied = new HashSet<>();
  private final Set<String> scheduled = new HashSet<>();
  private final Set<String> started = new HashSet<>();
  private final Set<String> ready = new HashSet<>();
  private final Set<String> exited = new HashSet<>();
  private final Map<String, String> failures = new LinkedHashMap<>();

  public ProjectRollout(ProjectApplier applier, InstantSource clock, PrintWriter out) {
    this.applier = applier;
    this.client = applier.client();
    this.clock = clock;
    this.out = out;
  }

  /** Returns the reason for each service that failed or was not ready in time. */
  public Map<String, String> run(Duration timeout) throws InterruptedException {
    var poller = new Poller(clock, timeout, ProjectClient.POLL_INTERVAL);
    while (!step(poller.isExpired())) {
      poller.pause();
    }
    return failures;
  }

  /** Like {@link #run}, but returns once a service has been applied, with no failure then. */
  public Map<String, String> runUntilApplied(String service, Duration timeout)
      throws InterruptedException {
    var poller = new Poller(clock, timeout, ProjectClient.POLL_INTERVAL);
    while (!step(poller.isExpired()) && !applied.contains(service)) {
      poller.pause();
    }
    return applied.contains(service) ? Map.of() : failures;
  }

  /** Returns whether every service is now ready or has failed. */
  private boolean step(boolean timedOut) {
    Map<String, ServiceStatus> statuses =
        ServiceStatus.list(client).stream()
            .collect(Collectors.toMap(status -> status.workload().id(), status -> status));
    ready.clear();
    for (ServicePlan plan : applier.plans()) {
      if (failures.containsKey(plan.name())) {
        continue;
      }
      ServiceStatus status = statuses.get(plan.workload().id());
      if (!applied.contains(plan.name())) {
        startIfPossible(plan, statuses, timedOut);
      } else if (status == null) {
        fail(plan, "another client deleted its " + plan.workload().kind());
      } else {
        observe(plan, status, timedOut);
      }
    }
    return ready.size() + failures.size() == applier.plans().size();
  }

  private void startIfPossible(
      ServicePlan plan, Map<String, ServiceStatus> statuses, boolean timedOut) {
    for (ServicePlan.Dependency dependency : plan.startup().dependencies()) {
      String other = dependency.service();
      if (applier.plans().stream().map(ServicePlan::name).noneMatch(other::equals)) {
        continue;
      }
      boolean met = (dependency.needsReady() ? ready : started).contains(other);
      boolean neverHealthy = dependency.needsReady() && exited.contains(other);
      if (neverHealthy || (!met && failures.containsKey(other))) {
        if (dependency.required()) {
          fail(
              plan,
              "not started or updated, because " + other + (neverHealthy ? " exited" : " failed"));
          return;
        }
      } else if (!met) {
        progress(plan, "waiting for " + other);
        return;
      }
    }
    if (!statuses.containsKey(plan.workload().id()) && isChoosingNode(plan)) {
      progress(plan, "waiting for the node of its volumes");
      return;
    }
    if (!removePrevious(plan, statuses.values())) {
      if (timedOut) {
        fail(
            plan,
            "its previous pods did not stop within --wait-timeout; see 'kontiki ctl problems', then"
                + " run this command again");
      } else {
        progress(plan, "waiting for its previous pods to stop");
      }
      return;
    }
    new VolumePlacer(client).place(plan);
    applier.apply(plan.workload()).ifPresent(old -> previous.put(plan.name(), old));
    applied.add(plan.name());
  }

  /**
   * Deletes the service's workload if it cannot be updated in place, and returns whether its pods
   * have stopped. Until then, a new pod could use the same files.
   */
  private boolean removePrevious(ServicePlan plan, Collection<ServiceStatus> statuses) {
    boolean kept = false;
    for (ServiceStatus status : statuses) {
      ProjectObject live = status.workload();
      if (!live.name().equals(plan.name())) {
        continue;
      }
      if (live.kind() != plan.workload().kind()
          || (status.isJob() && status.hasFailed())
          || ProjectApplier.mustReplace(live, plan.workload())) {
        client.delete(live);
      } else {
        // The cause may have been fixed since the last run, so retry without the kubelet's backoff.
        // Only 'up' has moved the volumes out of the pods before.
        boolean onlyStarts = !plan.workload().text("metadata", "uid").isEmpty();
        status.failedPods().stream()
            .filter(pod -> !onlyStarts || !UnmovedVolumes.mayHave(client, live, pod))
            .forEach(client::delete);
        status.exitedPods().forEach(client::delete);
        kept = true;
      }
    }
    return kept
        || client
            .list(ObjectKind.POD, ObjectNames.selector(client.project(), List.of(plan.name())))
            .stream()
            .allMatch(pod -> pod.text("status", "phase").matches("Succeeded|Failed"));
  }

  /** Pods that wait for new volumes at the same time could get them on different nodes. */
  private boolean isChoosingNode(ServicePlan plan) {
    List<String> members =
        applier.plans().stream()
            .filter(other -> VolumePlacer.inSameGroup(plan, other))
            .map(ServicePlan::name)
            .toList();
    return members.stream().noneMatch(scheduled::contains)
        && members.stream()
            .anyMatch(other ->
                applied.contains(other)
                    && !started.contains(other)
                    && !failures.containsKey(other));
  }

  private void observe(ServicePlan plan, ServiceStatus status, boolean timedOut) {
    progress(plan, status.describe() + " (" + status.readyPods() + "/" + status.desired() + ")");
    if (status.pods().stream().anyMatch(pod -> !pod.text("spec", "nodeName").isEmpty())) {
      scheduled.add(plan.name());
    }
    if (status.hasStarted()) {
      started.add(plan.name());
    }
    if (status.hasExited()) {
      exited.add(plan.name());
    }
    if (status.isReady()) {
      Instant since = readySince.computeIfAbsent(plan.name(), _ -> clock.instant());
      Duration minimum = ServiceStatus.minReady(status.workload()).orElse(Duration.ZERO);
      if (status.hasExited() || !clock.instant().isBefore(since.plus(minimum))) {
        ready.add(plan.name());
      }
      return;
    }
    readySince.remove(plan.name());
    if (status.hasRejectedPods() && status.workload().kind().isScaled()) {
      fail(plan, status.describe() + stopCreatingPods(plan));
    } else if (status.hasFailed()) {
      fail(plan, status.describe() + rollBack(plan));
    } else if (isUnhealthy(plan, status)) {
      fail(plan, "unhealthy" + lastWarning(status) + rollBack(plan));
    } else if (timedOut) {
      fail(
          plan,
          "not ready within --wait-timeout: "
              + status.describe()
              + lastWarning(status)
              + rollBack(plan));
    }
  }

  private boolean isUnhealthy(ServicePlan plan, ServiceStatus status) {
    Instant now = clock.instant();
    Duration limit = plan.startup().healthTimeout().plus(STATUS_DELAY);
    return status.unhealthyContainers().stream()
        .anyMatch(id ->
            Duration.between(unhealthySince.computeIfAbsent(id, _ -> now), now).compareTo(limit)
                > 0);
  }

  private String lastWarning(ServiceStatus status) {
    ProjectObject subject =
        status.pods().stream()
            .filter(pod -> pod.condition("Ready", "True").isEmpty())
            .findFirst()
            .orElse(status.workload());
    return client.lastWarning(subject).map(message -> " (" + message + ")").orElse("");
  }

  /** Restores the previous pod template if the service asks for it, and returns a note if so. */
  private String rollBack(ServicePlan plan) {
    ProjectObject old = previous.get(plan.name());
    if (old == null
        || !plan.startup().rollback()
        || old.kind() == ObjectKind.JOB
        || ServiceStatus.templateHash(old).equals(ServiceStatus.templateHash(plan.workload()))) {
      return "";
    }
    return restore(plan, old);
  }

  /** A ReplicaSet or StatefulSet replaces rejected pods without backoff. */
  private String stopCreatingPods(ServicePlan plan) {
    ProjectObject old = previous.get(plan.name());
    String note = "; scaled to zero";
    if (old != null
        && old.number("status", "readyReplicas") > 0
        && !ServiceStatus.templateHash(old).equals(ServiceStatus.templateHash(plan.workload()))) {
      note = restore(plan, old);
    } else {
      new ServiceStopper(client).stop(plan.workload());
    }
    client.list(ObjectKind.POD).stream()
        .filter(pod -> pod.service().equals(plan.name()) && ServiceStatus.isRejected(pod))
        .forEach(client::delete);
    return note;
  }

  private String restore(ServicePlan plan, ProjectObject old) {
    JsonObject restored = plan.workload().json().deepCopy();
    restored.ensureObject("spec").put("template", old.json().at("spec", "template"));
    client.apply(new ProjectObject(old.kind(), restored));
    return "; rolling back to the previous version";
  }

  private void fail(ServicePlan plan, String reason) {
    failures.put(plan.name(), reason);
    progress(plan, "failed");
  }

  private void progress(ServicePlan plan, String message) {
    if (!message.equals(lastProgress.put(plan.name(), message))) {
      out.println(plan.name() + ": " + message);
    }
  }
}
