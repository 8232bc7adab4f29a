package kontiki.kvstore.api.wal;

import java.io.IOException;

/** Thrown when an etcd WAL or snapshot file is corrupt. The message names the file and offset. */
public final class DamagedLogException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedLogException(String message) {
    super(message);
  }
}
