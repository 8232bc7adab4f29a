package kontiki.chaos.history;

/** The state of a key as observed by a client. */
public sealed interface Observation {

  /** The key does not exist. */
  record Absent() implements Observation {}

  /** A value and the revision at which it was written. */
  record Present(String value, long modRevision) implements Observation {}

  Observation ABSENT = new Absent();
}
