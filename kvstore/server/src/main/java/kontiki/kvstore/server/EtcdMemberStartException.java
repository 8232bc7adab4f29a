package kontiki.kvstore.server;

/** Thrown when a member cannot start as configured. One line says why and what to do. */
public final class EtcdMemberStartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public EtcdMemberStartException(String message) {
    super(message);
  }

  public EtcdMemberStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
