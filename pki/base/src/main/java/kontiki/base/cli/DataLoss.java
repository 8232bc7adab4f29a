package kontiki.base.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import kontiki.base.text.Units;

/**
 * What a command is about to destroy. Every command that destroys data calls {@link #confirm}
 * before its first change, so all of them follow one rule: name the cluster, list what would be
 * lost, and ask. Immutable.
 *
 * @param cluster as a message names it, such as {@code the cluster east}
 */
public record DataLoss(String cluster, List<Item> items, LastBackup lastBackup) {
  /** What has not been measured within this time is listed without a size. */
  public static final Duration MEASURING_TIMEOUT = Duration.ofSeconds(5);

  /** A longer list would push the cluster's name off the screen. */
  private static final int MAX_LISTED_ITEMS = 15;

  /**
   * One thing that would be lost.
   *
   * @param bytes empty if the size is unknown
   */
  public record Item(String description, OptionalLong bytes) {
    public Item(String description, long bytes) {
      this(description, OptionalLong.of(bytes));
    }

    public Item(String description) {
      this(description, OptionalLong.empty());
    }
  }

  /** The newest backup from which the user could get the data back. */
  public sealed interface LastBackup {
    LastBackup NONE = new Absent("none");
    LastBackup UNKNOWN = new Absent("unknown");

    /** A backup was taken at this time. */
    record Taken(Instant time) implements LastBackup {}

    /** There is no such backup, or the command cannot find out. The text says which. */
    record Absent(String explanation) implements LastBackup {}
  }

  public DataLoss {
    items = List.copyOf(items);
  }

  /**
   * Prints the loss, and returns if the user accepts it. If nothing would be lost, it neither
   * prints nor asks.
   *
   * @param yes whether the user gave {@code --yes}; no other flag may stand in for it
   * @throws IOException if the user declines, or if there is no terminal to ask on
   */
  public void confirm(boolean yes, PrintWriter err) throws IOException {
    if (items.isEmpty()) {
      return;
    }
    describe(Instant.now()).forEach(err::println);
    err.flush();
    ConfirmationPrompt.require(yes);
  }

  /** Returns the lines that {@link #confirm} prints. The largest items come first. */
  public List<String> describe(Instant now) {
    List<Item> sorted =
        items.stream()
            .sorted(Comparator.comparingLong(item -> -item.bytes().orElse(Long.MAX_VALUE)))
            .toList();
    List<Item> listed = new ArrayList<>(sorted.stream().limit(MAX_LISTED_ITEMS).toList());
    if (sorted.size() > listed.size()) {
      listed.add(summarize(sorted.subList(listed.size(), sorted.size())));
    }
    List<String> lines = new ArrayList<>();
    lines.add("This deletes data of %s:".formatted(cluster));
    TextColumns.align(listed.stream().map(DataLoss::row).toList())
        .forEach(line -> lines.add("  " + line));
    lines.add(
        switch (lastBackup) {
          case LastBackup.Taken(Instant time) ->
              "Last backup: %s ago.".formatted(Units.formatAge(Duration.between(time, now)));
          case LastBackup.Absent(String explanation) -> "Last backup: %s.".formatted(explanation);
        });
    return lines;
  }

  private static Item summarize(List<Item> rest) {
    String description = "and %d more".formatted(rest.size());
    return rest.stream().allMatch(item -> item.bytes().isPresent())
        ? new Item(description, rest.stream().mapToLong(item -> item.bytes().getAsLong()).sum())
        : new Item(description);
  }

  private static List<String> row(Item item) {
    OptionalLong bytes = item.bytes();
    return List.of(item.description(), bytes.isEmpty() ? "" : Units.formatSize(bytes.getAsLong()));
  }
}
