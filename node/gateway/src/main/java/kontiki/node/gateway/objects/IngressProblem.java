package kontiki.node.gateway.objects;

/**
 * A warning event about an Ingress, or about another object that the gateway reads.
 *
 * @param message is truncated and reduced to printable ASCII, since it may quote user input
 */
public record IngressProblem(Reason reason, String message) {
  private static final int MAX_LENGTH = 1_000;

  /** The reasons of the events. */
  public enum Reason {
    BLOCKED("Blocked"),
    ANNOTATION_IGNORED("AnnotationIgnored"),
    /** ingress-nginx would ignore the annotation too. */
    ANNOTATION_UNUSED("AnnotationUnused"),
    CANARY_UNUSED("CanaryUnused"),
    INVALID_CERTIFICATE("InvalidCertificate"),
    USERS_IGNORED("UsersIgnored"),
    BACKEND_UNAVAILABLE("BackendUnavailable"),
    /** The backend may exist, but the gateway refuses to use it. */
    BACKEND_NOT_ALLOWED("BackendUnavailable"),
    HOST_CONFLICT("HostConflict"),
    PATH_CONFLICT("PathConflict"),
    CLASS_NOT_SERVED("ClassNotServed");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  public IngressProblem {
    message =
        message.substring(0, Math.min(MAX_LENGTH, message.length())).replaceAll("[^ -~]", "?");
  }
}
