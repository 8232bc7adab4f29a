package kontiki.orchestrator.cli.stream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.time.Poller;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectPrinter;

/** Chooses the pod and container that {@code POD} or {@code TYPE/NAME} refers to. */
public final class PodFinder {
  /** How long to wait for a workload's first pod. */
  private static final Duration POD_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private PodFinder() {}

  /** Gets the named object. A name without a type refers to a pod. */
  static CtlFetchedObject object(CtlApiConnection session, String target) {
    String[] parts = target.split("/", 2);
    return parts.length == 1
        ? CtlFetchedObject.get(session, ResourceDiscovery.PODS, target)
        : CtlFetchedObject.get(session, session.discovery().type(parts[0]), parts[1]);
  }

  /** Returns the object if it is a pod, or else one of its pods, preferring ready, newer ones. */
  public static CtlFetchedObject pod(CtlApiConnection session, CtlFetchedObject object)
      throws InterruptedException {
    if (object.kind().equals("Pod")) {
      return object;
    }
    Comparator<CtlFetchedObject> preference =
        Comparator.comparing(
                (CtlFetchedObject pod) -> !pod.object("metadata").has("deletionTimestamp"))
            .thenComparing(pod -> phase(pod).equals("Running"))
            .thenComparing(pod -> "True".equals(pod.condition("Ready").string("status")))
            .thenComparing(pod -> pod.string("metadata", "creationTimestamp"));
    var poller = new Poller(POD_TIMEOUT, POLL_INTERVAL);
    do {
      Optional<CtlFetchedObject> best =
          CtlFetchedObject.list(
                  session, ResourceDiscovery.PODS, object.namespace(), object.selector())
              .stream()
              .max(preference);
      if (best.isPresent()) {
        return best.get();
      }
    } while (poller.pause());
    throw new IllegalStateException(ObjectPrinter.name(object.json()) + " has no pods");
  }

  static String phase(CtlFetchedObject pod) {
    return pod.string("status", "phase");
  }

  static boolean isCompleted(CtlFetchedObject pod) {
    return phase(pod).equals("Succeeded") || phase(pod).equals("Failed");
  }

  /** Throws IllegalStateException if the pod has completed, so that exec cannot work. */
  public static void requireNotCompleted(CtlFetchedObject pod) {
    if (isCompleted(pod)) {
      throw new IllegalStateException(
          "cannot exec into a container in a completed pod; current phase is " + phase(pod));
    }
  }

  /** Returns the names in one of a pod's container lists, such as {@code initContainers}. */
  static List<String> containers(CtlFetchedObject pod, String list) {
    return pod.object("spec").objects(list).stream().map(one -> one.string("name", "")).toList();
  }

  /** Returns the annotated default, or else the first, with a notice if there are several. */
  public static String defaultContainer(CtlFetchedObject pod, Consumer<String> notices) {
    List<String> names = containers(pod, "containers");
    String annotated =
        pod.string("metadata", "annotations", "kubectl.kubernetes.io/default-container");
    if (names.contains(annotated)) {
      return annotated;
    }
    List<String> all = new ArrayList<>(names);
    containers(pod, "initContainers").forEach(name -> all.add(name + " (init)"));
    if (all.size() > 1) {
      notices.accept(
          "Defaulted container \"" + names.getFirst() + "\" out of: " + String.join(", ", all));
    }
    return names.getFirst();
  }
}
