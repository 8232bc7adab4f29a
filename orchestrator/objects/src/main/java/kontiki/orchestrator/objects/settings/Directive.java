package kontiki.orchestrator.objects.settings;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A line of a Corefile, with the lines in the braces that follow it.
 *
 * @param line starts at 1
 * @param words has at least one
 */
record Directive(int line, List<String> words, List<Directive> block) {
  /** A server block, a plugin, and a plugin's option. */
  private static final int MAX_DEPTH = 3;

  private record Token(int line, String text) {}

  String name() {
    return words.getFirst();
  }

  List<String> arguments() {
    return words.subList(1, words.size());
  }

  /** Throws IllegalArgumentException if the braces or quotes do not match. */
  static List<Directive> parse(String text) {
    Deque<List<Directive>> open = new ArrayDeque<>();
    List<Directive> block = new ArrayList<>();
    int line = 0;
    for (Token token : tokens(text)) {
      if (token.text.equals("{")) {
        if (block.isEmpty() || open.size() == MAX_DEPTH) {
          throw new IllegalArgumentException("line " + token.line + " has an unexpected {");
        }
        open.push(block);
        block = block.getLast().block;
        line = 0;
      } else if (token.text.equals("}")) {
        if (open.isEmpty()) {
          throw new IllegalArgumentException("line " + token.line + " has an unexpected }");
        }
        block = open.pop();
        line = 0;
      } else {
        // A list of zones continues on the next line after a comma.
        if (line == 0 || (token.line != line && !block.getLast().words.getLast().endsWith(","))) {
          block.add(new Directive(token.line, new ArrayList<>(), new ArrayList<>()));
        }
        block.getLast().words.add(token.text);
        line = token.line;
      }
    }
    if (!open.isEmpty()) {
      throw new IllegalArgumentException("line " + open.peek().getLast().line + " lacks its }");
    }
    return block;
  }

  /** In quotes, a backslash escapes only a quote, and otherwise stays. */
  private static List<Token> tokens(String text) {
    List<Token> tokens = new ArrayList<>();
    int line = 1;
    for (int start = 0, end; start < text.length(); start = end) {
      char first = text.charAt(start);
      end = start + 1;
      if (first == '#') {
        end = text.indexOf('\n', start);
        end = end < 0 ? text.length() : end;
      } else if (first == '"') {
        while (end < text.length() && text.charAt(end) != '"') {
          end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length()) {
          throw new IllegalArgumentException("line " + line + " lacks a closing quote");
        }
        tokens.add(new Token(line, text.substring(start + 1, end++).replace("\\\"", "\"")));
      } else if (!Character.isWhitespace(first)) {
        while (end < text.length()
            && !Character.isWhitespace(text.charAt(end))
            && text.charAt(end) != '#') {
          end++;
        }
        tokens.add(new Token(line, text.substring(start, end)));
      }
      line += (int) text.substring(start, end).chars().filter(one -> one == '\n').count();
    }
    return tokens;
  }
}
