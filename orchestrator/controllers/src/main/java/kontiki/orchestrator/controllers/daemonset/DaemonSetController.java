package kontiki.orchestrator.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.Expectations;
import kontiki.orchestrator.controllers.history.RevisionHistory;
import kontiki.orchestrator.controllers.history.Revisions;
import kontiki.orchestrator.controllers.pod.OwnedPods;
import kontiki.orchestrator.controllers.pod.PodClaim;
import kontiki.orchestrator.controllers.pod.PodControl;
import org.jspecify.annotations.Nullable;

/** Runs one pod of each DaemonSet on every eligible node. Level-triggered by DaemonSet key. */
public final class DaemonSetController implements Controller {
  private final Resource<DaemonSet> sets;
  private final RevisionHistory history;
  private final Store<DaemonSet> setStore;
  private final Store<Node> nodes;
  private final Store<Pod> podStore;
  private final Expectations expectations;
  private final PodControl podControl;
  private final InstantSource clock;
  private final WorkQueue<String> queue;
  private final WorkLoop<String> loop;

  public DaemonSetController(ControllerContext context) {
    this.sets = context.client().resource(DaemonSet.class);
    this.history = new RevisionHistory(context);
    this.setStore = context.cluster().daemonSets.store();
    this.nodes = context.cluster().nodes.store();
    this.podStore = context.cluster().pods.store();
    this.clock = context.clock();
    this.expectations = new Expectations(clock);
    this.podControl =
        new PodControl(
            context.client().resource(Pod.class),
            context.events().apply("daemonset-controller"),
            expectations,
            context.sideBySide());
    this.queue = new WorkQueue<>(clock);
    this.loop = context.loop("daemonset", context.cluster().daemonSets, queue, this::reconcile);
    context.cluster().daemonSets.handler(ResourceHandler.each(s -> queue.add(Store.key(s))));
    context.cluster().nodes.handler(new NodeHandler());
    context
        .cluster()
        .pods
        .handler(
            new OwnedPods<>(
                DaemonSet.class, setStore, s -> s.getSpec().getSelector(), expectations, queue));
  }

  @Override
  public String name() {
    return "daemonset";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<DaemonSet> found = setStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      return null;
    }
    DaemonSet set = found.get();
    if (set.getMetadata().getDeletionTimestamp() != null) {
      return null;
    }
    history.adopt(sets, set, set.getSpec().getSelector());
    String hash = Revisions.hashOf(history.current(set, set.getSpec().getTemplate()));
    PodClaim claim =
        PodClaim.of(
            set,
            set.getSpec().getSelector(),
            podStore.inNamespace(set.getMetadata().getNamespace()));
    if (!podControl.claim(sets, set, claim)) {
      return null;
    }
    DaemonSetPlan plan =
        DaemonSetPlan.decide(set, nodes.list(), claim.owned(), hash, clock.instant());
    Optional<ApiException> refused =
        podControl.isSettled(set) ? act(key, set, plan, hash) : Optional.empty();
    if (differs(set.getStatus(), plan.status())) {
      sets.updateStatus(new DaemonSetBuilder(set).withStatus(plan.status()).build());
    }
    history.prune(
        set,
        set.getSpec().getTemplate(),
        claim.owned().stream().map(Revisions::hashOf).collect(Collectors.toSet()),
        set.getSpec().getRevisionHistoryLimit());
    if (refused.isPresent()) {
      throw refused.get();
    }
    Integer minReady = set.getSpec().getMinReadySeconds();
    return plan.isRipening() && minReady != null && minReady > 0
        ? Duration.ofSeconds(minReady)
        : null;
  }

  private Optional<ApiException> act(String key, DaemonSet set, DaemonSetPlan plan, String hash) {
    if (plan.create().isEmpty() && plan.delete().isEmpty()) {
      return Optional.empty();
    }
    expectations.expect(key, plan.create().size(), plan.delete().stream().map(Store::key).toList());
    Optional<ApiException> failure =
        podControl.create(
            set, plan.create().stream().map(node -> DaemonPods.make(set, node, hash)).toList());
    Optional<ApiException> second = podControl.delete(set, plan.delete());
    return failure.or(() -> second);
  }

  private static boolean differs(@Nullable DaemonSetStatus now, DaemonSetStatus wanted) {
    return now == null
        || !Objects.equals(now.getObservedGeneration(), wanted.getObservedGeneration())
        || number(now.getDesiredNumberScheduled()) != wanted.getDesiredNumberScheduled()
        || number(now.getCurrentNumberScheduled()) != wanted.getCurrentNumberScheduled()
        || number(now.getNumberMisscheduled()) != wanted.getNumberMisscheduled()
        || number(now.getNumberReady()) != wanted.getNumberReady()
        || number(now.getUpdatedNumberScheduled()) != wanted.getUpdatedNumberScheduled()
        || number(now.getNumberAvailable()) != wanted.getNumberAvailable()
        || number(now.getNumberUnavailable()) != wanted.getNumberUnavailable();
  }

  private static int number(@Nullable Integer value) {
    return value == null ? 0 : value;
  }

  private final class NodeHandler implements ResourceHandler<Node> {
    @Override
    public void added(Node node) {
      all();
    }

    @Override
    public void updated(Node old, Node node) {
      boolean same =
          LabelSelectors.labels(old).equals(LabelSelectors.labels(node))
              && Objects.equals(old.getSpec(), node.getSpec());
      if (!same) {
        all();
      }
    }

    @Override
    public void deleted(Node node) {
      all();
    }

    private void all() {
      setStore.list().forEach(set -> queue.add(Store.key(set)));
    }
  }
}
