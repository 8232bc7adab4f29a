package kontiki.node.setup.bootstrap.start;

import java.io.IOException;

/** Thrown when this host has started but still awaits an API server or etcd quorum elsewhere. */
public final class ControlPlaneWaitException extends IOException {
  private static final long serialVersionUID = 1;

  ControlPlaneWaitException(String message) {
    super(message);
  }
}
