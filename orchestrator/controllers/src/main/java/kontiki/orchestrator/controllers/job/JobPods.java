package kontiki.orchestrator.controllers.job;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.pod.PodTemplates;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.jspecify.annotations.Nullable;

/** Builds Job pods and reads their annotations. Pure. */
final class JobPods {
  /** Prevents a pod from being removed before it is counted. */
  static final String FINALIZER = "batch.kubernetes.io/job-tracking";

  static final String INDEX = "batch.kubernetes.io/job-completion-index";

  /** The index of a pod without a completion index. */
  static final int NO_INDEX = -1;

  private static final String FAILURE_COUNT = "batch.kubernetes.io/job-index-failure-count";
  private static final String IGNORED_FAILURE_COUNT =
      "batch.kubernetes.io/job-index-ignored-failure-count";
  private static final String INDEX_VARIABLE = "JOB_COMPLETION_INDEX";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  /** The longest name prefix that leaves room for five random characters. */
  private static final int MAX_PREFIX = 58;

  private JobPods() {}

  /** Builds a pod for a non-indexed Job. */
  static Pod build(Job job) {
    Pod pod = PodTemplates.pod(job.getSpec().getTemplate(), job);
    if (isTracked(pod)) {
      return pod;
    }
    return new PodBuilder(pod).editMetadata().addToFinalizers(FINALIZER).endMetadata().build();
  }

  /**
   * Builds the pod for an index.
   *
   * @param previous the failed pod that it replaces, or null
   */
  static Pod build(EffectiveJobSpec rules, Job job, int index, @Nullable Pod previous) {
    String text = Integer.toString(index);
    String name = job.getMetadata().getName();
    String suffix = "-" + text + "-";
    Map<String, String> annotations = new LinkedHashMap<>();
    annotations.put(INDEX, text);
    if (rules.hasLimitPerIndex()) {
      annotations.putAll(failures(rules, previous));
    }
    Pod pod = build(job);
    return new PodBuilder(pod)
        .editMetadata()
        .withGenerateName(
            name.substring(0, Math.min(name.length(), MAX_PREFIX - suffix.length())) + suffix)
        .addToAnnotations(annotations)
        .addToLabels(INDEX, text)
        .endMetadata()
        .editSpec()
        .withHostname(name + "-" + text)
        .withContainers(withIndex(pod.getSpec().getContainers()))
        .withInitContainers(withIndex(pod.getSpec().getInitContainers()))
        .withVolumes(volumes(job, pod, text))
        .endSpec()
        .build();
  }

  private static List<Volume> volumes(Job job, Pod pod, String index) {
    String names = annotations(job).getOrDefault(ComposeMetadata.INDEXED_VOLUMES, "");
    List<String> indexed = List.of(names.split(",", -1));
    return pod.getSpec().getVolumes().stream()
        .map(volume ->
            indexed.contains(volume.getName()) && volume.getPersistentVolumeClaim() != null
                ? new VolumeBuilder(volume)
                    .editPersistentVolumeClaim()
                    .withClaimName(volume.getPersistentVolumeClaim().getClaimName() + "-" + index)
                    .endPersistentVolumeClaim()
                    .build()
                : volume)
        .toList();
  }

  private static List<Container> withIndex(List<Container> containers) {
    return containers.stream().map(JobPods::withIndex).toList();
  }

  private static Container withIndex(Container container) {
    if (container.getEnv().stream().anyMatch(e -> INDEX_VARIABLE.equals(e.getName()))) {
      return container;
    }
    return new ContainerBuilder(container)
        .addNewEnv()
        .withName(INDEX_VARIABLE)
        .withNewValueFrom()
        .withNewFieldRef()
        .withFieldPath("metadata.labels['" + INDEX + "']")
        .endFieldRef()
        .endValueFrom()
        .endEnv()
        .build();
  }

  private static Map<String, String> failures(EffectiveJobSpec rules, @Nullable Pod previous) {
    if (previous == null) {
      return Map.of(FAILURE_COUNT, "0");
    }
    boolean ignored =
        rules.matchFailurePolicy(previous).action() == PodFailurePolicyResult.Action.IGNORE;
    int counted = number(previous, FAILURE_COUNT) + (ignored ? 0 : 1);
    int uncounted = number(previous, IGNORED_FAILURE_COUNT) + (ignored ? 1 : 0);
    return uncounted == 0
        ? Map.of(FAILURE_COUNT, Integer.toString(counted))
        : Map.of(
            FAILURE_COUNT,
            Integer.toString(counted),
            IGNORED_FAILURE_COUNT,
            Integer.toString(uncounted));
  }

  /** Returns the number of counted failures of the pod's index before this pod. */
  static int failures(Pod pod) {
    return number(pod, FAILURE_COUNT);
  }

  /** Returns the number of failures of the pod's index before this pod, including ignored ones. */
  static int allFailures(Pod pod) {
    return number(pod, FAILURE_COUNT) + number(pod, IGNORED_FAILURE_COUNT);
  }

  private static int number(Pod pod, String annotation) {
    return Math.max(0, annotated(pod, annotation));
  }

  /** Returns the pod's completion index, or {@link #NO_INDEX}. */
  static int index(Pod pod) {
    return annotated(pod, INDEX);
  }

  private static int annotated(Pod pod, String annotation) {
    String text = annotations(pod).get(annotation);
    return text != null && NUMBER.matcher(text).matches() ? Integer.parseInt(text) : NO_INDEX;
  }

  /** Returns whether the pod has the tracking finalizer. */
  static boolean isTracked(Pod pod) {
    return pod.hasFinalizer(FINALIZER);
  }

  /** Returns the best available estimate of when the pod finished. */
  static Instant finishedAt(Pod pod) {
    return containersFinishedAt(pod)
        .or(() ->
            Pods.condition(pod, "Ready")
                .filter(c -> "False".equals(c.getStatus()))
                .flatMap(c -> Timestamps.parse(c.getLastTransitionTime())))
        .or(() -> deletedAt(pod))
        .or(() -> Timestamps.parse(pod.getMetadata().getCreationTimestamp()))
        .orElse(Instant.EPOCH);
  }

  private static Optional<Instant> containersFinishedAt(Pod pod) {
    Instant latest = null;
    List<ContainerStatus> containers =
        pod.getStatus() == null ? List.of() : pod.getStatus().getContainerStatuses();
    for (ContainerStatus container : containers) {
      var state = container.getState();
      Optional<Instant> finished =
          state == null || state.getTerminated() == null
              ? Optional.empty()
              : Timestamps.parse(state.getTerminated().getFinishedAt());
      if (finished.isEmpty()) {
        return finished;
      }
      latest = latest == null || latest.isBefore(finished.get()) ? finished.get() : latest;
    }
    return Optional.ofNullable(latest);
  }

  /** Returns when deletion was requested: the deletion timestamp minus the grace period. */
  private static Optional<Instant> deletedAt(Pod pod) {
    Long grace = pod.getMetadata().getDeletionGracePeriodSeconds();
    return Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
        .map(deadline -> Timestamps.plusSeconds(deadline, grace == null ? 0 : -grace));
  }
}
