package kontiki.orchestrator.apiserver.storage;

/** The requested revision has been compacted. */
public final class RevisionCompactedException extends StorageException {
  private static final long serialVersionUID = 1L;

  public RevisionCompactedException(long revision) {
    super("revision " + revision + " has been compacted", null);
  }
}
