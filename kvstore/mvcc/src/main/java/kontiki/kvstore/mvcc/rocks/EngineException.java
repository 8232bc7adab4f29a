package kontiki.kvstore.mvcc.rocks;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Thrown on a disk failure or corrupt data. The process cannot continue. */
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean damage;

  EngineException(String message, RocksDBException cause) {
    super(message + ": " + cause.getMessage(), cause);
    Status status = cause.getStatus();
    this.damage = status != null && status.getCode() == Status.Code.Corruption;
  }

  /** Returns whether files are missing or corrupt. */
  public boolean isDamage() {
    return damage;
  }
}
