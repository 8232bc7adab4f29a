package kontiki.node.kubelet.move;

import java.io.IOException;

/** Says why a node cannot do its part of a move. The message follows the words "node NAME". */
public final class MoveRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  public MoveRefusedException(String message) {
    super(message);
  }
}
