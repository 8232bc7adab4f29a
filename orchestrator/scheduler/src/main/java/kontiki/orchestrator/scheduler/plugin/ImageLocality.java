package kontiki.orchestrator.scheduler.plugin;

import io.fabric8.kubernetes.api.model.Container;
import java.util.List;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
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
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    List<Container> containers = pod.pod().getSpec().getContainers();
    long maxThreshold = MAX_CONTAINER_THRESHOLD * Math.max(1, containers.size());
    long[] bytes = new long[nodes.size()];
    for (Container container : containers) {
      String image = normalized(container.getImage() == null ? "" : container.getImage());
      addImage(image, nodes, bytes);
    }
    for (int i = 0; i < bytes.length; i++) {
      long above = Math.min(bytes[i], maxThreshold) - MIN_THRESHOLD;
      bytes[i] = bytes[i] <= MIN_THRESHOLD ? 0 : MAX_SCORE * above / (maxThreshold - MIN_THRESHOLD);
    }
    return bytes;
  }

  /** Adds the image's size on each node, scaled by the share of the nodes that have it. */
  private static void addImage(String image, FeasibleNodes nodes, long[] bytes) {
    long nodesWithImage = 0;
    for (int i = 0; i < bytes.length; i++) {
      nodesWithImage += nodes.get(i).images().containsKey(image) ? 1 : 0;
    }
    for (int i = 0; nodesWithImage > 0 && i < bytes.length; i++) {
      bytes[i] += nodes.get(i).images().getOrDefault(image, 0L) * nodesWithImage / bytes.length;
    }
  }

  private static String normalized(String image) {
    return image.lastIndexOf(':') <= image.lastIndexOf('/') ? image + ":latest" : image;
  }
}
