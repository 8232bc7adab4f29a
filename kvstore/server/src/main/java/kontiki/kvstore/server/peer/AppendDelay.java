package kontiki.kvstore.server.peer;

import java.time.Duration;
import java.util.Collection;

/**
 * Decides how long the leader holds back new entries for one follower. An entry is committed by the
 * fastest quorum, so the other followers can receive several entries in one message and sync them
 * together. If a faster follower stalls or fails, a commit is late by at most {@link #MAX_DELAY}.
 * Confined to the event loop of the peer connections.
 */
final class AppendDelay {
  static final Duration MAX_DELAY = Duration.ofMillis(10);

  /** The moving average gives a new round trip a weight of 1/SMOOTHING. */
  private static final int SMOOTHING = 4;

  /** Latencies that differ by less than this factor count as similar. */
  private static final int CLEARLY_SLOWER = 2;

  private long averageNanos;
  private boolean voter;
  private boolean responsive;
  private long sentIndex = -1;
  private int unanswered;
  private long waitingSinceNanos;
  private boolean holding;
  private long holdingSinceNanos;

  /**
   * Returns how much longer to hold back the unsent entries, or 0 to send them now.
   *
   * @param followers all followers, including this one
   * @param needed the number of followers that a commit needs beside the leader
   */
  long remainingNanos(Collection<AppendDelay> followers, int needed, long now) {
    if (!holding) {
      holding = true;
      holdingSinceNanos = now;
    }
    int preferred = 0;
    for (AppendDelay other : followers) {
      if (other.voter && other.responsive && yieldsTo(other, now)) {
        preferred++;
      }
    }
    return !responsive || preferred < needed
        ? 0
        : Math.max(0, holdingSinceNanos + MAX_DELAY.toNanos() - now);
  }

  /**
   * Records that entries were sent.
   *
   * @param all whether no entry is left; a follower that is catching up is not held back again
   */
  void sent(long lastIndex, boolean all, boolean isVoter, long now) {
    sentIndex = lastIndex;
    voter = isVoter;
    holding &= !all;
    if (unanswered++ == 0) {
      waitingSinceNanos = now;
    }
  }

  /** Records that the follower has synced the entries of one message. */
  void acknowledged(long roundTripNanos, long now) {
    averageNanos += (roundTripNanos - averageNanos) / SMOOTHING;
    responsive = true;
    unanswered = Math.max(0, unanswered - 1);
    waitingSinceNanos = now;
  }

  /** Records that entries were lost or rejected. */
  void failed() {
    responsive = false;
    unanswered = 0;
  }

  /**
   * Returns whether the other follower goes first. Among similar followers, the one that is ahead
   * does, so that they do not both get every entry.
   */
  private boolean yieldsTo(AppendDelay other, long now) {
    long mine = latencyNanos(now);
    long theirs = other.latencyNanos(now);
    if (other.sentIndex > sentIndex) {
      return !voter || theirs <= CLEARLY_SLOWER * mine;
    }
    return other.sentIndex == sentIndex && (!voter || mine > CLEARLY_SLOWER * theirs);
  }

  private long latencyNanos(long now) {
    return unanswered == 0 ? averageNanos : Math.max(averageNanos, now - waitingSinceNanos);
  }
}
