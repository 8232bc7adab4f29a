package kontiki.orchestrator.apiserver.status;

import kontiki.orchestrator.api.tree.JsonObject;

/** An expected error, without a stack trace, that clients receive as a {@code meta/v1 Status}. */
public final class StatusException extends RuntimeException {
  private final int code;
  private final String reason;
  private final JsonObject details;

  /**
   * @param reason a {@code metav1.StatusReason}; empty for none
   * @param details empty for none; must not be modified afterwards
   */
  public StatusException(int code, String reason, String message, JsonObject details) {
    super(message, null, false, false);
    this.code = code;
    this.reason = reason;
    this.details = details;
  }

  /** Creates an error without details. */
  public StatusException(int code, String reason, String message) {
    this(code, reason, message, new JsonObject());
  }

  public int code() {
    return code;
  }

  public String reason() {
    return reason;
  }

  public JsonObject details() {
    return details;
  }

  public String text() {
    return String.valueOf(getMessage());
  }

  /** Returns the Status object for the response. */
  public JsonObject toStatus() {
    JsonObject status =
        JsonObject.of(
            "kind", "Status",
            "apiVersion", "v1",
            "metadata", metadata(),
            "status", "Failure",
            "message", text());
    status.putUnlessEmpty("reason", reason);
    JsonObject sent = details.deepCopy();
    sent.remove(ApiErrors.CONTINUE);
    status.putUnlessEmpty("details", sent);
    return status.put("code", (long) code);
  }

  private JsonObject metadata() {
    String token = details.string(ApiErrors.CONTINUE);
    return token == null ? new JsonObject() : JsonObject.of(ApiErrors.CONTINUE, token);
  }
}
