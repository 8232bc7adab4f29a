package kontiki.bench.cost;

/**
 * An operation with its options. Immutable, so that every server gets the same requests.
 *
 * @param setUp runs once at each size, and is not measured
 */
record CostCase(String name, Effect effect, SetUp setUp, Operation operation) {
  /** What the operation does to the state. Cases run in this order. */
  enum Effect {
    READS,
    WRITES,
    /** The state is loaded again before each operation. */
    DESTROYS
  }

  interface SetUp {
    void run(CostClient client) throws InterruptedException;
  }

  interface Operation {
    /** Returns the size of the responses, in items and bytes, on which all servers must agree. */
    long run(CostClient client, int iteration) throws InterruptedException;
  }

  CostCase(String name, Effect effect, Operation operation) {
    this(name, effect, _ -> {}, operation);
  }
}
