package kontiki.bench.api;

import java.io.IOException;

/** Thrown when the server responds with an unsuccessful HTTP status. */
final class BenchHttpStatusException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int status;

  BenchHttpStatusException(int status, String message) {
    super(message);
    this.status = status;
  }

  int status() {
    return status;
  }
}
