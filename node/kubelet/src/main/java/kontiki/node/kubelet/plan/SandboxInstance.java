package kontiki.node.kubelet.plan;

import java.time.Instant;
import java.util.List;

/** A pod sandbox as the runtime reports it. {@code ips} is empty for host-network pods. */
public record SandboxInstance(
    String id,
    int attempt,
    boolean ready,
    boolean hostNetwork,
    Instant createdAt,
    List<String> ips) {
  public SandboxInstance {
    ips = List.copyOf(ips);
  }
}
