package kontiki.bench.simulate;

/**
 * The cost of one simulation, from the first node's registration to the end of the cleanup. Values
 * that could not be measured are NaN.
 *
 * @param residentBytes the resident memory after the cleanup
 * @param p99Millis the 99th percentile of the single-object calls that succeeded
 * @param failedCalls the number of single-object calls that failed
 */
record SimulationResult(
    double cpuSeconds, double residentBytes, double seconds, double p99Millis, long failedCalls) {}
