package kontiki.node.host.bringup;

import java.io.IOException;

/**
 * Thrown when this host has started but is still waiting for an API server or an etcd quorum on
 * other hosts.
 */
public final class ControlPlaneWaitException extends IOException {
  private static final long serialVersionUID = 1;

  ControlPlaneWaitException(String message) {
    super(message);
  }
}
