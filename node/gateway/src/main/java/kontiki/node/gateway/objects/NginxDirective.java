package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A directive in nginx's configuration syntax.
 *
 * @param block the directives between its braces; empty if it ends with a semicolon
 */
record NginxDirective(String name, List<String> arguments, Optional<List<NginxDirective>> block) {
  static final int MAX_DIRECTIVES = 64;

  /**
   * @throws IllegalArgumentException if the syntax is invalid, or there are too many directives
   */
  static List<NginxDirective> parse(String text) {
    return new Parser(text).directives(false);
  }

  private static final class Parser {
    private static final String SPACE = " \t\r\n";

    private final String text;
    private int position;
    private int count;

    Parser(String text) {
      this.text = text;
    }

    List<NginxDirective> directives(boolean isBlock) {
      List<NginxDirective> all = new ArrayList<>();
      while (skipSpace() && text.charAt(position) != '}') {
        require(++count <= MAX_DIRECTIVES, "it has more than " + MAX_DIRECTIVES + " directives");
        List<String> words = new ArrayList<>();
        while (skipSpace() && ";{}".indexOf(text.charAt(position)) < 0) {
          words.add(word());
        }
        require(
            !words.isEmpty() && position < text.length() && text.charAt(position) != '}',
            "each directive needs a name, and must end with a semicolon");
        all.add(
            new NginxDirective(
                words.getFirst(),
                words.subList(1, words.size()),
                text.charAt(position++) == '{' ? Optional.of(directives(true)) : Optional.empty()));
      }
      require(isBlock == (position++ < text.length()), "its braces do not match");
      return all;
    }

    /** Skips comments too. Returns whether any text remains. */
    private boolean skipSpace() {
      for (boolean isComment = false; position < text.length(); position++) {
        char c = text.charAt(position);
        isComment = c == '#' || (isComment && c != '\n');
        if (!isComment && SPACE.indexOf(c) < 0) {
          return true;
        }
      }
      return false;
    }

    private String word() {
      char first = text.charAt(position);
      boolean isQuoted = first == '"' || first == '\'';
      String ends = isQuoted ? String.valueOf(first) : SPACE + ";{";
      StringBuilder word = new StringBuilder();
      position += isQuoted ? 1 : 0;
      while (position < text.length() && ends.indexOf(text.charAt(position)) < 0) {
        char c = text.charAt(position++);
        boolean hasNext = position < text.length();
        if (hasNext && c == '\\') {
          char next = text.charAt(position++);
          int escape = "\"'\\trn".indexOf(next);
          word.append(escape < 0 ? "\\" + next : "\"'\\\t\r\n".substring(escape, escape + 1));
        } else if (hasNext && c == '$' && text.charAt(position) == '{') {
          word.append(c).append(text.charAt(position++));
        } else {
          word.append(c);
        }
      }
      if (isQuoted) {
        position++;
        require(
            position < text.length() && (SPACE + ";{)").indexOf(text.charAt(position)) >= 0,
            "a quoted text must be closed, and followed by a space or a semicolon");
      }
      return word.toString();
    }
  }
}
