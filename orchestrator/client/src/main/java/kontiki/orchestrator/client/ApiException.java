package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Status;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the API server rejects a request or is unreachable. Carries the HTTP status code, and
 * the reason and message of the Kubernetes {@code Status} object. Branch on {@link #code()} and
 * {@link #reason()}, never on the message.
 */
public final class ApiException extends RuntimeException {
  /** The reason for a request that got no response. Its {@link #code()} is 0. */
  public static final String UNREACHABLE = "Unreachable";

  private static final long serialVersionUID = 1L;

  private final int code;
  private final String reason;
  private final transient @Nullable Status status;

  /** Creates an exception for a response with this HTTP status code. */
  public ApiException(int code, String reason, String message) {
    this(code, reason, message, null, null);
  }

  ApiException(
      int code, String reason, String message, @Nullable Status status, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.reason = reason;
    this.status = status;
  }

  static ApiException unreachable(String server, Throwable cause) {
    String message = cause.getMessage();
    String detail =
        message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    return new ApiException(
        0, UNREACHABLE, "cannot reach the API server " + server + ": " + detail, null, cause);
  }

  static ApiException of(Status status) {
    Integer code = status.getCode();
    String reason = status.getReason();
    String message = status.getMessage();
    return new ApiException(
        code == null ? 500 : code,
        reason == null ? "Unknown" : reason,
        message == null ? "the API server returned no error message" : message,
        status,
        null);
  }

  static <T> Optional<T> emptyIfNotFound(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the HTTP status code, or 0 if there was no response. */
  public int code() {
    return code;
  }

  /** Returns the {@code metav1.StatusReason}, such as NotFound, AlreadyExists or Conflict. */
  public String reason() {
    return reason;
  }

  /** Returns the Status object, or null if the server did not send one. */
  public @Nullable Status status() {
    return status;
  }

  public boolean isNotFound() {
    return code == 404;
  }

  /** Returns whether the resource version or a precondition failed. Reread before retrying. */
  public boolean isConflict() {
    return code == 409 && !isAlreadyExists();
  }

  public boolean isAlreadyExists() {
    return code == 409 && reason.equals("AlreadyExists");
  }

  /** Returns whether a resource version or continue token has expired (410). */
  public boolean isGone() {
    return code == 410;
  }

  public boolean isForbidden() {
    return code == 403;
  }

  /** Returns whether a list includes an object that the API server cannot decrypt or decode. */
  boolean isStoreReadError() {
    return reason().equals("StoreReadError");
  }

  /** Returns whether a create failed because the namespace is terminating. Do not retry it. */
  public boolean isNamespaceTerminating() {
    return code == 403 && hasCause("NamespaceTerminating");
  }

  private boolean hasCause(String wanted) {
    if (status == null || status.getDetails() == null || status.getDetails().getCauses() == null) {
      return false;
    }
    return status.getDetails().getCauses().stream().anyMatch(c -> wanted.equals(c.getReason()));
  }

  /**
   * Returns whether the request may succeed later: there was no response, or the server was
   * overloaded or had a transient failure.
   */
  public boolean isRetriable() {
    return code == 0 || code == 429 || code == 500 || code == 502 || code == 503 || code == 504;
  }
}
