package kontiki.node.cri.fake;

import java.util.Map;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.cri.pb.PodSandboxNetworkStatus;
import kontiki.node.cri.pb.PodSandboxState;
import kontiki.node.cri.pb.PodSandboxStatus;

/** An in-memory pod sandbox. Guarded by the fake runtime's lock. */
final class FakeSandbox {
  final PodSandboxConfig config;
  PodSandboxState state = PodSandboxState.SANDBOX_READY;
  private final String id;
  private final long createdAt;
  private final String ip;

  /**
   * @param createdAt the creation time, in Unix nanoseconds
   * @param ip the pod IP, or empty for host networking
   */
  FakeSandbox(String id, PodSandboxConfig config, long createdAt, String ip) {
    this.id = id;
    this.config = config;
    this.createdAt = createdAt;
    this.ip = ip;
  }

  boolean matches(PodSandboxFilter filter) {
    return id.startsWith(filter.getId())
        && (!filter.hasState() || state == filter.getState().getState())
        && matchesLabels(filter.getLabelSelectorMap(), config.getLabelsMap());
  }

  static boolean matchesLabels(Map<String, String> selector, Map<String, String> labels) {
    return labels.entrySet().containsAll(selector.entrySet());
  }

  PodSandboxStatus status() {
    return PodSandboxStatus.newBuilder()
        .setId(id)
        .setMetadata(config.getMetadata())
        .setState(state)
        .setCreatedAt(createdAt)
        .setNetwork(
            PodSandboxNetworkStatus.newBuilder()
                .setIp(state == PodSandboxState.SANDBOX_READY ? ip : ""))
        .putAllLabels(config.getLabelsMap())
        .putAllAnnotations(config.getAnnotationsMap())
        .build();
  }

  PodSandbox toListItem() {
    return PodSandbox.newBuilder()
        .setId(id)
        .setMetadata(config.getMetadata())
        .setState(state)
        .setCreatedAt(createdAt)
        .putAllLabels(config.getLabelsMap())
        .putAllAnnotations(config.getAnnotationsMap())
        .build();
  }
}
