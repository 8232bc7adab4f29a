package kontiki.node.proxy.network;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Thrown when the kernel rejects routes to some nodes. The rest of the pod network is in place. */
public final class NodeRoutesRejectedException extends IOException {
  private static final long serialVersionUID = 1;

  private final TreeMap<String, String> errors;

  NodeRoutesRejectedException(Map<String, String> errors) {
    super(String.join("; ", errors.values()));
    this.errors = new TreeMap<>(errors);
  }

  /** Returns the errors by node name. */
  public Map<String, String> errors() {
    return errors;
  }
}
