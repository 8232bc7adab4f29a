package kontiki.node.setup.maintenance.backup;

import java.io.IOException;

/** A backup did not start, because another one is running. */
public final class BackupRunningException extends IOException {
  private static final long serialVersionUID = 1;

  public BackupRunningException(String host) {
    super("another backup is running on " + host + ": wait for it to finish");
  }
}
