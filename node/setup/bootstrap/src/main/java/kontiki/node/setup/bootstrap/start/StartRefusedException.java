package kontiki.node.setup.bootstrap.start;

import java.io.IOException;

/** The components run, but the API server refuses a write that a node needs to become Ready. */
public final class StartRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  StartRefusedException(String message) {
    super(message);
  }
}
