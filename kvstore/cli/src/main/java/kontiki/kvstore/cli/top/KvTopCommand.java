package kontiki.kvstore.cli.top;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.DurationConverter;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code kontiki kv top}: redraws a table of the members on a terminal, and prints plain lines
 * otherwise. Uses only standard etcd APIs and metrics, so it also works with etcd.
 */
@Command(
    name = "top",
    description = "Monitor the load, latency and size of all members.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv top",
      "  kontiki kv top --once -w json",
      "* marks the leader. P99 is the 99th percentile of KV request latency, and",
      "FSYNC that of WAL fsync latency. Without a terminal, prints once unless",
      "--interval is given. Press Ctrl-C to exit.",
    })
public final class KvTopCommand extends AbstractKvCommand {
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_INTERVAL = Duration.ofHours(1);

  // ANSI terminal control sequences.
  private static final String CURSOR_HOME = "\033[H";
  private static final String ERASE_TO_LINE_END = "\033[K";
  private static final String ERASE_TO_SCREEN_END = "\033[J";
  private static final String DISABLE_WRAP = "\033[?7l";
  private static final String ENABLE_WRAP = "\033[?7h";

  @Option(names = "--once", description = "Measure for one interval, print and exit.")
  private boolean once;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Refresh interval (default: 1s).")
  private @Nullable Duration interval;

  @Override
  public void execute() throws InterruptedException {
    if (!List.of("simple", "json").contains(options().format())) {
      throw KvCommandException.unsupported(
          "unsupported output format '" + options().format() + "': top supports simple and json");
    }
    Duration period = interval == null ? DEFAULT_INTERVAL : interval;
    if (period.compareTo(MIN_INTERVAL) < 0 || period.compareTo(MAX_INTERVAL) > 0) {
      throw KvCommandException.badArguments("--interval must be between 100ms and 1h");
    }
    boolean terminal = System.console() != null && System.console().isTerminal();
    try (var cluster = new KvTopClusterPoller(connection())) {
      if (once || (interval == null && !terminal)) {
        // Computing rates takes two samples.
        var _ = cluster.poll(connection().commandTimeout().toNanos());
        TimeUnit.NANOSECONDS.sleep(period.toNanos());
        show(cluster.poll(connection().commandTimeout().toNanos()), false);
        return;
      }
      // The first poll takes longer, because it opens the connections.
      Duration timeout = connection().commandTimeout();
      while (true) {
        long next = System.nanoTime() + period.toNanos();
        show(cluster.poll(timeout.toNanos()), terminal);
        TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
        timeout = period.compareTo(DEFAULT_INTERVAL) < 0 ? DEFAULT_INTERVAL : period;
      }
    }
  }

  private void show(List<KvTopRow> members, boolean terminal) {
    if (members.stream().allMatch(member -> member.status() == null) && !terminal) {
      throw KvCommandException.failed(
          "no member is reachable: "
              + String.join(", ", members.stream().map(KvTopCommand::describeError).toList()));
    }
    if (options().format().equals("json")) {
      print(KvTopJsonFormatter.format(Instant.now(), members));
    } else if (terminal) {
      redraw(KvTopTableFormatter.lines(members));
    } else {
      print(String.join("\n", KvTopTableFormatter.lines(members)) + "\n");
    }
  }

  private static String describeError(KvTopRow member) {
    return member.name() + " (" + String.join(", ", member.alarms()) + ")";
  }

  private void redraw(List<String> lines) {
    var screen = new StringBuilder(DISABLE_WRAP + CURSOR_HOME);
    List<String> all = new ArrayList<>(lines);
    all.add("");
    all.add(Instant.now().truncatedTo(ChronoUnit.SECONDS) + "  Ctrl-C to exit");
    all.forEach(
        line -> screen.append(TerminalWriter.escape(line)).append(ERASE_TO_LINE_END).append('\n'));
    // Written as bytes, because text would have its control sequences escaped.
    out().bytes(ByteString.copyFromUtf8(screen + ERASE_TO_SCREEN_END + ENABLE_WRAP));
    out().flush();
  }
}
