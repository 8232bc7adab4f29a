package kontiki.chaos.history;

/** The state of a key as observed by a client. */
public sealed interface KeyObservation {

  /** The key does not exist. */
  record Absent() implements KeyObservation {}

  /** A value and the revision at which it was written. */
  record Present(String value, long modRevision) implements KeyObservation {}

  KeyObservation ABSENT = new Absent();
}
