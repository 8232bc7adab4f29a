package kontiki.node.host.bringup;

import java.io.IOException;

/** This machine has started, and waits for an API server or a quorum on other machines. */
public final class ApiServerLateException extends IOException {
  private static final long serialVersionUID = 1;

  ApiServerLateException(String message) {
    super(message);
  }
}
