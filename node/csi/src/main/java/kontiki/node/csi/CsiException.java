package kontiki.node.csi;

import io.grpc.Status;
import java.io.IOException;

/** Thrown when a CSI driver call fails. The message is the driver's and is for display only. */
public final class CsiException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Status.Code code;

  public CsiException(Status.Code code, String message) {
    super(message);
    this.code = code;
  }

  CsiException withMessage(String message) {
    return new CsiException(code, message);
  }

  /** Returns whether the driver reported that the volume does not exist. */
  public boolean isNotFound() {
    return code == Status.Code.NOT_FOUND;
  }

  /** Returns whether a retry with the same arguments cannot succeed. */
  public boolean isInfeasible() {
    return isNotFound() || code == Status.Code.INVALID_ARGUMENT || code == Status.Code.OUT_OF_RANGE;
  }

  /** Returns whether the volume's state, such as being in use, prevents the operation. */
  public boolean isFailedPrecondition() {
    return code == Status.Code.FAILED_PRECONDITION;
  }
}
