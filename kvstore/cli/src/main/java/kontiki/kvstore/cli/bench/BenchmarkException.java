package kontiki.kvstore.cli.bench;

/** An expected failure that prevents a benchmark from running. The message gives the reason. */
final class BenchmarkException extends RuntimeException {
  private static final long serialVersionUID = 1;

  BenchmarkException(String message) {
    super(message);
  }
}
