package kontiki.chaos.history;

/** One watch event: a key was put (with {@code value}) or deleted (with an empty value). */
public record Change(long revision, Kind kind, String key, String value) {

  /** The type of the event. */
  public enum Kind {
    PUT,
    DELETE
  }
}
