package kontiki.kvstore.server.failpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actions of one failpoint, in gofail's syntax: {@code ACTION}, {@code N*ACTION} for the first
 * N hits, and {@code ->} to chain terms. {@code 99*off->kill} kills the process at the hundredth
 * hit. The actions are:
 *
 * <ul>
 *   <li>{@code off}: does nothing;
 *   <li>{@code kill}: exits immediately, like SIGKILL (not in gofail);
 *   <li>{@code panic}: throws an Error, like a bug;
 *   <li>{@code return("text")}: throws an I/O error, like a failing disk;
 *   <li>{@code sleep(100)}: sleeps for that many milliseconds.
 * </ul>
 */
final class FailpointTerms {
  private static final Logger LOG = LoggerFactory.getLogger(FailpointTerms.class);

  private static final int SIGKILL_EXIT_CODE = 137;

  private static final Pattern TERM =
      Pattern.compile("(?:(\\d{1,9})\\*)?(off|kill|panic|return|sleep)(?:\\((.*)\\))?");

  private enum Action {
    OFF,
    KILL,
    PANIC,
    RETURN,
    SLEEP
  }

  private record Term(long times, Action action, String argument, long millis) {}

  private final List<Term> terms;
  private long hits;

  private FailpointTerms(List<Term> terms) {
    this.terms = terms;
  }

  static FailpointTerms parse(String text) {
    List<Term> terms = new ArrayList<>();
    for (String part : text.split("->", -1)) {
      terms.add(parseTerm(part.strip()));
    }
    return new FailpointTerms(terms);
  }

  private static Term parseTerm(String text) {
    Matcher matcher = TERM.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a failpoint action: use off, kill, panic, return(\"text\") or"
              + " sleep(MILLISECONDS), prefixed with N* for the first N times");
    }
    String times = matcher.group(1);
    Action action =
        switch (matcher.group(2)) {
          case "kill" -> Action.KILL;
          case "panic" -> Action.PANIC;
          case "return" -> Action.RETURN;
          case "sleep" -> Action.SLEEP;
          default -> Action.OFF;
        };
    String argument = matcher.group(3) == null ? "" : matcher.group(3);
    if (action == Action.SLEEP && !argument.matches("\\d{1,6}")) {
      throw new IllegalArgumentException("'" + text + "': sleep takes milliseconds: sleep(100)");
    }
    return new Term(
        times == null ? Long.MAX_VALUE : Long.parseLong(times),
        action,
        argument.replaceAll("^\"|\"$", ""),
        action == Action.SLEEP ? Long.parseLong(argument) : 0);
  }

  void execute(Failpoint point) {
    Term term = next();
    switch (term.action) {
      case OFF -> {}
      case KILL -> Runtime.getRuntime().halt(SIGKILL_EXIT_CODE);
      case PANIC -> throw new AssertionError("failpoint " + point.label() + " panicked");
      case RETURN ->
          throw new UncheckedIOException(
              new IOException("failpoint " + point.label() + ": " + term.argument));
      case SLEEP -> sleep(point, term.millis);
    }
  }

  private synchronized Term next() {
    long before = hits++;
    for (Term term : terms) {
      if (before < term.times) {
        return term;
      }
      before -= term.times;
    }
    return new Term(1, Action.OFF, "", 0);
  }

  private static void sleep(Failpoint point, long millis) {
    LOG.info("failpoint {} sleeping millis={}", point.label(), millis);
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
