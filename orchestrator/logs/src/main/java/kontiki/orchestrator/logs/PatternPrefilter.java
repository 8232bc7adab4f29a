package kontiki.orchestrator.logs;

import com.google.re2j.Pattern;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * Rejects most lines that do not match a pattern, and never one that does, many times faster than
 * RE2/J. It is a Glushkov automaton with one bit for each character of the pattern. It accepts too
 * much where it ignores assertions, where a byte is not ASCII, and beyond 64 characters, which
 * share the last bit. Immutable.
 */
final class PatternPrefilter {
  private static final int ASCII = 128;

  /** The states in which a part of the pattern can start and finish. */
  private record Part(long first, long last, boolean optional) {
    static final Part EMPTY = new Part(0, 0, true);
  }

  /** For each ASCII byte, and at the last index for all others, the states that accept it. */
  private final long[] accepting = new long[ASCII + 1];

  /** For each byte of a set of states and each of its values, the states that can follow. */
  private final long[] following = new long[Long.BYTES << 8];

  private final Part whole;

  PatternPrefilter(PatternTree.Group tree, boolean ignoreCase) {
    whole = new Builder(ignoreCase).build(tree);
  }

  boolean mayMatch(byte[] text, int from, int to) {
    long first = whole.first();
    long last = whole.last();
    // The anchors match a newline, so the line is read as if it had one on each side.
    long states = first & accepting['\n'];
    for (int i = from; i < to && (states & last) == 0; i++) {
      long next = first | follow(states);
      // Within a character of several bytes, a state can also stay.
      states = text[i] >= 0 ? next & accepting[text[i]] : (next | states) & accepting[ASCII];
    }
    states |= (first | follow(states)) & accepting['\n'];
    return whole.optional() || (states & last) != 0;
  }

  private long follow(long states) {
    long next = following[(int) states & 0xff];
    int table = 256;
    for (long rest = states >>> 8; rest != 0; rest >>>= 8, table += 256) {
      next |= following[table + ((int) rest & 0xff)];
    }
    return next;
  }

  private final class Builder {
    private final boolean ignoreCase;
    private final Map<String, boolean[]> atoms = new HashMap<>();
    private int states;

    Builder(boolean ignoreCase) {
      this.ignoreCase = ignoreCase;
    }

    Part build(PatternTree.Group tree) {
      Part all = new Part(0, 0, false);
      for (List<PatternTree> branch : tree.branches()) {
        Part part = anchor(branch, 0, "^");
        part = concatenate(part, sequence(branch));
        all = either(all, concatenate(part, anchor(branch, branch.size() - 1, "$")));
      }
      return all;
    }

    private Part anchor(List<PatternTree> branch, int index, String syntax) {
      return !branch.isEmpty() && branch.get(index).equals(new PatternTree.Assertion(syntax))
          ? atom("\\n")
          : Part.EMPTY;
    }

    private Part sequence(List<PatternTree> items) {
      Part all = Part.EMPTY;
      for (PatternTree item : items) {
        all = concatenate(all, part(item));
      }
      return all;
    }

    private Part part(PatternTree tree) {
      return switch (tree) {
        case PatternTree.Atom atom -> atom(atom.syntax());
        case PatternTree.Assertion _ -> Part.EMPTY;
        case PatternTree.Repeat repeat -> repeat(repeat);
        case PatternTree.Group group ->
            group.branches().stream().map(this::sequence).reduce(this::either).orElseThrow();
      };
    }

    /** An upper limit of more than one is ignored, unless it equals the lower limit. */
    private Part repeat(PatternTree.Repeat repeat) {
      Part all = Part.EMPTY;
      Part copy = Part.EMPTY;
      for (int i = 0; i < Math.max(1, repeat.min()); i++) {
        copy = part(repeat.item());
        all = concatenate(all, copy);
      }
      if (repeat.max() != 1 && repeat.max() != repeat.min()) {
        link(copy.last(), copy.first());
      }
      return repeat.min() == 0 ? either(all, Part.EMPTY) : all;
    }

    private Part atom(String syntax) {
      long state = 1L << Math.min(states++, Long.SIZE - 1);
      boolean[] bytes = atoms.computeIfAbsent(syntax, this::acceptedBytes);
      for (int i = 0; i <= ASCII; i++) {
        accepting[i] |= bytes[i] ? state : 0;
      }
      return new Part(state, state, false);
    }

    private boolean[] acceptedBytes(String syntax) {
      Pattern pattern = RegularExpressions.compile((ignoreCase ? "(?i)" : "") + syntax);
      boolean[] bytes = new boolean[ASCII + 1];
      for (char c = 0; c < ASCII; c++) {
        bytes[c] = pattern.matches(String.valueOf(c));
      }
      // The Kelvin sign and the long s are the only other letters that fold to ASCII ones.
      bytes[ASCII] =
          syntax.equals(".")
              || syntax.matches("(?s).*(\\^|\\\\[DSWpPx]|\\P{ASCII}).*")
              || pattern.matches("\u212a")
              || pattern.matches("\u017f");
      return bytes;
    }

    private Part either(Part one, Part other) {
      return new Part(
          one.first() | other.first(),
          one.last() | other.last(),
          one.optional() || other.optional());
    }

    private Part concatenate(Part left, Part right) {
      link(left.last(), right.first());
      return new Part(
          left.first() | (left.optional() ? right.first() : 0),
          right.last() | (right.optional() ? left.last() : 0),
          left.optional() && right.optional());
    }

    private void link(long from, long to) {
      for (int i = 0; i < following.length; i++) {
        long set = (long) (i & 0xff) << (i >> 8 << 3);
        following[i] |= (set & from) != 0 ? to : 0;
      }
    }
  }
}
