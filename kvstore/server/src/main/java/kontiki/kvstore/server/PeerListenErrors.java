package kontiki.kvstore.server;

import java.io.IOException;
import java.net.BindException;

/** Explains why the peer listener could not be opened. */
final class PeerListenErrors {
  private PeerListenErrors() {}

  static IOException explain(String url, Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindException) {
        return new IOException(
            "cannot listen on " + url + " for peers: " + cause.getMessage(), failure);
      }
    }
    return failure instanceof IOException io
        ? io
        : new IOException("failed to start raft: " + failure.getMessage(), failure);
  }
}
