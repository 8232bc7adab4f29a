package kontiki.kvstore.mvcc;

import kontiki.kvstore.api.EtcdError;

/** Thrown to reject a request with an error that is returned to the client. Has no stack trace. */
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final EtcdError error;

  public RefusedException(EtcdError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  public EtcdError error() {
    return error;
  }
}
