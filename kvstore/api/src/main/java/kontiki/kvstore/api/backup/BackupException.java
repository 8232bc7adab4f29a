package kontiki.kvstore.api.backup;

import java.io.IOException;

/** Thrown when backup files are corrupt or lack the requested state. The message says which. */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1;

  public BackupException(String message) {
    super(message);
  }
}
