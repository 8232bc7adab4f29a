package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Container;
import java.util.List;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Prefers nodes that already have the pod's images, weighted by image size. */
public final class ImageLocality implements ScorePlugin {
  private static final long MIN_THRESHOLD = 23L << 20;
  private static final long MAX_CONTAINER_THRESHOLD = 1000L << 20;

  @Override
  public String name() {
    return "ImageLocality";
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, List<NodeInfo> nodes) {
    List<Container> containers = pod.pod().getSpec().getContainers();
    long maxThreshold = MAX_CONTAINER_THRESHOLD * Math.max(1, containers.size());
    long[] bytes = new long[nodes.size()];
    for (Container container : containers) {
      String image = normalized(container.getImage() == null ? "" : container.getImage());
      long nodesWithImage = nodes.stream().filter(n -> n.images().containsKey(image)).count();
      for (int i = 0; i < bytes.length; i++) {
        Long size = nodes.get(i).images().get(image);
        if (size != null) {
          bytes[i] += size * nodesWithImage / nodes.size();
        }
      }
    }
    for (int i = 0; i < bytes.length; i++) {
      long clamped = Math.clamp(bytes[i], MIN_THRESHOLD, maxThreshold);
      bytes[i] = MAX_SCORE * (clamped - MIN_THRESHOLD) / (maxThreshold - MIN_THRESHOLD);
    }
    return bytes;
  }

  private static String normalized(String image) {
    return image.lastIndexOf(':') <= image.lastIndexOf('/') ? image + ":latest" : image;
  }
}
