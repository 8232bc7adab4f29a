package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import java.util.Objects;

/**
 * Hashes a container spec to detect when the container must be recreated. The image is the only
 * such field that can change, so the hash covers the name and the image, as in the upstream kubelet
 * since 1.31.
 */
public final class ContainerSpecHash {
  private ContainerSpecHash() {}

  /** Returns eight hexadecimal digits that are stable across processes. */
  public static String of(Container container) {
    String image = Objects.requireNonNullElse(container.getImage(), "");
    return "%08x".formatted((container.getName() + "\0" + image).hashCode());
  }
}
