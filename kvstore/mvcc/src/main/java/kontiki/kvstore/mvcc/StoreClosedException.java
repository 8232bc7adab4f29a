package kontiki.kvstore.mvcc;

/**
 * Thrown when the store is closed, because the member is stopping or is installing a snapshot from
 * another member.
 */
public final class StoreClosedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public StoreClosedException() {
    super("the store is closed");
  }
}
