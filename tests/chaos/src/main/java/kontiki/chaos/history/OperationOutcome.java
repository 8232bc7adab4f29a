package kontiki.chaos.history;

import java.util.List;

/** An operation's result as its client knows it. {@code revision} is from the response header. */
public sealed interface OperationOutcome {

  /** Returns the outcome of a probe that observed a value which has no revision. */
  static OperationOutcome observed(String value) {
    return new Read(0, new KeyObservation.Present(value, 0));
  }

  /** Returns the values that the operation found, leaving out absent keys. */
  default List<KeyObservation.Present> foundValues() {
    List<KeyObservation> found =
        switch (this) {
          case Read read -> List.of(read.found());
          case Refused refused -> List.of(refused.found());
          case Deleted deleted -> List.of(deleted.previous());
          case Transacted transacted -> transacted.found();
          case Written _, Leased _, Failed _, Unknown _ -> List.of();
        };
    return found.stream()
        .filter(KeyObservation.Present.class::isInstance)
        .map(KeyObservation.Present.class::cast)
        .toList();
  }

  /** An outcome that the store acknowledged, with the store's revision. */
  sealed interface Acknowledged extends OperationOutcome {
    long revision();
  }

  /** The result of a get. */
  record Read(long revision, KeyObservation found) implements Acknowledged {}

  /** A put, or a successful compare-and-set, was committed at exactly this revision. */
  record Written(long revision) implements Acknowledged {}

  /** A compare-and-set failed because the key held another value. */
  record Refused(long revision, KeyObservation found) implements Acknowledged {}

  /** The result of a delete. If {@code previous} is absent, nothing changed. */
  record Deleted(long revision, KeyObservation previous) implements Acknowledged {}

  /** The result of a transaction: the value found by each of its reads, in order. */
  record Transacted(long revision, List<KeyObservation> found) implements Acknowledged {

    public Transacted {
      found = List.copyOf(found);
    }
  }

  /**
   * The remaining TTL of a lease; 0 if it has expired. The revision of a keep-alive comes from the
   * member that forwarded it and may be stale.
   */
  record Leased(long revision, long lease, long ttlSeconds) implements Acknowledged {}

  /** The operation definitely did not take effect. */
  record Failed(String error) implements OperationOutcome {}

  /** The operation may have taken effect, may do so later, or may never do so. */
  record Unknown(String error) implements OperationOutcome {}
}
