package kontiki.base;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** The names and numbers of signals on amd64 and arm64, as in signal(7). */
public final class LinuxSignals {
  private static final List<String> STANDARD =
      List.of(
          """
          HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT
          CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS\
          """
              .split("\\s"));
  private static final Map<String, String> SYNONYMS =
      Map.of("IOT", "ABRT", "CLD", "CHLD", "POLL", "IO");
  private static final int RTMIN = 34;
  private static final int RTMAX = 64;

  private LinuxSignals() {}

  /** Parses a number, or a name in any case, with or without SIG. */
  public static OptionalInt number(String text) {
    String bare = text.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
    Optional<String> wanted = Optional.of("SIG" + SYNONYMS.getOrDefault(bare, bare));
    return IntStream.rangeClosed(1, RTMAX)
        .filter(number -> text.equals(String.valueOf(number)) || name(number).equals(wanted))
        .findFirst();
  }

  /** Returns the name that Kubernetes uses, such as SIGINT or SIGRTMIN+3. */
  public static Optional<String> name(int number) {
    if (number >= 1 && number <= STANDARD.size()) {
      return Optional.of("SIG" + STANDARD.get(number - 1));
    }
    if (number < RTMIN || number > RTMAX) {
      return Optional.empty();
    }
    String name =
        number <= (RTMIN + RTMAX) / 2
            ? "SIGRTMIN+" + (number - RTMIN)
            : "SIGRTMAX-" + (RTMAX - number);
    return Optional.of(name.replaceFirst("[-+]0$", ""));
  }
}
