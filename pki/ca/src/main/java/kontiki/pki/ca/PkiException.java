package kontiki.pki.ca;

/**
 * Thrown when a certificate, key or PKI directory cannot be used. The message says what is wrong,
 * where, and what to do, and can be shown to the user unchanged.
 */
public final class PkiException extends RuntimeException {
  public PkiException(String message) {
    super(message);
  }

  public PkiException(String message, Throwable cause) {
    super(message, cause);
  }
}
