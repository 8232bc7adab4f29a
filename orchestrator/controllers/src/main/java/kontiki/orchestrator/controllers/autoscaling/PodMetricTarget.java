package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import org.jspecify.annotations.Nullable;

/** The target that per-pod metric values are compared with. All values are in milli-units. */
sealed interface PodMetricTarget {
  /**
   * The measured usage of a set of pods.
   *
   * @param ratio usage divided by the target
   * @param average the average value per pod
   * @param utilization usage as a percentage of the requests; null for an AverageValue target
   */
  record Usage(double ratio, long average, @Nullable Integer utilization) {}

  Usage measure(Map<String, Long> values) throws InvalidMetricException;

  /** Returns the value assumed for a pod without metrics when scaling down. */
  long fallbackValue(String pod);

  /** A target average value per pod. */
  record Average(long target) implements PodMetricTarget {
    @Override
    public Usage measure(Map<String, Long> values) {
      long average = values.values().stream().mapToLong(Long::longValue).sum() / values.size();
      return new Usage((double) average / target, average, null);
    }

    @Override
    public long fallbackValue(String pod) {
      return target;
    }
  }

  /** A target percentage of the pods' resource requests. */
  record Utilization(int target, Map<String, Long> requests) implements PodMetricTarget {
    /** Collects the requests of the named container, or of whole pods if it is null. */
    static Utilization of(int target, List<Pod> pods, String resource, @Nullable String container)
        throws InvalidMetricException {
      Map<String, Long> requests = new HashMap<>();
      for (Pod pod : pods) {
        String name = pod.getMetadata().getName();
        ResourceRequirements own = pod.getSpec().getResources();
        boolean isPodLevel = container == null && own != null && !own.getRequests().isEmpty();
        requests.put(
            name,
            isPodLevel ? podLevelRequest(pod, resource) : sum(pod, name, resource, container));
      }
      return new Utilization(target, requests);
    }

    /** With pod-level requests, containers need none of their own, and the overhead is included. */
    private static long podLevelRequest(Pod pod, String resource) throws InvalidMetricException {
      JsonObject spec = kontiki.orchestrator.api.tree.Json.parseObject(Json.write(pod.getSpec()));
      var request = PodAmounts.requests(spec).plus(PodAmounts.overhead(spec)).get(resource);
      if (request == null) {
        throw new InvalidMetricException(
            "missing pod-level request for " + resource + " in Pod " + pod.getMetadata().getName());
      }
      return request.milli();
    }

    /** Sums the requests of the regular and sidecar containers. */
    private static long sum(Pod pod, String name, String resource, @Nullable String container)
        throws InvalidMetricException {
      long sum = 0;
      List<Container> containers = new ArrayList<>(pod.getSpec().getContainers());
      pod.getSpec().getInitContainers().stream()
          .filter(each -> "Always".equals(each.getRestartPolicy()))
          .forEach(containers::add);
      if (container != null
          && containers.stream().map(Container::getName).noneMatch(container::equals)) {
        throw new InvalidMetricException(
            "container %s not found in Pod %s".formatted(container, name));
      }
      for (Container each : containers) {
        if (container == null || container.equals(each.getName())) {
          Quantity request = request(each.getResources(), resource);
          if (request == null) {
            throw new InvalidMetricException(
                "missing request for %s in container %s of Pod %s"
                    .formatted(resource, each.getName(), name));
          }
          sum += Math.min(MilliQuantities.milli(request), Long.MAX_VALUE - sum);
        }
      }
      return sum;
    }

    private static @Nullable Quantity request(
        @Nullable ResourceRequirements resources, String resource) {
      return resources == null || resources.getRequests() == null
          ? null
          : resources.getRequests().get(resource);
    }

    @Override
    public Usage measure(Map<String, Long> values) throws InvalidMetricException {
      double used = 0;
      double requested = 0;
      int count = 0;
      for (Map.Entry<String, Long> each : values.entrySet()) {
        Long request = requests.get(each.getKey());
        if (request != null) {
          used += each.getValue();
          requested += request;
          count++;
        }
      }
      if (requested == 0) {
        throw new InvalidMetricException("no metrics returned matched known pods");
      }
      int percent = (int) (used * 100.0 / requested);
      return new Usage((double) percent / target, (long) (used / count), percent);
    }

    @Override
    public long fallbackValue(String pod) {
      return (long) ((double) requests.getOrDefault(pod, 0L) * Math.max(100, target) / 100);
    }
  }
}
