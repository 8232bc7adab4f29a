package kontiki.orchestrator.logs;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.selector.LabelSelector;
import org.jspecify.annotations.Nullable;

/** A validated search: which containers, which period and which lines. Immutable. */
public final class LogQuery {
  public static final int MAX_TAIL_LINES = 100_000;

  private static final int MAX_VALUE_LENGTH = 4096;
  private static final Set<String> CONTAINER_AND_TIME_PARAMETERS =
      Set.of("pod", "container", "labelSelector", "owner", "sinceTime", "untilTime");
  private static final Set<String> LINE_PARAMETERS =
      Set.of(
          "pattern", "substring", "ignoreCase", "field", "tailLines", "follow", "joinStackTraces");
  private static final Pattern OWNER = Pattern.compile("[A-Za-z0-9]+/[^/]+");

  /** The CronJob controller names a Job after its scheduled time, in minutes since the epoch. */
  private static final Pattern SCHEDULED_TIME = Pattern.compile("-\\d{8,9}");

  private final Map<String, List<String>> parameters = new TreeMap<>();
  private final LabelSelector selector;
  private final Instant since;
  private final Instant until;
  private final int tailLines;
  private final boolean follow;
  private final boolean joinStackTraces;
  private final LogMatcher matcher;

  private LogQuery(Map<String, List<String>> given) {
    given.forEach((name, values) -> parameters.put(name, checked(name, values)));
    selector = LabelSelector.parse(text("labelSelector"));
    since = time("sinceTime", Instant.MIN);
    until = time("untilTime", Instant.MAX);
    tailLines = parseTail(text("tailLines"));
    follow = flag("follow");
    joinStackTraces = flag("joinStackTraces");
    require(
        text("owner").isEmpty() || OWNER.matcher(text("owner")).matches(),
        "owner must be KIND/NAME, for example Deployment/web");
    require(since.isBefore(until), "the start time must be before the end time");
    require(!follow || until.equals(Instant.MAX), "a search with an end time cannot be followed");
    require(
        text("pattern").isEmpty() || text("substring").isEmpty(),
        "specify either a pattern or a substring");
    boolean fixed = text("pattern").isEmpty();
    matcher =
        LogMatcher.of(
            text(fixed ? "substring" : "pattern"),
            fixed,
            flag("ignoreCase"),
            parameters.getOrDefault("field", List.of()));
  }

  /**
   * Parses URL query parameters. An unknown one is an error, because ignoring a filter would return
   * or purge too much.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static LogQuery parse(Map<String, List<String>> parameters) {
    return new LogQuery(parameters);
  }

  /** The parameters that {@link #parse} accepts. */
  public Map<String, List<String>> parameters() {
    return Collections.unmodifiableMap(parameters);
  }

  /** Returns a copy with one parameter replaced, or removed if {@code value} is null. */
  public LogQuery with(String name, @Nullable String value) {
    Map<String, List<String>> changed = new TreeMap<>(parameters);
    changed.compute(name, (_, _) -> value == null ? null : List.of(value));
    return new LogQuery(changed);
  }

  /** The pod's name, or empty for all pods. */
  public String pod() {
    return text("pod");
  }

  /**
   * Whether a pod is selected. Its Deployment or CronJob is derived from the name of its
   * controller, so that none of these objects has to exist any more.
   *
   * @param controllerKind from the pod's controller reference, or empty
   * @param controllerName from the same reference, or empty
   */
  public boolean selectsPod(
      String name,
      Function<String, @Nullable String> labels,
      String controllerKind,
      String controllerName) {
    return (pod().isEmpty() || pod().equals(name))
        && selector.matches(labels)
        && selectsOwner(controllerKind, controllerName, labels.apply("pod-template-hash"));
  }

  private boolean selectsOwner(String kind, String name, @Nullable String templateHash) {
    String owner = text("owner");
    if (owner.isEmpty() || owner.equals(kind + "/" + name)) {
      return true;
    }
    String cronJob = "CronJob/" + name;
    return switch (kind) {
      case "ReplicaSet" ->
          templateHash != null && ("Deployment/" + name).equals(owner + "-" + templateHash);
      case "Job" ->
          cronJob.startsWith(owner)
              && SCHEDULED_TIME.matcher(cronJob.substring(owner.length())).matches();
      default -> false;
    };
  }

  public boolean selectsContainer(String name) {
    return text("container").isEmpty() || text("container").equals(name);
  }

  /** The inclusive start of the period, or {@link Instant#MIN}. */
  public Instant since() {
    return since;
  }

  /** The exclusive end of the period, or {@link Instant#MAX}. */
  public Instant until() {
    return until;
  }

  public boolean includes(Instant time) {
    return !time.isBefore(since) && time.isBefore(until);
  }

  /** How many of the newest matching records to return, over all containers; -1 for all. */
  public int tailLines() {
    return tailLines;
  }

  public boolean follow() {
    return follow;
  }

  /** Whether the lines of a {@link StackTraces stack trace} are matched and returned together. */
  public boolean joinStackTraces() {
    return joinStackTraces;
  }

  public LogMatcher matcher() {
    return matcher;
  }

  /**
   * Checks that this query can be a purge, which removes whole logs.
   *
   * @throws IllegalArgumentException if it selects lines, or a filter is empty
   */
  public void requireWholeLogs() {
    for (String name : parameters.keySet()) {
      require(
          !LINE_PARAMETERS.contains(name) && !name.endsWith("Time"),
          "a purge removes whole logs, so it does not accept " + name);
      require(!text(name).isBlank(), name + " is empty, which would purge more than was named");
    }
  }

  private static List<String> checked(String name, List<String> values) {
    require(
        CONTAINER_AND_TIME_PARAMETERS.contains(name) || LINE_PARAMETERS.contains(name),
        "unknown parameter \"" + name.substring(0, Math.min(name.length(), 64)) + "\"");
    require(values.size() == 1 || name.equals("field"), name + " must be given once");
    for (String value : values) {
      require(
          value.length() <= MAX_VALUE_LENGTH,
          name + " is longer than " + MAX_VALUE_LENGTH + " characters");
    }
    return List.copyOf(values);
  }

  private String text(String name) {
    List<String> values = parameters.get(name);
    return values == null ? "" : values.getFirst();
  }

  private boolean flag(String name) {
    require(text(name).matches("|true|false"), name + " must be true or false");
    return text(name).equals("true");
  }

  private Instant time(String name, Instant absent) {
    try {
      return text(name).isEmpty() ? absent : OffsetDateTime.parse(text(name)).toInstant();
    } catch (DateTimeParseException invalid) {
      throw new IllegalArgumentException(
          name + " must be an RFC 3339 time, for example 2026-01-31T12:00:00Z", invalid);
    }
  }

  private static int parseTail(String text) {
    require(
        text.isEmpty() || (text.matches("\\d{1,9}") && Integer.parseInt(text) <= MAX_TAIL_LINES),
        "tailLines must be between 0 and " + MAX_TAIL_LINES);
    return text.isEmpty() ? -1 : Integer.parseInt(text);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
