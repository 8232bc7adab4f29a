package kontiki.orchestrator.logs;

import java.util.ArrayList;
import java.util.List;

/**
 * Literals of which every match of a pattern contains at least one.
 *
 * @param anyOf empty if none are known
 * @param exact whether containing one of them is also enough to match
 */
record RequiredLiterals(List<String> anyOf, boolean exact) {
  static final RequiredLiterals NONE = new RequiredLiterals(List.of(), false);

  private static final int MAX_LITERALS = 16;
  private static final int REPLACEMENT_CHARACTER = 0xfffd;

  static RequiredLiterals of(PatternTree tree, boolean ignoreCase) {
    if (tree instanceof PatternTree.Repeat repeat && repeat.min() > 0) {
      return new RequiredLiterals(of(repeat.item(), ignoreCase).anyOf(), false);
    }
    if (!(tree instanceof PatternTree.Group group)) {
      return NONE;
    }
    List<String> all = new ArrayList<>();
    boolean exact = true;
    for (List<PatternTree> branch : group.branches()) {
      RequiredLiterals literals = ofSequence(branch, ignoreCase);
      all.addAll(literals.anyOf());
      exact &= literals.exact();
      if (literals.anyOf().isEmpty() || all.size() > MAX_LITERALS) {
        return NONE;
      }
    }
    return new RequiredLiterals(all, exact);
  }

  private static RequiredLiterals ofSequence(List<PatternTree> items, boolean ignoreCase) {
    RequiredLiterals best = NONE;
    StringBuilder run = new StringBuilder();
    boolean exact = true;
    for (PatternTree item : items) {
      if (item instanceof PatternTree.Atom(String _, int literal)
          && hasFixedBytes(literal, ignoreCase)) {
        run.appendCodePoint(literal);
      } else {
        best = best.orLonger(literal(run)).orLonger(of(item, ignoreCase));
        run.setLength(0);
        exact = false;
      }
    }
    return new RequiredLiterals(best.orLonger(literal(run)).anyOf(), exact);
  }

  /** {@link LiteralFinder} folds only ASCII letters, and U+FFFD also matches invalid bytes. */
  private static boolean hasFixedBytes(int character, boolean ignoreCase) {
    if (character < 0x80) {
      return character >= 0;
    }
    boolean hasOtherCase =
        Character.toUpperCase(character) != Character.toLowerCase(character)
            || Character.isLowerCase(character);
    return character != REPLACEMENT_CHARACTER && !(ignoreCase && hasOtherCase);
  }

  private static RequiredLiterals literal(StringBuilder run) {
    return run.isEmpty() ? NONE : new RequiredLiterals(List.of(run.toString()), false);
  }

  private RequiredLiterals orLonger(RequiredLiterals other) {
    return other.shortest() > shortest() ? other : this;
  }

  private int shortest() {
    return anyOf.stream().mapToInt(String::length).min().orElse(0);
  }
}
