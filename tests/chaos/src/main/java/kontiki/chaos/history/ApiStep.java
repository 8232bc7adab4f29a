package kontiki.chaos.history;

/**
 * One request from an API server client. A key is {@code RESOURCE/NAME}. A version is an object's
 * resource version, which is the store revision of its last change. Values are unique within a run.
 */
public sealed interface ApiStep {

  String key();

  /** Reads the latest state of an object. */
  record Get(String key) implements ApiStep {}

  /** Creates an object that does not exist. */
  record Create(String key, String value) implements ApiStep {}

  /** Replaces an object if it still has this version. */
  record Update(String key, long version, String value) implements ApiStep {}

  /** Deletes an object if it still has this version. */
  record Delete(String key, long version) implements ApiStep {}

  /**
   * Lists all objects of a resource at one revision; {@code key} is the resource. The result is a
   * sorted, space-separated list of {@code NAME@VERSION}.
   */
  record List(String key) implements ApiStep {}

  /**
   * Waits, after the faults, until a workload has exactly the desired number of pods, all ready;
   * fails on timeout. For an undisturbed pod, {@code wanted} is the expected container restart
   * count.
   */
  record Settle(String key, long wanted) implements ApiStep {}

  /**
   * Sends a request from the pod network: to a Service, which returns a pod name, or to cluster
   * DNS, which returns an address.
   */
  record Ask(String key) implements ApiStep {}

  /** Waits, after a fault has given its resource back, until the named function works again. */
  record Recover(String key) implements ApiStep {}
}
