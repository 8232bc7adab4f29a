package kontiki.node.setup.cli.cis;

import java.util.Locale;

/**
 * The outcome of a check for one component.
 *
 * @param detail what was found, or the reason for an exception
 * @param fix how to correct a failure; empty for the advice of the check
 */
record Finding(Result result, String detail, String fix) {
  /** Of several components, the one whose result is latest in this order decides. */
  enum Result {
    NOT_APPLICABLE,
    PASS,
    EXCEPTION,
    MANUAL,
    FAIL;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  Finding(Result result, String detail) {
    this(result, detail, "");
  }

  static Finding of(boolean passes, String detail) {
    return new Finding(passes ? Result.PASS : Result.FAIL, detail);
  }
}
