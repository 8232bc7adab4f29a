package kontiki.orchestrator.apiserver.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.logs.EventFields;
import kontiki.orchestrator.logs.EventQuery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One search. It keeps the latest matching version of the newest events, in bounded memory. */
final class EventArchiveSearch {
  private static final Logger LOG = LoggerFactory.getLogger(EventArchiveSearch.class);
  static final int MAX_RESULT_BYTES = 4 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** File times come from a coarser clock than the times of the events in them. */
  private static final Duration FILE_TIME_ERROR = Duration.ofSeconds(2);

  private record Match(Instant time, long revision, String key, byte[] json) {}

  private static final Comparator<Match> OLDEST_FIRST =
      Comparator.comparing(Match::time)
          .thenComparingLong(Match::revision)
          .thenComparing(Match::key);

  private final EventQuery query;
  private final InstantSource clock;
  private final Instant deadline;
  private final Map<String, Match> byKey = new HashMap<>();
  private final TreeSet<Match> matches = new TreeSet<>(OLDEST_FIRST);
  private final Set<String> warnings = new LinkedHashSet<>();
  private Instant notBefore;
  private long bytes;

  /** Events that were archived longer than {@code maxAge} ago are not returned. */
  EventArchiveSearch(EventQuery query, Duration maxAge, InstantSource clock) {
    this.query = query;
    this.clock = clock;
    this.deadline = clock.instant().plus(TIMEOUT);
    Instant expired = clock.instant().minus(maxAge);
    this.notBefore = query.since().isAfter(expired) ? query.since() : expired;
  }

  /**
   * Returns the response, {@code {"warnings": [...], "items": [...]}}, with the oldest event first.
   *
   * @param files the most recently written first
   */
  byte[] run(List<ArchiveFile> files) {
    for (ArchiveFile file : files) {
      if (file.lastWrite().plus(FILE_TIME_ERROR).isBefore(notBefore) || !scan(file)) {
        break;
      }
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(
        ("{\"warnings\":"
                + Json.writeText(JsonArray.copyOf(List.copyOf(warnings)))
                + ",\"items\":[")
            .getBytes(UTF_8));
    for (Match match : matches) {
      if (!match.key().equals(matches.first().key())) {
        out.write(',');
      }
      out.writeBytes(match.json());
    }
    out.writeBytes("]}\n".getBytes(UTF_8));
    return out.toByteArray();
  }

  /** Returns false if the time is up. */
  private boolean scan(ArchiveFile file) {
    byte[] content;
    try {
      content = file.read();
    } catch (IOException e) {
      LOG.warn("cannot read an event archive file file={} cause={}", file.path(), e.toString());
      warnings.add(
          "some archived events are missing: a file cannot be read; see the API server's log");
      return true;
    }
    for (byte[] line : ArchivedEvent.lines(content).reversed()) {
      if (clock.instant().isAfter(deadline)) {
        warnings.add(
            "older events are missing: the search stopped after "
                + TIMEOUT.toSeconds()
                + " seconds; search one namespace");
        return false;
      }
      ArchivedEvent one = ArchivedEvent.parse(line);
      if (one == null) {
        warnings.add("some archived events are missing: a file is damaged");
      } else if (!one.time().isBefore(notBefore) && query.matches(one.event())) {
        add(
            new Match(
                one.time(), one.revision(), EventFields.key(one.event()), Json.write(one.event())));
      }
    }
    return true;
  }

  private void add(Match match) {
    Match other = byKey.get(match.key());
    if (other != null) {
      if (OLDEST_FIRST.compare(match, other) <= 0) {
        return;
      }
      remove(other);
    }
    byKey.put(match.key(), match);
    matches.add(match);
    bytes += match.json().length;
    while (bytes > MAX_RESULT_BYTES) {
      remove(matches.first());
      notBefore = matches.first().time();
      warnings.add("older events are missing: too many match; narrow the search");
    }
  }

  private void remove(Match match) {
    byKey.remove(match.key());
    matches.remove(match);
    bytes -= match.json().length;
  }
}
