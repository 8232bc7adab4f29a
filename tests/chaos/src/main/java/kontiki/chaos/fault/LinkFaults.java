package kontiki.chaos.fault;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.chaos.cluster.Cluster;

/**
 * Injects network faults between members. Each method reverts its fault before returning. Not
 * thread-safe.
 */
final class LinkFaults {
  private static final int MIN_DELAY_MILLIS = 5;
  private static final int MAX_DELAY_MILLIS = 200;
  private static final int SLOW_LINK_BYTES_PER_SECOND = 1 << 20;

  /** Just short enough for the leader to keep its leadership. */
  private static final Duration LATE = Duration.ofMillis(900);

  /** Long enough for the others to elect a new leader and for it to commit a write. */
  private static final int REPLACED_MILLIS = 5_000;

  private static final int MAX_LOST_PERCENT = 30;

  private final Cluster cluster;
  private final Consumer<String> note;

  LinkFaults(Cluster cluster, Consumer<String> note) {
    this.cluster = cluster;
    this.note = note;
  }

  void partitioned(Set<String> side, FaultSchedule.Step step) throws InterruptedException {
    note.accept(step.kind().flag() + " " + String.join(",", side.stream().sorted().toList()));
    cluster.partition(side);
    try {
      step.hold();
    } finally {
      note.accept("heal");
      cluster.heal();
    }
  }

  void held(Set<Link> links, FaultSchedule.Step step) throws IOException, InterruptedException {
    String cut =
        step.kind() == FaultKind.PARTITION_ALL
            ? String.join(",", cluster.members())
            : links.stream()
                .map(link -> link.from() + ">" + link.to())
                .sorted()
                .collect(Collectors.joining(","));
    note.accept(step.kind().flag() + " " + cut);
    cluster.surroundings().hold(links);
    try {
      step.hold();
    } finally {
      note.accept("heal");
      cluster.heal();
    }
  }

  /**
   * Lets the others elect a new leader while their earlier responses are still reaching the old
   * one, which briefly cannot know that it was replaced.
   */
  void outdated(String leader, FaultSchedule.Step step) throws IOException, InterruptedException {
    var surroundings = cluster.surroundings();
    var heard = Link.to(leader, cluster.members());
    var said = Link.from(leader, cluster.members());
    note.accept(step.kind().flag() + " " + leader);
    surroundings.slow(heard, LATE, SLOW_LINK_BYTES_PER_SECOND);
    try {
      TimeUnit.MILLISECONDS.sleep(2 * LATE.toMillis());
      surroundings.holdAndSlow(said, heard, LATE, SLOW_LINK_BYTES_PER_SECOND);
      TimeUnit.MILLISECONDS.sleep(REPLACED_MILLIS);
    } finally {
      note.accept("heal");
      cluster.heal();
    }
  }

  void slowed(String member, FaultSchedule.Step step) throws IOException, InterruptedException {
    var delay =
        Duration.ofMillis(
            MIN_DELAY_MILLIS
                + step.detail(cluster.members()) % (MAX_DELAY_MILLIS - MIN_DELAY_MILLIS + 1));
    note.accept("slow-link " + member + " " + delay.toMillis() + "ms");
    cluster
        .surroundings()
        .slow(Link.of(member, cluster.members()), delay, SLOW_LINK_BYTES_PER_SECOND);
    try {
      step.hold();
    } finally {
      note.accept("heal");
      cluster.heal();
    }
  }

  /** Drops and duplicates packets at the same rate. */
  void lossy(FaultSchedule.Step step) throws IOException, InterruptedException {
    int percent = 1 + step.detail(cluster.members()) % MAX_LOST_PERCENT;
    note.accept("lossy-links " + percent + "%");
    cluster.surroundings().losePackets(percent, percent);
    try {
      step.hold();
    } finally {
      note.accept("heal (" + cluster.surroundings().passPackets() + ")");
    }
  }
}
