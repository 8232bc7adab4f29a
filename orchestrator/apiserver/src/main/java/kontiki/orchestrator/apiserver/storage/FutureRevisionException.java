package kontiki.orchestrator.apiserver.storage;

/** The requested revision is newer than the datastore's current revision. */
public final class FutureRevisionException extends StorageException {
  private static final long serialVersionUID = 1L;

  public FutureRevisionException(long revision) {
    super("revision " + revision + " is a future revision", null);
  }
}
