package kontiki.orchestrator.controllers.daemonset;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.history.RevisionHistory;
import kontiki.orchestrator.controllers.pod.OwnedPodHandler;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.controllers.pod.PodOwnership;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Runs one pod of each DaemonSet on every eligible node. Level-triggered by DaemonSet key. */
public final class DaemonSetController extends Controller {
  private final Resource<DaemonSet> sets = client.resource(DaemonSet.class);
  private final RevisionHistory history;
  private final Store<DaemonSet> setStore = cluster.daemonSets.store();
  private final Store<Node> nodes = cluster.nodes.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final ControllerExpectations expectations = new ControllerExpectations(clock);
  private final PodControl podControl;
  private final Events events = eventRecorder("daemonset-controller");
  private final Map<String, FailedPodBackoff> backoffs = new ConcurrentHashMap<>();

  public DaemonSetController(ControllerContext context) {
    super("daemonset", context);
    this.history = new RevisionHistory(context);
    this.podControl =
        new PodControl(client.resource(Pod.class), events, expectations, context.parallelizer());
    addLoop(cluster.daemonSets, this::reconcile);
    enqueueChanges(cluster.daemonSets);
    cluster.nodes.handler(
        ResourceHandler.onChange(
            DaemonSetController::affectsPlacement, _ -> setStore.list().forEach(this::enqueue)));
    cluster.pods.handler(
        new OwnedPodHandler<>(
            DaemonSet.class, setStore, s -> s.getSpec().getSelector(), expectations, queue));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<DaemonSet> found = setStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      backoffs.remove(key);
      return null;
    }
    DaemonSet set = found.get();
    if (set.isMarkedForDeletion()) {
      return null;
    }
    if (history.adopt(sets, set, set.getSpec().getSelector())) {
      return RevisionHistory.CACHE_DELAY;
    }
    ControllerRevision current = history.ensureCurrent(set, set.getSpec().getTemplate());
    history.canonicalize(set, current);
    String hash = ControllerRevisions.hashOf(current);
    // Check before reading the pods, which may lack a pod that is observed in between.
    boolean expectationsSatisfied = podControl.satisfiesExpectations(set);
    PodOwnership claim =
        PodOwnership.of(
            set,
            set.getSpec().getSelector(),
            podStore.inNamespace(set.getMetadata().getNamespace()));
    if (!podControl.claim(sets, set, claim)) {
      return null;
    }
    Set<String> podHashes =
        claim.claimed().stream().map(ControllerRevisions::hashOf).collect(Collectors.toSet());
    Predicate<ControllerRevision> inUse =
        revision -> podHashes.contains(ControllerRevisions.hashOf(revision));
    List<ControllerRevision> older =
        history.list(set).stream()
            .filter(revision -> !ControllerRevisions.hashOf(revision).equals(hash))
            .toList();
    // A new Kubernetes version may add a revision for an unchanged template, and keep the pods.
    Set<String> upToDate = new HashSet<>(Set.of(hash));
    older.stream()
        .filter(inUse)
        .filter(revision -> ControllerRevisions.stores(revision, set.getSpec().getTemplate()))
        .forEach(revision -> upToDate.add(ControllerRevisions.hashOf(revision)));
    DaemonSetPlan plan =
        DaemonSetPlan.decide(set, nodes.list(), claim.claimed(), upToDate, clock.instant());
    List<Duration> waits = new ArrayList<>();
    Pods.untilAvailable(
            claim.claimed(), orZero(set.getSpec().getMinReadySeconds()), clock.instant())
        .ifPresent(waits::add);
    Optional<ApiException> failure =
        expectationsSatisfied ? syncPods(set, plan, hash, waits) : Optional.empty();
    if (differs(set.getStatus(), plan.status())) {
      sets.updateStatus(new DaemonSetBuilder(set).withStatus(plan.status()).build());
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    if (expectationsSatisfied) {
      history.prune(older, inUse, set.getSpec().getRevisionHistoryLimit());
    }
    return waits.stream().min(Comparator.naturalOrder()).orElse(null);
  }

  /** Adds the remaining backoff of each failed pod to {@code waits}. */
  private Optional<ApiException> syncPods(
      DaemonSet set, DaemonSetPlan plan, String hash, List<Duration> waits) {
    Instant now = MonotonicClock.of(clock).instant();
    FailedPodBackoff backoff =
        backoffs.computeIfAbsent(Store.key(set), _ -> new FailedPodBackoff());
    backoff.expire(Objects.requireNonNullElse(set.getMetadata().getGeneration(), 0L), now);
    List<Pod> delete = new ArrayList<>(plan.delete());
    for (Pod pod : plan.finished()) {
      String node = DaemonPods.nodeOf(pod);
      String what = "daemon pod %s on node %s, will try to".formatted(Store.key(pod), node);
      if (Pods.phase(pod).equals("Succeeded")) {
        events.normal(set, "SucceededDaemonPod", "Found succeeded " + what + " delete it");
        delete.add(pod);
      } else {
        backoff
            .delay(node, now)
            .ifPresentOrElse(
                waits::add,
                () -> {
                  events.warning(set, "FailedDaemonPod", "Found failed " + what + " kill it");
                  delete.add(pod);
                });
      }
    }
    List<Pod> create =
        plan.create().stream().map(node -> DaemonPods.build(set, node, hash)).toList();
    return podControl.createAndDelete(set, create, delete);
  }

  private static boolean differs(@Nullable DaemonSetStatus now, DaemonSetStatus desired) {
    return now == null
        || !Objects.equals(now.getObservedGeneration(), desired.getObservedGeneration())
        || orZero(now.getDesiredNumberScheduled()) != desired.getDesiredNumberScheduled()
        || orZero(now.getCurrentNumberScheduled()) != desired.getCurrentNumberScheduled()
        || orZero(now.getNumberMisscheduled()) != desired.getNumberMisscheduled()
        || orZero(now.getNumberReady()) != desired.getNumberReady()
        || orZero(now.getUpdatedNumberScheduled()) != desired.getUpdatedNumberScheduled()
        || orZero(now.getNumberAvailable()) != desired.getNumberAvailable()
        || orZero(now.getNumberUnavailable()) != desired.getNumberUnavailable();
  }

  private static boolean affectsPlacement(Node old, Node node) {
    return !LabelSelectors.labels(old).equals(LabelSelectors.labels(node))
        || !Objects.equals(old.getSpec(), node.getSpec());
  }
}
