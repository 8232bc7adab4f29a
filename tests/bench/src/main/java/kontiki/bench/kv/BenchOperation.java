package kontiki.bench.kv;

/** The operation that one benchmark client repeats. At most one is in flight at a time. */
interface BenchOperation extends AutoCloseable {

  /** Receives the outcome, exactly once per request and on any thread. */
  interface Callback {
    /**
     * @param bytes the size of the keys and values written or read
     */
    void done(long bytes);

    /** Takes the name of a gRPC status code, or an error code for an incorrect response. */
    void failed(String code);
  }

  /** Sends the request without blocking. */
  void send(Callback callback);

  /** Cancels the request in flight, if any, which then fails. */
  void cancel();

  /** Releases resources after the last request. */
  @Override
  default void close() {}
}
