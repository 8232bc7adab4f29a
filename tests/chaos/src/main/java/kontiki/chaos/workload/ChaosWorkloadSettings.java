package kontiki.chaos.workload;

/**
 * The load that one workload generates.
 *
 * @param clients the number of concurrent clients
 * @param pauseMillis the delay between two operations of one client
 * @param maxCalls the limit for the whole run, which bounds the size of the history
 */
public record ChaosWorkloadSettings(int clients, int pauseMillis, long maxCalls) {
  public static final ChaosWorkloadSettings DEFAULT = new ChaosWorkloadSettings(9, 5, 2_000_000);
}
